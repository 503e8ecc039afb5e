/// Thousands of whole nodes over a seeded network in virtual time, in one thread.
///
/// It is a shell like any other: it calls the `node_core` of real nodes, carries its messages,
/// and decides nothing. Equal seeds and equal calls give equal runs. No step costs
/// more than what the cores themselves do and O(log n) for the agenda. After every input the
/// invariants of that node are checked. docs/internals/simulator.md has the models.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <type_traits>
#include <unordered_map>
#include <vector>

#include "caf_gossip/base/random.hpp"
#include "simulator/agenda.hpp"
#include "simulator/checks/ended.hpp"
#include "simulator/measures.hpp"
#include "simulator/message.hpp"
#include "simulator/network.hpp"
#include "simulator/node.hpp"

namespace caf_gossip::test {

class simulator {
public:
  explicit simulator(std::uint64_t seed, config cfg = {});
  virtual ~simulator() = default;
  simulator(simulator&&) = default;
  simulator& operator=(simulator&&) = default;

  /// The settings of nodes that are started from now on.
  config cfg;
  network_model network;
  /// The `gossip.zone` of the nodes in each zone of the network. Empty = that of `cfg`.
  std::vector<std::string> zone_names;
  /// Sizes of frames; an estimate unless set.
  message_sizer sizer = estimated_frame_bytes;
  /// Nodes without the key/value plane need much less memory and time.
  bool with_state = true;
  /// Nodes that are started from now on keep their voters across restarts.
  bool with_state_dir = false;
  /// Their votes say that they have actors.
  bool with_actors = true;
  /// Makes the keys of a node; nothing = as `security-trust` says.
  std::function<std::shared_ptr<node_signatures>(const node_id&)> signatures;
  /// Checks the whole table after every input with events: for small clusters.
  bool thorough = false;
  /// Clocks of nodes that are started from now on differ by up to so much.
  duration clock_spread{};
  /// A running and unpaused node that is declared dead is a violation.
  bool promises_no_false_death = false;
  /// Called with every event of every node.
  std::function<void(const sim_node&, const membership_event&)> on_event;
  std::function<void(const sim_node&, const gossip_update&)> on_update;
  /// Called with every message before it is measured and sent. It may change the payload.
  std::function<void(sim_message&)> on_send;
  /// Called after each turn of a plane, and when a process has ended.
  std::function<void(const sim_node&)> on_turn;
  std::function<void(const sim_node&)> on_end;
  /// The application of a node that stops. It calls `handed_over`; without one that is done at
  /// once.
  std::function<void(const sim_node&)> on_hand_over;
  /// The TCP load balancer at `balancer_address`: returns the node that gets a message of `sender`,
  /// which may be `sender` itself.
  std::function<std::uint32_t(std::uint32_t sender)> balancer;

  // -- nodes -------------------------------------------------------------------------------------

  /// Divides the network into zones, and gives the nodes that start from now on their names.
  void use_zones(std::uint32_t count);
  [[nodiscard]] const std::string& zone_name(std::uint32_t number) const {
    return zone_names.empty() ? cfg.zone : zone_names.at(number % network.zones);
  }

  /// Adds a node that is not running, and returns its number: they count from 0.
  std::uint32_t add();
  /// Starts a node as a new incarnation with an empty state, joining through others.
  void start(std::uint32_t number, const std::vector<std::uint32_t>& seeds);
  /// The same with any addresses, and with what is known so far of the seeds that are looked up.
  /// Requires `with_state`.
  void start_with(std::uint32_t number, std::vector<authority> seeds, seed_answers answers = {});
  /// Begins a process with this name and incarnation, in which no plane is started: `call` does
  /// that. Adds the nodes up to `number` that are missing.
  void launch(std::uint32_t number, const node_id& id, std::uint64_t incarnation);
  /// The next start is at another port of the same host.
  void move(std::uint32_t number);
  /// The next start has an empty state directory.
  void wipe(std::uint32_t number) { nodes_[number].saved_voters.reset(); }
  /// The next start is at the address of another node, which has ended.
  void take_address(std::uint32_t number, std::uint32_t of);
  /// The clock of its host is off by so much from the next start on.
  void set_clock(std::uint32_t number, duration offset) { nodes_[number].unix_offset = offset; }
  /// Stops a node with state on purpose, by the steps of a real one. Its process ends then.
  expected<void> stop(std::uint32_t number);
  void handed_over(std::uint32_t number);
  /// The process ends without a goodbye; its host goes on and refuses connections.
  void kill(std::uint32_t number);
  /// The host and everything on it stop answering.
  void lose_host(std::uint32_t number);
  /// The process is frozen for a time.
  void pause(std::uint32_t number, duration span);
  /// Ends a pause before its time.
  void resume(std::uint32_t number);
  /// Everything is handled late, by a time within these bounds; zeros end that.
  void slow_down(std::uint32_t number, duration from, duration to);

