# What the tests share, and the tests of the lint.
postrider_test_folder()

postrider_test_library(test_drain_run
  SOURCES drain_run.hpp drain_run.cpp patience.hpp
  DEPENDS base checker test_program)

add_library(postrider_fake_resolver MODULE fake_resolver.cpp)
postrider_compile_flags(postrider_fake_resolver)
target_link_libraries(postrider_fake_resolver PRIVATE ${CMAKE_DL_LIBS})

postrider_test_library(test_program SOURCES program.hpp program.cpp)

postrider_python_test(lint_test.Lint PART packaging)
postrider_python_test(lint_test.OtherLanguages PART packaging)
