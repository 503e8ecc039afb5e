/// Turns the values of `add_event`, and deletions, into messages for the feed.
#pragma once

#include <functional>
#include <set>
#include <string>

#include <caf/fwd.hpp>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/entities/commit_group.hpp"

namespace caf_gossip {
class entity_turn;
class shard_region;
} // namespace caf_gossip

namespace caf_gossip::detail {

/// `key` is the source. Errors: invalid_argument, limit_reached.
[[nodiscard]] expected<outbox_message>
make_event_message(const shard_region& sources, const std::string& key, const caf::message& values);

/// Returns the name that an event gets from each of these values. Errors: invalid_argument.
[[nodiscard]] expected<std::set<std::string, std::less<>>>
names_of_events(const caf::actor_system& sys, const caf::message& first_values);

/// Adds `entity_deleted` to a prepared turn that deletes, unless the entity did not exist.
void add_deletion_event(const shard_region& sources, const std::string& key, entity_turn& turn);

} // namespace caf_gossip::detail
