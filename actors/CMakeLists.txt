# The cluster layer: the module, with membership and shared state.
set(cluster_folders cluster ${CAF_GOSSIP_SEAM}/cluster)
list(TRANSFORM cluster_folders PREPEND "${CMAKE_CURRENT_SOURCE_DIR}/")
caf_gossip_layer(cluster FOLDERS ${cluster_folders})
# What differs between the versions of CAF, included as "seam/...".
target_include_directories(caf_gossip_cluster
                           PUBLIC $<BUILD_INTERFACE:${CMAKE_CURRENT_SOURCE_DIR}/${CAF_GOSSIP_SEAM}>)
target_compile_definitions(caf_gossip_cluster PUBLIC ${CAF_GOSSIP_CAF_DEFINITIONS})
# The headers of users, included as <caf_gossip/...>. All others are private.
target_include_directories(caf_gossip_cluster
                           PUBLIC $<BUILD_INTERFACE:${CMAKE_CURRENT_SOURCE_DIR}/include>)
target_link_libraries(caf_gossip_cluster PUBLIC caf_gossip_net CAF::core
                      PRIVATE $<BUILD_INTERFACE:nlohmann_json::nlohmann_json>)
# Turns a message type of ours without an id into a compile error. Not for users: CAF 0.17 lets them
# do without ids.
target_compile_definitions(caf_gossip_cluster PRIVATE CAF_ENABLE_TYPE_ID_CHECKS)
caf_gossip_unity_groups(caf_gossip_cluster "cluster/admin/" "cluster/tables/" "(caf_[0-9_]+/)?cluster/(module|facade)/")
# Most of this layer dispatches to the core, or runs once. Its size decides the resident memory of a member.
target_compile_options(caf_gossip_cluster PRIVATE $<$<CONFIG:Release>:-Os>)
# Each request to an actor or entity passes through these; benchmarks/counts measures them.
caf_gossip_hot_unit(caf_gossip_cluster value_codec message_types typed_state content batching_clock
                    duration_histogram response_origin runtime)
caf_gossip_precompile(caf_gossip_cluster cluster)

# Only a program that calls wait_for_signal may link its handler for process 1.
set_source_files_properties(cluster/facade/leaving.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)

# The live page of the admin endpoint.
set(page "${CMAKE_CURRENT_BINARY_DIR}/page.cpp")
file(GLOB_RECURSE page_files CONFIGURE_DEPENDS "${CMAKE_CURRENT_SOURCE_DIR}/cluster/admin/page/*")
add_custom_command(
  OUTPUT "${page}"
  COMMAND "${CMAKE_COMMAND}" "-DOUTPUT=${page}" "-DFOLDER=${CMAKE_CURRENT_SOURCE_DIR}/cluster/admin/page" -P
          "${PROJECT_SOURCE_DIR}/cmake/embed_page.cmake"
  DEPENDS ${page_files} "${PROJECT_SOURCE_DIR}/cmake/embed_page.cmake" VERBATIM)
# With a target of its own the page, and so this layer, need not wait until those below are linked.
add_custom_target(caf_gossip_page DEPENDS "${page}")
add_dependencies(caf_gossip_cluster caf_gossip_page)
target_sources(caf_gossip_cluster PRIVATE "${page}")
set_source_files_properties("${page}" PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON SKIP_PRECOMPILE_HEADERS ON)

if(CAF_GOSSIP_CLUSTER_ONLY)
  return()
endif()

# The whole product: remoting and entities on the cluster layer.
caf_gossip_layer(actors FOLDERS "${CMAKE_CURRENT_SOURCE_DIR}"
                 EXCEPT ${cluster_folders}
                        "${CMAKE_CURRENT_SOURCE_DIR}/stores/postgres"
                        "${CMAKE_CURRENT_SOURCE_DIR}/stores/sqlite"
                        "${CMAKE_CURRENT_SOURCE_DIR}/test_kit"
                        "${CMAKE_CURRENT_SOURCE_DIR}/${CAF_GOSSIP_OTHER_SEAM}")
