/// What the replicas of a table send each other, and what they write to their journals.
///
/// Each list is sorted by dot, and its ranges do not overlap. Messages may be lost, delayed and
/// reordered, but must not be duplicated.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <variant>
#include <vector>

#include "caf_gossip/base/time.hpp"
#include "caf_gossip/tables/row.hpp"

namespace caf_gossip::data {

/// The difference between two states of a table, or a part of that difference.
struct delta {
  row_list rows;
  /// In a page: dots that the sender covers, and has no live row for. In a record: removed rows.
  std::vector<dot_range> removed;
  /// The entries of the version vector that have advanced.
  std::vector<dot> vector;
  /// The hybrid logical clock of a map.
  std::uint64_t highest_version = 0;
  /// The latest expiry of a dropped row, in milliseconds since 1970.
  std::uint64_t expired_through = 0;
  /// The highest version of a pruned tombstone.
  std::uint64_t pruned_through = 0;
  /// In the last page: the dots of the request that the sender does not cover.
  std::vector<dot_range> behind{};

  /// Estimates the memory.
  [[nodiscard]] std::size_t bytes() const {
    return rows.bytes() + (removed.size() + behind.size()) * sizeof(dot_range)
           + vector.size() * sizeof(dot);
  }

  friend bool operator==(const delta&, const delta&) = default;
};

/// Sent as a number: append only.
enum class replica_phase : std::uint8_t {
  /// The member has neither opened the table nor a journal of it.
  absent,
  /// The member has a journal, but has not opened the table.
  unopened,
  /// The table is open, but has not caught up or has refused rows.
  loading,
  loaded,
};

/// Starts each message.
struct message_header {
  std::string table;
  table_kind kind = table_kind::map;
  replica_phase phase = replica_phase::absent;
  bool is_durable = false;
  /// The number of replicas when the sender was last loaded, or 0 if it never was.
  std::uint32_t replicas = 0;
  /// By the sender's wall clock.
  unix_time sent_at{};
  /// The id under which the sender writes.
  writer_id writer = 0;
  /// The version of the table's entry in the voter set that the sender knows; 0 = none.
  std::uint64_t version = 0;
  /// The last version for which the sender has stored the rows of the former holders.
  std::uint64_t synced_version = 0;
  /// An operator has forced the load of the sender, and the voter set does not say so yet.
  bool is_forced = false;

  friend bool operator==(const message_header&, const message_header&) = default;
};

/// Announces a replica. A receiver with another digest pulls.
struct status {
  std::uint64_t digest = 0;
  bool wants_reply = false;

  friend bool operator==(const status&, const status&) = default;
};

/// The sender's own writes in `range`, except those that it has overwritten within that range.
struct push {
  dot_range range;
  row_list rows;
  /// The receiver must cover these dots first.
  std::vector<dot> dependencies;

  [[nodiscard]] std::size_t bytes() const {
    return sizeof(push) + rows.bytes() + dependencies.size() * sizeof(dot);
  }

  friend bool operator==(const push&, const push&) = default;
};

/// The sum of the hashes of the live rows' dots in a range.
struct range_digest {
  dot_range range;
  std::uint64_t digest = 0;

  friend bool operator==(const range_digest&, const range_digest&) = default;
};

/// Asks for the first page of all that the sender lacks.
struct pull_request {
  std::uint64_t pull = 0;
  /// The writers with the most rows.
  std::vector<dot> vector;
  /// Spans all rows of these writers in a map. Empty for the other kinds.
  std::vector<range_digest> audit;
  /// Digests of the other writers, grouped by their id modulo the size of this list.
  std::vector<std::uint64_t> unlisted{};

  friend bool operator==(const pull_request&, const pull_request&) = default;
};

/// Asks for the next page.
struct page_request {
  std::uint64_t pull = 0;

  friend bool operator==(const page_request&, const page_request&) = default;
};

/// The sender's vector follows the rows. Only the last page has the clocks.
struct page {
  std::uint64_t pull = 0;
  std::uint32_t index = 0;
  bool is_last = false;
  delta content;

  friend bool operator==(const page&, const page&) = default;
};

/// The sender is busy with other pulls, or has forgotten this pull.
struct pull_refusal {
  std::uint64_t pull = 0;

  friend bool operator==(const pull_refusal&, const pull_refusal&) = default;
};

/// Asks for acknowledgements until the receiver has stored the sender's writes up to `through`.
struct store_request {
  dot through;

  friend bool operator==(const store_request&, const store_request&) = default;
};

struct store_ack {
  dot through;

  friend bool operator==(const store_ack&, const store_ack&) = default;
};

using payload = std::variant<status, push, pull_request, page_request, page, pull_refusal,
                             store_request, store_ack>;

struct message {
  message_header header;
  payload body;

  friend bool operator==(const message&, const message&) = default;
};

/// One atomic step of a journal.
struct journal_record {
  table_kind kind = table_kind::map;
  /// The record has the whole table, and starts a new file.
  bool is_snapshot = false;
  /// As in `message_header`.
  std::uint32_t replicas = 0;
  delta content;
  /// `holding_view::lineage` of the entry with which the replica has last caught up; 0 = none.
  std::uint64_t lineage = 0;

  friend bool operator==(const journal_record&, const journal_record&) = default;
};

} // namespace caf_gossip::data
