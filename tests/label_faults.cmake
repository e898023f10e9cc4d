# Read by CTest after it has discovered the tests of a folder. A test of a numbered fault gets the
# label chaos beside that of its program, so that `make test T=chaos` runs it wherever it stands.
get_cmake_property(programs VARIABLES)
list(FILTER programs INCLUDE REGEX "_test_TESTS$")
foreach(program IN LISTS programs)
  list(FILTER ${program} INCLUDE REGEX "[._](F|WT_|TT_)[0-9]+_")
  foreach(test IN LISTS ${program})
    set_tests_properties("${test}" PROPERTIES LABELS chaos)
  endforeach()
  unset(${program})
endforeach()
