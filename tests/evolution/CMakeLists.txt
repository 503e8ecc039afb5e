# Rolling upgrades and rollbacks between two builds of one program, whose state types differ.
find_package(SQLite3 REQUIRED)
foreach(version 1 2)
  add_executable(ledger_node_${version} ledger_node.cpp)
  target_compile_definitions(ledger_node_${version} PRIVATE LEDGER_VERSION=${version})
  target_link_libraries(ledger_node_${version} PRIVATE caf_gossip_test_seam SQLite::SQLite3)
  caf_gossip_options(ledger_node_${version})
  caf_gossip_sanitize_fast(ledger_node_${version})
endforeach()

add_test(NAME evolution.rolling_upgrade
         COMMAND "${CMAKE_CURRENT_SOURCE_DIR}/rolling_upgrade_test.py"
                 "$<TARGET_FILE:ledger_node_1>" "$<TARGET_FILE:ledger_node_2>")
set_tests_properties(evolution.rolling_upgrade PROPERTIES LABELS integration TIMEOUT 900)
