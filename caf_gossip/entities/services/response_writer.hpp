/// Commits the responses of one queue, each with the consumption of its call.
///
///     ready -> committing -> done        committing -> in doubt -> ready | gone
///
/// It never repeats a group. After a failure it needs the row's tag again, and a read that tells
/// which calls are still open. The condition on the consumption lets only one response land.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "caf_gossip/base/time.hpp"
#include "caf_gossip/entities/commit_group.hpp"
#include "caf_gossip/entities/storage/outage_backoff.hpp"

namespace caf_gossip::detail {

class response_writer {
public:
  struct queued_response {
    outbox_message message;
    /// See `entity_change::unmarked`.
    bool needs_unmarked = false;
    /// If the database loses the response, the call runs again with its key. The caller's commit
    /// that consumes the response makes it durable.
    bool may_be_lost = false;
  };
  using response_map = std::map<inbox_id, queued_response>;

  /// A group ends with the response that reaches it.
  static constexpr std::size_t group_bytes = std::size_t{8} << 20U;

  void add(inbox_id call, queued_response response) { ready_.emplace(call, std::move(response)); }
  /// A commit in flight still has its result.
  void clear();

  /// When the tag has to be loaded, and when a group has to be taken.
  [[nodiscard]] time_point load_due() const { return tag_ ? never : due(); }
  [[nodiscard]] time_point commit_due() const { return tag_ ? due() : never; }
  /// Nothing if the load has failed.
  void loaded(std::optional<write_tag> tag, time_point now);
  [[nodiscard]] commit_group take_group(const row_id& queue, std::size_t shards,
                                        std::uint64_t random_bits);
  /// Returns the responses that are committed, or the single response that the store has refused.
  [[nodiscard]] response_map committed(write_status status, time_point now);

  [[nodiscard]] const response_map& in_doubt() const { return in_doubt_; }
  /// Returns the response if its call is gone. Drops it if its call may have got a mark.
  std::optional<outbox_message> resolve(inbox_id call, bool is_open);

  [[nodiscard]] std::size_t size() const {
    return ready_.size() + committing_.size() + in_doubt_.size();
  }

private:
  [[nodiscard]] time_point due() const {
    return ready_.empty() || !committing_.empty() ? never : backoff_.paused_until();
  }

  response_map ready_;
  response_map committing_;
  response_map in_doubt_;
  std::optional<write_tag> tag_;
  /// So many responses commit alone, to find the one that the store refuses.
  std::size_t single_commits_ = 0;
  outage_backoff backoff_;
};

} // namespace caf_gossip::detail
