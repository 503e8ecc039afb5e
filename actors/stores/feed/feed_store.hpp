/// The event feed of a built-in store. Docs: internals/protocol/feed.md.
#pragma once

#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/entities/commit_group.hpp"
#include "caf_gossip/entities/erasure/erasure_search.hpp"
#include "caf_gossip/entities/feed/feed_records.hpp"
#include "caf_gossip/entity_store.hpp"
#include "caf_gossip/transactional_store.hpp"

namespace caf_gossip::detail {

class feed_tables;

/// Thread-safe, without state, and cheap to copy. It must not outlive its store. The calls block,
/// and any host may make or repeat any call. Only `prepare`, and a `number` that
/// finds events, create the tables. `follower_table` has the followers.
///
/// Errors: state_not_found for a cursor that has expired or is of another history; invalid_argument
/// for a wrong argument or a missing privilege; invalid_state if the database fails.
class feed_store {
public:
  /// Of one statement.
  static constexpr std::size_t rows_max = 1000;
  static constexpr std::size_t bytes_max = std::size_t{4} << 20U;
  /// Only a page of this size can end inside a batch.
  static constexpr std::size_t page_bytes_max = std::size_t{256} << 20U;
  /// Positions that stand for the oldest retained event and for the head.
  static constexpr std::int64_t at_start = -1;
  static constexpr std::int64_t at_head = -2;
  /// Only for a move: where a stopped follower neither repeats nor skips an event.
  static constexpr std::int64_t at_resume = -3;

  /// Does not call the database. Fails for null, and for a store that is not built in.
  [[nodiscard]] static expected<feed_store> of(entity_store* store);

  /// Creates the tables unless they exist, and checks a host's privileges.
  expected<void> prepare() const;

  /// Appends all committed events to the feed, as one batch. Writes nothing if there are none.
  /// `has_more` means that another host is numbering, which may miss the caller's events.
  expected<feed_progress> number() const;

  /// Only reads. Returns `limit` events or `bytes_max`, and the rest of the last batch. Without
  /// `after`, it starts at the oldest retained event.
  expected<feed_page> read(std::optional<feed_cursor> after, const feed_filter& filter,
                           std::size_t limit) const;
  /// Returns the last events, oldest first, within `rows_max` and `bytes_max`. `next` is the head;
  /// `limit` may be 0.
  expected<feed_page> tail(const feed_filter& filter, std::size_t limit) const;
  expected<feed_status> status() const;
  /// For operators, because a bare position cannot reveal a restore.
  expected<feed_cursor> cursor_at(std::int64_t position) const;

  expected<std::optional<stored_timeline>> load_timeline() const;
  /// Changes nothing if the stored timeline has another time than `replaced`.
  expected<void> save_timeline(const feed_timeline& timeline,
                               std::chrono::milliseconds replaced) const;
  /// Deletes up to `rows_max` events up to the position `last`, as far as no follower needs them.
  expected<feed_progress> expire(std::int64_t last) const;
  /// For the purge: blanks the events of the entities that were deleted at least `grace` ago.
  expected<void> erase(const std::string& type, std::chrono::milliseconds grace,
                       const std::atomic<bool>& is_cancelled, purge_result& outcome) const;

  // For the `erasure_search`, which finds the entities whose deletion has added no event.

  /// Returns the type's next `rows_max` events, without payloads. An erased event has no source.
  expected<std::vector<searched_row>> list_sources(const std::string& type,
                                                   std::int64_t after) const;
  /// Also those that are dropped.
  expected<std::vector<searched_row>> list_follower_entities(const std::string& type) const;

  [[nodiscard]] transactional_store& store() const { return *store_; }
  [[nodiscard]] feed_tables& tables() const { return *tables_; }

private:
  feed_store(transactional_store& store, std::shared_ptr<feed_tables> tables);

  transactional_store* store_;
  std::shared_ptr<feed_tables> tables_;
};

} // namespace caf_gossip::detail
