# A project as the documents of 78c9fd3 describe it.
cmake_minimum_required(VERSION 3.25)
project(program_of_78c9fd3 LANGUAGES CXX)

find_package(caf_gossip REQUIRED)
add_executable(program_of_78c9fd3 main.cpp)
target_link_libraries(program_of_78c9fd3 PRIVATE caf_gossip::remote)
