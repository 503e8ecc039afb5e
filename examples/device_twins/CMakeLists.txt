cmake_minimum_required(VERSION 3.25)
project(device_twins LANGUAGES CXX)

if(PROJECT_IS_TOP_LEVEL)
  find_package(caf_gossip REQUIRED)
endif()

add_executable(device_twins main.cpp)
target_link_libraries(device_twins PRIVATE caf_gossip::actors)
