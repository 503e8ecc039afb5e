/// Applies `coordinator_choice` to the registry's entries of a transaction.
#pragma once

#include <string>
#include <vector>

#include "actors/remoting/directory/actor_directory.hpp"
#include "actors/remoting/directory/name_index.hpp"
#include "actors/remoting/directory/published_actor.hpp"
#include "caf_gossip/entities/calls/coordinator_choice.hpp"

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

/// Callers up to 0.6.0 send the calls of all databases to the first member. If that is this node,
/// and another member coordinates the transaction, returns that member's entry; otherwise null.
[[nodiscard]] inline listed_actor_ptr coordinator_for_old_callers(actor_directory& directory,
                                                                  const std::string& transaction) {
  const auto listing = directory.index().find(transaction_name(transaction));
  auto candidates = coordinator_candidates(directory, *listing);
  const detail::coordinator_choice choice;
  if (candidates.empty() || !listing->at(choice.first(candidates).index)->local)
    return nullptr;
  const auto& coordinator = listing->at(choice.take_best(candidates).index);
  return coordinator->local ? nullptr : coordinator;
}

} // namespace caf_gossip
