# Manual pages and completion in shells. The programs print both themselves.

function(caf_gossip_printed file destination program)
  set(output "${CMAKE_CURRENT_BINARY_DIR}/documents/${file}")
  add_custom_command(
    OUTPUT "${output}" COMMAND ${ARGN} > "${output}" DEPENDS ${program} VERBATIM
    COMMENT "Letting ${program} write ${file}")
  set_property(GLOBAL APPEND PROPERTY CAF_GOSSIP_TOOL_DOCUMENTS "${output}")
  install(FILES "${output}" DESTINATION "${destination}" COMPONENT tools)
endfunction()

file(MAKE_DIRECTORY "${CMAKE_CURRENT_BINARY_DIR}/documents")
caf_gossip_printed(gossipctl share/bash-completion/completions gossipctl
                   $<TARGET_FILE:gossipctl> completion bash)
caf_gossip_printed(_gossipctl share/zsh/vendor-completions gossipctl
                   $<TARGET_FILE:gossipctl> completion zsh)
caf_gossip_printed(gossipctl.fish share/fish/vendor_completions.d gossipctl
                   $<TARGET_FILE:gossipctl> completion fish)

find_program(CAF_GOSSIP_HELP2MAN help2man)
if(CAF_GOSSIP_HELP2MAN)
  set(help2man "${CAF_GOSSIP_HELP2MAN}" --no-info "--version-string=${PROJECT_VERSION}")
  caf_gossip_printed(gossipctl.1 "${CMAKE_INSTALL_MANDIR}/man1" gossipctl ${help2man}
                     "--name=show and steer a node of a caf_gossip cluster" $<TARGET_FILE:gossipctl>)
  if(TARGET gossipd)
    caf_gossip_printed(gossipd.1 "${CMAKE_INSTALL_MANDIR}/man1" gossipd ${help2man}
                       "--name=member of a caf_gossip cluster as a service" $<TARGET_FILE:gossipd>)
  endif()
endif()
get_property(documents GLOBAL PROPERTY CAF_GOSSIP_TOOL_DOCUMENTS)
add_custom_target(caf_gossip_tool_documents ALL DEPENDS ${documents})
