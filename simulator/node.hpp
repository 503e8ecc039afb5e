/// One node of a simulation: the core that real nodes run, its process, and what checks remember.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <unordered_map>
#include <utility>
#include <vector>

#include "caf_gossip/planes/node_core.hpp"
#include "simulator/agenda.hpp"
#include "simulator/checks/deaths.hpp"
#include "simulator/checks/invariants.hpp"
#include "simulator/checks/updates.hpp"
#include "simulator/measures.hpp"

namespace caf_gossip::test {

enum class process_state : std::uint8_t {
  /// Never started, killed or stopped: the host refuses connections.
  dead,
  running,
  /// Stopped by the operating system: connections are accepted, nothing is handled.
  paused,
  /// Nothing answers, not even the host.
  host_lost,
};

struct sent_request {
  authority target;
  planes by = planes::membership;
  bool has_own_stream = false;
};

struct sim_node {
  std::uint32_t number = 0;
  process_state process = process_state::dead;
  /// Counts the starts; what belongs to an earlier run is dropped.
  std::uint32_t run = 0;
  member_ref self;
  bool is_client = false;
  std::unique_ptr<node_core> core;
  /// The planes of `core`; null if they do not run.
  membership_coordinator* membership = nullptr;
  gossiper* state = nullptr;

  /// The voters in its state directory; nothing without one.
  std::optional<detail::saved_voters> saved_voters;

  /// What its clocks show more than the simulation's.
  duration steady_offset{};
  duration unix_offset{};

  /// Every message and timer is handled that much late; 0 = at once.
  duration slow_min{};
  duration slow_max{};
  /// A slow node keeps the order of its messages.
  time_point busy_until{};
  /// What waits until a paused process goes on, and how many of it are datagrams.
  std::vector<task> waiting;
  std::size_t waiting_datagrams = 0;
  /// Something had no room there.
  bool overflowed = false;
  time_point paused_until = never;

  /// When the core wants to be ticked, by its own clock, as of its last input.
  time_point deadline = never;
  /// The earliest wake-up in the agenda, and the deadline that it is for.
  time_point armed = never;
  time_point armed_for = never;
  /// Where the requests went that wait for their answers, by correlation id.
  std::unordered_map<std::uint64_t, sent_request> requests;
  /// Peers to which it keeps a stream open.
  std::set<authority> watched;

  // -- what the checks remember
  std::set<incarnation_key> dead;
  std::uint64_t own_sequence = 0;
  std::uint64_t incarnation = 0;
  time_point last_wake{};
  std::uint32_t wakes_at_once = 0;
  std::unique_ptr<death_watch> deaths;
  std::unique_ptr<invariants> thorough;
  std::unique_ptr<sent_updates> updates;
  std::map<std::pair<node_id, std::string>, std::uint64_t> sequences;

  [[nodiscard]] bool is_alive() const {
    return process == process_state::running || process == process_state::paused;
  }
  [[nodiscard]] bool is_member() const { return is_alive() && !is_client; }
  [[nodiscard]] bool is_slow() const { return slow_max > duration{}; }
  [[nodiscard]] time_point local(time_point now) const { return now + steady_offset; }
  [[nodiscard]] time_point global(time_point local) const {
    return local == never ? never : local - steady_offset;
  }
};

} // namespace caf_gossip::test
