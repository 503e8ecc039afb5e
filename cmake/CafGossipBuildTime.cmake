# What keeps builds short and within the memory: unity groups, precompiled headers, ccache, and a limit on jobs.

option(CAF_GOSSIP_PRECOMPILE "Use precompiled headers, and give each test file a target" OFF)
option(CAF_GOSSIP_CPU_TIMES "Record the CPU time of each compilation and test for scripts/cpu_times; needs GNU time" OFF)
set(CAF_GOSSIP_EDITED_SOURCES "" CACHE STRING "Sources, relative to the root, that are compiled outside of their units")
set(CAF_GOSSIP_GROUPS_PER_UNIT 2 CACHE STRING "How many unity groups are compiled as one unit")
set(CAF_GOSSIP_CORE_FLAGS "" CACHE STRING "Further compiler flags for the code that simulations spend their time in")
if(NOT CAF_GOSSIP_GROUPS_PER_UNIT MATCHES "^[1-9][0-9]*$")
  message(FATAL_ERROR "CAF_GOSSIP_GROUPS_PER_UNIT is '${CAF_GOSSIP_GROUPS_PER_UNIT}'; expected a positive integer.")
endif()

if(NOT DEFINED CMAKE_UNITY_BUILD)
  set(CMAKE_UNITY_BUILD ON)
endif()
# A target without groups is one unit. A batch size from the user takes the place of the groups.
if(NOT CMAKE_UNITY_BUILD_BATCH_SIZE)
  set(CMAKE_UNITY_BUILD_BATCH_SIZE 0)
endif()

# CMake would mark precompiled headers as system headers, and so hide the warnings about ours.
set(CMAKE_PCH_PROLOGUE "")

# Checkouts and build directories share their results, so no object may depend on the location of either.
# Unity sources name absolute paths, which only ccache's preprocessor mode makes relative; so it has no depend mode.
find_program(CCACHE_PROGRAM ccache)
if(CCACHE_PROGRAM AND NOT CMAKE_CXX_COMPILER_LAUNCHER)
  set(CMAKE_CXX_COMPILER_LAUNCHER env "CCACHE_BASEDIR=${PROJECT_SOURCE_DIR}" CCACHE_ABSSTDERR=1 CCACHE_NODEPEND=1)
  # CI and the builds of developers differ only in this option.
  set(ignored_options -Werror)
  if(CAF_GOSSIP_WERROR)
    list(PREPEND CMAKE_CXX_COMPILER_LAUNCHER "${PROJECT_SOURCE_DIR}/cmake/fail_on_output")
  endif()
  if(CAF_GOSSIP_PRECOMPILE)
    # A precompiled header holds absolute paths. Without the sloppiness pch_defines, ccache never stores one.
    list(APPEND CMAKE_CXX_COMPILER_LAUNCHER CCACHE_SLOPPINESS=time_macros CCACHE_PCH_EXTSUM=1)
    # CMake names that header behind -Xclang, where ccache leaves its path absolute.
    if(NOT CMAKE_CXX_FLAGS MATCHES "-Xclang")
      string(APPEND ignored_options " -Xclang")
    endif()
  endif()
  list(APPEND CMAKE_CXX_COMPILER_LAUNCHER "CCACHE_IGNOREOPTIONS=${ignored_options}" "${CCACHE_PROGRAM}")
  add_compile_options("-fmacro-prefix-map=${PROJECT_SOURCE_DIR}/=")
endif()

# Transparent huge pages for the heap save clang a tenth of its time. A glibc before 2.35 ignores this.
if(CAF_GOSSIP_PREFER_LLVM)
  list(PREPEND CMAKE_CXX_COMPILER_LAUNCHER env GLIBC_TUNABLES=glibc.malloc.hugetlb=1)
endif()

if(CAF_GOSSIP_CPU_TIMES)
  find_program(CAF_GOSSIP_TIME_PROGRAM time REQUIRED)
  list(PREPEND CMAKE_CXX_COMPILER_LAUNCHER "${CAF_GOSSIP_TIME_PROGRAM}" --quiet --append
       "--output=${PROJECT_BINARY_DIR}/compile_times.txt" "--format=%U %S %M %C")
endif()

if(PROJECT_IS_TOP_LEVEL AND NOT DEFINED CMAKE_JOB_POOL_COMPILE)
  execute_process(COMMAND bash "${PROJECT_SOURCE_DIR}/scripts/jobs" OUTPUT_VARIABLE compile_jobs
                  OUTPUT_STRIP_TRAILING_WHITESPACE)
  if(compile_jobs)
    set_property(GLOBAL APPEND PROPERTY JOB_POOLS ${CMAKE_JOB_POOLS} caf_gossip_compilers=${compile_jobs})
    set(CMAKE_JOB_POOL_COMPILE caf_gossip_compilers)
  endif()
endif()

if(CAF_GOSSIP_PREFER_LLVM AND NOT CMAKE_EXE_LINKER_FLAGS MATCHES "-fuse-ld")
  include(CheckLinkerFlag)
  check_linker_flag(CXX -fuse-ld=lld CAF_GOSSIP_HAS_LLD)
  if(CAF_GOSSIP_HAS_LLD)
    string(APPEND CMAKE_EXE_LINKER_FLAGS " -fuse-ld=lld")
  endif()
endif()

