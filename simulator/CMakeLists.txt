# A cluster in virtual time, with its invariants. The tests and tools/gossip_sim share it. It needs no
# Boost.
file(GLOB_RECURSE harness CONFIGURE_DEPENDS *.cpp)
list(FILTER harness EXCLUDE REGEX "/simulator/tables/")
add_library(caf_gossip_simulator STATIC ${harness})
target_link_libraries(caf_gossip_simulator PUBLIC caf_gossip_entity_core)
caf_gossip_options(caf_gossip_simulator)
target_compile_options(caf_gossip_simulator PRIVATE ${CAF_GOSSIP_CORE_FLAGS})

# The replicas of a table, which need the voter set, but neither gossip nor entities.
file(GLOB tables CONFIGURE_DEPENDS tables/*.cpp)
add_library(caf_gossip_table_simulator STATIC EXCLUDE_FROM_ALL ${tables})
target_link_libraries(caf_gossip_table_simulator PUBLIC caf_gossip_core)
caf_gossip_options(caf_gossip_table_simulator)
target_compile_options(caf_gossip_table_simulator PRIVATE ${CAF_GOSSIP_CORE_FLAGS})
