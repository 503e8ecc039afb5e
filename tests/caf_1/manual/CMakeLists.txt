# Compiles the manual's programs for CAF 1.x. The test install.snippets also runs them.
find_package(Python3 REQUIRED COMPONENTS Interpreter)
file(GLOB pages CONFIGURE_DEPENDS "${PROJECT_SOURCE_DIR}/README.md" "${PROJECT_SOURCE_DIR}/docs/*/*.md"
     "${PROJECT_SOURCE_DIR}/examples/caf_1/manual/*.cpp")
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${pages})
execute_process(COMMAND "${Python3_EXECUTABLE}" "${PROJECT_SOURCE_DIR}/tests/install/extract_programs.py"
                        "${PROJECT_SOURCE_DIR}" "${CMAKE_CURRENT_BINARY_DIR}"
                OUTPUT_VARIABLE programs COMMAND_ERROR_IS_FATAL ANY)

add_library(manual_programs OBJECT)
foreach(program IN LISTS programs)
  file(STRINGS "${program}" net_includes REGEX "<caf/net/")
  if(net_includes AND NOT TARGET CAF::net)
    message(STATUS "This CAF has no caf_net, so ${program} is not compiled")
  else()
    target_sources(manual_programs PRIVATE "${program}")
  endif()
endforeach()
set_target_properties(manual_programs PROPERTIES UNITY_BUILD OFF EXPORT_COMPILE_COMMANDS OFF)
target_link_libraries(manual_programs PRIVATE caf_gossip_actors)
target_compile_options(manual_programs PRIVATE -Werror=deprecated-declarations)
caf_gossip_compile_fast(manual_programs)
