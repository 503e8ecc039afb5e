# A project that builds caf_gossip as a part of itself, for the test install.subproject.
cmake_minimum_required(VERSION 3.25)
project(subproject LANGUAGES CXX)

include(FetchContent)
FetchContent_Declare(caf_gossip SOURCE_DIR "${CAF_GOSSIP_SOURCE_DIR}")
FetchContent_MakeAvailable(caf_gossip)
add_executable(subproject main.cpp)
target_link_libraries(subproject PRIVATE caf_gossip::actors)

# Only what the program needs is built, in merged sources, and nothing is installed with it.
foreach(unwanted IN ITEMS gossipd gossipctl test_core two_nodes)
  if(TARGET ${unwanted})
    message(FATAL_ERROR "a part of another project builds ${unwanted}")
  endif()
endforeach()
get_target_property(is_merged caf_gossip_actors UNITY_BUILD)
if(NOT is_merged)
  message(FATAL_ERROR "each source is compiled alone")
endif()