target_link_libraries(caf_gossip_actors PUBLIC caf_gossip_cluster caf_gossip_entity_core
                      PRIVATE $<BUILD_INTERFACE:nlohmann_json::nlohmann_json> $<BUILD_INTERFACE:CURL::libcurl>
                              $<INSTALL_INTERFACE:curl>)
target_compile_definitions(caf_gossip_actors PRIVATE CAF_ENABLE_TYPE_ID_CHECKS)
caf_gossip_unity_groups(
  caf_gossip_actors
  "entities/(admission|erasure|inbox|inspection|json|shares)/"
  "(caf_[0-9_]+/)?(entities|remoting)/(admin|module|facade)/"
  "entities/(activation|keyed|spans|services|transactions)/"
  "entities/feed/|stores/"
  "entities/(hosts|ids|monitoring|node|region|subscriptions|types)/"
  "(caf_[0-9_]+/)?remoting/")
# The path of a request to an entity; benchmarks/counts measures it.
caf_gossip_hot_unit(
  caf_gossip_actors
  content_codec type_summary received_values state_codec state_format message_codec message_receiver
  inflight_requests peer_connection remote_proxy shard_region entity_monitor entity_activation activation_mailbox
  activation_state response_path)
caf_gossip_precompile(caf_gossip_actors actors)
caf_gossip_shared_precompiled(programs caf_gossip_actors)
# Handwritten link lines name only this library, so its archive also holds the two libraries below it.
# CafGossipInstall.cmake does the same for shared libraries.
if(NOT BUILD_SHARED_LIBS)
  target_sources(caf_gossip_actors PRIVATE $<TARGET_OBJECTS:caf_gossip_cluster> $<TARGET_OBJECTS:caf_gossip_entity_core>)
endif()

# The SQLite store and the test kit are always archives, so that only programs that use them need SQLite.
if(SQLite3_FOUND)
  caf_gossip_layer(sqlite STATIC FOLDERS "${CMAKE_CURRENT_SOURCE_DIR}/stores/sqlite")
  target_include_directories(caf_gossip_sqlite SYSTEM PRIVATE ${SQLite3_INCLUDE_DIRS})
  # A program names only caf_gossip::actors and its own SQLite.
  target_link_libraries(caf_gossip_sqlite PUBLIC caf_gossip_actors)
  target_link_libraries(caf_gossip_actors INTERFACE caf_gossip_sqlite)

  caf_gossip_layer(test_kit STATIC FOLDERS "${CMAKE_CURRENT_SOURCE_DIR}/test_kit")
  target_link_libraries(caf_gossip_test_kit PUBLIC caf_gossip_actors SQLite::SQLite3)
  caf_gossip_compile_fast(caf_gossip_test_kit)
  if(NOT CAF_GOSSIP_SANITIZE_LIBRARIES_ONLY) # There its flags differ from those of programs.
    caf_gossip_use_precompiled(caf_gossip_test_kit programs)
  endif()
else()
  message(NOTICE "SQLite 3 (libsqlite3-dev) was not found: leaving out sqlite_store and the test kit")
endif()

# postgres_store is a library of its own, so that only its users need libpq.
if(CAF_GOSSIP_POSTGRES STREQUAL "AUTO")
  find_package(PostgreSQL)
elseif(CAF_GOSSIP_POSTGRES)
  find_package(PostgreSQL REQUIRED)
endif()
if(CAF_GOSSIP_POSTGRES AND PostgreSQL_FOUND)
  caf_gossip_layer(postgres FOLDERS "${CMAKE_CURRENT_SOURCE_DIR}/stores/postgres")
  target_link_libraries(caf_gossip_postgres PUBLIC caf_gossip_actors PRIVATE PostgreSQL::PostgreSQL)
endif()
