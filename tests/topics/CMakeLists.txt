# Topics on real processes.
add_executable(topic_node topic_node.cpp)
target_link_libraries(topic_node PRIVATE caf_gossip_test_seam)
caf_gossip_options(topic_node)
caf_gossip_sanitize_fast(topic_node)

add_test(NAME integration.topics COMMAND "${CMAKE_CURRENT_SOURCE_DIR}/topics_test.py"
                                         "$<TARGET_FILE:topic_node>")
set_tests_properties(integration.topics PROPERTIES LABELS integration TIMEOUT 600 RUN_SERIAL ON)
