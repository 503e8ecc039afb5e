/// The feeds that one node writes and watches. It starts no actor until the program uses a feed.
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <string>

#include <caf/actor.hpp>

#include "actors/entities/feed/feed_faults.hpp"
#include "actors/entities/feed/follow_table.hpp"
#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/entity_options.hpp"

namespace caf_gossip::detail {

struct event_watch;
struct feed_follower;

/// Thread-safe. No store and no region is called under `mutex_`.
class feed_services {
public:
  static constexpr std::size_t watches_max = 20'000;

  /// For a hosted type with `entity_options::events`. Blocks for the store.
  [[nodiscard]] expected<void> add_source(caf::actor_system& sys, const std::string& name,
                                          const entity_kind_type& type,
                                          const entity_options& options);
  /// The database has the follower's row.
  [[nodiscard]] expected<void> add_follower(caf::actor_system& sys,
                                            const std::shared_ptr<entity_store>& store,
                                            const feed_follower& follower);
  [[nodiscard]] expected<void>
  add_watch(caf::actor_system& sys, const std::shared_ptr<entity_store>& store, event_watch watch);

  /// Events have been committed to the store with this identity.
  void note_commit(const std::string& database);
  [[nodiscard]] follow_table& follows() { return follows_; }
  void clear();
  [[nodiscard]] feed_faults& faults() { return faults_; }
  [[nodiscard]] const feed_faults& faults() const { return faults_; }

  /// The watches that have ended because they did not respond.
  void count_stalled_watches(std::size_t ended) { stalled_watches_ += ended; }
  [[nodiscard]] std::uint64_t stalled_watches() const { return stalled_watches_; }

private:
  /// By the identity of their store.
  using actor_map = std::map<std::string, caf::actor>;

  /// Starts the store's actor if necessary, and posts the job to it.
  template <class Actor, class Job>
  expected<void> post(actor_map& actors, caf::actor_system& sys,
                      const std::shared_ptr<entity_store>& store, Job job);

  std::mutex mutex_;
  actor_map writers_;
  actor_map readers_;
  follow_table follows_;
  /// Each watch holds one copy.
  const std::shared_ptr<const void> permit_ = std::make_shared<bool>();
  std::atomic<std::uint64_t> stalled_watches_{0};
  bool is_cleared_ = false;
  feed_faults faults_;
};

} // namespace caf_gossip::detail
