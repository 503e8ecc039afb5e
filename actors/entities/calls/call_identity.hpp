/// What a host or a coordinator compares with the receipt of a keyed request.
#pragma once

#include <algorithm>

#include "actors/entities/entity_services.hpp"
#include "actors/entities/messages/call_messages.hpp"
#include "actors/entities/serialization/request_hashes.hpp"
#include "actors/remoting/directory/actor_directory.hpp"
#include "actors/remoting/directory/published_actor.hpp"

namespace caf_gossip {

/// It runs the program's `inspect`, so the caller must hold no lock.
[[nodiscard]] inline detail::keyed_call identify_call(caf::actor_system& sys,
                                                      const keyed_request& request) {
  auto call = with_equivalent_hashes(sys, request.call(), request.message);
  const auto* module = call.has_hash_table ? entity_services::of(sys) : nullptr;
  if (module == nullptr || !module->directory())
    return call;
  const auto gates = module->directory()->index().find(gate_name);
  if (std::ranges::any_of(
          *gates, [](const auto& gate) { return !gate->local && gate->revision < inbox_revision; }))
    call.legacy_hash = request.call().request_hash;
  return call;
}

} // namespace caf_gossip
