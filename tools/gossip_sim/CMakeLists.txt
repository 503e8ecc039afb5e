file(GLOB_RECURSE sources CONFIGURE_DEPENDS "${CMAKE_CURRENT_SOURCE_DIR}/*.cpp")
add_executable(gossip_sim ${sources})
set_target_properties(gossip_sim PROPERTIES RUNTIME_OUTPUT_DIRECTORY "${PROJECT_BINARY_DIR}/tools")
target_link_libraries(gossip_sim PRIVATE caf_gossip_simulator caf_gossip_wire CLI11::CLI11)
# Optimizing CLI11 would only lengthen the build.
set_source_files_properties(options.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON COMPILE_OPTIONS -O0)
target_compile_definitions(
  gossip_sim
  PRIVATE CAF_GOSSIP_PLOT_SCRIPT="${CMAKE_CURRENT_SOURCE_DIR}/output/plot.gp")
caf_gossip_options(gossip_sim)
if(CAF_GOSSIP_TESTS AND CAF_GOSSIP_CORE_FLAGS)
  caf_gossip_prefer_code_of(gossip_sim PRIVATE caf_gossip_core caf_gossip_simulator caf_gossip_wire)
endif()

if(CAF_GOSSIP_TESTS)
  # caf_gossip_scenario(<name>[.<variant>] <option>...): a scenario in which all invariants must hold.
  function(caf_gossip_scenario name)
    string(REGEX REPLACE "[.].*" "" scenario ${name})
    caf_gossip_test(gossip_sim.${name} simulation gossip_sim --scenario ${scenario} ${ARGN})
  endfunction()
  if(DEFINED ENV{CAF_GOSSIP_ALL_ROUNDS})
    caf_gossip_scenario(chaos --seeds 20)
  else()
    caf_gossip_scenario(chaos --seeds 3)
  endif()
  caf_gossip_scenario(partition --nodes 20 --minutes 2 --seeds 3)
  caf_gossip_scenario(flapping --nodes 20 --seeds 3)
  caf_gossip_scenario(links --nodes 20 --minutes 2 --seeds 3 --without-state)
  caf_gossip_scenario(restart --seeds 3 --expect "back after 2000 ms<=100")
  caf_gossip_scenario(pause --seeds 3 --expect "back after a pause of 10 s<=500")
  caf_gossip_scenario(survivors --seeds 50 --expect "whole after the last start<=5000")
  caf_gossip_scenario(form --seeds 100 --expect "one cluster after<=10000")
  foreach(arrangement sole list balancer dns tcp-only small-mtu)
    caf_gossip_scenario(discovery.${arrangement} --arrangement ${arrangement} --seeds 10)
  endforeach()
  caf_gossip_scenario(clocks --seeds 10)
  # A crash under the mark of a page, and a crash in isolation, park a harmless message.
  caf_gossip_scenario(effects.page --seed 500869529)
  # The same, if the activation ends between the mark of isolation and the crash.
  caf_gossip_scenario(effects.inactive --seed 239589481)
  # A host is killed during the last attempt of a message, which then waits for its return.
  caf_gossip_scenario(effects.absent --seed 425)
  # Each backlog on the store with slow rows; kills and slow receivers on the store with a varying latency.
  caf_gossip_scenario(backlog --seed 9 --seeds 9)
  caf_gossip_scenario(backlog.latency --seed 24)
  caf_gossip_scenario(backlog.hints --seed 48)
  # Failing senders and long inboxes behind an open transaction; many slow receivers after a kill.
  caf_gossip_scenario(backlog.failures --seed 173)
  caf_gossip_scenario(backlog.search --seed 180)
  caf_gossip_scenario(backlog.rate --seed 204)
  # The load batches shrink beside many receivers, whose loads are queued ahead of the load for a new message.
  caf_gossip_scenario(backlog.loads --seed 500869189)
  # Twelve long inboxes behind an open transaction, on the store with slow rows.
  caf_gossip_scenario(backlog.stalled --seed 136895598)
  # New senders wait for the passes of several long inboxes: with slow rows behind an open transaction, and with slow calls.
  caf_gossip_scenario(backlog.row_passes --seed 13806)
  caf_gossip_scenario(backlog.call_passes --seed 136896471)
  # Three kills in a row hit the turns of one message, which is parked and then resumed.
  caf_gossip_scenario(backlog.resumed --seed 136895775)
  caf_gossip_scenario(sagas --seeds 200)
  # A short leave abandons an activation that waits for a worker.
  caf_gossip_scenario(sagas.starved --seed 577683080)
  caf_gossip_scenario(entities --seeds 10)
  caf_gossip_scenario(outages --nodes 8 --seeds 2)
  # A majority restarts with its saved voters, and with all seeds, before the survivors notice.
  caf_gossip_scenario(outages.saved_voters --seed 55)
  # An isolated host hears the restarted hosts first, while it still suspects the only survivor.
  caf_gossip_scenario(outages.suspected_survivor --seed 526)
  # A shard with only a deleted entity loses both copies, and a host returns with the old state.
  caf_gossip_scenario(outages.lost_deletion --seed 797)
  # A sole seed and another host found a second cluster behind a partition. So do two hosts behind a load balancer.
  caf_gossip_scenario(outages.sole_seed --arrangement sole --seed 16 --expect "responses of a second cluster>=1")
  caf_gossip_scenario(outages.replaced_shard --arrangement balancer --seed 5 --expect "responses of a second cluster>=1")
  caf_gossip_scenario(seats --seeds 20)
  # A host loses a shard while it writes the second crash mark of a harmless reminder.
  caf_gossip_scenario(entities.mark --seed 526344748)
  caf_gossip_scenario(entities.hosts --nodes 15 --seeds 2)
  caf_gossip_scenario(entities.types --types 4 --seed 22 --seeds 2)
  # A shard's use is known only from a grant; members without a seat join a minority;
  # inherited messages wait at a member whose view does not name the new owner.
  caf_gossip_scenario(entities.hearsay --seed 115)
  caf_gossip_scenario(entities.seatless --seed 180)
  caf_gossip_scenario(entities.redirect --seed 1960)
  caf_gossip_scenario(
    placement --nodes 10 --expect "start messages<=1700" --expect "start bytes<=700000"
    --expect "first request messages<=8" --expect "join messages<=450" --expect "kill messages<=550"
    --expect "kill bytes<=240000" --expect "leave messages<=550")
  caf_gossip_scenario(placement.types --nodes 10 --types 10 --expect "start bytes<=800000" --expect "kill messages<=550")
  caf_gossip_scenario(
    placement.write_through --nodes 10 --write-through --expect "start messages<=1400"
    --expect "first request messages<=0" --expect "join messages<=400" --expect "kill messages<=350")
  caf_gossip_scenario(
    placement.deputies --nodes 30 --write-through --expect "start messages<=6000"
    --expect "first request messages<=0" --expect "join messages<=600" --expect "kill messages<=900")
  # So many hosts postpone the claims of a join for seconds, which must not count for the next step.
  caf_gossip_scenario(placement.settling --nodes 100 --write-through --expect "join messages<=1000"
                      --expect "kill messages<=800")
  set(zone_bounds --expect "cross-zone bytes of 100 B ratio<=0.25" --expect "idle cross-zone bytes ratio<=1"
                  --expect "time to all confirmations ratio<=1")
  caf_gossip_scenario(zones --seeds 3 ${zone_bounds})
  caf_gossip_scenario(regions --seeds 3 --set profile=wan ${zone_bounds})
  caf_gossip_scenario(unstable --nodes 20 --minutes 2 --seeds 2 --without-state)

  caf_gossip_test(gossip_sim.output simulation Python3::Interpreter "${CMAKE_CURRENT_SOURCE_DIR}/check_output.py"
                  $<TARGET_FILE:gossip_sim> "${CMAKE_CURRENT_BINARY_DIR}/gossip_sim_output")
endif()