# caf_gossip_unit_of(<variable> <source> <group>...): the number of the unit that compiles the source.
# A group is a regular expression for the start of paths below the current directory. The first match counts,
# and all other sources form a last group. So a new file changes only its own unit.
function(caf_gossip_unit_of variable source)
  cmake_path(ABSOLUTE_PATH source)
  cmake_path(RELATIVE_PATH source)
  set(index 0)
  foreach(group IN LISTS ARGN)
    if(source MATCHES "^(${group})")
      break()
    endif()
    math(EXPR index "${index} + 1")
  endforeach()
  math(EXPR unit "${index} / ${CAF_GOSSIP_GROUPS_PER_UNIT}")
  set(${variable} ${unit} PARENT_SCOPE)
endfunction()

# caf_gossip_unity_groups(<target> <group>...): splits the target into units.
function(caf_gossip_unity_groups target)
  if(CMAKE_UNITY_BUILD_BATCH_SIZE)
    return()
  endif()
  set_target_properties(${target} PROPERTIES UNITY_BUILD_MODE GROUP)
  get_target_property(sources ${target} SOURCES)
  list(FILTER sources INCLUDE REGEX "\\.cpp$")
  foreach(source IN LISTS sources)
    caf_gossip_unit_of(unit "${source}" ${ARGN})
    set_source_files_properties("${source}" PROPERTIES UNITY_GROUP ${unit})
  endforeach()
endfunction()

# caf_gossip_separate_edited(): the targets of this directory compile each edited source alone.
function(caf_gossip_separate_edited)
  list(TRANSFORM CAF_GOSSIP_EDITED_SOURCES PREPEND "${PROJECT_SOURCE_DIR}/" OUTPUT_VARIABLE sources)
  set_property(SOURCE ${sources} PROPERTY SKIP_UNITY_BUILD_INCLUSION ON)
endfunction()

# caf_gossip_hot_unit(<target> <name>...): an optimizing g++ compiles the sources <name>.cpp as one unit, and inlines
# more there. In a large unit it exhausts its budget for inlining, and then calls even the move of a string.
function(caf_gossip_hot_unit target)
  if(NOT CMAKE_CXX_COMPILER_ID STREQUAL "GNU" OR NOT CMAKE_BUILD_TYPE STREQUAL "Release" OR NOT CMAKE_UNITY_BUILD
     OR CMAKE_UNITY_BUILD_BATCH_SIZE)
    return()
  endif()
  get_target_property(sources ${target} SOURCES)
  list(JOIN ARGN "|" names)
  list(FILTER sources INCLUDE REGEX "/(${names})\\.cpp$")
  set_source_files_properties(${sources} PROPERTIES HEADER_FILE_ONLY ON SKIP_UNITY_BUILD_INCLUSION ON)
  set(includes "")
  foreach(source IN LISTS sources)
    cmake_path(ABSOLUTE_PATH source)
    string(APPEND includes "#include \"${source}\"\n")
  endforeach()
  set(unit "${CMAKE_CURRENT_BINARY_DIR}/${target}_hot.cpp")
  file(CONFIGURE OUTPUT "${unit}" CONTENT "@includes@" @ONLY)
  target_sources(${target} PRIVATE "${unit}")
  set_source_files_properties("${unit}" PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON SKIP_PRECOMPILE_HEADERS ON
                                                   COMPILE_OPTIONS "-O3;--param=inline-unit-growth=200;-fno-plt")
endfunction()

# caf_gossip_precompile(<target> <name>): the target precompiles precompiled/<name>.hpp for itself.
function(caf_gossip_precompile target name)
  if(CAF_GOSSIP_PRECOMPILE)
    target_precompile_headers(${target} PRIVATE "${PROJECT_SOURCE_DIR}/cmake/precompiled/${name}.hpp")
    # ccache hashes this constant in place of clang's precompiled header, which differs between directories.
    # It still sees each change of a header, because clang's preprocessor reads the headers themselves.
    file(CONFIGURE OUTPUT "CMakeFiles/${target}.dir/cmake_pch.hxx.pch.sum" CONTENT "${name}")
  endif()
endfunction()

# caf_gossip_shared_precompiled(<name> <library>...): precompiles precompiled/<name>.hpp for several targets.
function(caf_gossip_shared_precompiled name)
  if(CAF_GOSSIP_PRECOMPILE)
    file(CONFIGURE OUTPUT "${PROJECT_BINARY_DIR}/empty.cpp" CONTENT "")
    add_library(precompiled_${name} OBJECT EXCLUDE_FROM_ALL "${PROJECT_BINARY_DIR}/empty.cpp")
    set_target_properties(precompiled_${name} PROPERTIES UNITY_BUILD OFF OPTIMIZE_DEPENDENCIES ON)
    target_link_libraries(precompiled_${name} PRIVATE ${ARGN})
    caf_gossip_options(precompiled_${name})
    caf_gossip_precompile(precompiled_${name} ${name})
  endif()
endfunction()

# caf_gossip_use_precompiled(<target> <name>): the target uses the result of caf_gossip_shared_precompiled.
function(caf_gossip_use_precompiled target name)
  if(TARGET precompiled_${name})
    target_precompile_headers(${target} REUSE_FROM precompiled_${name})
    # A program would get -fPIE, which does not match the header.
    target_compile_options(${target} PRIVATE -fPIC)
    set_target_properties(${target} PROPERTIES POSITION_INDEPENDENT_CODE OFF)
  endif()
endfunction()

# caf_gossip_compile_fast(<target>): without optimization the compiler takes less than half the time.
# This is for code that only checks or calls what others do.
function(caf_gossip_compile_fast target)
  target_compile_options(${target} PRIVATE -O0)
endfunction()
