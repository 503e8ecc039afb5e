# Replicated tables as an operator sees them, in real processes.
add_executable(table_node programs/table_node.cpp)
target_link_libraries(table_node PRIVATE caf_gossip_cluster)
caf_gossip_options(table_node)

if(CAF_GOSSIP_TOOLS)
  foreach(suite commands faults)
    caf_gossip_test(integration.table_${suite} integration "${CMAKE_CURRENT_SOURCE_DIR}/${suite}_test.py"
                    $<TARGET_FILE:table_node> $<TARGET_FILE:gossipctl>)
  endforeach()
endif()

# The gateways of examples/gateway under load. The step `fleet` of .ci/run has the full size.
add_executable(fleet_node programs/fleet_node.cpp)
target_link_libraries(fleet_node PRIVATE caf_gossip_cluster)
caf_gossip_options(fleet_node)
caf_gossip_test(integration.fleet integration "${CMAKE_CURRENT_SOURCE_DIR}/fleet_test.py" $<TARGET_FILE:fleet_node>
                --scale 0.02)
