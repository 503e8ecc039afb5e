/// The wire format of what nodes send each other about topics.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include <caf/actor_control_block.hpp>
#include <caf/message.hpp>

#include "caf_gossip/caf_version.hpp"
#include "caf_gossip/detail/fields.hpp"

namespace caf_gossip {

/// Identifies a relay on all nodes: its `listed_actor::hash`.
using relay_id = std::uint64_t;

/// The highest sequence number that has been seen from each publishing process.
using watermark_map = std::map<std::uint64_t, std::uint64_t>;

/// A published message for a sequenced relay. It travels without a sender, because a connection
/// keeps only the messages of one sender in order.
struct topic_publication {
  /// The publishing process.
  std::uint64_t origin = 0;
  /// Increases for each origin and topic, with gaps.
  std::uint64_t sequence = 0;
  /// All sequenced relays that the publisher has sent it to.
  std::vector<relay_id> relays;
  caf::strong_actor_ptr sender;
  /// Is not serialized. Its values follow this one in the same message (topic_relay.hpp), so their
  /// types are checked like those of any other message.
  caf::message content;
};

/// A client asks a member's `caf.gate` to forward a topic to `inbox`, until that actor terminates.
struct client_subscription {
  std::string topic;
  caf::strong_actor_ptr inbox;
};

/// The new owner of these entities asks another host for the messages that they have missed.
struct subscription_claim {
  std::uint64_t number = 0;
  relay_id claimant = 0;
  std::vector<std::string> keys;
};

/// One message of the backlog. These precede the grant.
struct subscription_backlog {
  std::uint64_t claim = 0;
  relay_id grantor = 0;
  /// In the grantor's log.
  std::uint64_t position = 0;
  topic_publication publication;
};

/// Entities that the grantor has released, and that had come to it together.
struct released_subscribers {
  /// Each with the first position of the grantor's log that it has missed.
  std::map<std::string, std::uint64_t> positions;
  /// Earlier owners have taken care of these messages, although the grantor may get them later.
  watermark_map handled;
};

/// The response to a claim.
struct subscription_grant {
  std::uint64_t claim = 0;
  relay_id grantor = 0;
  std::vector<released_subscribers> released;
  /// The entities that the grantor has not released yet.
  std::vector<std::string> retained;
  /// What the grantor has received so far.
  watermark_map watermarks;
};

template <class Inspector>
detail::inspect_result<Inspector> inspect(Inspector& f, topic_publication& x) {
  return inspect_fields(f, "topic_publication", "origin, sequence, relays, sender", x.origin,
                        x.sequence, x.relays, x.sender);
}

CAF_GOSSIP_FIELDS(client_subscription, topic, inbox)
CAF_GOSSIP_FIELDS(subscription_claim, number, claimant, keys)
CAF_GOSSIP_FIELDS(subscription_backlog, claim, grantor, position, publication)
CAF_GOSSIP_FIELDS(released_subscribers, positions, handled)
CAF_GOSSIP_FIELDS(subscription_grant, claim, grantor, released, retained, watermarks)

} // namespace caf_gossip
