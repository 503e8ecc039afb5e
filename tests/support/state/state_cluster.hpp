/// Nodes in the simulator that run only the key/value plane.
///
/// The test plays the membership: it sets the members, and the living ones are confirmed as alive.
/// After every input it checks the invariants of that node.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <stdexcept>
#include <string>
#include <vector>

#include "caf_gossip/base/gossip/hashing.hpp"
#include "caf_gossip/state/gossiper.hpp"
#include "tests/support/membership/trial.hpp"
#include "tests/support/numbered_nodes.hpp"
#include "tests/support/state/invariants.hpp"

namespace caf_gossip::test {

struct state_node {
  member_ref self;
  gossiper* core = nullptr;
  /// The members that it knows, and the time at which the last change on its way arrives.
  std::vector<member_ref> topology;
  time_point announced_until{};
  /// Its rounds until the last outcome and the last tick, and the requests in its last outcome.
  std::uint64_t checked_rounds = 0;
  std::uint64_t rounds = 0;
  std::uint64_t requests = 0;
  int number = 0;
  /// Counts the starts of all nodes.
  std::uint64_t life = 0;
  state_invariants checks;
};

class state_cluster : public numbered_nodes<state_node> {
public:
  using node = state_node;
  using simulator::counted;
  using simulator::on_send;

  /// Losses, duplicates and delays apply to requests, answers, broadcasts and frames. A lost
  /// request or answer ends as a timeout. A lost broadcast has no consequence.
  explicit state_cluster(std::uint64_t seed, network_model how = {});

  /// Each node learns of a change of the membership after 0 to this time, in order.
  duration topology_delay{};
  /// The number of ring neighbours that get the state hash of a node in each round, as on the
  /// frames of the membership.
  std::size_t frames = 0;
  /// The nodes of zone 0 take all peers for local ones, as versions before 0.4.0 do.
  bool has_older_zone = false;
  /// Checks accounting and invariants after every input. Otherwise it checks only the bounds of
  /// messages.
  bool thorough = true;

  // -- nodes ------------------------------------------------------------------------------------

  /// Starts node `number` (id "n<number>") as a new incarnation with an empty store, at a random
  /// phase of its interval. The others learn of it by `announce`.
  node& start(int number);
  /// Starts the nodes 1 to `count` and announces them.
  void start_all(int count);
  /// Gives a running node a new incarnation. It keeps what it has published.
  void renew(int number);
  /// Announces to all living nodes that the living nodes are the members.
  void announce();
  /// Gives every node the entries of all nodes without using the network, and all hashes.
  void share_all();
  /// Sets the members that one node knows, without delay.
  void set_members(int number, const std::vector<int>& members);

  // -- network ----------------------------------------------------------------------------------

  /// Requests and broadcasts to that node are lost.
  void make_black_hole(int number) { black_holes_.insert(address_of(host_of(number))); }
  void heal() {
    network.heal();
    black_holes_.clear();
  }

  // -- writing ----------------------------------------------------------------------------------

  /// Sets a key to a new unique value and returns the value.
  std::string set(int number, const std::string& key, std::optional<milliseconds> ttl = {});
  /// The same in a map. Returns nothing when the write is refused.
  std::optional<std::string> set_map(int number, const std::string& key, const std::string& map_key,
                                     std::optional<milliseconds> ttl = {});

  // -- queries ----------------------------------------------------------------------------------

  /// Returns the entries that a node has of all members, one line for each.
  [[nodiscard]] std::string contents(int number) const;
  /// Tells whether all living nodes have each other as peers, have equal entries, and have reported
  /// them.
  [[nodiscard]] bool converged();
  [[nodiscard]] bool converges_within(duration limit);
  /// Runs until no node has sent a request or a broadcast for 5 s, or until `limit` has passed.
  /// Returns whether the nodes were silent.
  bool falls_silent_within(duration limit);
  /// Returns the number of living nodes that have this value.
  [[nodiscard]] std::size_t holders_of(int owner, const std::string& key,
                                       const std::string& value) const;
  [[nodiscard]] std::uint64_t requests() const { return requests_; }
  /// The number of broadcasts so far.
  [[nodiscard]] std::uint64_t updates() const { return broadcasts_; }
  /// The largest number of member states in a message so far.
  [[nodiscard]] std::size_t largest_message() const { return largest_message_; }
  /// A hash of everything that was sent so far, with time, sender and target.
  [[nodiscard]] std::uint64_t trace() const { return mix(sent_, simulator::trace()); }

  /// Called with every request.
  std::function<void(const node& from, const state_outbound& what)> on_request;

private:
  void on_outcome(const sim_node& who, const node_outcome& what, planes of) override;
  void on_tick(const sim_node& who) override;
  bool lets_pass(const sim_message& what) override;

  void confirm_alive(const node& who);
  void send_frames(const node& from);
  void note_sent(node& from, const outbound_state& what);
  void set_members_at(node& who, std::vector<member_ref> members, time_point when);
  void check_message(const node& from, const node_id& to, const gossip_state& what,
                     bool is_comparison);
  void check_updates(const node& from, const gossip_state& what);
  void report(const node& who, const std::string& what);
  std::string new_value(const node& owner, const std::string& stored_key);
  [[nodiscard]] std::vector<member_ref> members() const;
  [[nodiscard]] bool has_reported_contents(const node& who) const;
  [[nodiscard]] int number_of(const node_id& id) const { return std::stoi(id.substr(1)); }

  std::set<authority> black_holes_;
  state_accounting accounting_;
  std::uint64_t starts_ = 0;
  std::uint64_t last_incarnation_ = 0;
  std::uint64_t writes_ = 0;
  std::uint64_t requests_ = 0;
  std::uint64_t broadcasts_ = 0;
  std::size_t largest_message_ = 0;
  std::uint64_t sent_ = 0;
};

/// As `for_seeds`, with gossipers instead of membership coordinators. Ends each run with the check
/// of its invariants.
inline void for_state_seeds(const std::string& name, std::uint64_t count,
                            const std::function<void(trial&, state_cluster&)>& scenario) {
  for_seeds(name, count, [&](trial& run) {
    state_cluster nodes{run.seed(), run.cluster.network};
    std::string failure;
    try {
      scenario(run, nodes);
    } catch (const std::exception& problem) {
      failure = problem.what();
    }
    for (const auto& what : nodes.violations())
      failure += "\n  " + what;
    if (!failure.empty())
      throw std::runtime_error(failure);
  });
}

} // namespace caf_gossip::test
