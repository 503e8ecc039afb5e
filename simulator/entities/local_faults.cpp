#include "simulator/entities/local_faults.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <string_view>
#include <utility>

namespace caf_gossip::test {

namespace {

using namespace std::chrono_literals;

class fault_run {
public:
  fault_run(simulator& nodes, fault_target& cluster, local_fault fault, std::size_t first_id)
      : nodes_(nodes),
        cluster_(cluster),
        fault_(fault),
        next_id_(first_id + 1),
        keys_{std::to_string(first_id)},
        victim_(keys_.front()),
        host_(cluster.owner(victim_)) {}

  std::vector<std::string> run() {
    bystanders_ = add_neighbors(3);
    for (int count = 0; count < 2; ++count)
      bystanders_.push_back(keys_.emplace_back(std::to_string(next_id_++)));
    probed_ = keys_;
    await_normal_service(0s);
    await_normal_service(inject());
    check_isolation();
    cluster_.server.write_time = store_server::row_time;
    cluster_.handlers = {};
    return keys_;
  }

private:
  static constexpr duration fault_time = 3s;
  static constexpr duration isolated_latency = 2s;
  static constexpr duration normal_latency = 500ms;
  static constexpr duration recovery_time = 10s;
  static constexpr std::size_t crashes_max = 3;

  /// Returns when the fault has ended. The result is the time that the accepted backlog needs.
  duration inject() {
    switch (fault_) {
      case local_fault::stuck_entity:
      case local_fault::abandoned_entity:
        return block_entity();
      case local_fault::flooded_entity:
        return flood_entity();
      case local_fault::store_outage:
        return stop_store();
      case local_fault::locked_row:
        return break_row(cluster_.server.locked_row);
      case local_fault::damaged_row:
        return break_row(cluster_.server.damaged_row);
      case local_fault::write_burst:
        return write_burst();
      case local_fault::reminder_storm:
        return fire_storm();
      case local_fault::poison_reminder:
        return fire_poison();
    }
    return {};
  }

  // -- the faults ---------------------------------------------------------------------------------

  duration block_entity() {
    cluster_.handlers.request_time[victim_] = fault_time;
    cluster_.write(victim_);
    nodes_.run_for(200ms);
    if (fault_ == local_fault::abandoned_entity)
      cluster_.leave_within(host_, 1s);
    cluster_.handlers.request_time.clear();
    serve(fault_time, true);
    return {};
  }

  duration flood_entity() {
    constexpr duration handler_time = 25ms;
    const auto accepted = cluster_.settings().mailbox_max;
    cluster_.handlers.request_time[victim_] = handler_time;
    for (std::size_t count = 0; count < accepted + accepted / 4; ++count)
      cluster_.write(victim_);
    serve(fault_time, true);
    return handler_time * static_cast<duration::rep>(accepted);
  }

  /// The outage touches all entities.
  duration stop_store() {
    cluster_.server.is_down = true;
    serve(2 * fault_time, true);
    cluster_.server.is_down = false;
    watched_.clear();
    return {};
  }

  duration break_row(std::optional<std::string>& row) {
    row = victim_;
    serve(fault_time, true);
    row.reset();
    return {};
  }

  /// The burst touches all entities, because they share the capacity of the store.
  duration write_burst() {
    constexpr std::size_t rows = 64;
    cluster_.server.write_time = 40ms;
    for (const auto& key : add_neighbors(rows))
      cluster_.write(key);
    nodes_.run_for(100ms);
    return cluster_.server.write_time * rows;
  }

  duration fire_storm() {
    constexpr std::size_t reminders = 40;
    constexpr duration handler_time = 200ms;
    const auto keys = add_neighbors(reminders);
    for (const auto& key : keys)
      cluster_.handlers.reminder_time[key] = handler_time;
    set_reminders(keys);
    serve(fault_time, false);
    return handler_time * reminders;
  }

  /// A crash touches all entities, because it ends connections and moves shards.
  duration fire_poison() {
    cluster_.handlers.poisoned = victim_;
    auto keys = add_neighbors(4);
    keys.push_back(victim_);
    set_reminders(keys);
    std::size_t crashes = 0;
    // A sole host also lists the suspects that only wait for the restarted one.
    auto calm_at = nodes_.now();
    const auto is_contained = [&] {
      return nodes_.now() >= calm_at && cluster_.parked().contains(victim_)
             && cluster_.disorder().empty();
    };
    for (const auto end = nodes_.now() + 1min;
         nodes_.now() < end && crashes <= crashes_max && !is_contained();) {
      nodes_.run_for(200ms);
      for (const auto number : std::exchange(cluster_.handlers.crashed, {})) {
        ++crashes;
        calm_at = nodes_.now() + 2s;
        cluster_.revive(number);
      }
    }
    if (crashes > crashes_max)
      report("poison", "the reminder has killed " + std::to_string(crashes) + " hosts");
    else if (cluster_.parked() != std::set{victim_})
      report("poison", std::to_string(cluster_.parked().size()) + " entities are parked after "
                           + std::to_string(crashes) + " crashes; expected only " + victim_);
    cluster_.handlers.poisoned.reset();
    for (const auto number : std::exchange(cluster_.handlers.crashed, {}))
      cluster_.revive(number);
    cluster_.resume(victim_);
    return {};
  }

