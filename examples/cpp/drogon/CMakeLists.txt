# Copy this folder to start a project of your own.
cmake_minimum_required(VERSION 4.4)
project(drogon_shop LANGUAGES CXX)

find_package(postrider 0.7 REQUIRED COMPONENTS app_postgres)
find_package(Drogon REQUIRED)

add_executable(drogon_shop main.cpp schema.sql)
target_link_libraries(drogon_shop PRIVATE postrider::app_postgres Drogon::Drogon)
