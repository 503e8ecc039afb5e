# Makes the headers that programs of earlier versions include. They stand in a folder that the compiler
# looks through last, so that nobody's own headers are hidden by them. See docs/reference/deprecated.md.

set(CAF_GOSSIP_DEPRECATED "${PROJECT_BINARY_DIR}/deprecated")

if(CAF_GOSSIP_CORE_ONLY)
  file(REMOVE_RECURSE "${CAF_GOSSIP_DEPRECATED}") # A full build may have left headers that need CAF.
endif()

# Each header that has only moved, and the one of today.
set(moved
    caf_gossip/base/config.hpp              caf_gossip/base/config/config.hpp
    caf_gossip/base/event_stamp.hpp         caf_gossip/base/time.hpp
    caf_gossip/base/signatures/entry_signature.hpp    caf_gossip/state/message.hpp
    caf_gossip/membership/members/shared_record.hpp   caf_gossip/membership/members/record.hpp
    caf_gossip/membership/cause.hpp         caf_gossip/membership/members/cause.hpp
    caf_gossip/membership/gossip_phase.hpp  caf_gossip/membership/snapshot.hpp
    caf_gossip/membership/member_status.hpp caf_gossip/membership/members/member_status.hpp
    caf_gossip/membership/record.hpp        caf_gossip/membership/members/record.hpp
    caf_gossip/membership/topology.hpp      caf_gossip/membership/topology/topology.hpp
    caf_gossip/state/consensus.hpp          caf_gossip/state/consensus/consensus.hpp
    caf_gossip/state/key.hpp                caf_gossip/state/store/key.hpp
    caf_gossip/state/map_codec.hpp          caf_gossip/state/store/map_codec.hpp
    caf_gossip/state/member_heartbeat.hpp   caf_gossip/state/liveness/member_heartbeat.hpp)
if(CAF_GOSSIP_CORE_ONLY)
  list(APPEND moved
       caf_gossip/base/gossip/broadcast_schedule.hpp caf_gossip/base/gossip/broadcast_queue.hpp
       caf_gossip/membership/node/node_life.hpp caf_gossip/membership/node/node_context.hpp
       caf_gossip/membership/node/outcome.hpp   caf_gossip/membership/node/node_context.hpp
       caf_gossip/state/outcome.hpp             caf_gossip/state/store/state_context.hpp)
endif()
while(moved)
  list(POP_FRONT moved before now)
  file(CONFIGURE OUTPUT "${CAF_GOSSIP_DEPRECATED}/${before}" @ONLY CONTENT
       "/// Deprecated: include <${now}>. See docs/reference/deprecated.md.\n#pragma once\n\n#include \"${now}\"\n")
endwhile()

# Those that hold more than that.
set(source "${PROJECT_SOURCE_DIR}/actors/deprecated/include")
file(GLOB_RECURSE written RELATIVE "${source}" CONFIGURE_DEPENDS "${source}/*.hpp")
if(CAF_GOSSIP_CORE_ONLY)
  list(FILTER written EXCLUDE REGEX "^actors/")
endif()
foreach(header IN LISTS written)
  configure_file("${source}/${header}" "${CAF_GOSSIP_DEPRECATED}/${header}" COPYONLY)
endforeach()

# The others of actors/ have all brought the whole facade.
if(NOT CAF_GOSSIP_CORE_ONLY)
  foreach(name IN ITEMS consensus_handle error inspect messages state_access typed_state)
    string(REPLACE error caf_error now "${name}")
    file(CONFIGURE OUTPUT "${CAF_GOSSIP_DEPRECATED}/actors/${name}.hpp" @ONLY CONTENT
         "/// Deprecated: include <caf_gossip/${now}.hpp>. See docs/reference/deprecated.md.\n#pragma once\n\n#include \"cluster.hpp\"\n")
  endforeach()
endif()
