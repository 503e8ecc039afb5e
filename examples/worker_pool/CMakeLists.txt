cmake_minimum_required(VERSION 3.25)
project(worker_pool LANGUAGES CXX)

if(PROJECT_IS_TOP_LEVEL)
  find_package(caf_gossip REQUIRED)
endif()

add_executable(worker_pool main.cpp)
target_link_libraries(worker_pool PRIVATE caf_gossip::actors)
