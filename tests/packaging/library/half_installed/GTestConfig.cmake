# GoogleTest as Debian's libgtest-dev leaves it when libgmock-dev is missing.
add_library(GTest::gtest INTERFACE IMPORTED)
add_library(GTest::gtest_main INTERFACE IMPORTED)
