# Copy this folder, and pass the path of Postrider's source as -DPOSTRIDER_CHECKOUT=PATH.
# [project]
cmake_minimum_required(VERSION 4.4)
project(shop CXX)
add_subdirectory(${POSTRIDER_CHECKOUT} postrider)  # FetchContent and find_package work too
add_executable(shop main.cpp)
target_link_libraries(shop PRIVATE postrider::app_sqlite)
# [project]
