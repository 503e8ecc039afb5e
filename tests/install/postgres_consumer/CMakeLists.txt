# A project that uses the PostgreSQL store. Configured against the installed package by check_install.cmake.
cmake_minimum_required(VERSION 3.25)
project(postgres_consumer LANGUAGES CXX)

find_package(caf_gossip REQUIRED COMPONENTS postgres)

add_executable(postgres_consumer main.cpp)
target_link_libraries(postgres_consumer PRIVATE caf_gossip::postgres)
