# The fault test of entities: docs/internals/fault-test.md.
add_executable(durability_node durability_node.cpp)
target_link_libraries(durability_node PRIVATE caf_gossip_test_seam SQLite::SQLite3)
caf_gossip_options(durability_node)
caf_gossip_use_precompiled(durability_node programs)
set(options --without-postgres)
if(TARGET caf_gossip_postgres)
  target_link_libraries(durability_node PRIVATE caf_gossip_postgres)
  target_compile_definitions(durability_node PRIVATE CAF_GOSSIP_WITH_POSTGRES)
  set(options "")
endif()

caf_gossip_test(durability.history unit "${CMAKE_CURRENT_SOURCE_DIR}/history_test.py")
# One cluster, because unoptimized hosts are slow. .ci/run runs more faults on the release build.
caf_gossip_test(durability.faults integration "${CMAKE_CURRENT_SOURCE_DIR}/durability_test.py"
                "$<TARGET_FILE:durability_node>" partition-5
                --in-partition everybody --rate 40 --reminders sqlite ${options})
caf_gossip_test(durability.ledger_history unit "${CMAKE_CURRENT_SOURCE_DIR}/ledger_history_test.py")
caf_gossip_test(durability.feed_history unit "${CMAKE_CURRENT_SOURCE_DIR}/feed_history_test.py")
caf_gossip_test(durability.transactions integration "${CMAKE_CURRENT_SOURCE_DIR}/transaction_test.py"
                "$<TARGET_FILE:durability_node>" short --rate 20 ${options})
caf_gossip_test(durability.saga_history unit "${CMAKE_CURRENT_SOURCE_DIR}/saga_history_test.py")
caf_gossip_test(durability.sagas integration "${CMAKE_CURRENT_SOURCE_DIR}/saga_test.py"
                "$<TARGET_FILE:durability_node>" short --rate 5 ${options})
# Six hosts, because unoptimized hosts are slow. The step `zones` of .ci/run runs all checks in both layouts.
caf_gossip_test(durability.zones integration "${CMAKE_CURRENT_SOURCE_DIR}/zones_test.py"
                "$<TARGET_FILE:durability_node>" --layout regions --check kill --rate 20)
if(TARGET members)
  caf_gossip_test(durability.cluster_member integration "${CMAKE_CURRENT_SOURCE_DIR}/cluster_member_test.py"
                  "$<TARGET_FILE:durability_node>" "$<TARGET_FILE:members>")
endif()
if(TARGET cells)
  # One crash run. The step `cells` of .ci/run makes 20.
  caf_gossip_test(durability.cells integration "${CMAKE_CURRENT_SOURCE_DIR}/cells_test.py" "$<TARGET_FILE:cells>")
endif()
if(CAF_GOSSIP_TOOLS)
  add_executable(projection_node projection_node.cpp)
  target_link_libraries(projection_node PRIVATE caf_gossip_test_seam SQLite::SQLite3)
  caf_gossip_options(projection_node)
  caf_gossip_use_precompiled(projection_node programs)
  set(stores sqlite)
  if(TARGET caf_gossip_postgres)
    target_link_libraries(projection_node PRIVATE caf_gossip_postgres)
    target_compile_definitions(projection_node PRIVATE CAF_GOSSIP_WITH_POSTGRES)
    list(APPEND stores postgres)
  endif()
  foreach(store IN LISTS stores)
    caf_gossip_test(durability.projection_${store} integration "${CMAKE_CURRENT_SOURCE_DIR}/projection_test.py"
                    "$<TARGET_FILE:projection_node>" "$<TARGET_FILE:gossipctl>" ${store})
  endforeach()
endif()
# The periodic work of seven sanitized nodes takes more than their share of the CPUs beside other tests.
if(CAF_GOSSIP_SANITIZE)
  set_tests_properties(durability.faults durability.transactions durability.sagas PROPERTIES RUN_SERIAL ON)
endif()
