# Debian packages by `cpack`: the libraries, what is needed to build with them, and the programs.
# scripts/package calls it.
set(CPACK_GENERATOR DEB)
# Whoever builds the packages maintains them. Debian's own tools read the same variables.
if(DEFINED ENV{DEBFULLNAME} AND DEFINED ENV{DEBEMAIL})
  set(CPACK_PACKAGE_CONTACT "$ENV{DEBFULLNAME} <$ENV{DEBEMAIL}>")
else()
  set(CPACK_PACKAGE_CONTACT "Local build of caf_gossip <root@localhost>")
endif()
set(CPACK_PACKAGE_DESCRIPTION_SUMMARY "${PROJECT_DESCRIPTION}")
set(CPACK_PACKAGING_INSTALL_PREFIX /usr)
set(CPACK_COMPONENTS_ALL cluster_library cluster_development library development tools)
set(CPACK_DEB_COMPONENT_INSTALL ON)
set(CPACK_STRIP_FILES ON)
set(CPACK_DEBIAN_FILE_NAME DEB-DEFAULT)
set(CPACK_DEBIAN_ENABLE_COMPONENT_DEPENDS ON)
set(CPACK_DEBIAN_PACKAGE_GENERATE_SHLIBS ON)
set(CPACK_DEBIAN_PACKAGE_GENERATE_SHLIBS_POLICY ">=")
set(CPACK_DEBIAN_PACKAGE_SHLIBDEPS ON)
set(CPACK_DEBIAN_PACKAGE_SHLIBDEPS_PRIVATE_DIRS "${PROJECT_BINARY_DIR}/caf_gossip"
                                                "${PROJECT_BINARY_DIR}/actors")

set(CPACK_DEBIAN_CLUSTER_LIBRARY_PACKAGE_NAME
    "libcaf-gossip-cluster${PROJECT_VERSION_MAJOR}.${PROJECT_VERSION_MINOR}")
set(CPACK_DEBIAN_CLUSTER_LIBRARY_PACKAGE_SECTION libs)
set(CPACK_COMPONENT_CLUSTER_LIBRARY_DESCRIPTION "The libraries for membership and shared state.")

set(CPACK_DEBIAN_CLUSTER_DEVELOPMENT_PACKAGE_NAME libcaf-gossip-cluster-dev)
set(CPACK_DEBIAN_CLUSTER_DEVELOPMENT_PACKAGE_SECTION libdevel)
set(CPACK_DEBIAN_CLUSTER_DEVELOPMENT_PACKAGE_DEPENDS "libcaf-dev (>= 0.17.6), libexpected-dev")
# Up to 0.6.0, its files were in libcaf-gossip-dev.
set(CPACK_DEBIAN_CLUSTER_DEVELOPMENT_PACKAGE_REPLACES "libcaf-gossip-dev (<= 0.6.0)")
set(CPACK_DEBIAN_CLUSTER_DEVELOPMENT_PACKAGE_BREAKS "libcaf-gossip-dev (<< ${PROJECT_VERSION})")
set(CPACK_COMPONENT_CLUSTER_DEVELOPMENT_DEPENDS cluster_library)
set(CPACK_COMPONENT_CLUSTER_DEVELOPMENT_DESCRIPTION
    "Headers for membership and shared state, and files for CMake and pkg-config.")

set(CPACK_DEBIAN_LIBRARY_PACKAGE_NAME
    "libcaf-gossip${PROJECT_VERSION_MAJOR}.${PROJECT_VERSION_MINOR}")
set(CPACK_DEBIAN_LIBRARY_PACKAGE_SECTION libs)
set(CPACK_COMPONENT_LIBRARY_DEPENDS cluster_library)
set(CPACK_COMPONENT_LIBRARY_DESCRIPTION "The libraries for remote actors and entities.")

set(CPACK_DEBIAN_DEVELOPMENT_PACKAGE_NAME libcaf-gossip-dev)
set(CPACK_DEBIAN_DEVELOPMENT_PACKAGE_SECTION libdevel)
set(CPACK_DEBIAN_DEVELOPMENT_PACKAGE_DEPENDS libsqlite3-dev)
set(CPACK_COMPONENT_DEVELOPMENT_DEPENDS library cluster_development)
set(CPACK_COMPONENT_DEVELOPMENT_DESCRIPTION
    "Headers for remote actors and entities, the test kit, and files for CMake and pkg-config.")

set(CPACK_DEBIAN_TOOLS_PACKAGE_NAME caf-gossip-tools)
set(CPACK_DEBIAN_TOOLS_PACKAGE_SECTION net)
set(CPACK_DEBIAN_TOOLS_PACKAGE_DEPENDS passwd)
set(CPACK_DEBIAN_TOOLS_PACKAGE_CONTROL_EXTRA conffiles postinst prerm postrm)
list(TRANSFORM CPACK_DEBIAN_TOOLS_PACKAGE_CONTROL_EXTRA
     PREPEND "${PROJECT_SOURCE_DIR}/packaging/debian/")
set(CPACK_COMPONENT_TOOLS_DEPENDS library)
set(CPACK_COMPONENT_TOOLS_DESCRIPTION "A member as a service, its command line, and the simulator.")

if(TARGET caf_gossip_postgres)
  list(APPEND CPACK_COMPONENTS_ALL postgres_library postgres_development)
  set(CPACK_DEBIAN_POSTGRES_LIBRARY_PACKAGE_NAME
      "libcaf-gossip-postgres${PROJECT_VERSION_MAJOR}.${PROJECT_VERSION_MINOR}")
  set(CPACK_DEBIAN_POSTGRES_LIBRARY_PACKAGE_SECTION libs)
  set(CPACK_COMPONENT_POSTGRES_LIBRARY_DEPENDS library)
  set(CPACK_COMPONENT_POSTGRES_LIBRARY_DESCRIPTION "The PostgreSQL store for entities.")

  set(CPACK_DEBIAN_POSTGRES_DEVELOPMENT_PACKAGE_NAME libcaf-gossip-postgres-dev)
  set(CPACK_DEBIAN_POSTGRES_DEVELOPMENT_PACKAGE_SECTION libdevel)
  set(CPACK_COMPONENT_POSTGRES_DEVELOPMENT_DEPENDS postgres_library development)
  set(CPACK_COMPONENT_POSTGRES_DEVELOPMENT_DESCRIPTION
      "Header of the PostgreSQL store, and files for CMake and pkg-config.")
endif()
if(TARGET gossip_store)
  list(APPEND CPACK_COMPONENTS_ALL postgres_tools)
  set(CPACK_DEBIAN_POSTGRES_TOOLS_PACKAGE_NAME libcaf-gossip-postgres-bin)
  set(CPACK_DEBIAN_POSTGRES_TOOLS_PACKAGE_SECTION database)
  set(CPACK_COMPONENT_POSTGRES_TOOLS_DEPENDS postgres_library)
  set(CPACK_COMPONENT_POSTGRES_TOOLS_DESCRIPTION "Copies an SQLite store to PostgreSQL, and renames entity types.")
endif()

# No file is in the library packages of two versions, so an earlier library can stay installed for its programs.
foreach(component IN LISTS CPACK_COMPONENTS_ALL)
  string(TOUPPER "${component}" upper_case)
  install(FILES "${PROJECT_SOURCE_DIR}/LICENSE" RENAME copyright COMPONENT ${component} EXCLUDE_FROM_ALL
          DESTINATION "${CMAKE_INSTALL_DATAROOTDIR}/doc/${CPACK_DEBIAN_${upper_case}_PACKAGE_NAME}")
endforeach()
include(CPack)
