/// The processes that host entities in a simulation: their starts and exits, their views of the
/// cluster, and their timers. A derived class adds the cores, the workload and the checks.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "caf_gossip/entities/control/control_outbox.hpp"
#include "caf_gossip/entities/entity_core.hpp"
#include "caf_gossip/entities/placement/view_schedule.hpp"
#include "simulator/connections.hpp"
#include "simulator/entities/control_traffic.hpp"
#include "simulator/simulator.hpp"

namespace caf_gossip::test {

class seeded_nodes;

class entity_hosts {
public:
  static constexpr std::chrono::years wall_offset{50};

  entity_hosts(const entity_hosts&) = delete;
  entity_hosts& operator=(const entity_hosts&) = delete;

  /// Requests go on all the time.
  void run(duration span, duration gap = std::chrono::milliseconds{1});
  void join();
  void restart(host number);
  /// `arranged_seeds` takes precedence over `seeds`.
  void start_again(host number, const std::vector<host>& seeds);
  void leave(host number);
  /// The host cuts off the work that would exceed `limit`.
  void leave(host number, duration limit);
  void kill(host number);
  void lose_host(host number);
  void pause(host number, duration span);
  /// Each process learns it at another time.
  void set_share(host number, detail::host_share share);
  void break_connection(host one, host other) { wires_.end(one, other); }
  void settle_down();
  /// An operator gives up the states of the lost shards, after the cluster has come to rest.
  virtual void accept_losses() {}
  /// These hosts are about to restart behind a partition, without a trace of their cluster.
  virtual void begin_second_cluster(const std::set<host>& hosts) { second_cluster_ = hosts; }
  /// Requires that the cluster has come to rest.
  virtual void end_second_cluster() { second_cluster_.clear(); }
  void report(const std::string& what) { world_.report(world_.node(0), what); }

  [[nodiscard]] host any() { return staying_[world_.random().below(staying_.size())]; }
  [[nodiscard]] std::size_t staying() const { return staying_.size(); }
  [[nodiscard]] duration up_to(duration limit) {
    return duration{world_.random().below(static_cast<std::uint64_t>(limit.count()))};
  }
  [[nodiscard]] static wake_time wall_at(time_point now) {
    return std::chrono::floor<std::chrono::milliseconds>(now.time_since_epoch() + wall_offset)
        .count();
  }
  [[nodiscard]] wake_time wall() const { return wall_at(world_.now()); }
  /// Returns what the hosts still wait for; empty if all are at rest.
  [[nodiscard]] std::string disorder() const;

  /// If set, it collects the deleted entities, which then get only reads. A new state would hide a
  /// deleted one that returns.
  std::optional<std::set<std::string>> kept_deleted;
  /// While it is set, `run` drains hosts, and changes their weights and caps.
  bool changes_shares = false;
  /// If set, it starts each host that restarts. No new host may join then.
  seeded_nodes* arranged_seeds = nullptr;
  control_traffic traffic;

protected:
  struct process {
    host number = 0;
    member_ref name;
    /// One for each entity type.
    std::vector<entity_core*> cores;
    /// Whether the others have said that they are hosts.
    std::map<node_id, bool> hosts;
    std::map<node_id, detail::host_share> shares;
    std::set<member_ref> knows;
    /// The last change of these, or the end of its last pause.
    time_point calm_since{};
    time_point armed = never;
    detail::control_outbox outbox;
    bool is_flush_due = false;
    detail::view_schedule views{0};
    bool is_view_due = false;
    bool has_founded = false;
    /// It leaves, and has not handed over all its states.
    bool is_leave_incomplete = false;
    std::map<node_id, time_point> met_at;
    /// What the membership was last told, by type, and as which incarnation.
    std::map<std::string, std::pair<std::optional<detail::type_wish>, std::uint64_t>> wishes;
  };

  /// `shards` counts those of all types. Call `start` for each living node.
  entity_hosts(simulator& nodes, std::size_t shards);
  ~entity_hosts();

  /// The result must live until `on_exit`.
  virtual process& launch(host number, std::uint64_t seed) = 0;
  virtual void before_crash(host) {}
  virtual void on_exit(host number) = 0;
  virtual void on_restart(host /*number*/) {}
  /// Starts one operation of the workload.
  virtual void send_any(host from) = 0;
  /// Executes all pending actions, and returns the next deadline.
  virtual time_point run_actions(host number) = 0;
  /// Is a request from or to this host in flight?
  [[nodiscard]] virtual bool is_awaited(host number) const = 0;

  void start(host number);
  /// After each input that does not come through `wires_`.
  void settle(process& self);
  /// Bundles and encodes the message as a node does. `type` is an index into `cores`.
  void send_control(process& self, std::size_t type, entity_action::send_control action);
  [[nodiscard]] const membership_coordinator& membership(const process& of) const {
    return *world_.node(of.number).membership;
  }

  simulator& world_;
  connections wires_;
  /// Nodes that neither leave nor have gone.
  std::vector<host> staying_;
  /// Members that somebody has declared dead while they lived.
  std::set<member_ref> disputed_;
  /// Pairs that have had no member in common since then.
  std::set<std::pair<member_ref, member_ref>> strangers_;
  /// The hosts that may run a second cluster.
  std::set<host> second_cluster_;
  time_point last_cut_{};
  std::size_t crashes_ = 0;
  /// Leaves that have begun during a partition.
  std::size_t partitioned_leaves_ = 0;
  /// Leaves that have lost states or run out of time, so that the process would exit with status 1.
  std::size_t failed_leaves_ = 0;

private:
  void publish(host number, bool is_host);
  void change_any_share();
  [[nodiscard]] detail::host_share configured_share() const;
  [[nodiscard]] bool is_drained(host number) const;
  void hand_over(host number);
  void leave_if_empty(process& self);
  void notice(process& self, const membership_event& what);
  bool knows_actors_of(process& self, const node_id& member);
  void follow(process& self);
  void pass_on_wishes(process& self);
  void follow_soon(process& self);
  void follow_join(process& self);
  /// Returns false if a timer has to read the view first.
  [[nodiscard]] bool keep_view(process& self);
  void send_bundles(host from, const std::vector<detail::control_outbox::outgoing>& bundles);
  void later(host number, duration after, std::function<void(process&)> call);

  const std::size_t shards_;
  std::map<host, process*> processes_;
  /// The shares that were set at run time.
  std::map<node_id, detail::host_share> shares_;
  std::uint64_t launches_ = 0;
};

} // namespace caf_gossip::test
