/// What a host or a coordinator compares with the receipt of a keyed request.
#pragma once

#include "actors/entities/host_directory.hpp"
#include "actors/entities/messages/call_messages.hpp"
#include "actors/entities/serialization/request_hashes.hpp"

namespace caf_gossip {

/// It runs the program's `inspect`, so the caller must hold no lock.
[[nodiscard]] inline detail::keyed_call identify_call(caf::actor_system& sys,
                                                      const keyed_request& request) {
  auto call = with_equivalent_hashes(sys, request.call(), request.message);
  if (call.has_hash_table && !host_directory::of(sys).all_support(capability::equivalent_hashes))
    call.legacy_hash = request.call().request_hash;
  return call;
}

} // namespace caf_gossip
