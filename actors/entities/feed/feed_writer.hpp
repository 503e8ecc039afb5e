/// The shell of a `feed_schedule`: makes a host's writes to the feed of one database.
#pragma once

#include <atomic>
#include <map>
#include <set>
#include <string>

#include "actors/cluster/common/spawn_blocking.hpp"
#include "actors/entities/feed/feed_actor.hpp"
#include "actors/entities/feed/feed_schedule.hpp"

namespace caf_gossip {
class shard_region;
} // namespace caf_gossip

namespace caf_gossip::detail {

class feed_writer final : public feed_actor {
public:
  using feed_actor::feed_actor;

  /// Events have been committed. For any thread.
  static void note_commit(const caf::actor& writer);

  void start();
  void add_follower(const feed_follower& follower);

  void on_exit() override;
  [[nodiscard]] bool is_idle() const override { return schedule_.is_idle(); }
  [[nodiscard]] const char* name() const override { return "caf_gossip.feed_writer"; }

private:
  void on_notice() override;
  time_point proceed(time_point now) override;
  /// Reports the hosts that lack `entity_options::events` for a type that has it here.
  void compare_hosts();
  expected<feed_progress> run(const feed_job& job);
  expected<feed_progress> number();
  expected<feed_progress> check_followers();
  expected<feed_progress> deliver(const feed_follower& follower);

  feed_schedule schedule_{!is_deterministic(home_system())};
  /// By name: those that this node has passed to `follow`, with their initial positions.
  std::map<std::string, feed_follower> followers_;
  std::map<std::string, time_point> followed_since_;
  /// What the last `compare_hosts` has found. Gossip may be late, so only a repetition counts.
  std::set<std::string> mismatches_;
  time_point next_comparison_{};
  /// Since the last numbering began.
  std::atomic<bool> has_commits_ = false;
};

/// Fails with `wrong_protocol` while a host of the follower or of its sources lacks the feed.
[[nodiscard]] expected<void> check_follower_hosts(const shard_region& local,
                                                  const feed_follower& follower);

} // namespace caf_gossip::detail
