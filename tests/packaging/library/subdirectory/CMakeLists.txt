# An application that has Postrider as a subdirectory. It is only configured, because ../fetched
# already builds the library in this way.
cmake_minimum_required(VERSION 4.4)
project(subdirectory LANGUAGES CXX)

set(POSTRIDER "" CACHE PATH "The source tree")
set(COMPONENTS "" CACHE STRING "The components that it has, with commas")
add_subdirectory("${POSTRIDER}" postrider)

string(REPLACE "," ";" components "${COMPONENTS}")
foreach(component IN LISTS components)
  if(NOT TARGET postrider::${component})
    message(FATAL_ERROR "There is no target postrider::${component}.")
  endif()
endforeach()
