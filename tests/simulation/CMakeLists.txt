# Sweeps go through the program: it is optimised throughout, and it is what users run.
if(NOT TARGET postrider)
  return()
endif()

postrider_test(relay_simulation_test
  LABEL simulation
  SOURCES choices_test.cpp relay_simulation_test.cpp
  DEPENDS simulation test_program postrider_dep_json)
add_dependencies(relay_simulation_test postrider)

postrider_test(mutants_test
  LABEL mutants
  SOURCES mutants_test.cpp
  DEPENDS simulation test_program)
add_dependencies(mutants_test postrider)
