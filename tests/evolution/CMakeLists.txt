# Rolling upgrades and rollbacks between two builds of one program, whose state types differ.
foreach(version 1 2)
  add_executable(ledger_node_${version} ledger_node.cpp)
  target_compile_definitions(ledger_node_${version} PRIVATE LEDGER_VERSION=${version})
  target_link_libraries(ledger_node_${version} PRIVATE caf_gossip_test_seam SQLite::SQLite3)
  caf_gossip_options(ledger_node_${version})
  caf_gossip_use_precompiled(ledger_node_${version} programs)
endforeach()

caf_gossip_test(evolution.rolling_upgrade integration "${CMAKE_CURRENT_SOURCE_DIR}/rolling_upgrade_test.py"
                "$<TARGET_FILE:ledger_node_1>" "$<TARGET_FILE:ledger_node_2>")
