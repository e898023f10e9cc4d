# Copy this folder, and give add_subdirectory the path of Postrider's source.
# [project]
cmake_minimum_required(VERSION 4.4)
project(shop CXX)
add_subdirectory(../../.. postrider)  # Postrider's folder; FetchContent and find_package work too
add_executable(shop main.cpp)
target_link_libraries(shop PRIVATE postrider::app_sqlite)
# [project]
