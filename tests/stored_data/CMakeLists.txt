# Opens the databases and state directories that releases have written: README.md.
add_executable(stored_node stored_node.cpp)
target_link_libraries(stored_node PRIVATE caf_gossip_test_seam SQLite::SQLite3)
caf_gossip_options(stored_node)
caf_gossip_use_precompiled(stored_node programs)
set(stores sqlite)
if(TARGET caf_gossip_postgres)
  target_link_libraries(stored_node PRIVATE caf_gossip_postgres)
  target_compile_definitions(stored_node PRIVATE CAF_GOSSIP_WITH_POSTGRES)
  list(APPEND stores postgres)
endif()

foreach(store IN LISTS stores)
  caf_gossip_test(stored_data.${store} integration "${CMAKE_CURRENT_SOURCE_DIR}/database_test.py"
                  "$<TARGET_FILE:stored_node>" ${store})
endforeach()
caf_gossip_test(stored_data.state_directory integration "${CMAKE_CURRENT_SOURCE_DIR}/state_directory_test.py"
                "$<TARGET_FILE:stored_node>")
