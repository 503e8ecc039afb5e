# Remote actors between two programs. scripts/check_mixed runs it with one for each version of CAF.
add_executable(peer_node peer_node.cpp)
target_link_libraries(peer_node PRIVATE caf_gossip_test_seam)
caf_gossip_options(peer_node)
caf_gossip_sanitize_fast(peer_node)

add_test(NAME integration.peers COMMAND "${CMAKE_CURRENT_SOURCE_DIR}/peers_test.py"
                                        "$<TARGET_FILE:peer_node>")
set_tests_properties(integration.peers PROPERTIES LABELS integration TIMEOUT 300)
