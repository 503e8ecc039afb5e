find_package(benchmark 1.7 REQUIRED)

# What the benchmarks share: sample records, and a reporter that prints ratios.
add_library(caf_gossip_benchmark_support STATIC comparison.cpp samples.cpp)
target_link_libraries(caf_gossip_benchmark_support PUBLIC caf_gossip_core benchmark::benchmark)
caf_gossip_options(caf_gossip_benchmark_support)

# What differs between the versions of CAF, included as "test_seam/...".
set(test_seam "${PROJECT_SOURCE_DIR}/tests/${CAF_GOSSIP_SEAM}")

# Builds them all.
add_custom_target(benchmarks)

# caf_gossip_benchmark(<name> SOURCES <source>... LIBRARIES <library>...): the program bench_<name>.
function(caf_gossip_benchmark name)
  cmake_parse_arguments(PARSE_ARGV 1 arg "" "" "SOURCES;LIBRARIES")
  add_executable(bench_${name} ${arg_SOURCES})
  target_link_libraries(bench_${name} PRIVATE ${arg_LIBRARIES})
  target_include_directories(bench_${name} PRIVATE "${test_seam}")
  caf_gossip_options(bench_${name})
  add_dependencies(benchmarks bench_${name})
endfunction()

if(CAF_GOSSIP_SEAM STREQUAL "caf_0_17")
  # It compares with the serializer of that version.
  caf_gossip_benchmark(frame_codec SOURCES net/frame_codec.cpp
                       LIBRARIES caf_gossip_benchmark_support caf_gossip_actors)
endif()
caf_gossip_benchmark(table_merge SOURCES core/table_merge.cpp
                     LIBRARIES caf_gossip_benchmark_support caf_gossip_wire)
caf_gossip_benchmark(sealed_frames SOURCES net/sealed_frames.cpp
                     LIBRARIES caf_gossip_benchmark_support caf_gossip_net)
caf_gossip_benchmark(loopback SOURCES net/loopback.cpp net/middleman_echo.cpp net/transport_echo.cpp
                     LIBRARIES caf_gossip_actors CAF::io)
foreach(name state_merge state_delta state_memory state_ranges)
  caf_gossip_benchmark(${name} SOURCES core/${name}.cpp LIBRARIES caf_gossip_benchmark_support)
endforeach()
caf_gossip_benchmark(gossiper_frames SOURCES net/gossiper_frames.cpp
                     LIBRARIES caf_gossip_actors benchmark::benchmark)
caf_gossip_benchmark(received_updates SOURCES net/received_updates.cpp
                     LIBRARIES caf_gossip_actors benchmark::benchmark)
caf_gossip_benchmark(routing SOURCES actors/routing.cpp
                     LIBRARIES caf_gossip_actors CAF::io benchmark::benchmark)
# Programs with a main of their own. benchmarks/actors/run and benchmarks/actors/crowd start several
# of actor_peer and crowd_member.
function(caf_gossip_benchmark_program name source library)
  add_executable(${name} ${source})
  target_link_libraries(${name} PRIVATE ${library})
  target_include_directories(${name} PRIVATE "${test_seam}")
  caf_gossip_options(${name})
  add_dependencies(benchmarks ${name})
endfunction()

caf_gossip_benchmark_program(actor_peer actors/peer.cpp caf_gossip_actors)
caf_gossip_benchmark_program(crowd_member actors/crowd_member.cpp caf_gossip_actors)
caf_gossip_benchmark_program(publish_names actors/publish_names.cpp caf_gossip_actors)
caf_gossip_benchmark_program(first_transfer actors/first_transfer.cpp caf_gossip_actors)
caf_gossip_benchmark_program(many_names actors/many_names.cpp caf_gossip_test_support)
caf_gossip_benchmark_program(vs_erlang_node vs_erlang/node.cpp caf_gossip_actors)
caf_gossip_benchmark_program(vs_erlang_tcp_node vs_erlang/tcp_node.cpp "")
caf_gossip_benchmark_program(vs_mnesia_node vs_mnesia/node.cpp caf_gossip_cluster)
find_path(CALLGRIND_INCLUDE_DIR valgrind/callgrind.h)
if(CALLGRIND_INCLUDE_DIR)
  caf_gossip_benchmark(counts_node SOURCES request_cost/node.cpp request_cost/slow_clock.cpp
                       LIBRARIES caf_gossip_actors ${CMAKE_DL_LIBS})
  target_include_directories(bench_counts_node SYSTEM PRIVATE "${CALLGRIND_INCLUDE_DIR}")
endif()
if(TARGET caf_gossip_postgres)
  find_package(PostgreSQL REQUIRED)
  find_package(SQLite3 REQUIRED)
  caf_gossip_benchmark(durable_writes SOURCES entities/durable_writes.cpp
                       LIBRARIES caf_gossip_postgres PostgreSQL::PostgreSQL SQLite::SQLite3)
  caf_gossip_benchmark(reminders SOURCES entities/reminders.cpp
                       LIBRARIES caf_gossip_postgres SQLite::SQLite3)
  caf_gossip_benchmark(transactions SOURCES entities/transactions.cpp LIBRARIES caf_gossip_postgres)
  caf_gossip_benchmark(requests SOURCES entities/requests.cpp LIBRARIES caf_gossip_postgres)
  caf_gossip_benchmark(sagas_node SOURCES sagas/node.cpp LIBRARIES caf_gossip_postgres)
  foreach(name backlog feed overload growth)
    caf_gossip_benchmark(${name}_node SOURCES ${name}/node.cpp LIBRARIES caf_gossip_postgres)
  endforeach()
endif()
if(CAF_GOSSIP_EXAMPLES)
  caf_gossip_benchmark(entities SOURCES entities/entities.cpp
                       LIBRARIES caf_gossip_actors caf_gossip_example_support)
endif()
