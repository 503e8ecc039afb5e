# A project that uses the test kit. Configured against the installed package by check_install.cmake.
cmake_minimum_required(VERSION 3.25)
project(test_kit_consumer LANGUAGES CXX)

find_package(caf_gossip REQUIRED COMPONENTS test_kit)

add_executable(test_kit_consumer main.cpp)
target_link_libraries(test_kit_consumer PRIVATE caf_gossip::test_kit)
