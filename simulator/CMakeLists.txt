# A cluster in virtual time, with its invariants. The tests and tools/gossip_sim share it. It needs no
# Boost.
file(GLOB_RECURSE harness CONFIGURE_DEPENDS *.cpp)
add_library(caf_gossip_simulator STATIC ${harness})
target_link_libraries(caf_gossip_simulator PUBLIC caf_gossip_entity_core)
caf_gossip_options(caf_gossip_simulator)
target_compile_options(caf_gossip_simulator PRIVATE ${CAF_GOSSIP_CORE_FLAGS})
