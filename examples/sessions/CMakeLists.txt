cmake_minimum_required(VERSION 3.25)
project(sessions LANGUAGES CXX)

if(PROJECT_IS_TOP_LEVEL)
  find_package(caf_gossip REQUIRED)
endif()

add_executable(sessions main.cpp)
target_link_libraries(sessions PRIVATE caf_gossip::actors)
