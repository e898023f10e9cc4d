# An application that gets Postrider with FetchContent. The shop is that of ../consumer.
# [fetch-content]
cmake_minimum_required(VERSION 4.4)
project(shop LANGUAGES CXX)

include(FetchContent)
FetchContent_Declare(postrider GIT_REPOSITORY "${POSTRIDER_GIT_URL}" GIT_TAG main)
FetchContent_MakeAvailable(postrider)
find_package(SQLite3 REQUIRED)

add_executable(shop ../consumer/main.cpp)
target_link_libraries(shop PRIVATE postrider::sqlite postrider::file postrider::relay
                                   SQLite::SQLite3)
# [fetch-content]

foreach(target IN ITEMS postrider postrider_dep_cli11 postrider_dep_spdlog postrider_dep_toml
                        postrider_dep_prometheus)
  if(TARGET ${target})
    message(FATAL_ERROR "A parent project must not get ${target}, which is only for the program.")
  endif()
endforeach()