  /// Adds and starts `count` nodes that know each other and each other's state from the beginning,
  /// past the network, and lets them run until they have converged. Returns whether they have
  /// within `limit`.
  bool start_converged(std::uint32_t count, duration limit = std::chrono::minutes{2});

  // -- time -------------------------------------------------------------------------------------

  [[nodiscard]] time_point now() const { return now_; }
  void run_for(duration span);
  /// Runs until `done`, asked every `pause`, or until `limit` has passed. Returns whether it held.
  bool run_until(const std::function<bool()>& done, duration limit,
                 duration pause = std::chrono::milliseconds{50});
  /// Does something at a later moment.
  void at(time_point when, std::function<void()> action);

  // -- calls ------------------------------------------------------------------------------------

  /// Calls the cores of a node at the present moment and carries out the effects.
  template <class Call>
  auto call(std::uint32_t number, Call&& invoke) {
    auto& target = nodes_[number];
    if constexpr (std::is_void_v<decltype(invoke(target, now_))>) {
      invoke(target, target.local(now_));
      after_input(target, planes::both);
    } else {
      auto result = invoke(target, target.local(now_));
      after_input(target, planes::both);
      return result;
    }
  }
  /// Sets a key of a node.
  expected<void> set(std::uint32_t number, const std::string& key, const std::string& value);
  expected<void> set_labels(std::uint32_t number, const label_map& labels,
                            const std::vector<std::string>& remove = {});

  /// Sends a message as if the membership core of a node had wanted it.
  void send_for(std::uint32_t number, membership_outbound out);

  // -- queries ----------------------------------------------------------------------------------

  [[nodiscard]] const sim_node& node(std::uint32_t number) const { return nodes_[number]; }
  [[nodiscard]] std::uint32_t size() const { return static_cast<std::uint32_t>(nodes_.size()); }
  /// Returns the members; a client is none.
  [[nodiscard]] std::vector<std::uint32_t> living() const;
  /// All living nodes see exactly the living ones in their present incarnations, none of them
  /// suspect, and hold the same state.
  [[nodiscard]] bool converged() const;
  /// The same of the membership alone.
  [[nodiscard]] bool members_converged() const;
  /// Returns why `converged` does not hold, for a message; empty when it does.
  [[nodiscard]] std::string divergence() const;
  [[nodiscard]] const measures& counted() const { return counted_; }
  /// Counts from zero again.
  void reset_counts();
  [[nodiscard]] const std::vector<std::string>& violations() const { return violations_; }
  void report(const sim_node& who, const std::string& what);
  /// Hash of everything that happened so far: when, to whom, what.
  [[nodiscard]] std::uint64_t trace() const { return trace_; }
  [[nodiscard]] random_source& random() { return random_; }
  /// Tasks executed so far.
  [[nodiscard]] std::uint64_t steps() const { return steps_; }

  static authority address_of(std::uint32_t number);
  static authority balancer_address();
  static node_id id_of(std::uint32_t number);
  [[nodiscard]] std::uint32_t number_of(const node_id& id) const;

protected:
  // -- for simulations with checks and faults of their own --------------------------------------

  /// Sees each outcome before it is carried out.
  virtual void on_outcome(const sim_node& /*who*/, const node_outcome& /*what*/, planes /*of*/) {}
  /// A tick of the node was carried out.
  virtual void on_tick(const sim_node& /*who*/) {}
  /// False = the message is lost, and nobody is told.
  virtual bool lets_pass(const sim_message& /*what*/) { return true; }

  [[nodiscard]] static std::uint64_t next_incarnation(const sim_node& who, time_point when);

private:
  struct stream {
    time_point last_arrival{};
    time_point last_use{};
  };
  struct address_hash {
    std::size_t operator()(const authority& where) const {
      return std::hash<std::string>{}(where.host) * 31 + where.port;
    }
  };

