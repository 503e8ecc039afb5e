# A project as the documents of dfeead9 describe it.
cmake_minimum_required(VERSION 3.25)
project(program_of_dfeead9 LANGUAGES CXX)

find_package(caf_gossip REQUIRED)
add_executable(program_of_dfeead9 main.cpp)
target_link_libraries(program_of_dfeead9 PRIVATE caf_gossip::actors)
