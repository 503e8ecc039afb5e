# How real processes end: with stuck handlers and stores, and as process 1.
add_executable(ending_node ending_node.cpp)
target_link_libraries(ending_node PRIVATE caf_gossip_test_seam)
caf_gossip_options(ending_node)
caf_gossip_use_precompiled(ending_node programs)

caf_gossip_test(integration.program_end "integration;lifecycle" "${CMAKE_CURRENT_SOURCE_DIR}/program_end_test.py"
                "$<TARGET_FILE:ending_node>")
