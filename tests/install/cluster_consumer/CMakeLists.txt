# A project that uses only membership and shared state.
cmake_minimum_required(VERSION 3.25)
project(cluster_consumer LANGUAGES CXX)

find_package(caf_gossip REQUIRED COMPONENTS cluster)
add_executable(cluster_consumer main.cpp)
target_link_libraries(cluster_consumer PRIVATE caf_gossip::cluster)
