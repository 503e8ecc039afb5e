# Flags that every target of this project shares, and the one way to declare a layer.

if(PROJECT_IS_TOP_LEVEL)
  set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
endif()
# A shared library exports all names of this project: each layer uses the inner parts of those below it,
# and so do the tests. What a user may call is decided by the installed headers, not by the symbols.
# Everything else stays inside; see exported_symbols.map. Archives hide their symbols, so that a library
# built with them does not export ours.
if(NOT BUILD_SHARED_LIBS)
  set(CMAKE_CXX_VISIBILITY_PRESET hidden)
  set(CMAKE_VISIBILITY_INLINES_HIDDEN ON)
else()
  # Where the installed programs find the libraries.
  set(CMAKE_INSTALL_RPATH "$ORIGIN/../${CMAKE_INSTALL_LIBDIR}")
endif()

# caf_gossip_options(<target>): C++20, warnings, sanitizers. In another project there are no warnings.
function(caf_gossip_options target)
  target_compile_features(${target} PUBLIC cxx_std_20)
  set_target_properties(${target} PROPERTIES CXX_EXTENSIONS OFF POSITION_INDEPENDENT_CODE ON)
  if(PROJECT_IS_TOP_LEVEL)
    target_compile_options(${target} PRIVATE -Wall -Wextra -Wpedantic -Wconversion -Wshadow)
  else()
    # Nobody wants to read warnings about the code of others, here or where it is included.
    target_compile_options(${target} PRIVATE -w)
    set_target_properties(${target} PROPERTIES SYSTEM ON)
  endif()
  if(CMAKE_UNITY_BUILD)
    caf_gossip_allow_merged(${target})
    caf_gossip_separate_edited()
  endif()
  # g++ 12 at -O2 and above takes text + string for overlapping copies (GCC bug 105651), and copies of
  # structs with strings in braced lists for uninitialized ones.
  if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND CMAKE_CXX_COMPILER_VERSION VERSION_LESS 13)
    target_compile_options(${target} PRIVATE -Wno-restrict -Wno-maybe-uninitialized)
  endif()
  if(CAF_GOSSIP_WERROR)
    target_compile_options(${target} PRIVATE -Werror)
  endif()
  if(CAF_GOSSIP_FUZZ)
    target_compile_options(${target} PRIVATE -fsanitize=fuzzer-no-link)
    target_link_options(${target} PUBLIC -fsanitize=fuzzer-no-link)
  endif()
  if(CAF_GOSSIP_SANITIZE)
    target_link_options(${target} PUBLIC -fsanitize=${CAF_GOSSIP_SANITIZE})
  endif()
  if(CAF_GOSSIP_SANITIZE AND NOT CAF_GOSSIP_SANITIZE_LIBRARIES_ONLY)
    caf_gossip_instrument(${target})
  endif()
endfunction()

# caf_gossip_instrument(<target>): compiles the target with the sanitizers of CAF_GOSSIP_SANITIZE.
function(caf_gossip_instrument target)
  set(options -fsanitize=${CAF_GOSSIP_SANITIZE} -fno-omit-frame-pointer "-fdebug-prefix-map=${PROJECT_SOURCE_DIR}=.")
  if(CAF_GOSSIP_SANITIZE_LIBRARIES_ONLY)
    list(APPEND options -g1) # For all targets, it would make the tests differ from those of other builds.
  endif()
  if(CAF_GOSSIP_SANITIZE MATCHES "undefined")
    list(APPEND options -fno-sanitize-recover=undefined)
  endif()
  if(CAF_GOSSIP_SANITIZE STREQUAL "address,undefined" AND CMAKE_CXX_COMPILER_ID STREQUAL "Clang"
     AND CMAKE_GENERATOR STREQUAL "Ninja")
    # ccache knows only this name of the option, and hashes the path. Ninja runs compilers in the build directory.
    configure_file("${PROJECT_SOURCE_DIR}/cmake/sanitizer_ignore_list.txt" "${CMAKE_BINARY_DIR}" COPYONLY)
    list(APPEND options -fsanitize-blacklist=sanitizer_ignore_list.txt -fsanitize-address-outline-instrumentation)
  endif()
  if(CAF_GOSSIP_SANITIZE MATCHES "thread")
    target_compile_definitions(${target} PRIVATE CAF_GOSSIP_THREAD_SANITIZER)
    # Asio uses fences, which g++ warns are invisible to the thread sanitizer.
    list(APPEND options $<$<CXX_COMPILER_ID:GNU>:-Wno-tsan>)
  endif()
  target_compile_options(${target} PRIVATE ${options})
