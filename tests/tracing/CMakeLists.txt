# The OTLP export of a real process.
add_executable(exporting_node exporting_node.cpp)
target_link_libraries(exporting_node PRIVATE caf_gossip_actors)
caf_gossip_options(exporting_node)
caf_gossip_use_precompiled(exporting_node programs)

caf_gossip_test(integration.otlp integration "${CMAKE_CURRENT_SOURCE_DIR}/otlp_test.py"
                "$<TARGET_FILE:exporting_node>")
caf_gossip_test(integration.otlp_transport integration "${CMAKE_CURRENT_SOURCE_DIR}/otlp_transport_test.py"
                "$<TARGET_FILE:exporting_node>")
