# Remote actors between two programs. scripts/check_mixed runs it with one for each version of CAF, and
# scripts/check_released with one of the previous release.
add_executable(peer_node peer_node.cpp)
target_link_libraries(peer_node PRIVATE caf_gossip_test_seam)
caf_gossip_options(peer_node)
caf_gossip_use_precompiled(peer_node programs)

caf_gossip_test(integration.peers integration "${CMAKE_CURRENT_SOURCE_DIR}/peers_test.py"
                "$<TARGET_FILE:peer_node>")
