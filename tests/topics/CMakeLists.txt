# Topics on real processes.
add_executable(topic_node topic_node.cpp)
target_link_libraries(topic_node PRIVATE caf_gossip_test_seam)
caf_gossip_options(topic_node)
caf_gossip_use_precompiled(topic_node programs)

caf_gossip_test(integration.topics integration "${CMAKE_CURRENT_SOURCE_DIR}/topics_test.py"
                "$<TARGET_FILE:topic_node>")