  // The loop.
  void step();
  void run(const task& what);
  void save_voters(sim_node& who, const detail::saved_voters& voters);
  void wake(sim_node& who, time_point at);
  void resume(sim_node& who);
  [[nodiscard]] bool defer(sim_node& who, const task& what);
  /// These three call one plane at a time, as the two actors of a node do.
  void after_input(sim_node& who, planes whose);
  void turn(sim_node& who, planes which);
  void settle(sim_node& who, planes which);
  void take(sim_node& who, stop_step step);
  void arm(sim_node& who);

  // A converged start without the network.
  /// Nothing = the members do not sign.
  [[nodiscard]] std::shared_ptr<node_signatures> keys_of(const node_id& who) const;
  void introduce(sim_node& who, const shared_records& roster);
  void swallow(sim_node& from, const sim_message& what);
  void share_rosters();
  void share_state();
  void show_hashes();

  // How messages travel.
  void send(sim_node& from, sim_message&& what);
  void send_datagram(std::uint64_t slot, host to);
  void send_stream(std::uint64_t slot, host to);
  void arrive_by_stream(std::uint64_t slot, host to, time_point when);
  void send_new_stream(std::uint64_t slot, host to);
  void connect(std::uint64_t slot, host to, duration after);
  void not_connected(std::uint64_t slot, host to, duration after);
  /// A new stream has so many calls within the time that the module gives it.
  static constexpr std::uint32_t new_stream_calls = 3;
  [[nodiscard]] duration call_pause() const {
    return 2 * duration{cfg.probe_timeout} / new_stream_calls;
  }
  void count_sent(const sim_message& what, host to, bool is_datagram, bool opens);
  void arrive(const task& what);
  void open(const task& what);
  void stall(std::uint64_t slot, const task& what);
  void refuse(std::uint64_t slot, host by);
  void fail_later(std::uint64_t slot, errc why, duration after);
  void fail_now(sim_node& who, std::uint64_t slot);
  void expire(sim_node& who, std::uint64_t correlation);
  void handle(sim_node& who, std::uint64_t slot);
  void receive(sim_node& who, sim_message& what);
  void receive(sim_node& who, const membership_message& what);
  void fail_request(sim_node& who, std::uint64_t correlation, const sent_request& sent,
                    const error& why);
  [[nodiscard]] sim_node* at_address(const authority& where);
  std::uint64_t keep(sim_message&& what);
  void release(std::uint64_t slot);
  void forget_idle_streams();

  // The checks.
  void observe(sim_node& who, const node_outcome& outcome);
  void observe(sim_node& who, const membership_outcome& outcome);
  void observe(sim_node& who, const state_event& event);
  void follow(sim_node& who, const member_status_changed& event);
  void follow(sim_node& who, const topology& update);
  static void forget_sequences(sim_node& who, const node_id& id);
  void check_updates(sim_node& who, const gossip_state& told);
  void note_death(sim_node& who, const member_status_changed& event, std::uint32_t victim);
  void check_cores(sim_node& who);
  void check_message(const sim_node& who, const sim_message& what);
  /// The kernel ends the streams of a process that has ended.
  void end_streams(const authority& of);
  /// A run of a node is over for good.
  void end_run(std::uint32_t number, std::uint64_t incarnation);

  random_source random_;
  time_point now_{std::chrono::hours{1}};
  std::vector<sim_node> nodes_;
  std::unordered_map<authority, std::uint32_t, address_hash> by_address_;
  std::unordered_map<node_id, std::uint32_t> by_id_;
  agenda agenda_;
  std::vector<sim_message> slots_;
  std::vector<std::uint64_t> free_slots_;
  std::unordered_map<std::uint64_t, stream> streams_;
  std::size_t streams_max_ = 1024;
  std::vector<std::function<void()>> actions_;
  measures counted_;
  std::vector<std::string> violations_;
  ended_runs ended_;
  std::uint64_t messages_sent_ = 0;
  /// The number of the message that is being handled; 0 = none.
  std::uint64_t handling_ = 0;
  /// Its correlation id, if it came by stream.
  std::uint64_t asked_by_stream_ = 0;
  /// During a converged start: nothing is sent.
  bool is_mute_ = false;
  std::uint64_t trace_ = 0;
  std::uint64_t steps_ = 0;
};

} // namespace caf_gossip::test
