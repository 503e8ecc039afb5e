# Refuses an unsupported version of CAF, and selects the folders of version-specific code.

message(STATUS "Found CAF ${CAF_VERSION}")
set(select_caf "Select another installation with -DCMAKE_PREFIX_PATH=<prefix> in a new build directory.")
if(CAF_DEVELOPMENT_BRANCH)
  message(FATAL_ERROR "Found CAF's development branch, which calls itself ${CAF_VERSION} but has another API; "
                      "expected a release from 1.1 on, the branch release/1, or 0.17.6. ${select_caf}")
endif()
# The installed package accepts a CAF from CAF_GOSSIP_CAF_MIN up to, but without, CAF_GOSSIP_CAF_END.
if(CAF_VERSION VERSION_GREATER_EQUAL 1.1 AND CAF_VERSION VERSION_LESS 2)
  set(CAF_GOSSIP_CAF_1 1)
  set(CAF_GOSSIP_SEAM caf_1)
  set(CAF_GOSSIP_OTHER_SEAM caf_0_17)
  string(REGEX MATCH "^1\\.[0-9]+" CAF_GOSSIP_CAF_MIN "${CAF_VERSION}")
  set(CAF_GOSSIP_CAF_END 2)
  set(caf_series 1)
elseif(CAF_VERSION VERSION_GREATER_EQUAL 0.17.6 AND CAF_VERSION VERSION_LESS 0.18)
  set(CAF_GOSSIP_CAF_1 0)
  set(CAF_GOSSIP_SEAM caf_0_17)
  set(CAF_GOSSIP_OTHER_SEAM caf_1)
  set(CAF_GOSSIP_CAF_MIN 0.17.6)
  set(CAF_GOSSIP_CAF_END 0.18)
  set(caf_series 0.17)
else()
  message(FATAL_ERROR "CAF ${CAF_VERSION} is not supported; expected 1.x from 1.1 on, or 0.17.6. ${select_caf}")
endif()

if(NOT CAF_GOSSIP_REQUIRE_CAF MATCHES "^(1|0\\.17|)$")
  message(FATAL_ERROR "CAF_GOSSIP_REQUIRE_CAF is '${CAF_GOSSIP_REQUIRE_CAF}'; expected 1, 0.17 or nothing.")
elseif(CAF_GOSSIP_REQUIRE_CAF AND NOT CAF_GOSSIP_REQUIRE_CAF STREQUAL caf_series)
  message(FATAL_ERROR "Found CAF ${CAF_VERSION}, but this build requires CAF ${CAF_GOSSIP_REQUIRE_CAF}.x "
                      "(CAF_GOSSIP_REQUIRE_CAF). ${select_caf}")
endif()

set(CAF_GOSSIP_CAF_DEFINITIONS CAF_GOSSIP_BUILT_FOR_CAF_1=${CAF_GOSSIP_CAF_1}
                               CAF_GOSSIP_FIRST_TYPE_ID=${CAF_GOSSIP_FIRST_TYPE_ID})

# The directories of this CAF that compiler and linker do not search by themselves, for those who build without CMake.
set(CAF_GOSSIP_CAF_INCLUDE_DIRS "")
set(CAF_GOSSIP_CAF_LIBRARY_DIRS "")
get_target_property(caf_is_imported CAF::core IMPORTED)
get_target_property(caf_type CAF::core TYPE)
if(caf_is_imported AND NOT caf_type STREQUAL "INTERFACE_LIBRARY")
  set(CAF_GOSSIP_CAF_INCLUDE_DIRS ${CAF_INCLUDE_DIRS})
  list(REMOVE_ITEM CAF_GOSSIP_CAF_INCLUDE_DIRS ${CMAKE_CXX_IMPLICIT_INCLUDE_DIRECTORIES})
  get_target_property(caf_library CAF::core LOCATION)
  cmake_path(GET caf_library PARENT_PATH CAF_GOSSIP_CAF_LIBRARY_DIRS)
  list(REMOVE_ITEM CAF_GOSSIP_CAF_LIBRARY_DIRS ${CMAKE_CXX_IMPLICIT_LINK_DIRECTORIES})
endif()
# So the installed programs and libraries load the CAF that they were built with.
if(CAF_GOSSIP_CAF_LIBRARY_DIRS AND PROJECT_IS_TOP_LEVEL AND NOT DEFINED CMAKE_INSTALL_RPATH_USE_LINK_PATH)
  set(CMAKE_INSTALL_RPATH_USE_LINK_PATH ON)
endif()
