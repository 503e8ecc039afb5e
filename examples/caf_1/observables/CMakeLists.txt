cmake_minimum_required(VERSION 3.25)
project(observables LANGUAGES CXX)

if(PROJECT_IS_TOP_LEVEL)
  find_package(caf_gossip REQUIRED)
endif()

add_executable(observables main.cpp)
target_link_libraries(observables PRIVATE caf_gossip::actors)
