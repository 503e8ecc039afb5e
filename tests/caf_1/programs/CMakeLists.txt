# The programs that the tests in ../integration run. CAF may be installed without net or openssl.

# caf_gossip_test_program(<name> <library>): test_integration gets the path of the program as
# CAF_GOSSIP_<NAME>_PROGRAM. The path is empty if the library is missing.
function(caf_gossip_test_program name library)
  set(path "")
  if(TARGET ${library})
    add_executable(${name} ${name}.cpp)
    target_link_libraries(${name} PRIVATE caf_gossip_actors ${library})
    caf_gossip_options(${name})
    caf_gossip_compile_fast(${name})
    caf_gossip_use_precompiled(${name} programs)
    add_dependencies(test_integration_settings ${name})
    set(path "$<TARGET_FILE:${name}>")
  endif()
  string(TOUPPER ${name} upper)
  target_compile_definitions(test_integration_settings INTERFACE CAF_GOSSIP_${upper}_PROGRAM="${path}")
endfunction()

caf_gossip_test_program(cart_node CAF::core)
caf_gossip_test_program(net_node CAF::net)
caf_gossip_test_program(openssl_node CAF::openssl)
