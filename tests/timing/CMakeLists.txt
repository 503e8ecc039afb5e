# The tests that assert promises about real time. They run alone, in an optimized build.
add_custom_target(timing_tests)
add_dependencies(timing_tests test_net test_integration durability_node gossipd)

function(caf_gossip_timing_test name)
  caf_gossip_test(timing.${name} timing ${ARGN})
  set_tests_properties(timing.${name} PROPERTIES RUN_SERIAL ON ENVIRONMENT CAF_GOSSIP_TIMING=1)
endfunction()

caf_gossip_timing_test(net test_net --run_test=conformance,lifecycle,peer,requests)
caf_gossip_timing_test(processes test_integration --run_test=processes)
caf_gossip_timing_test(shutdown test_integration --run_test=module_lifecycle/a_system_*
                       --run_test=entity_nodes/the_shutdown_timeout_*)
caf_gossip_timing_test(faults "${PROJECT_SOURCE_DIR}/tests/faults/faults_test.py" $<TARGET_FILE:gossipd>
                       Faults.test_host_that_nobody_hears Faults.test_loss_of_30_percent Faults.test_clock_that_jumps)
if(TARGET test_postgres)
  add_dependencies(timing_tests test_postgres)
  caf_gossip_timing_test(postgres test_postgres --run_test=postgres_faults/*_by_its_deadline*,*_only_the_first_*)
  caf_gossip_timing_test(wide_transactions "${PROJECT_SOURCE_DIR}/tests/durability/transaction_test.py"
                         $<TARGET_FILE:durability_node> wide --rate 20)
endif()
