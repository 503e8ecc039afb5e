# Writes one source file that holds the text of several test files, so that the compiler reads their
# headers and instantiates their templates only once.
#
#   cmake -DOUTPUT=<file> -DBODIES=<test files> -DINCLUDES=<test files> -P cmake/merge_tests.cmake
#
# Run it from the root of the repository. The output has the #include lines of INCLUDES, and the text of BODIES.
#
# Test files may use the same names, so each file gets a namespace of its own:
# - A file that opens caf_gossip::test opens caf_gossip::test::<file> instead.
# - Any other file is put into a namespace as a whole.
# All headers come first, because they must not end up inside of these namespaces. The first one lets
# Boost.Test show any value.

set(headers "#include \"tests/support/shown_values.hpp\"")
set(bodies "")
foreach(file IN LISTS INCLUDES)
  file(STRINGS "${file}" includes REGEX "^#include [<\"]")
  list(APPEND headers ${includes})
endforeach()
foreach(file IN LISTS BODIES)
  file(READ "${file}" text)
  cmake_path(GET file STEM name)
  cmake_path(RELATIVE_PATH file BASE_DIRECTORY "${CMAKE_CURRENT_SOURCE_DIR}")
  set(text "#line 1 \"${file}\"\n${text}")
  set(opening "namespace caf_gossip::test {")
  string(FIND "${text}" "\n${opening}" position)
  if(position EQUAL -1)
    set(text "namespace ${name}_file {\n${text}}\n")
  else()
    string(REPLACE "\n${opening}" "\nnamespace caf_gossip::test::${name}_file {" text "${text}")
  endif()
  string(APPEND bodies "${text}")
endforeach()
list(REMOVE_DUPLICATES headers)
list(JOIN headers "\n" headers)
file(WRITE "${OUTPUT}" "${headers}\n${bodies}")
