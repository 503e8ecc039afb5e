/// The shell of a `feed_schedule`: makes a host's writes to the feed of one database.
#pragma once

#include <atomic>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "actors/cluster/threads/spawn_blocking.hpp"
#include "actors/entities/feed/feed_actor.hpp"
#include "actors/entities/feed/feed_expiry.hpp"
#include "actors/entities/feed/feed_faults.hpp"
#include "caf_gossip/entities/feed/feed_schedule.hpp"

namespace caf_gossip {
class shard_region;
} // namespace caf_gossip

namespace caf_gossip::detail {

class feed_writer final : public feed_actor {
public:
  using feed_actor::feed_actor;

  /// Events have been committed. For any thread.
  static void note_commit(const caf::actor& writer);

  /// For each hosted type that has events or followers.
  void start(const std::string& type);
  void add_follower(const feed_follower& follower);

  void on_exit() override;
  [[nodiscard]] bool is_idle() const override { return schedule_.is_idle(); }
  [[nodiscard]] const char* name() const override { return "caf_gossip.feed_writer"; }

private:
  struct local_follower {
    /// As `follow` has passed it, with its initial position.
    feed_follower declared;
    time_point since{};
    /// Why it gets no events.
    std::optional<finding> fault{};
  };

  void on_notice() override;
  time_point proceed(time_point now) override;
  /// Reports the hosts that lack `entity_options::events` for a type that has it here.
  void compare_hosts();
  expected<feed_progress> run(const feed_job& job);
  expected<feed_progress> number();
  expected<feed_progress> check_followers();
  /// For a follower without an active and valid row.
  expected<std::optional<finding>> find_fault(const local_follower& follower);
  [[nodiscard]] bool owns(const row_id& entity) const;
  expected<feed_progress> deliver(const feed_follower& follower);
  expected<feed_progress> expire();
  void publish_faults();

  feed_schedule schedule_{!is_deterministic(home_system())};
  /// By name.
  std::map<std::string, local_follower> followers_;
  /// Notices are more frequent than the search for faults needs to be.
  time_point next_fault_search_{};
  /// Set if the node has a retention.
  std::optional<feed_expiry> expiry_;
  std::optional<finding> expiry_fault_;
  /// The hosted type that reports `expiry_fault_`.
  std::string first_type_;
  std::vector<feed_fault> published_faults_;
  /// What the last `compare_hosts` has found. Gossip may be late, so only a repetition counts.
  std::set<std::string> mismatches_;
  time_point next_comparison_{};
  /// Since the last numbering began.
  std::atomic<bool> has_commits_ = false;
};

} // namespace caf_gossip::detail
