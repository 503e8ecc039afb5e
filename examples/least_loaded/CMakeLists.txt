cmake_minimum_required(VERSION 3.25)
project(least_loaded LANGUAGES CXX)

if(PROJECT_IS_TOP_LEVEL)
  find_package(caf_gossip REQUIRED)
endif()

add_executable(least_loaded main.cpp)
target_link_libraries(least_loaded PRIVATE caf_gossip::actors)
