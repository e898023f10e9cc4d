# An application that uses an installed Postrider. Nothing here knows where the repository is.
# [find-package]
cmake_minimum_required(VERSION 4.4)
project(shop LANGUAGES CXX)

find_package(postrider 0.1 CONFIG REQUIRED COMPONENTS sqlite file relay)
find_package(SQLite3 REQUIRED)

add_executable(shop main.cpp)
target_link_libraries(shop PRIVATE postrider::sqlite postrider::file postrider::relay
                                   SQLite::SQLite3)
# [find-package]
