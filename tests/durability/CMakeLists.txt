# The fault test of entities: docs/fault-test.md.
find_package(SQLite3 REQUIRED)
add_executable(durability_node durability_node.cpp)
target_link_libraries(durability_node PRIVATE caf_gossip_test_seam SQLite::SQLite3)
caf_gossip_options(durability_node)
caf_gossip_sanitize_fast(durability_node)
set(options --without-postgres)
if(TARGET caf_gossip_postgres)
  target_link_libraries(durability_node PRIVATE caf_gossip_postgres)
  target_compile_definitions(durability_node PRIVATE CAF_GOSSIP_WITH_POSTGRES)
  set(options "")
endif()

add_test(NAME durability.history COMMAND "${CMAKE_CURRENT_SOURCE_DIR}/history_test.py")
set_tests_properties(durability.history PROPERTIES LABELS unit)
# One cluster, because sanitized hosts are slow. .ci/run runs more faults on the release build.
add_test(NAME durability.faults COMMAND "${CMAKE_CURRENT_SOURCE_DIR}/durability_test.py"
                                        "$<TARGET_FILE:durability_node>" partition-5
                                        --in-partition everybody --rate 40 --reminders sqlite ${options})
set_tests_properties(durability.faults PROPERTIES LABELS integration TIMEOUT 600 RUN_SERIAL ON
                                                  SKIP_REGULAR_EXPRESSION "skipped: ")
add_test(NAME durability.ledger_history COMMAND "${CMAKE_CURRENT_SOURCE_DIR}/ledger_history_test.py")
set_tests_properties(durability.ledger_history PROPERTIES LABELS unit)
add_test(NAME durability.transactions COMMAND "${CMAKE_CURRENT_SOURCE_DIR}/transaction_test.py"
                                              "$<TARGET_FILE:durability_node>" short --rate 20 ${options})
set_tests_properties(durability.transactions PROPERTIES LABELS integration TIMEOUT 600 RUN_SERIAL ON
                                                        SKIP_REGULAR_EXPRESSION "skipped: ")
# Six hosts, because sanitized hosts are slow. scripts/nightly runs all checks in both layouts.
add_test(NAME durability.zones COMMAND "${CMAKE_CURRENT_SOURCE_DIR}/zones_test.py"
                                       "$<TARGET_FILE:durability_node>" --layout regions --check kill --rate 20)
set_tests_properties(durability.zones PROPERTIES LABELS integration TIMEOUT 600 RUN_SERIAL ON
                                                 SKIP_REGULAR_EXPRESSION "skipped: ")
