# What a user's project for CAF 1.x looks like. Configured against the installed package by check_install.cmake.
cmake_minimum_required(VERSION 3.25)
project(consumer LANGUAGES CXX)

find_package(caf_gossip REQUIRED)
find_package(CAF 1.1 REQUIRED COMPONENTS core)

add_executable(consumer main.cpp)
target_link_libraries(consumer PRIVATE caf_gossip::actors CAF::core)
target_compile_options(consumer PRIVATE -Wall -Wextra -Werror)
