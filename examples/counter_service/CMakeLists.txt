cmake_minimum_required(VERSION 3.25)
project(counter_service LANGUAGES CXX)

if(PROJECT_IS_TOP_LEVEL)
  find_package(caf_gossip REQUIRED COMPONENTS postgres)
endif()

add_executable(counter_service main.cpp)
target_link_libraries(counter_service PRIVATE caf_gossip::postgres)
