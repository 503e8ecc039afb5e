# Installs the layers that were built, their public headers, the programs, and the package
# configuration for find_package(caf_gossip).
#
# Each component is a Debian package. cluster_library and cluster_development are complete without the others.

include(CMakePackageConfigHelpers)
set(config_dir "${CMAKE_INSTALL_LIBDIR}/cmake/caf_gossip")
get_property(CAF_GOSSIP_LAYERS GLOBAL PROPERTY CAF_GOSSIP_LAYERS)

# caf_gossip_install_headers(<component> <headers> <headers of the component below>)
function(caf_gossip_install_headers component public elsewhere)
  install(CODE "set(CAF_GOSSIP_PUBLIC \"${public}\")
set(CAF_GOSSIP_ELSEWHERE \"${elsewhere}\")
set(CAF_GOSSIP_ROOTS \"${PROJECT_SOURCE_DIR}/actors/include;${PROJECT_SOURCE_DIR}\")
set(CAF_GOSSIP_INCLUDEDIR \"${CAF_GOSSIP_INCLUDEDIR}\")" COMPONENT ${component})
  install(SCRIPT "${CMAKE_CURRENT_FUNCTION_LIST_DIR}/CafGossipInstallHeaders.cmake" COMPONENT ${component})
endfunction()

# Where there is no CAF, the cores are what users build on. Beside CAF they are private, like
# everything else that no public header includes.
if(CAF_GOSSIP_CORE_ONLY)
  set(cluster_public planes/node_core version)
  list(REMOVE_ITEM CAF_GOSSIP_LAYERS entity_core) # None of its headers is installed.
else()
  set(cluster_public member_access cluster_main program_end messages transport_actor portable caf_error flows version
                     replicated_data wire/codec net/asio_transport net/memory_transport)
endif()
list(TRANSFORM cluster_public REPLACE ".+" "caf_gossip/\\0.hpp")
caf_gossip_install_headers(cluster_development "${cluster_public}" "")

set(public "")
if("actors" IN_LIST CAF_GOSSIP_LAYERS)
  file(GLOB public RELATIVE "${PROJECT_SOURCE_DIR}/actors/include" CONFIGURE_DEPENDS
       "${PROJECT_SOURCE_DIR}/actors/include/caf_gossip/*.hpp")
  list(REMOVE_ITEM public caf_gossip/postgres_store.hpp)
  if(NOT "test_kit" IN_LIST CAF_GOSSIP_LAYERS)
    list(REMOVE_ITEM public caf_gossip/test_kit.hpp caf_gossip/test_response.hpp caf_gossip/sqlite_store.hpp)
  endif()
endif()
caf_gossip_install_headers(development "${public}" "${cluster_public}")

# This archive and the actors name each other, so they share an export set.
set(CAF_GOSSIP_SQLITE_LIBS "")
if("sqlite" IN_LIST CAF_GOSSIP_LAYERS)
  list(REMOVE_ITEM CAF_GOSSIP_LAYERS sqlite)
  set(CAF_GOSSIP_SQLITE_LIBS " -lcaf_gossip_sqlite")
  install(TARGETS caf_gossip_sqlite EXPORT caf_gossip_actors
          ARCHIVE DESTINATION "${CMAKE_INSTALL_LIBDIR}" COMPONENT development)
endif()
foreach(layer IN LISTS CAF_GOSSIP_LAYERS)
  # The cluster library, and what needs libpq, go into packages of their own.
  set(group "")
  if(layer MATCHES "^(core|wire|net|cluster)$")
    set(group cluster_)
  elseif(layer STREQUAL "postgres")
    set(group postgres_)
  endif()
  set(namelink NAMELINK_COMPONENT ${group}development)
  if(layer STREQUAL "actors")
    set(namelink NAMELINK_SKIP)
  endif()
  install(TARGETS caf_gossip_${layer} EXPORT caf_gossip_${layer}
          ARCHIVE DESTINATION "${CMAKE_INSTALL_LIBDIR}" COMPONENT ${group}development
          LIBRARY DESTINATION "${CMAKE_INSTALL_LIBDIR}" COMPONENT ${group}library ${namelink})
  install(EXPORT caf_gossip_${layer} NAMESPACE caf_gossip:: DESTINATION "${config_dir}"
          FILE caf_gossip-${layer}-targets.cmake COMPONENT ${group}development)
endforeach()

# Handwritten link lines name only -lcaf_gossip_actors, and a linker takes no symbol from a shared library that is
# not named. So the development name is a linker script, like libc.so. ldconfig recognizes it by its first words.
if(BUILD_SHARED_LIBS AND "actors" IN_LIST CAF_GOSSIP_LAYERS)
  set(script "${CMAKE_CURRENT_BINARY_DIR}/linker_script/$<CONFIG>/$<TARGET_LINKER_FILE_NAME:caf_gossip_actors>")
  file(GENERATE OUTPUT "${script}" CONTENT "/* GNU ld script: caf_gossip::actors includes the libraries below it. */
GROUP ( $<TARGET_SONAME_FILE_NAME:caf_gossip_actors>
        AS_NEEDED ( $<TARGET_SONAME_FILE_NAME:caf_gossip_entity_core> $<TARGET_SONAME_FILE_NAME:caf_gossip_cluster> ) )
")
  # Earlier versions installed a symbolic link, which CMake would keep if its target had the script's time stamp.
  install(CODE "set(directory \"${CMAKE_INSTALL_LIBDIR}\")
cmake_path(ABSOLUTE_PATH directory BASE_DIRECTORY \"\${CMAKE_INSTALL_PREFIX}/\")
file(REMOVE \"\$ENV{DESTDIR}\${directory}/$<TARGET_LINKER_FILE_NAME:caf_gossip_actors>\")" COMPONENT development)
  install(FILES "${script}" DESTINATION "${CMAKE_INSTALL_LIBDIR}" COMPONENT development)
endif()

# Programs for people: a node as a service, what steers it, and the simulator.
foreach(program IN ITEMS gossipctl gossipd gossip_sim)
  if(TARGET ${program})
    install(TARGETS ${program} RUNTIME DESTINATION "${CMAKE_INSTALL_BINDIR}" COMPONENT tools)
  endif()
endforeach()
if(TARGET gossip_store)
  install(TARGETS gossip_store RUNTIME DESTINATION "${CMAKE_INSTALL_BINDIR}" COMPONENT postgres_tools)
endif()
if(TARGET gossip_sim)
  install(FILES "${PROJECT_SOURCE_DIR}/tools/gossip_sim/output/plot.gp" DESTINATION share/caf_gossip
          COMPONENT tools)
endif()
if(TARGET gossipd)
  install(FILES "${PROJECT_SOURCE_DIR}/packaging/gossipd.service"
          DESTINATION lib/systemd/system COMPONENT tools)
  install(DIRECTORY "${PROJECT_SOURCE_DIR}/packaging/prometheus"
                    "${PROJECT_SOURCE_DIR}/packaging/grafana"
          DESTINATION "${CMAKE_INSTALL_DOCDIR}" COMPONENT tools)
  install(DIRECTORY "${PROJECT_SOURCE_DIR}/packaging/examples"
          DESTINATION "${CMAKE_INSTALL_DOCDIR}" COMPONENT tools USE_SOURCE_PERMISSIONS)
  # Only a package may write to /etc.
  if(CMAKE_INSTALL_PREFIX STREQUAL /usr)
    install(FILES "${PROJECT_SOURCE_DIR}/packaging/gossipd.conf" DESTINATION /etc COMPONENT tools)
    install(FILES "${PROJECT_SOURCE_DIR}/packaging/gossipd.logrotate" DESTINATION /etc/logrotate.d
            RENAME gossipd COMPONENT tools)
  endif()
endif()

configure_package_config_file("${CMAKE_CURRENT_LIST_DIR}/caf_gossip-config.cmake.in"
                              caf_gossip-config.cmake INSTALL_DESTINATION "${config_dir}")
# Source code written for an earlier minor version still builds. Binaries need the same minor version: see SOVERSION.
write_basic_package_version_file(caf_gossip-config-version.cmake COMPATIBILITY SameMajorVersion)
install(FILES "${CMAKE_CURRENT_BINARY_DIR}/caf_gossip-config.cmake"
              "${CMAKE_CURRENT_BINARY_DIR}/caf_gossip-config-version.cmake"
        DESTINATION "${config_dir}" COMPONENT cluster_development)
if("cluster" IN_LIST CAF_GOSSIP_LAYERS)
  install(FILES "${CMAKE_CURRENT_LIST_DIR}/FindCAF.cmake" DESTINATION "${config_dir}"
          COMPONENT cluster_development)
  # Relative, so that the installed files can be moved.
  cmake_path(SET CAF_GOSSIP_PREFIX "/")
  cmake_path(RELATIVE_PATH CAF_GOSSIP_PREFIX
             BASE_DIRECTORY "/${CMAKE_INSTALL_LIBDIR}/pkgconfig")
  # An archive does not say what it needs, so everybody who links one has to.
  set(CAF_GOSSIP_PUBLIC_LIBS "")
  set(CAF_GOSSIP_PRIVATE_LIBS " -lsodium -lssl -lcrypto -lresolv -pthread")
  if(NOT BUILD_SHARED_LIBS)
    set(CAF_GOSSIP_PUBLIC_LIBS "${CAF_GOSSIP_PRIVATE_LIBS}")
    set(CAF_GOSSIP_PRIVATE_LIBS "")
  endif()
  # CAF has no .pc file. Its directory comes first, because ours may hold another version of it.
  list(TRANSFORM CAF_GOSSIP_CAF_LIBRARY_DIRS PREPEND -L OUTPUT_VARIABLE directories)
  string(JOIN " " CAF_GOSSIP_LIBRARY_DIRS ${directories} "-L\${prefix}/${CMAKE_INSTALL_LIBDIR}")
  list(TRANSFORM CAF_GOSSIP_CAF_INCLUDE_DIRS PREPEND -I OUTPUT_VARIABLE directories)
  list(TRANSFORM CAF_GOSSIP_CAF_DEFINITIONS PREPEND -D OUTPUT_VARIABLE definitions)
  string(JOIN " " CAF_GOSSIP_CFLAGS ${directories} ${definitions})
  configure_file("${CMAKE_CURRENT_LIST_DIR}/caf_gossip-cluster.pc.in" caf_gossip-cluster.pc @ONLY)
  install(FILES "${CMAKE_CURRENT_BINARY_DIR}/caf_gossip-cluster.pc"
          DESTINATION "${CMAKE_INSTALL_LIBDIR}/pkgconfig" COMPONENT cluster_development)
endif()
if("actors" IN_LIST CAF_GOSSIP_LAYERS)
  set(CAF_GOSSIP_CAF_LIBS -lcaf_core)
  if(TARGET CAF::io AND CAF_GOSSIP_SEAM STREQUAL "caf_0_17")
    # In the other order, CAF cannot load a timespan in a nested message.
    set(CAF_GOSSIP_CAF_LIBS "-lcaf_core -lcaf_io")
  elseif(TARGET CAF::io)
    set(CAF_GOSSIP_CAF_LIBS "-lcaf_io -lcaf_core")
  endif()
  if(BUILD_SHARED_LIBS)
    string(PREPEND CAF_GOSSIP_PRIVATE_LIBS " -lcurl")
  else()
    string(PREPEND CAF_GOSSIP_PUBLIC_LIBS " -lcurl")
  endif()
  configure_file("${CMAKE_CURRENT_LIST_DIR}/caf_gossip.pc.in" caf_gossip.pc @ONLY)
  install(FILES "${CMAKE_CURRENT_BINARY_DIR}/caf_gossip.pc"
          DESTINATION "${CMAKE_INSTALL_LIBDIR}/pkgconfig" COMPONENT development)
endif()
if("test_kit" IN_LIST CAF_GOSSIP_LAYERS)
  configure_file("${CMAKE_CURRENT_LIST_DIR}/caf_gossip-test-kit.pc.in" caf_gossip-test-kit.pc @ONLY)
  install(FILES "${CMAKE_CURRENT_BINARY_DIR}/caf_gossip-test-kit.pc"
          DESTINATION "${CMAKE_INSTALL_LIBDIR}/pkgconfig" COMPONENT development)
endif()
if("postgres" IN_LIST CAF_GOSSIP_LAYERS)
  install(FILES "${PROJECT_SOURCE_DIR}/actors/include/caf_gossip/postgres_store.hpp"
          DESTINATION "${CAF_GOSSIP_INCLUDEDIR}/caf_gossip" COMPONENT postgres_development)
  set(CAF_GOSSIP_LIBPQ "")
  if(NOT BUILD_SHARED_LIBS)
    set(CAF_GOSSIP_LIBPQ ", libpq")
  endif()
  configure_file("${CMAKE_CURRENT_LIST_DIR}/caf_gossip-postgres.pc.in" caf_gossip-postgres.pc @ONLY)
  install(FILES "${CMAKE_CURRENT_BINARY_DIR}/caf_gossip-postgres.pc"
          DESTINATION "${CMAKE_INSTALL_LIBDIR}/pkgconfig" COMPONENT postgres_development)
endif()
# Each Debian package has a copy of its own instead.
install(FILES "${PROJECT_SOURCE_DIR}/LICENSE" DESTINATION "${CMAKE_INSTALL_DOCDIR}" COMPONENT license)