endfunction()

# caf_gossip_allow_merged(<target>): for targets whose sources are compiled several at once. They share
# their file-local names: a local name may shadow one of another file, and g++ takes anonymous
# namespaces for those of headers. Builds that compile each source alone check both.
function(caf_gossip_allow_merged target)
  target_compile_options(${target} PRIVATE -Wno-shadow
                                           $<$<CXX_COMPILER_ID:GNU>:-Wno-subobject-linkage>)
endfunction()

# caf_gossip_layer(<name> [STATIC] FOLDERS <folder>... [EXCEPT <folder>...]): the library caf_gossip_<name> (alias
# caf_gossip::<name>) of all sources in and below the folders. A new file needs no entry here.
# CafGossipInstall.cmake says which headers are for users.
function(caf_gossip_layer name)
  cmake_parse_arguments(PARSE_ARGV 1 arg "STATIC" "" "FOLDERS;EXCEPT")
  set(sources "")
  set(headers "")
  foreach(folder IN LISTS arg_FOLDERS)
    file(GLOB_RECURSE found CONFIGURE_DEPENDS "${folder}/*.cpp")
    list(APPEND sources ${found})
    file(GLOB_RECURSE found CONFIGURE_DEPENDS "${folder}/*.hpp")
    list(APPEND headers ${found})
  endforeach()
  foreach(folder IN LISTS arg_EXCEPT)
    file(GLOB_RECURSE found "${folder}/*")
    list(REMOVE_ITEM sources ${found})
    list(REMOVE_ITEM headers ${found})
  endforeach()
  if(arg_STATIC)
    set(BUILD_SHARED_LIBS OFF)
  endif()
  add_library(caf_gossip_${name} ${sources} ${headers})
  add_library(caf_gossip::${name} ALIAS caf_gossip_${name})
  set_target_properties(caf_gossip_${name} PROPERTIES EXPORT_NAME ${name}
                        VERSION "${PROJECT_VERSION}" INSTALL_RPATH "$ORIGIN"
                        SOVERSION "${PROJECT_VERSION_MAJOR}.${PROJECT_VERSION_MINOR}")
  # Another project compiles only the layers that it links, unless it installs ours.
  if(NOT PROJECT_IS_TOP_LEVEL AND NOT CAF_GOSSIP_INSTALL)
    set_target_properties(caf_gossip_${name} PROPERTIES EXCLUDE_FROM_ALL ON)
  endif()
  set(map "${PROJECT_SOURCE_DIR}/cmake/exported_symbols.map")
  if(BUILD_SHARED_LIBS)
    # A library has its own copy of Asio's state, so it must call its own copies of our inline functions,
    # and not those of a program.
    target_link_options(caf_gossip_${name} PRIVATE "LINKER:--version-script=${map}"
                                                   "LINKER:-Bsymbolic-functions")
    # So the linker refuses a call into a higher layer. A sanitizer's runtime is only in the program.
    if(NOT CAF_GOSSIP_SANITIZE)
      target_link_options(caf_gossip_${name} PRIVATE "LINKER:--no-undefined")
    endif()
    set_target_properties(caf_gossip_${name} PROPERTIES LINK_DEPENDS "${map}")
  endif()
  target_include_directories(
    caf_gossip_${name} PUBLIC $<BUILD_INTERFACE:${PROJECT_SOURCE_DIR}>
                              $<INSTALL_INTERFACE:${CAF_GOSSIP_INCLUDEDIR}>)
  target_include_directories(caf_gossip_${name} SYSTEM PRIVATE ${Boost_INCLUDE_DIRS})
  caf_gossip_options(caf_gossip_${name})
  if(CAF_GOSSIP_SANITIZE AND CAF_GOSSIP_SANITIZE_LIBRARIES_ONLY)
    caf_gossip_instrument(caf_gossip_${name})
    # The linker takes the first copy of an inline function, such as std::string::size. A test's copy checks nothing,
    # so the library's objects come first. Only programs that use SQLite may get the objects of its store.
    if(NOT name STREQUAL "sqlite")
      target_link_options(caf_gossip_${name} INTERFACE $<BUILD_INTERFACE:$<TARGET_OBJECTS:caf_gossip_${name}>>)
    endif()
  endif()

  # Every layer is an export set of its own, so that a package without CAF can be complete.
  set_property(GLOBAL APPEND PROPERTY CAF_GOSSIP_LAYERS ${name})
endfunction()
