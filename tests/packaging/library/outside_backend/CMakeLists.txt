# A publisher and a store that live outside of the repository, against the installed suites.
# [find-testing]
cmake_minimum_required(VERSION 4.4)
project(spool LANGUAGES CXX)

find_package(postrider 0.1 CONFIG REQUIRED COMPONENTS testing)

add_executable(spool_test spool.hpp spool_test.cpp)
target_link_libraries(spool_test PRIVATE postrider::publisher_conformance GTest::gtest_main)
# [find-testing]

find_package(postrider CONFIG REQUIRED COMPONENTS sqlite)
add_executable(wrapped_store_test wrapped_store.hpp wrapped_store_test.cpp)
target_link_libraries(wrapped_store_test PRIVATE postrider::testing postrider::sqlite
                                                 postrider::store_conformance GTest::gtest_main)

# The same with a fault each, which the suites must find.
add_executable(faulty_spool_test faulty_spool_test.cpp)
target_link_libraries(faulty_spool_test PRIVATE postrider::publisher_conformance GTest::gtest_main)
add_executable(faulty_store_test faulty_store_test.cpp)
target_link_libraries(faulty_store_test PRIVATE postrider::testing postrider::sqlite
                                                postrider::store_conformance GTest::gtest_main)
