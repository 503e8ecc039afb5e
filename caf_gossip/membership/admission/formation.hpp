/// When does a joining node form a cluster alone?
///
/// Only when no member answers it, because otherwise there would be two clusters:
///
/// * A node that is its own first seed waits until each other seed has failed or is joining itself,
///   one second at most.
/// * Other nodes wait three seconds. Then, of all joining nodes that have heard each other, the one
///   with the lowest id forms the cluster. A node that hears nobody never does.
/// * A node that a member has refused is one of the other nodes, and waits until no member has done
///   so for three of its longest pauses, and for 15 seconds at least.
/// * These times begin when this node knows who its seeds are (seed_list.hpp).
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "caf_gossip/base/member_ref.hpp"
#include "caf_gossip/base/time.hpp"

namespace caf_gossip {

class formation {
public:
  /// Joining nodes that are remembered.
  static constexpr std::size_t others_max = 64;

  /// Begins to wait for an answer of these seeds.
  void start(const std::vector<authority>& seeds, bool is_first_seed, time_point now);
  /// This node has found a cluster, or has formed one.
  void stop();

  /// The seeds have changed. Without effect when this node does not wait.
  void use(const std::vector<authority>& seeds, bool is_first_seed, time_point now);
  /// No cluster is formed before this time.
  void hold_until(time_point when, time_point now);

  /// A seed's address leads only to this node. `is_first_seed`: it is that of the first seed.
  void is_itself(const authority& seed, bool is_first_seed);
  /// There is no cluster at this seed: it does not answer, or is joining itself.
  void no_cluster_at(const authority& seed);
  /// This node is joining as well.
  void is_joining(const node_id& other, time_point now);
  /// There is a cluster, and this node has to wait for it. It asks again within about `pause_max`.
  void refused(duration pause_max, time_point now);

  /// Does this node leave it to that one to form the cluster?
  [[nodiscard]] bool waits_for(const node_id& other, const node_id& self) const {
    return !is_first() && other < self && others_.contains(other);
  }
  [[nodiscard]] bool is_waiting() const { return since_ != never; }
  /// Must this node form a cluster now?
  [[nodiscard]] bool is_due(const node_id& self, time_point now) const;
  [[nodiscard]] time_point next_deadline(time_point now) const;

private:
  [[nodiscard]] bool is_first() const { return is_first_seed_ && !refused_until_; }
  [[nodiscard]] bool is_lowest(const node_id& self, time_point now) const;
  /// The end of the longest wait for a seed.
  [[nodiscard]] time_point seeds_until() const;
  /// From when on the lowest of the joining nodes forms the cluster.
  [[nodiscard]] time_point others_until() const;

  /// When this node began to wait; `never` = it does not wait.
  time_point since_ = never;
  time_point held_until_{};
  bool is_first_seed_ = false;
  std::optional<time_point> refused_until_;
  /// How long each seed may still answer.
  std::map<authority, time_point> seeds_;
  /// When each other joining node was last heard.
  std::map<node_id, time_point> others_;
};

} // namespace caf_gossip
