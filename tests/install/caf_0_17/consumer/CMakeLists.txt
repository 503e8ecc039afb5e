# What a user's project looks like. Configured against the installed package by check_install.cmake.
cmake_minimum_required(VERSION 3.25)
project(consumer LANGUAGES CXX)

find_package(caf_gossip REQUIRED)
# The project's own search works because of ours: Debian's CAF has no CMake configuration.
find_package(CAF 0.17.6 REQUIRED)

add_executable(consumer main.cpp)
target_link_libraries(consumer PRIVATE caf_gossip::actors CAF::io)
