/// Sends the events of one database to the watchers of this node.
///
/// A watch whose cursor is in the `feed_tail` costs no query. The others take turns at the store.
/// Invariants: a watch has at most one page without a response, and its cursor is the end of that
/// page. Without watches, the store is not called.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>

#include "actors/entities/feed/feed_actor.hpp"
#include "caf_gossip/entities/feed/feed_tail.hpp"
#include "caf_gossip/entities/feed/watch_budget.hpp"
#include "caf_gossip/feed.hpp"

namespace caf_gossip::detail {

struct event_watch {
  caf::strong_actor_ptr watcher;
  event_query query;
  std::optional<feed_cursor> cursor;
  /// Counts towards the node's limit.
  std::shared_ptr<const void> permit;
  /// Set by the first read.
  std::optional<feed_filter> filter{};
  bool awaits_response = false;
  /// Its last read has reached the head or has failed, and the tail was not read since.
  bool awaits_tail = false;
};

class feed_reader final : public feed_actor {
public:
  using feed_actor::feed_actor;

  void add(event_watch watch);

  void on_exit() override;
  [[nodiscard]] bool is_idle() const override { return true; }
  [[nodiscard]] const char* name() const override { return "caf_gossip.feed_reader"; }

private:
  using watch_id = watch_budget::watch_id;

  struct outgoing_page {
    explicit outgoing_page(const feed_page& page);

    feed_cursor next;
    /// Empty without events.
    caf::message content;
  };

  void on_notice() override { tail_due_ = {}; }
  time_point proceed(time_point now) override;
  void read_tail();
  void serve_from_tail();
  /// Both return whether they have served a watch.
  bool catch_up();
  bool read_for(watch_id id, bool has_new_watches);
  [[nodiscard]] bool is_in_tail(const event_watch& watch) const;
  void send_page(watch_id id, const outgoing_page& page);
  void request(watch_id id, caf::message content);
  void on_response(watch_id id, const caf::error& failure);
  void end_stalled(time_point now);
  void remove(watch_id id);

  std::map<watch_id, event_watch> watches_;
  watch_id last_added_ = 0;
  /// Of the watches that have had a read before.
  watch_id last_read_ = 0;
  std::uint64_t reads_ = 0;
  watch_budget budget_;
  std::optional<feed_tail> tail_;
  time_point tail_due_{};
  /// Only the tail is read meanwhile.
  bool is_store_down_ = false;
};

} // namespace caf_gossip::detail
