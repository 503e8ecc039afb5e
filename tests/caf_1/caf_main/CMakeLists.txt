# CAF_MAIN reads the command line of its process, so it needs a program of its own.
add_executable(caf_main_node caf_main_node.cpp)
target_link_libraries(caf_main_node PRIVATE caf_gossip_actors)
caf_gossip_options(caf_main_node)
caf_gossip_compile_fast(caf_main_node)
caf_gossip_test(actors.caf_main actors bash "${CMAKE_CURRENT_SOURCE_DIR}/caf_main_test.sh"
                "$<TARGET_FILE:caf_main_node>")
