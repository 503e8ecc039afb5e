/// What `test_options::strict` adds: passivation after each turn, and the search for defects.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include <caf/actor_addr.hpp>

#include "actors/entities/region/shard_region.hpp"
#include "actors/test_kit/test_database.hpp"
#include "caf_gossip/entities.hpp"

namespace caf_gossip::detail {

/// All calls come between two jobs of the schedulers, except `report`.
class strict_mode {
public:
  /// In one exception. Further defects are only counted.
  static constexpr std::size_t listed_max = 5;

  /// Does this entity's next job only passivate it?
  [[nodiscard]] bool is_passivating(entity_body& entity) const;
  void after_job(entity_body& entity);
  /// An entity with an open promise stays until the cluster is idle, because another actor may be
  /// about to deliver that promise. Returns whether there may be new jobs.
  bool passivate_postponed();

  /// Reports each failing or parked durable message once.
  void check_messages(const std::vector<std::shared_ptr<shard_region>>& regions,
                      test_database& database);
  void report(const std::string& defect);
  /// Throws `test_failure` with the defects since the last call, if any.
  void throw_defects();

private:
  void try_passivate(entity_body& entity, bool is_cluster_idle);
  void check_failing(shard_region& region);

  /// With the time of the wakeup that each leaves unread, or `no_wake`.
  std::map<caf::actor_addr, wake_time> passivating_;
  std::vector<caf::strong_actor_ptr> postponed_;
  /// An entity whose state cannot be serialized refuses, and gets no second signal.
  std::set<caf::actor_addr> refusing_;
  std::set<std::int64_t> reported_positions_;
  std::string listing_;
  std::size_t defects_ = 0;
};

} // namespace caf_gossip::detail
