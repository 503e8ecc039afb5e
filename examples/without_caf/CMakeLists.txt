cmake_minimum_required(VERSION 3.25)
project(without_caf LANGUAGES CXX)

if(PROJECT_IS_TOP_LEVEL)
  find_package(caf_gossip REQUIRED COMPONENTS core)
endif()

add_executable(without_caf main.cpp)
target_link_libraries(without_caf PRIVATE caf_gossip::core)
