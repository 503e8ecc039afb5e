# Declares test programs and their ctest entries.

# The backstop for a test that hangs, in seconds. No passing test comes near it.
set(CAF_GOSSIP_TEST_TIMEOUT 1800)
if("$ENV{CAF_GOSSIP_TEST_TIME_SCALE}" MATCHES "^([1-9][0-9]*)(\\.([0-9]))?")
  math(EXPR CAF_GOSSIP_TEST_TIMEOUT "${CAF_GOSSIP_TEST_TIMEOUT} * (10 * ${CMAKE_MATCH_1} + 0${CMAKE_MATCH_3}) / 10")
endif()

# caf_gossip_test_timer(<variable> <test>): with CAF_GOSSIP_CPU_TIMES, the launcher that records the test's CPU time.
function(caf_gossip_test_timer variable test)
  set(${variable} "" PARENT_SCOPE)
  if(CAF_GOSSIP_CPU_TIMES)
    set(${variable} "${CAF_GOSSIP_TIME_PROGRAM}" --quiet --append "--output=${PROJECT_BINARY_DIR}/test_times.txt"
                    "--format=%U %S %M ${test}" PARENT_SCOPE)
  endif()
endfunction()

# caf_gossip_test(<name> <labels> <program or target> <argument>...): a ctest entry.
# A test that cannot run exits with 77.
function(caf_gossip_test name labels program)
  if(TARGET "${program}")
    set(program "$<TARGET_FILE:${program}>")
  endif()
  caf_gossip_test_timer(timer ${name})
  # A list would lose the empty arguments.
  set(arguments "")
  foreach(index RANGE ${ARGC})
    if(index GREATER 2 AND index LESS ARGC)
      string(APPEND arguments " \"\${ARGV${index}}\"")
    endif()
  endforeach()
  cmake_language(EVAL CODE [[add_test(NAME ${name} COMMAND ${timer} "${program}"]] "${arguments})")
  set_tests_properties(${name} PROPERTIES LABELS "${labels}" TIMEOUT ${CAF_GOSSIP_TEST_TIMEOUT} SKIP_RETURN_CODE 77)
  # These take long and mostly wait. They start first, so that the others fill the CPUs until the end.
  if(name MATCHES "^(durability|evolution|postgres|examples)\\.|^integration\\.(page|faults|topics|program_end)$")
    set_tests_properties(${name} PROPERTIES COST 100)
  endif()
endfunction()

# caf_gossip_skipped_test(<name> <reason>): stands for tests that this build lacks, so that a run reports them.
function(caf_gossip_skipped_test name reason)
  caf_gossip_test(${name} integration sh -c [[echo "skipped: $0" && exit 77]] "${reason}")
endfunction()

# caf_gossip_prefer_code_of(<target> <scope> <library>...): tests are not optimized, and the linker takes the
# first copy of an inline function that it meets. So these libraries come before the tests, which halves the
# time of the simulations.
function(caf_gossip_prefer_code_of target scope)
  if(BUILD_SHARED_LIBS OR CAF_GOSSIP_SANITIZE_LIBRARIES_ONLY)
    return()
  endif()
  list(TRANSFORM ARGN REPLACE "(.+)" "$<TARGET_FILE:\\1>")
  list(JOIN ARGN "," files)
  target_link_options(${target} ${scope} "LINKER:--whole-archive,${files},--no-whole-archive")
endfunction()

# The generated sources of all tests, for checks that read them without linking programs.
add_custom_target(merged_tests)

# _caf_gossip_merge_tests(<output> <files with the bodies> <files with the includes>): see merge_tests.cmake.
function(_caf_gossip_merge_tests output body_files include_files)
  cmake_path(GET output FILENAME name)
  add_custom_command(
    OUTPUT "${output}"
    COMMAND "${CMAKE_COMMAND}" "-DOUTPUT=${output}" "-DBODIES=${body_files}" "-DINCLUDES=${include_files}"
            -P cmake/merge_tests.cmake
    DEPENDS ${include_files} "${PROJECT_SOURCE_DIR}/cmake/merge_tests.cmake"
    WORKING_DIRECTORY "${PROJECT_SOURCE_DIR}" COMMENT "Merging tests into ${name}" VERBATIM)
endfunction()

function(_caf_gossip_test_executable target settings precompiled)
  add_executable(${target} ${ARGN})
  set_target_properties(${target} PROPERTIES UNITY_BUILD OFF)
  target_link_libraries(${target} PRIVATE ${settings} caf_gossip_test_main)
  caf_gossip_options(${target})
  caf_gossip_allow_merged(${target})
  caf_gossip_compile_fast(${target})
  caf_gossip_use_precompiled(${target} "${precompiled}")
  caf_gossip_prefer_code_of(${target} PRIVATE caf_gossip_core)
endfunction()

# caf_gossip_tests(<name> LABEL <label> FOLDERS <folder>... LIBRARIES <library>...
#                  [GROUPS <unity group>...] [PRECOMPILED <name>] [EXCEPT <folder>...] [PREFIX <prefix>])
#
# Each source in and below the folders holds one Boost.Test suite named like the file. This declares:
# - the program test_<name> with all suites, and the ctest entry <prefix>.<suite> for each, which also has the
#   label test_<name>. The default prefix is <name>;
# - with CAF_GOSSIP_PRECOMPILE, the programs test_<prefix>.<suite>, which are built only on request;
# - the interface library test_<name>_settings, for further definitions and dependencies of these programs.
function(caf_gossip_tests name)
  cmake_parse_arguments(PARSE_ARGV 1 arg "" "LABEL;PRECOMPILED;PREFIX" "FOLDERS;EXCEPT;LIBRARIES;GROUPS")
  if(NOT arg_PREFIX)
    set(arg_PREFIX ${name})
  endif()
  set(settings test_${name}_settings)
  add_library(${settings} INTERFACE)
  target_link_libraries(${settings} INTERFACE ${arg_LIBRARIES})

  list(TRANSFORM arg_FOLDERS REPLACE ".+" "${CMAKE_CURRENT_SOURCE_DIR}/\\0/*.cpp")
  file(GLOB_RECURSE sources CONFIGURE_DEPENDS ${arg_FOLDERS})
  foreach(folder IN LISTS arg_EXCEPT)
    list(FILTER sources EXCLUDE REGEX "/tests/${folder}/")
  endforeach()
  # A group of tests takes as much of the compiler's memory as two groups of a library.
  math(EXPR CAF_GOSSIP_GROUPS_PER_UNIT "(${CAF_GOSSIP_GROUPS_PER_UNIT} + 1) / 2")
  set(units "")
  foreach(source IN LISTS sources)
    caf_gossip_unit_of(unit "${source}" ${arg_GROUPS})
    list(APPEND units ${unit})
    list(APPEND sources_of_${unit} "${source}")
  endforeach()
  list(REMOVE_DUPLICATES units)

  set(prefix "${CMAKE_CURRENT_BINARY_DIR}/merged/${name}")
  set(merged "")
  foreach(unit IN LISTS units)
    _caf_gossip_merge_tests("${prefix}_${unit}.cpp" "${sources_of_${unit}}" "${sources_of_${unit}}")
    list(APPEND merged "${prefix}_${unit}.cpp")
    foreach(source IN LISTS sources_of_${unit})
      cmake_path(GET source STEM suite)
      string(REGEX MATCH lifecycle labels "${suite}")
      list(APPEND labels ${arg_LABEL} test_${name})
      caf_gossip_test(${arg_PREFIX}.${suite} "${labels}" $<TARGET_FILE:test_${name}> --run_test=${suite})
      if(CAF_GOSSIP_PRECOMPILE)
        _caf_gossip_merge_tests("${prefix}.${suite}.cpp" "${source}" "${sources_of_${unit}}")
        _caf_gossip_test_executable(test_${arg_PREFIX}.${suite} ${settings} "${arg_PRECOMPILED}"
                                    EXCLUDE_FROM_ALL "${prefix}.${suite}.cpp")
        set_target_properties(test_${arg_PREFIX}.${suite} PROPERTIES EXPORT_COMPILE_COMMANDS OFF)
      endif()
    endforeach()
  endforeach()
  add_custom_target(merged_${name} DEPENDS ${merged})
  add_dependencies(merged_tests merged_${name})
  _caf_gossip_test_executable(test_${name} ${settings} "${arg_PRECOMPILED}" ${merged})
endfunction()

# caf_gossip_tests_run(<name> <macro> <program>): these tests start the program, whose path the macro returns.
# The definition holds no absolute path, which would keep ccache from sharing the objects between checkouts.
function(caf_gossip_tests_run name macro program)
  set(path "$<PATH:RELATIVE_PATH,$<TARGET_FILE:${program}>,${PROJECT_BINARY_DIR}>")
  target_compile_definitions(test_${name}_settings INTERFACE "${macro}=caf_gossip::test::build_path(\"${path}\")")
  # The compiler need not wait for the program, only the linker.
  set_property(TARGET test_${name}_settings APPEND PROPERTY INTERFACE_LINK_DEPENDS "$<TARGET_FILE:${program}>")
endfunction()
