# Tests of the installed package. They install what is built, so build everything first.

set(flags "${CMAKE_CXX_FLAGS}")

# The projects of these tests find the CAF of this build. Debian's has no package configuration.
set(caf_dir "")
if(CAF_DIR)
  set(caf_dir "${CAF_DIR}")
endif()

# Each example builds when it is copied.
if(CAF_GOSSIP_INSTALL AND NOT CAF_GOSSIP_CORE_ONLY)
  file(GLOB examples CONFIGURE_DEPENDS "${PROJECT_SOURCE_DIR}/examples/*/main.cpp"
       "${PROJECT_SOURCE_DIR}/examples/${CAF_GOSSIP_SEAM}/*/main.cpp")
  list(TRANSFORM examples REPLACE "/main.cpp$" "")
  list(FILTER examples EXCLUDE REGEX "/without_caf$") # for the core-only package, below
  if(NOT TARGET caf_gossip_postgres)
    list(FILTER examples EXCLUDE REGEX "/(cells|counter_service)$")
  endif()
  if(NOT CAF_GOSSIP_PACKAGE_TESTS)
    list(FILTER examples INCLUDE REGEX "/bank$")
  endif()
  caf_gossip_test(
    install.examples integration
    Python3::Interpreter "${CMAKE_CURRENT_SOURCE_DIR}/check_examples.py" "${PROJECT_BINARY_DIR}"
    ${examples} "-DCMAKE_CXX_COMPILER=${CMAKE_CXX_COMPILER}" "-DCAF_DIR=${caf_dir}"
    "-DCMAKE_CXX_FLAGS=${flags} -Werror=deprecated-declarations"
    "-DCMAKE_EXE_LINKER_FLAGS=${CMAKE_EXE_LINKER_FLAGS}")
  set_tests_properties(install.examples PROPERTIES COST 1000)
endif()

find_program(PKG_CONFIG_PROGRAM NAMES pkg-config)

# caf_gossip_install_test(<folder> [CHECK_HEADERS] [CLUSTER_ONLY] [PKG_CONFIG <package> <source>]
#                         [CONFIGURE_ARGS <argument>...])
function(caf_gossip_install_test folder)
  cmake_path(GET folder FILENAME consumer)
  cmake_parse_arguments(PARSE_ARGV 1 arg "CHECK_HEADERS;CLUSTER_ONLY" "" "PKG_CONFIG;CONFIGURE_ARGS")
  set(pkg_config "")
  if(arg_PKG_CONFIG)
    set(pkg_config "${PKG_CONFIG_PROGRAM}")
    list(POP_FRONT arg_PKG_CONFIG package source)
  endif()
  caf_gossip_test(
    install.${consumer} integration
    "${CMAKE_COMMAND}" "-DBUILD_DIR=${PROJECT_BINARY_DIR}"
    "-DCONSUMER=${CMAKE_CURRENT_SOURCE_DIR}/${folder}" "-DCAF_DIR=${caf_dir}"
    "-DWORK_DIR=${CMAKE_CURRENT_BINARY_DIR}/${consumer}" "-DGENERATOR=${CMAKE_GENERATOR}"
    "-DCXX=${CMAKE_CXX_COMPILER}" "-DCXX_FLAGS=${flags}" "-DBUILD_TYPE=${CMAKE_BUILD_TYPE}"
    "-DINCLUDE_DIR=${CAF_GOSSIP_INCLUDEDIR}" "-DCHECK_HEADERS=${arg_CHECK_HEADERS}" "-DCLUSTER_ONLY=${arg_CLUSTER_ONLY}"
    "-DPROGRAMS=$<AND:$<TARGET_EXISTS:gossipd>,$<TARGET_EXISTS:gossip_sim>>"
    "-DPKG_CONFIG=${pkg_config}" "-DPKG_CONFIG_PACKAGE=${package}"
    "-DPKG_CONFIG_SOURCE=${CMAKE_CURRENT_SOURCE_DIR}/${source}" "-DFORBIDDEN=${forbidden}"
    "-DCAF_INCLUDE_DIRS=${CAF_GOSSIP_CAF_INCLUDE_DIRS}"
    "-DCONFIGURE_ARGS=${arg_CONFIGURE_ARGS}" -P
    "${CMAKE_CURRENT_SOURCE_DIR}/check_install.cmake")
  # They take longest, so they start first.
  set_tests_properties(install.${consumer} PROPERTIES COST 1000)
endfunction()

if(CAF_GOSSIP_INSTALL AND NOT CAF_GOSSIP_CORE_ONLY AND NOT CAF_GOSSIP_SANITIZE)
  caf_gossip_install_test(sqlite_consumer PKG_CONFIG "caf_gossip sqlite3" sqlite_consumer/main.cpp)
  # What is compiled, installed and found with and without the layers above caf_gossip::cluster.
  caf_gossip_test(
    install.components integration
    Python3::Interpreter "${CMAKE_CURRENT_SOURCE_DIR}/check_components.py"
    "${PROJECT_SOURCE_DIR}" "${CMAKE_CXX_COMPILER}" "${caf_dir}")
endif()

# The tables of the message reference, as C++.
if(TARGET caf_gossip_cluster)
  separate_arguments(table_flags UNIX_COMMAND "${CMAKE_CXX_FLAGS}")
  set(table_definitions "$<TARGET_PROPERTY:caf_gossip_cluster,INTERFACE_COMPILE_DEFINITIONS>")
  caf_gossip_test(
    manual.message_table unit
    "${CMAKE_CURRENT_SOURCE_DIR}/message_table_test.py" "${CMAKE_CXX_COMPILER}" ${table_flags}
    "-I$<JOIN:$<TARGET_PROPERTY:caf_gossip_cluster,INCLUDE_DIRECTORIES>,;-I>"
    "$<$<BOOL:${table_definitions}>:-D$<JOIN:${table_definitions},;-D>>"
    COMMAND_EXPAND_LISTS)
