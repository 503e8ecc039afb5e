/// The stored forms of unfinished and interrupted work. Docs: internals/protocol/exactly-once.md.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "caf_gossip/entities/commit_group.hpp"
#include "caf_gossip/entities/keyed_call.hpp"
#include "caf_gossip/entities/message_kind.hpp"

namespace caf_gossip::detail {

/// Precedes the follower's name in the report that a read model has deleted itself.
inline constexpr std::string_view follower_quit_origin = "the read model of the follower ";

/// Stands in an entity's record for work that continues only in memory.
struct work_mark {
  /// A mark omits a longer message, because each commit rewrites the marks.
  static constexpr std::size_t message_bytes_max = 1024;
  static constexpr std::size_t text_bytes_max = 240;

  [[nodiscard]] static work_mark of(const inbox_message& message);
  [[nodiscard]] static work_mark of(const keyed_call& call, std::string_view message);
  [[nodiscard]] static work_mark of(std::string_view origin);
  /// An interruption sends this message instead of a report.
  [[nodiscard]] static work_mark of(outbox_message fallback);

  /// For people: what has started the work.
  std::string origin{};
  /// The payload of a durable message if `is_payload`, and otherwise the values of a request.
  std::string message{};
  bool is_payload = false;
  /// Of a fallback.
  std::optional<row_id> receiver{};
};

/// The marks of a record are the concatenation of these bytes.
[[nodiscard]] std::string encode_work_mark(const work_mark& mark);
/// Unreadable bytes yield a mark that says so.
[[nodiscard]] std::vector<work_mark> decode_work_marks(std::string_view bytes);

/// A durable message from an entity to itself, which is parked and never delivered.
struct work_report {
  /// The statements that count reports contain this limit and the prefix.
  static constexpr std::size_t bytes_max = 2048;

  work_mark work;
  std::string reason;

  [[nodiscard]] std::string text() const;
};

[[nodiscard]] std::string encode_work_report(const work_report& report);
/// Returns nothing for any other payload.
[[nodiscard]] std::optional<work_report> decode_work_report(std::string_view payload);

} // namespace caf_gossip::detail
