# Finds the C++ Actor Framework: by its package configuration, which CAF 1.x has, or else by its files,
# for Debian's CAF 0.17. A CAF::core that the project has defined already is kept.
#
# Defines CAF_VERSION, CAF::core, and CAF::io if the same installation has it. CAF_DEVELOPMENT_BRANCH
# is true for CAF's branch main, which has the version number of a 1.x release but another API.

# Sets CAF_VERSION if these include directories hold CAF's headers.
function(_caf_read_version directories)
  list(TRANSFORM directories REPLACE "^\\$<BUILD_INTERFACE:(.*)>$" "\\1")
  foreach(directory IN LISTS directories)
    foreach(header IN ITEMS "${directory}/caf/detail/build_config.hpp" "${directory}/caf/config.hpp")
      set(lines "")
      if(EXISTS "${header}")
        file(STRINGS "${header}" lines REGEX "^#define CAF_VERSION(_STR)? ")
      endif()
      # The number is 1706 in CAF 0.17.6, but 0100 in CAF 1.1.0.
      if(lines MATCHES "CAF_VERSION_STR \"([0-9.]+)")
        set(CAF_VERSION "${CMAKE_MATCH_1}" PARENT_SCOPE)
        return()
      elseif(lines MATCHES "CAF_VERSION ([0-9]+)")
        math(EXPR major "${CMAKE_MATCH_1} / 10000")
        math(EXPR minor "${CMAKE_MATCH_1} / 100 % 100")
        math(EXPR patch "${CMAKE_MATCH_1} % 100")
        set(CAF_VERSION "${major}.${minor}.${patch}" PARENT_SCOPE)
        return()
      endif()
    endforeach()
  endforeach()
endfunction()

# Every CAF 1.x has resumable::resume_result, on which our schedulers depend.
function(_caf_detect_development_branch directories)
  list(TRANSFORM directories REPLACE "^\\$<BUILD_INTERFACE:(.*)>$" "\\1")
  set(CAF_DEVELOPMENT_BRANCH FALSE PARENT_SCOPE)
  foreach(directory IN LISTS directories)
    if(CAF_VERSION MATCHES "^1\\." AND EXISTS "${directory}/caf/resumable.hpp")
      file(STRINGS "${directory}/caf/resumable.hpp" lines REGEX "resume_result")
      if(NOT lines)
        set(CAF_DEVELOPMENT_BRANCH TRUE PARENT_SCOPE)
      endif()
      return()
    endif()
  endforeach()
endfunction()

# Another installation may be on the search path, so the libraries must be beside the headers.
function(_caf_import_files)
  find_path(CAF_INCLUDE_DIR NAMES caf/actor_system.hpp)
  if(NOT CAF_INCLUDE_DIR)
    return()
  endif()
  find_library(CAF_CORE_LIBRARY NAMES caf_core PATHS "${CAF_INCLUDE_DIR}/.." NO_DEFAULT_PATH
               PATH_SUFFIXES "lib/${CMAKE_LIBRARY_ARCHITECTURE}" lib64 lib)
  if(NOT CAF_CORE_LIBRARY)
    return()
  endif()
  get_filename_component(directory "${CAF_CORE_LIBRARY}" DIRECTORY)
  find_library(CAF_IO_LIBRARY NAMES caf_io PATHS "${directory}" NO_DEFAULT_PATH)
  mark_as_advanced(CAF_INCLUDE_DIR CAF_CORE_LIBRARY CAF_IO_LIBRARY)
  find_package(Threads REQUIRED)
  add_library(CAF::core UNKNOWN IMPORTED GLOBAL)
  set_target_properties(CAF::core PROPERTIES IMPORTED_LOCATION "${CAF_CORE_LIBRARY}"
                                             INTERFACE_INCLUDE_DIRECTORIES "${CAF_INCLUDE_DIR}"
                                             INTERFACE_LINK_LIBRARIES Threads::Threads)
  if(CAF_IO_LIBRARY)
    add_library(CAF::io UNKNOWN IMPORTED GLOBAL)
    set_target_properties(CAF::io PROPERTIES IMPORTED_LOCATION "${CAF_IO_LIBRARY}"
                                             INTERFACE_LINK_LIBRARIES CAF::core)
  endif()
endfunction()

# A CAF in a named prefix may lack a package configuration, so the system's must not take its place.
function(_caf_package_search_options variable)
  set(named_only NO_SYSTEM_ENVIRONMENT_PATH NO_CMAKE_SYSTEM_PATH)
  find_path(CAF_NAMED_INCLUDE_DIR NAMES caf/actor_system.hpp ${named_only})
  set(${variable} "" PARENT_SCOPE)
  if(CAF_NAMED_INCLUDE_DIR)
    set(${variable} ${named_only} NO_CMAKE_PACKAGE_REGISTRY PARENT_SCOPE)
  endif()
  unset(CAF_NAMED_INCLUDE_DIR CACHE)
endfunction()

if(NOT TARGET CAF::core)
  _caf_package_search_options(_caf_search_options)
  find_package(CAF CONFIG QUIET ${_caf_search_options})
endif()
if(NOT TARGET CAF::core)
  _caf_import_files()
endif()

set(CAF_CORE_TARGET "")
if(TARGET CAF::core)
  set(CAF_CORE_TARGET CAF::core)
  get_target_property(CAF_INCLUDE_DIRS CAF::core INTERFACE_INCLUDE_DIRECTORIES)
  _caf_read_version("${CAF_INCLUDE_DIRS}")
  _caf_detect_development_branch("${CAF_INCLUDE_DIRS}")
endif()

include(FindPackageHandleStandardArgs)
find_package_handle_standard_args(
  CAF REQUIRED_VARS CAF_CORE_TARGET VERSION_VAR CAF_VERSION
  REASON_FAILURE_MESSAGE "Install CAF, or name its prefix with -DCMAKE_PREFIX_PATH=<prefix>.")
