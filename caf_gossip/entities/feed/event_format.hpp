/// How an event of the feed is stored. Docs: internals/protocol/feed.md.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "caf_gossip/entities/commit_group.hpp"
#include "caf_gossip/entities/message_kind.hpp"

namespace caf_gossip::detail {

/// An event commits as a durable message to this type. No entity type has a control character.
inline constexpr std::string_view feed_receiver_type = "\001feed";

[[nodiscard]] inline row_id feed_receiver() {
  return {std::string{feed_receiver_type}, ""};
}

/// The payload of an event, in the feed and in a follower's inbox. The SQL view splits it, so
/// `name`, `id` and `json` must be UTF-8 without NUL.
struct event_payload {
  bool is_deletion = false;
  std::string_view name{};
  /// The id of the source entity, as in `json_row`.
  std::string_view id{};
  /// Empty, or valid for PostgreSQL's `jsonb`.
  std::string_view json{};
  /// Opaque to the store.
  std::string_view values{};
  /// In the feed. Only a follower's copy has it, unless a host of 0.6.0 has made the copy; else 0.
  std::int64_t position = 0;

  friend bool operator==(const event_payload&, const event_payload&) = default;
};

/// A copy has its position in decimal digits between two of these bytes, in front of the name.
/// 0.6.0 ignores the name of a copy.
inline constexpr char event_position_delimiter = '\001';

/// Returns the message for `entity_change::sent`. It has no position yet.
[[nodiscard]] outbox_message encode_event(const event_payload& fields);

/// The result points into `payload`. Returns nothing for an erased event and for other messages.
[[nodiscard]] std::optional<event_payload> decode_event(std::string_view payload);

} // namespace caf_gossip::detail
