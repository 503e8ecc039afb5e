/// The messages of the key/value plane, and the entries in them.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "caf_gossip/base/envelope.hpp"
#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/base/gossip/hash_ranges.hpp"
#include "caf_gossip/base/member_ref.hpp"
#include "caf_gossip/base/shared_value.hpp"

namespace caf_gossip {

/// The signature of an entry, or none.
///
/// It is one pointer, because every entry has room for it and most clusters sign nothing. The
/// copies of an entry share it.
class entry_signature {
public:
  entry_signature() = default;
  explicit entry_signature(std::string bytes) {
    if (!bytes.empty())
      held_ = shared_value<std::string>{std::move(bytes)};
  }

  [[nodiscard]] std::string_view bytes() const { return held_ ? *held_ : std::string_view{}; }

  friend bool operator==(const entry_signature& left, const entry_signature& right) {
    return left.held_.is(right.held_) || left.bytes() == right.bytes();
  }

private:
  shared_value<std::string> held_;
};

using byte_buffer = std::vector<std::uint8_t>;

inline constexpr std::size_t key_bytes_max = 255;

/// One value under one key of one member.
struct gossip_key_value {
  byte_buffer value;
  /// Counts the writes of the owner over all its keys; the first one is 1.
  std::uint64_t sequence_number = 0;
  /// The time at which this node accepted the value. It is shown and never compared between nodes.
  std::int64_t local_timestamp_unix_milliseconds = 0;
  /// By the owner, in clusters whose members sign what they publish.
  entry_signature signature = {};
  /// A tombstone: the owner has removed the key, and `value` is empty.
  bool removed = false;

  friend bool operator==(const gossip_key_value&, const gossip_key_value&) = default;
};

/// Returns the bytes that an entry counts for the limits: key, value, and 128 bytes of overhead.
[[nodiscard]] inline std::size_t entry_bytes(const std::string& key, const byte_buffer& value) {
  return key.size() + value.size() + 128;
}

/// The entries of one member by stored key; ordered, so that equal states give equal bytes.
using gossip_member_state = std::map<std::string, gossip_key_value>;

/// What members have under one key, by node id.
using gossip_values = std::map<node_id, gossip_key_value>;

/// The members' maps under one key, as one: by key within the map, then by member.
using merged_map = std::map<std::string, std::map<node_id, byte_buffer>>;

/// Entries of one incarnation of a member.
struct incarnation_state {
  std::uint64_t incarnation = 0;
  gossip_member_state entries;

  friend bool operator==(const incarnation_state&, const incarnation_state&) = default;
};

/// States of members by node id, plus the incarnation that each belongs to.
struct gossip_state {
  using member = incarnation_state;

  std::map<node_id, member> members;

  friend bool operator==(const gossip_state&, const gossip_state&) = default;
};

/// One live entry as two numbers. Two nodes find their differences by them without sending values.
struct entry_digest {
  /// The position among all entries: a hash of owner, incarnation and key.
  std::uint64_t place = 0;
  /// The sequence number; for a heartbeat the hash of its content.
  std::uint64_t version = 0;

  friend bool operator==(const entry_digest&, const entry_digest&) = default;
};

/// Asks where two stores differ. All lists are sorted, and ranges do not overlap.
struct state_question {
  /// The longest allowed lists of ranges and of entries.
  static constexpr std::size_t ranges_max = 256;
  static constexpr std::size_t entries_max = 2048;

  /// The sender's sums. The receiver returns the ranges in which its own sums differ.
  std::vector<hash_range> ranges;
  /// Ranges in which the sender has the listed live entries and no others.
  std::vector<hash_range> scope;
  std::vector<entry_digest> entries;

  friend bool operator==(const state_question&, const state_question&) = default;
};

/// Answers a question. The entries in its scope that the asking side lacks come in the same
/// response.
struct state_findings {
  /// The ranges that differ, and the ranges of the scope whose entries did not fit into the
  /// response.
  std::vector<hash_range> different;
  /// Places of the listed entries that the answering side lacks or has in an older version. The
  /// asking side sends them with its next request.
  std::vector<std::uint64_t> wanted;