  // -- load ---------------------------------------------------------------------------------------

  /// Returns new entities on the victim's host.
  std::vector<std::string> add_neighbors(std::size_t count) {
    std::vector<std::string> added;
    while (added.size() < count)
      if (auto key = std::to_string(next_id_++); cluster_.owner(key) == host_)
        added.push_back(keys_.emplace_back(std::move(key)));
    return added;
  }

  /// Returns when the reminders are due.
  void set_reminders(const std::vector<std::string>& keys) {
    constexpr duration delay = 1s;
    cluster_.handlers.unfired.insert(keys.begin(), keys.end());
    for (const auto& key : keys) {
      cluster_.handlers.reminder_orders[key] = nodes_.now() + delay;
      cluster_.write(key);
    }
    nodes_.run_for(delay);
  }

  void serve(duration span, bool includes_victim) {
    for (const auto end = nodes_.now() + span; nodes_.now() < end; nodes_.run_for(250ms)) {
      if (includes_victim)
        cluster_.write(victim_);
      for (const auto& key : bystanders_)
        watched_.emplace_back(key, cluster_.write(key));
    }
  }

  // -- the checks ---------------------------------------------------------------------------------

  void check_isolation() {
    const auto is_late = [&](const auto& request) {
      return cluster_.latency(request.second).value_or(duration::max()) > isolated_latency;
    };
    nodes_.run_until([&] { return std::ranges::none_of(watched_, is_late); }, isolated_latency);
    if (const auto late = std::ranges::find_if(watched_, is_late); late != watched_.end())
      report("isolation", "the untouched entity " + late->first + " was not served in time");
  }

  void await_normal_service(duration backlog) {
    const auto deadline = nodes_.now() + backlog + recovery_time;
    auto symptom = probe_service();
    while (!symptom.empty() && nodes_.now() < deadline)
      symptom = probe_service();
    if (!symptom.empty())
      report("recovery", "service is not normal in time: " + symptom);
  }

  /// Returns what is not normal.
  std::string probe_service() {
    std::vector<std::size_t> requests;
    requests.reserve(probed_.size());
    for (const auto& key : probed_)
      requests.push_back(cluster_.write(key));
    nodes_.run_for(normal_latency);
    for (std::size_t index = 0; index < requests.size(); ++index)
      if (!cluster_.latency(requests[index]))
        return "entity " + probed_[index] + " does not answer";
    return cluster_.handlers.unfired.empty() ? cluster_.disorder() : "reminders are overdue";
  }

  void report(const std::string& check, const std::string& text) {
    constexpr std::array<std::string_view, 9> names{
        "stuck entity", "flooded entity", "abandoned entity", "store outage",   "locked row",
        "damaged row",  "write burst",    "reminder storm",   "poison reminder"};
    static_assert(names.size() == static_cast<std::size_t>(local_fault::poison_reminder) + 1);
    nodes_.report(nodes_.node(0), check + " ("
                                      + std::string{names.at(static_cast<std::size_t>(fault_))}
                                      + "): " + text);
  }

  simulator& nodes_;
  fault_target& cluster_;
  const local_fault fault_;
  std::size_t next_id_;
  std::vector<std::string> keys_;
  const std::string victim_;
  const host host_;
  std::vector<std::string> bystanders_;
  /// The victim and the bystanders.
  std::vector<std::string> probed_;
  /// The requests to bystanders during the fault.
  std::vector<std::pair<std::string, std::size_t>> watched_;
};

} // namespace

local_fault choose_local_fault(const fault_target& cluster, random_source& random) {
  using enum local_fault;
  const auto& cfg = cluster.settings();
  std::vector faults{stuck_entity, flooded_entity};
  if (cfg.tracks_changes() && cluster.staying() > 3)
    faults.push_back(abandoned_entity);
  if (cfg.has_store())
    faults.push_back(store_outage);
  if (cfg.store == store_kind::conditional)
    faults.insert(faults.end(), {locked_row, damaged_row, write_burst});
  if (cfg.store != store_kind::unconditional)
    faults.push_back(reminder_storm);
  // A sole host has no replicas.
  if (cfg.store != store_kind::unconditional && cfg.tracks_changes()
      && (cfg.has_store() || cluster.staying() > 1))
    faults.push_back(poison_reminder);
  return faults[random.below(faults.size())];
}

std::vector<std::string> run_local_fault(simulator& nodes, fault_target& cluster, local_fault fault,
                                         std::size_t first_id) {
  return fault_run{nodes, cluster, fault, first_id}.run();
}

} // namespace caf_gossip::test
