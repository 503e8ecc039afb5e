/// Whole nodes in the simulator, for tests of the membership: it keeps their events, and checks all
/// invariants after every input. Streams lose nothing unless the test says so.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "tests/support/numbered_nodes.hpp"

namespace caf_gossip::test {

/// One node: its membership, what that has told, and where it is.
struct virtual_member {
  member_ref self;
  membership_coordinator* core = nullptr;
  std::vector<membership_event> events;
  std::vector<leave_finished> replies;
  /// Messages of the membership.
  std::uint64_t sent = 0;
};

class virtual_cluster : public numbered_nodes<virtual_member> {
public:
  explicit virtual_cluster(std::uint64_t seed, network_model how = {});

  using simulator::signatures;

  /// Adds and starts node `number` (id "n<number>", authority "10.0.0.<number>:7000"), joining
  /// through the nodes `seeds`. An existing node is restarted as a new incarnation, at once.
  virtual_member& start(int number, const std::vector<int>& seeds = {1});
  /// As above, with a name and an incarnation of its own.
  virtual_member& start_as(int number, const node_id& id, std::uint64_t incarnation,
                           const std::vector<int>& seeds);
  /// As frozen: its port stays open, but nothing is processed until `resume`.
  void pause(int number) { simulator::pause(host_of(number), std::chrono::hours{24}); }
  void resume(int number) { simulator::resume(host_of(number)); }
  void heal() { network.heal(); }

  /// Every event of every node so far, one line each, in order.
  [[nodiscard]] const std::string& trace() const { return lines_; }
  /// Turns the trace on.
  bool traced = false;

  /// The status of `whom` as node `number` sees it; nothing when unknown.
  [[nodiscard]] std::optional<member_status> status(int number, int whom) const;
  /// Every living node sees exactly the living nodes, all of them up.
  [[nodiscard]] bool all_see_all() const;
  /// Every living node is in the phase confirmed.
  [[nodiscard]] bool all_confirmed() const;
  /// All living nodes agree on the roster, see each other, know it, and told their applications so.
  [[nodiscard]] bool converged() const;
  /// Runs until `converged`.
  bool converges_within(duration limit);
  /// Events of one kind at a node, in order.
  template <class Event>
  [[nodiscard]] std::vector<Event> told(int number) const {
    std::vector<Event> result;
    for (const auto& event : at(number).events)
      if (const auto* match = std::get_if<Event>(&event))
        result.push_back(*match);
    return result;
  }
  /// Called with every message of the membership.
  std::function<void(const membership_outbound&)> on_send;

private:
  void on_outcome(const sim_node& who, const node_outcome& what, planes of) override;
  void on_tick(const sim_node& who) override;

  std::string lines_;
};

} // namespace caf_gossip::test