  friend bool operator==(const state_findings&, const state_findings&) = default;
};

/// Tells whether the lists are within their bounds and in order.
[[nodiscard]] bool is_valid(const state_question& what);

[[nodiscard]] bool is_valid(const state_findings& what);

/// A place in the state of the node that answers, whose entries are in the order of their owners
/// and keys. This order is the same everywhere, so that another node can go on from there.
struct state_position {
  /// The entry that was sent last; both empty = at the beginning.
  node_id owner;
  std::string key;
  /// Only entries of the answering node itself follow.
  bool is_own = false;
  /// A node of 0.8.0 sets this field in its pages. No node depends on it.
  std::uint64_t revision = 0;

  friend bool operator==(const state_position&, const state_position&) = default;
};

/// Tells whether owner and key are within their bounds.
[[nodiscard]] bool is_valid(const state_position& what);

/// Says what the entries in a response are: a part of the state of all members.
struct state_page {
  /// Where the next page begins; nothing = this is the last one.
  std::optional<state_position> next;
  /// The answering node has the state of all members, and not only its own.
  bool is_whole = false;
  /// How many entries the answering node has.
  std::uint64_t entries = 0;

  friend bool operator==(const state_page&, const state_page&) = default;
};

/// The sequence numbers of one owner above `after`, up to and including `last`.
struct sequence_range {
  std::uint64_t after = 0;
  std::uint64_t last = 0;

  friend bool operator==(const sequence_range&, const sequence_range&) = default;
};

/// The writes of one owner that a node needs no more: it has them, or the owner has replaced them,
/// or the node has refused them.
struct held_writes {
  static constexpr std::size_t ranges_max = 32;

  /// The hash of the owner's id and incarnation.
  std::uint64_t owner = 0;
  /// The hash sum of the owner's live entries without its heartbeat; 0 = not said.
  std::uint64_t sum = 0;
  /// Sorted, not empty, and with gaps between them.
  std::vector<sequence_range> ranges{};

  friend bool operator==(const held_writes&, const held_writes&) = default;
};

/// What the sender of a request or response has.
struct state_summary {
  static constexpr std::size_t owners_max = 256;

  /// Sorted by owner. A response lists the owners of its request, and the requester.
  std::vector<held_writes> held{};
  /// With this message, the receiver holds these writes of the sender.
  sequence_range completed{};
  /// In a request for a page: the incarnation of the receiver whose entries the sender has
  /// retained. The response repeats it if its pages bring these entries up to date.
  std::uint64_t retained_incarnation = 0;
  /// The receiver need not forward the entries of users, because all peers get them directly.
  bool is_direct = false;
  /// The sender is fetching entries in bulk, so `held` says too little.
  bool is_loading = false;
  /// The sender lacks entries of the receiver, because they exceed its limits.
  bool has_refused = false;

  friend bool operator==(const state_summary&, const state_summary&) = default;
};

[[nodiscard]] bool is_valid(const state_summary& summary);

/// Carries the entries that the receiver lacks. The sender is named twice: the envelope names its
/// incarnation, and `from_member_id` must be the same member.
struct gossip_request {
  node_id from_member_id;
  gossip_state state;
  /// Only requests of a comparison have one. They move no watermark.
  std::optional<state_question> question = std::nullopt;
  /// A node that has just come asks for everything that follows there.
  std::optional<state_position> page_after = std::nullopt;
  /// A broadcast has none.
  std::optional<state_summary> summary = std::nullopt;

  friend bool operator==(const gossip_request&, const gossip_request&) = default;
};

/// Accepts a request and carries the entries that its sender lacks, or rejects it.
struct gossip_response {
  /// errc::none: the request was merged. Any other value: nothing was merged.
  errc rejected = errc::none;
  std::optional<gossip_state> state;
  /// Answers a question.
  std::optional<state_findings> findings = std::nullopt;
  /// Answers `page_after`.
  std::optional<state_page> page = std::nullopt;
  /// The request has brought something new. Its sender may send at once what had no room in it.
  bool wants_more = false;
  /// A rejection has none.
  std::optional<state_summary> summary = std::nullopt;

  friend bool operator==(const gossip_response&, const gossip_response&) = default;
};

/// The messages of the key/value plane. The order is the order of the wire's union: append only.
using state_payload = std::variant<gossip_request, gossip_response>;

} // namespace caf_gossip
