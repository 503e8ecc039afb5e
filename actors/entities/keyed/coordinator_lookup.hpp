/// Applies `coordinator_choice` to the registry's entries of a transaction.
#pragma once

#include <vector>

#include "actors/remoting/directory/actor_directory.hpp"
#include "actors/remoting/directory/name_index.hpp"
#include "caf_gossip/entities/transactions/coordinator_choice.hpp"

namespace caf_gossip {

/// The result refers to `listing`.
[[nodiscard]] inline std::vector<detail::coordinator_candidate>
coordinator_candidates(const actor_directory& directory, const actor_listing& listing) {
  std::vector<detail::coordinator_candidate> candidates;
  candidates.reserve(listing.size());
  for (const auto& listed : listing)
    candidates.push_back(
        {.member = &listed->member.id,
         .is_leaving = listed->local ? directory.is_leaving() : listed->link->is_draining(),
         .generation = listed->revision,
         .database_number = listed->database_number,
         .index = candidates.size()});
  return candidates;
}

} // namespace caf_gossip
