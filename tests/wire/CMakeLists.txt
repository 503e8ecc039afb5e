# What the wire tests need beyond their sources: the generated tables to craft frames, bodies of a
# newer version, and the proof that schemas only grow.

set(schemas "${PROJECT_SOURCE_DIR}/schemas")
set(newer_bodies "${CMAKE_CURRENT_BINARY_DIR}/newer")

# caf_gossip_append_field(<table> <field>): adds a field to the text in `newer`, with the next id.
function(caf_gossip_append_field table field)
  if(NOT newer MATCHES "(\ntable ${table} {[^}]*\\(id: ([0-9]+)[^}]*)}")
    message(FATAL_ERROR "frame.fbs has no table ${table} with ids")
  endif()
  math(EXPR id "${CMAKE_MATCH_2} + 1")
  string(REPLACE "${CMAKE_MATCH_1}" "${CMAKE_MATCH_1}  ${field} (id: ${id});\n" newer "${newer}")
  set(newer "${newer}" PARENT_SCOPE)
endfunction()

# What a next minor version might look like: frame.fbs with everything that may be appended.
set(newer_schema "${newer_bodies}/newer_frame.fbs")
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS "${schemas}/frame.fbs")
file(READ "${schemas}/frame.fbs" newer)
caf_gossip_append_field(record_list "positions:[coordinate]")
caf_gossip_append_field(delta note:string)
caf_gossip_append_field(delta urgency:ubyte)
caf_gossip_append_field(frame trace:string)
string(REGEX REPLACE "(\nunion any_payload {[^}]*)}" "\\1, imagined }" newer "${newer}")
string(APPEND newer "table coordinate { label:string; heights:[double]; }\n"
                    "table imagined { nonce:ulong; }\n")
file(CONFIGURE OUTPUT "${newer_schema}" CONTENT "@newer@" @ONLY)
add_custom_command(
  OUTPUT "${newer_bodies}/newer_delta.bin" "${newer_bodies}/newer_payload.bin"
  COMMAND flatbuffers::flatc --binary -o "${newer_bodies}" "${newer_schema}"
          "${CMAKE_CURRENT_SOURCE_DIR}/newer_delta.json"
          "${CMAKE_CURRENT_SOURCE_DIR}/newer_payload.json"
  DEPENDS "${newer_schema}" newer_delta.json newer_payload.json VERBATIM)
add_custom_target(wire_newer_bodies DEPENDS "${newer_bodies}/newer_delta.bin"
                                            "${newer_bodies}/newer_payload.bin")
add_dependencies(test_wire_settings wire_newer_bodies)
target_include_directories(test_wire_settings SYSTEM INTERFACE "${PROJECT_BINARY_DIR}/caf_gossip/generated")

# caf_gossip_conforms(<older> <newer>): a reader of either schema understands bytes of the other.
function(caf_gossip_conforms older newer)
  get_filename_component(older_name "${older}" NAME_WLE)
  get_filename_component(newer_name "${newer}" NAME_WLE)
  set(name "wire.schema.${newer_name}_conforms_to_${older_name}")
  caf_gossip_test("${name}" unit flatbuffers::flatc --conform "${older}" "${newer}")
endfunction()

caf_gossip_conforms("${schemas}/frame.fbs" "${newer_schema}")
file(GLOB released CONFIGURE_DEPENDS "${schemas}/released/*.fbs")
foreach(schema IN LISTS released)
  string(REGEX REPLACE ".*/([a-z]+)-[^/]*$" "\\1" name "${schema}")
  caf_gossip_conforms("${schema}" "${schemas}/${name}.fbs")
endforeach()

# The check has to find what it is for.
caf_gossip_test(wire.schema.finds_a_changed_field unit flatbuffers::flatc --conform "${schemas}/frame.fbs"
                "${CMAKE_CURRENT_SOURCE_DIR}/broken_frame.fbs")
set_tests_properties(wire.schema.finds_a_changed_field PROPERTIES PASS_REGULAR_EXPRESSION "schemas don't conform")
