# What tells test runs and tests apart, and finds what they leave behind.
postrider_test_folder()

add_library(postrider_test_marks OBJECT run_marks.hpp run_marks.cpp)
postrider_test_flags(postrider_test_marks)
target_link_libraries(postrider_test_marks PUBLIC GTest::gmock)
# Every test program has these objects, so here is the header that all of them reuse. Of ours it
# has only what most tests include anyway, because a change to these compiles all tests again.
postrider_precompile_headers(postrider_test_marks
  <gmock/gmock.h> <gtest/gtest.h>
  <chrono> <condition_variable> <filesystem> <fstream> <future> <random> <ranges> <span> <thread>
  <postrider/job_store.hpp> <postrider/store.hpp>)

# Leaves things behind, so it is no test of CTest's.
add_executable(planted-leftovers planted_leftovers.cpp)
postrider_test_flags(planted-leftovers)
target_link_libraries(planted-leftovers PRIVATE postrider_test_marks postrider::test_servers
                                                GTest::gtest_main)
set_target_properties(planted-leftovers
  PROPERTIES RUNTIME_OUTPUT_DIRECTORY "${PROJECT_BINARY_DIR}/tests")
add_test(NAME find_leftovers_self_test
         COMMAND "${POSTRIDER_PYTHON}" "${PROJECT_SOURCE_DIR}/scripts/find-leftovers"
                 --self-test $<TARGET_FILE:planted-leftovers>)
set_tests_properties(find_leftovers_self_test PROPERTIES TIMEOUT 60)