endif()

# The rest checks how programs compile and link. The examples and the integration tests run the same calls.
if(CAF_GOSSIP_SANITIZE OR NOT CAF_GOSSIP_PACKAGE_TESTS)
  return()
endif()

# S1.5.2: a core that was installed, alone or with the rest, is usable where CAF is not.
if(CAF_GOSSIP_CORE_ONLY)
  set(forbidden "/include/(boost|asio|flatbuffers|caf)/")
  caf_gossip_install_test(core_consumer CHECK_HEADERS
                          CONFIGURE_ARGS -DCMAKE_DISABLE_FIND_PACKAGE_CAF=ON)
  caf_gossip_install_test(../../examples/without_caf)
else()
  set(forbidden "/include/(boost|asio|flatbuffers|postgresql)/")
  caf_gossip_install_test(core_consumer CONFIGURE_ARGS -DCMAKE_DISABLE_FIND_PACKAGE_CAF=ON)
  if(CAF_GOSSIP_CAF_1)
    set(pkg_config_source caf_1/consumer/main.cpp)
  else()
    set(pkg_config_source ../packaging/program.cpp)
  endif()
  caf_gossip_install_test(${CAF_GOSSIP_SEAM}/consumer CHECK_HEADERS PKG_CONFIG caf_gossip ${pkg_config_source}
                          CONFIGURE_ARGS -DCMAKE_DISABLE_FIND_PACKAGE_PostgreSQL=ON)
  caf_gossip_install_test(cluster_consumer CLUSTER_ONLY PKG_CONFIG caf_gossip-cluster cluster_consumer/main.cpp
                          CONFIGURE_ARGS -DCMAKE_DISABLE_FIND_PACKAGE_SQLite3=ON)
  caf_gossip_install_test(test_kit_consumer PKG_CONFIG caf_gossip-test-kit test_kit_consumer/main.cpp)
  if(TARGET caf_gossip_postgres)
    caf_gossip_install_test(postgres_consumer
                            PKG_CONFIG caf_gossip-postgres postgres_consumer/main.cpp)
  endif()
  # The same as a part of another project, whose compiler is strict. Nothing is linked.
  caf_gossip_test(
    install.subproject integration
    "${CMAKE_CTEST_COMMAND}" --build-and-test "${CMAKE_CURRENT_SOURCE_DIR}/subproject"
    "${CMAKE_CURRENT_BINARY_DIR}/subproject" --build-generator "${CMAKE_GENERATOR}" --build-noclean
    --build-target CMakeFiles/subproject.dir/main.cpp.o --build-target caf_gossip_core
    --build-target caf_gossip_wire --build-target caf_gossip_net --build-options -Werror=dev
    "-DCMAKE_CXX_COMPILER=${CMAKE_CXX_COMPILER}" "-DCAF_GOSSIP_SOURCE_DIR=${PROJECT_SOURCE_DIR}"
    "-DCAF_DIR=${caf_dir}" "-DCMAKE_CXX_FLAGS=-Wall -Wextra -Wconversion -Wold-style-cast -Wshadow -Werror")
  set_tests_properties(install.subproject PROPERTIES COST 1000)
  # Every C++ snippet of README.md and docs/, as a reader would try it.
  caf_gossip_test(
    install.snippets integration
    Python3::Interpreter "${CMAKE_CURRENT_SOURCE_DIR}/check_snippets.py"
    "${PROJECT_SOURCE_DIR}" "${PROJECT_BINARY_DIR}"
    "${CMAKE_CURRENT_BINARY_DIR}/snippets" "${CMAKE_CXX_COMPILER}" "${flags}"
    "${CAF_GOSSIP_SEAM}" "${caf_dir}")
  set_tests_properties(install.snippets PROPERTIES COST 1000)
  # The commands of the manual's tutorials, with this build in place of the installation step.
  if(CAF_GOSSIP_TOOLS)
    caf_gossip_test(
      install.tutorial integration
      Python3::Interpreter "${CMAKE_CURRENT_SOURCE_DIR}/check_tutorial.py"
      "${PROJECT_BINARY_DIR}" "${CMAKE_CXX_COMPILER}" "${flags}" "${caf_dir}")
  endif()
  # What the compiler says to wrong uses of entities.
  caf_gossip_test(
    install.diagnostics integration
    Python3::Interpreter "${CMAKE_CURRENT_SOURCE_DIR}/check_diagnostics.py"
    "${CMAKE_CXX_COMPILER}" "${PROJECT_SOURCE_DIR}"
    "${PROJECT_SOURCE_DIR}/actors/include" "${PROJECT_SOURCE_DIR}/tests/${CAF_GOSSIP_SEAM}"
    ${CAF_GOSSIP_CAF_INCLUDE_DIRS})
  # What a user's installation compiles, and how.
  caf_gossip_test(
    install.preset integration
    Python3::Interpreter "${CMAKE_CURRENT_SOURCE_DIR}/check_preset.py"
    "${PROJECT_SOURCE_DIR}" "${CMAKE_CXX_COMPILER}" "${caf_dir}")
  # Which installation of CAF is selected or refused.
  caf_gossip_test(
    install.caf_selection integration
    Python3::Interpreter "${CMAKE_CURRENT_SOURCE_DIR}/check_caf_selection.py"
    "${PROJECT_SOURCE_DIR}" "${PROJECT_BINARY_DIR}" "${CMAKE_CXX_COMPILER}" "${CAF_VERSION}")
endif()
