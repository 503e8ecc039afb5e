cmake_minimum_required(VERSION 3.25)
project(cells LANGUAGES CXX)

if(PROJECT_IS_TOP_LEVEL)
  find_package(caf_gossip REQUIRED COMPONENTS postgres)
endif()

add_executable(cells main.cpp)
target_link_libraries(cells PRIVATE caf_gossip::postgres)
