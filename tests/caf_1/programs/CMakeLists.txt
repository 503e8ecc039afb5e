# The programs that the tests in ../integration run. CAF may be installed without net or openssl.

# caf_gossip_test_program(<name> <library>): test_integration gets the path of the program as
# CAF_GOSSIP_<NAME>_PROGRAM. The path is empty if the library is missing.
function(caf_gossip_test_program name library)
  string(TOUPPER CAF_GOSSIP_${name}_PROGRAM macro)
  if(TARGET ${library})
    add_executable(${name} ${name}.cpp)
    target_link_libraries(${name} PRIVATE caf_gossip_actors ${library})
    caf_gossip_options(${name})
    caf_gossip_compile_fast(${name})
    caf_gossip_use_precompiled(${name} programs)
    caf_gossip_tests_run(integration ${macro} ${name})
  else()
    target_compile_definitions(test_integration_settings INTERFACE "${macro}=std::string()")
  endif()
endfunction()

caf_gossip_test_program(cart_node CAF::core)
caf_gossip_test_program(net_node CAF::net)
caf_gossip_test_program(openssl_node CAF::openssl)
