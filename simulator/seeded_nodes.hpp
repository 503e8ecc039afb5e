/// Nodes that find each other through an arrangement of seeds, with the load balancer or name
/// server that the seeds need. simulator/README.md describes the arrangements.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <set>
#include <string_view>
#include <vector>

#include "simulator/simulator.hpp"

namespace caf_gossip::test {

inline constexpr std::array<std::string_view, 6> seed_arrangements{"sole", "list",     "balancer",
                                                                   "dns",  "tcp-only", "small-mtu"};

/// Consecutive random seeds take the arrangements in turn.
[[nodiscard]] constexpr std::string_view arrangement_for(std::uint64_t random_seed) {
  return seed_arrangements.at(random_seed % seed_arrangements.size());
}

/// The simulator must not run after this object is destroyed.
class seeded_nodes {
public:
  /// Adds `count` nodes, which do not run yet, and sets up the network. `arrangement` is one of
  /// `seed_arrangements`.
  seeded_nodes(simulator& world, std::uint32_t count, std::string_view arrangement);
  seeded_nodes(const seeded_nodes&) = delete;
  seeded_nodes& operator=(const seeded_nodes&) = delete;

  /// Returns the nodes whose addresses are configured as seeds.
  [[nodiscard]] const std::vector<host>& seeds() const { return seeds_; }
  /// Would the seeds lead only to nodes of `side` if that side were cut off?
  [[nodiscard]] bool has_all_seeds(const std::set<host>& side) const;
  /// Returns `count` different nodes in random order.
  std::vector<host> shuffled(std::size_t count);

  void start(host number);
  void fail_dns_for(duration span);
  void end_dns_outage() { dns_back_at_ = {}; }

private:
  enum class seed_kind : std::uint8_t { sole, list, balancer, dns };

  struct lookup {
    seed_answers answers;
    bool has_had_response = false;
    unsigned turn = 0;
  };

  static seed_kind arrange(simulator& world, std::string_view arrangement);
  host choose_backend(host sender);
  void schedule_lookup(host number, duration delay);
  void look_up(host number);

  simulator& world_;
  seed_kind kind_;
  std::vector<host> seeds_;
  std::vector<lookup> lookups_;
  time_point dns_back_at_{};
};

} // namespace caf_gossip::test
