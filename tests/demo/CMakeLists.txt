# The demo's driver, which starts and kills the processes of the examples.

# The integration tests and benchmarks use it too.
add_library(caf_gossip_example_support STATIC node_process.cpp)
target_link_libraries(caf_gossip_example_support
                      PUBLIC caf_gossip_core nlohmann_json::nlohmann_json Threads::Threads)
caf_gossip_options(caf_gossip_example_support)

if(CAF_GOSSIP_TOOLS)
  add_executable(two_nodes two_nodes.cpp)
  target_link_libraries(two_nodes PRIVATE caf_gossip_example_support)
  target_compile_definitions(two_nodes PRIVATE GOSSIPD="$<TARGET_FILE:gossipd>")
  add_dependencies(two_nodes gossipd)
  caf_gossip_options(two_nodes)
endif()

if(CAF_GOSSIP_TESTS AND CAF_GOSSIP_TOOLS)
  # S1.4.1, S1.4.2, S1.4.3, S4.4, S4.19: it ends with 0 and has seen topology updates.
  caf_gossip_test(examples.two_nodes integration sh -c [[said=$("$0") && printf %s "$said" | grep -E "$1"]]
                  $<TARGET_FILE:two_nodes> "ok: [1-9][0-9]* topology updates")
  # S1.4.2: when the second node cannot run, the exit code and a clear message say so.
  set(without_second
      [[! said=$("$0" "--second-program=$1" 2>&1 >/dev/null) && printf %s "$said" | grep -F "$2"]])
  caf_gossip_test(examples.two_nodes_when_the_second_ends_early integration sh -c "${without_second}"
                  $<TARGET_FILE:two_nodes> /bin/false "the second node was expected to start, but exited with code 1")
  caf_gossip_test(examples.two_nodes_when_the_second_is_missing integration sh -c "${without_second}"
                  $<TARGET_FILE:two_nodes> /no/such/program "cannot start /no/such/program: No such file or directory")
endif()

if(CAF_GOSSIP_TESTS)
  set(driver "${CMAKE_CURRENT_SOURCE_DIR}/driver.py")
  caf_gossip_test(examples.without_caf integration without_caf)
  caf_gossip_test(examples.members_symbols integration "${CMAKE_CURRENT_SOURCE_DIR}/members_symbols_test.py"
                  $<TARGET_FILE:members> $<TARGET_FILE:sessions>)
  foreach(test IN ITEMS shop_input shop_page shop_trace)
    caf_gossip_test(examples.${test} integration "${CMAKE_CURRENT_SOURCE_DIR}/${test}_test.py" $<TARGET_FILE:shop>)
  endforeach()
  foreach(example IN ITEMS bank device_twins gateway least_loaded members observables sessions shop trip worker_pool)
    if(TARGET ${example})
      caf_gossip_test(examples.${example} integration "${driver}" $<TARGET_FILE:${example}>)
    endif()
  endforeach()
  if(TARGET caf_gossip_postgres)
    foreach(example IN ITEMS bank shop trip)
      caf_gossip_test(examples.${example}_on_postgres integration "${PROJECT_SOURCE_DIR}/tests/support/postgres_server.py"
                      "${driver}" $<TARGET_FILE:${example}> --postgres={})
    endforeach()
    caf_gossip_test(examples.shop_operations integration "${CMAKE_CURRENT_SOURCE_DIR}/shop_operations_test.py"
                    $<TARGET_FILE:shop>)
    if(CAF_GOSSIP_TOOLS)
      caf_gossip_test(examples.shop_report integration "${CMAKE_CURRENT_SOURCE_DIR}/shop_report_test.py"
                      $<TARGET_FILE:shop> $<TARGET_FILE:gossipctl>)
      caf_gossip_test(examples.shop_dashboard integration "${PROJECT_SOURCE_DIR}/tests/page/postgres_test.py"
                      $<TARGET_FILE:shop> $<TARGET_FILE:gossipctl>)
    endif()
  endif()
endif()

# For the step `rollout` of .ci/run.
if(CAF_GOSSIP_TESTS)
  set(shop "${PROJECT_SOURCE_DIR}/examples/shop")
  file(GLOB shop_sources "${shop}/*pp")
  add_custom_command(OUTPUT version_2/main.cpp DEPENDS shop_version_2.py ${shop_sources}
                     COMMAND "${CMAKE_CURRENT_SOURCE_DIR}/shop_version_2.py" "${shop}" version_2)
  add_executable(shop_version_2 EXCLUDE_FROM_ALL version_2/main.cpp)
  target_link_libraries(shop_version_2
                        PRIVATE caf_gossip::actors Boost::headers nlohmann_json::nlohmann_json SQLite::SQLite3)
  # The linter would not find the generated source.
  set_target_properties(shop_version_2 PROPERTIES EXPORT_COMPILE_COMMANDS OFF)
endif()
