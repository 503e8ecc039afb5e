# Each directory is a project of its own. This file builds them as a part of caf_gossip.
set(CMAKE_RUNTIME_OUTPUT_DIRECTORY "${CMAKE_CURRENT_BINARY_DIR}")

set(directories bank device_twins gateway least_loaded members sessions shop trip without_caf worker_pool)
if(TARGET caf_gossip_postgres)
  list(APPEND directories cells counter_service)
endif()
if(CAF_GOSSIP_CAF_1)
  list(APPEND directories caf_1/observables)
endif()
foreach(directory IN LISTS directories)
  if(CAF_GOSSIP_TESTS AND CAF_GOSSIP_CPU_TIMES)
    # add_test puts this launcher before the example's test program.
    caf_gossip_test_timer(CMAKE_CROSSCOMPILING_EMULATOR ${directory}.unit_tests)
  endif()
  add_subdirectory(${directory} projects/${directory})
  get_directory_property(programs DIRECTORY ${directory} BUILDSYSTEM_TARGETS)
  foreach(program IN LISTS programs)
    caf_gossip_options(${program})
    # The precompiled header belongs to caf_gossip::actors.
    if(NOT directory MATCHES "^(gateway|members|without_caf)$")
      caf_gossip_use_precompiled(${program} programs)
    endif()
  endforeach()
endforeach()

# scripts/demo needs the driver, although it builds no tests.
add_subdirectory(../tests/demo driver)
