/// The wire format of what nodes send each other about entities.
#pragma once

#include <algorithm>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>

#include <caf/deserializer.hpp>
#include <caf/detail/network_order.hpp>
#include <caf/serializer.hpp>

#include "caf_gossip/base/member_ref.hpp"
#include "caf_gossip/detail/fields.hpp"
#include "caf_gossip/entities/census.hpp"
#include "caf_gossip/entities/entity_message.hpp"
#include "caf_gossip/entities/placement/host_profile.hpp"
#include "caf_gossip/entities/shard.hpp"
#include "seam/messages/inspection.hpp"

namespace caf_gossip {

/// The first value of a recall or a notice between two nodes. Recalls need no `from`.
struct control_header {
  std::string type;
  member_ref from;
};

/// Replaces the `entity_header` of a message that has a trace context.
struct traced_header {
  entity_header header;
  /// From `encode_context`.
  std::string context;
};

/// Follows the messages that a `message_recall` has brought back.
struct recall_ack {
  std::uint64_t number = 0;
};

/// A message for an entity that the library handles, also if the state cannot be read. The response
/// is the `entity_info` from before the command.
struct entity_command {
  /// Deletes the entity with its reminders and subscriptions, and responds when that is durable.
  bool erase = false;
};

/// Goes to the gate of a host, and then to the entity like an `entity_command`.
struct json_request {
  std::string type;
  /// As text.
  std::string id;
};

/// Both are empty if the entity does not exist.
struct json_response {
  std::string state;
  std::string problem;
};

/// Hosts publish an `entity_census` and a `host_profile` for each type, as maps under these keys.
inline constexpr std::string_view entity_stats_key = "caf.census";
inline constexpr std::string_view host_profile_key = "caf.hosts";
/// An excluded host publishes here the profile that it does not match.
inline constexpr std::string_view required_profile_key = "caf.required";
/// The same for a member that intends to host with a store, from before it has checked that store.
inline constexpr std::string_view candidate_profile_key = "caf.pending";
/// A host with write-behind and a `transactional_store` says here that it reads no inboxes.
inline constexpr std::string_view write_behind_key = "caf.behind";
/// The hosts of a renamed type publish its first name, for hosts that skip the check of the store.
inline constexpr std::string_view original_name_key = "caf.renamed";
/// `host_profile::field_names`, unless there are none. 0.8.0 could not read them in the profile.
inline constexpr std::string_view field_names_key = "caf.fields";
static_assert(std::max({original_name_key.size(), write_behind_key.size(), entity_stats_key.size(),
                        host_profile_key.size(), required_profile_key.size(),
                        candidate_profile_key.size(), field_names_key.size()})
                  <= 12,
              "the longest type name must fit behind each key");

// CAF registers a type under the name that type_ids.hpp spells, and that name travels.
using letter_head = entity_header;
using letter_recall = message_recall;
using letters_recalled = recall_ack;
using placement_head = control_header;

CAF_GOSSIP_FIELDS(control_header, type, from)
CAF_GOSSIP_FIELDS(entity_header, key, origin, number, deadline, may_be_seen)
CAF_GOSSIP_FIELDS(message_recall, origin, number, shards)
CAF_GOSSIP_FIELDS(recall_ack, number)
CAF_GOSSIP_FIELDS(entity_command, erase)
CAF_GOSSIP_FIELDS(json_request, type, id)
CAF_GOSSIP_FIELDS(json_response, state, problem)

template <class Inspector>
detail::inspect_result<Inspector> inspect(Inspector& f, host_profile& x) {
  return inspect_fields(f, "host_profile", "key_type, store, store_identity, store_name",
                        x.key_type, x.store, x.store_identity, x.store_name);
}

template <class Inspector>
detail::inspect_result<Inspector> inspect(Inspector& f, entity_census& x) {
  return inspect_fields(
      f, "entity_census",
      "kind, member, running, states, slots, coming, going, waiting, refused, problem, has_run",
      x.kind, x.member, x.running, x.states, x.slots, x.coming, x.going, x.waiting, x.refused,
      x.problem, x.has_run);
}

template <class Inspector>
concept loading_inspector = std::derived_from<Inspector, caf::deserializer>;
template <class Inspector>
concept binary_inspector =
    std::derived_from<Inspector, caf::serializer> || loading_inspector<Inspector>;

/// Each message for an entity has a header, and CAF makes several virtual calls for each number. So
/// this passes the same bytes in one call.
template <binary_inspector Inspector>
detail::inspect_result<Inspector> inspect(Inspector& f, entity_header& whole) {
  using caf::detail::to_network_order; // and back
  auto& [key, origin, number, deadline, may_be_seen] = whole;
  struct {
    std::uint64_t origin, number, deadline;
    std::uint8_t may_be_seen;
  } raw{to_network_order(origin), to_network_order(number),
        to_network_order(static_cast<std::uint64_t>(deadline)), may_be_seen};
  auto failed = detail::apply(f, key);
  if (!failed)
    failed = compat::apply_raw(f, &raw, 3 * sizeof(std::uint64_t) + 1);
  if constexpr (loading_inspector<Inspector>) {
    origin = to_network_order(raw.origin);
    number = to_network_order(raw.number);
    deadline = static_cast<std::int64_t>(to_network_order(raw.deadline));
    may_be_seen = raw.may_be_seen != 0;
  }
  return compat::to_inspect_result(f, std::move(failed));
}

CAF_GOSSIP_FIELDS(traced_header, header, context)

} // namespace caf_gossip
