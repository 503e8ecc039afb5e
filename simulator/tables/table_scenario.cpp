#include "simulator/tables/table_scenario.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <limits>
#include <map>
#include <stdexcept>
#include <utility>
#include <variant>
#include <vector>

#include "simulator/tables/table_history.hpp"

namespace caf_gossip::test {

namespace {

using namespace std::chrono_literals;

constexpr std::size_t table_node_count = 4;
constexpr int table_steps = 400;

using table_contents = std::map<std::string, data::entry>;

bool folds_early(std::uint64_t seed) {
  return seed % 3 == 0;
}

data::table_options scenario_options(data::table_kind kind, std::uint64_t seed) {
  data::table_options options;
  options.name = "simulated";
  options.kind = kind;
  // One to three rows, so that pulls have several pages.
  options.limits.batch_bytes = (1 + seed % 3) * data::row_overhead_bytes;
  options.limits.subscription_bytes_max = 5 * data::row_overhead_bytes;
  // Requests list too few writers, and restarts fill the periods of counters.
  if (seed % 5 < 3)
    options.limits.listed_writers_max = 1 + seed % 5 * 2;
  if (folds_early(seed))
    options.limits.spare_cells = 0;
  return options;
}

std::size_t count_idle_writers(const data::table_state& state) {
  std::size_t result = 0;
  for (const auto& id : state.vector().entries())
    result += state.rows().dots().count(id.writer) == 0 ? 1U : 0U;
  return result;
}

class table_schedule {
public:
  table_schedule(data::table_kind kind, std::uint64_t seed, const table_formats& formats)
      : kind_(kind),
        has_time_faults_(seed % 4 != 0),
        crashes_in_loops_(kind == data::table_kind::counters && folds_early(seed)),
        world_(seed, table_node_count, scenario_options(kind, seed), formats) {
    history_.may_fold_days = has_time_faults_;
    history_.may_fold_periods = folds_early(seed);
    world_.on_rows = [this](std::size_t node) { check(node); };
    world_.drops = [this](std::size_t from, std::size_t to, const data::message& msg) {
      const auto* part = std::get_if<data::page>(&msg.body);
      return is_cut_[from][to] || (part != nullptr && part->index >= pages_max_[to]);
    };
  }

  void run() {
    repair_connections();
    world_.start_all();
    for (int step = 0; step < table_steps; ++step) {
      const auto node = below(table_node_count);
      if (const auto action = below(20); action < 4)
        disturb(node);
      else if (action < 6)
        disturb_connections(node);
      else if (action == 6 && below(5) == 0)
        collapse();
      else if (action == 6)
        write_burst();
      else
        write(node, below(8));
      // Some pauses are long enough for two sweeps.
      const auto pause = below(40);
      world_.run(pause == 0 ? 140s : pause < 5 ? 3s : 1ms * static_cast<int>(below(8)));
      for (std::size_t each = 0; each < table_node_count; ++each)
        check(each);
    }
    converge();
  }

private:
  struct stored_claim {
    data::dot through;
    std::size_t members;
  };
  /// What a node's program keeps in memory.
  struct program {
    data::subscription_id subscription = 0;
    table_contents mirror;
    std::map<data::wait_id, stored_claim> claims;
  };

  std::size_t below(std::size_t bound) { return world_.random.below(bound); }

  /// All nodes write to two keys, faster than they push.
  void write_burst() {
    const auto first = below(7);
    for (int count = 0; count < 10; ++count) {
      const auto node = below(table_node_count);
      write(node, first + below(2));
      world_.run(1ms);
    }
  }

  /// The network fails gradually during writes, and returns after the tombstones are pruned.
  void collapse() {
    const auto loss = std::exchange(world_.loss, 0.5);
    pages_max_.fill(1);
    write_burst();
    const bool has_interrupted_pulls = below(2) == 0;
    world_.run(has_interrupted_pulls ? 10s : 20ms);
    world_.loss = 1;
    for (std::size_t number = 0; number < 8; ++number)
      write(below(table_node_count), number);
    world_.run(140s);
    world_.loss = loss;
    repair_connections();
    world_.run(10s);
  }

  void write(std::size_t node, std::size_t number) {
    if (!world_.nodes[node].table)
      return;
    auto& table = world_[node];
    const auto at = world_.at(node);
    const auto key = "k" + std::to_string(number);
    constexpr std::array<std::chrono::minutes, 4> lifetimes{1min, 20min, 48h, 2400h};
    const auto expiry = at.wall + lifetimes[below(lifetimes.size())];
    if (kind_ == data::table_kind::expiring_set)
      history_.insert(table, at, key + "." + std::to_string(below(4)), expiry);
    else if (kind_ == data::table_kind::counters)
      history_.add(table, at, "k" + std::to_string(number / 2), 1 + below(300),
                   number < 2 ? std::optional{expiry} : std::nullopt);
    else if (number < 6 && below(3) == 0)
      history_.erase(node, table, at, key);
    else
      history_.put(table, at, key);
    if (below(8) == 0) {
      const stored_claim claim{table.state().last_write(), 1 + below(3)};
      programs_[node].claims[table.await_stored(at, claim.members, 10s).value()] = claim;
    }
  }

  void restart(std::size_t node) {
    auto& host = world_.nodes[node];
    if (host.is_running)
      world_.crash(node);
    history_.forget(node);
    programs_[node] = {};
    if (const auto fate = below(6); fate == 0)
      host.disk.clear();
    else if (fate < 3 && !backups_.empty())
      host.disk = backups_[below(backups_.size())];
    if (below(4) != 0)
      world_.start(node, below(4) != 0);
    if (below(4) != 0)
      world_.update_members();
  }

  /// Each start adds cells, so counters fold beside all other faults.
  void crash_loop(std::size_t node) {
    for (int start = 0; start < 6; ++start) {
      restart(node);
      world_.run(50ms);
      for (std::size_t number = 0; number < 8; ++number)
        write(node, number);
      world_.run(50ms);
    }
  }

  /// These faults last, and the membership does not notice them.
  void disturb_connections(std::size_t node) {
    if (const auto fault = below(8); fault < 4)
      is_cut_[below(table_node_count)][node] = true;
    else if (fault < 7)
      pages_max_[node] = static_cast<std::uint32_t>(below(3));
    else
      repair_connections();
  }

  void repair_connections() {
    is_cut_ = {};
    pages_max_.fill(std::numeric_limits<std::uint32_t>::max());
  }

  void disturb(std::size_t node) {
    auto& host = world_.nodes[node];
    constexpr std::array<std::chrono::hours, 8> clock_errors{0h, 0h, 0h, 0h, 0h, 2h, 9000h, -72h};
    switch (below(12)) {
      case 0:
      case 1:
        return crashes_in_loops_ ? crash_loop(node) : restart(node);
      case 2:
        return backups_.push_back(host.disk);
      case 3:
        host.side = static_cast<int>(below(3));
        return;
      case 4:
        for (auto& each : world_.nodes)
          each.side = 0;
        return world_.update_members();
      case 5:
        world_.loss = 0.15 * static_cast<double>(below(3));
        world_.jitter = 20ms * static_cast<int>(below(3));
        world_.sync_time = 1ms + 20ms * static_cast<int>(below(3));
        return;
      case 6:
        host.is_disk_full = below(5) == 0;
        return;
      case 7:
        host.clock_error = has_time_faults_ ? clock_errors[below(clock_errors.size())] : 0h;
        return;
      case 8:
        return world_.skip(!has_time_faults_ ? 0h : below(4) == 0 ? 720h : 24h);
      case 9:
        if (!host.is_running)
          return world_.start(node);
        if (!host.table)
          return world_.open_table(node);
        return host.table->force_load(world_.at(node));
      case 10:
        world_.update_members();
        if (!host.is_running)
          world_.dismiss(node);
        return;
      default:
        return world_.update_members();
    }
  }

  void check(std::size_t node) {
    auto& host = world_.nodes[node];
    if (!host.table)
      return;
    history_.check(node, *host.table, world_.at(node));
    for (const auto& [id, result] : host.completions) {
      const auto& claim = programs_[node].claims.at(id);
      std::size_t disks = 0;
      for (const auto& other : world_.nodes)
        disks += other.ever_stored.covers(claim.through) ? 1U : 0U;
      if (result && disks < claim.members)
        throw std::logic_error{"await_stored has succeeded with too few disks"};
    }
    host.completions.clear();
    if (below(4) == 0)
      read_batches(node);
  }

  void read_batches(std::size_t node) {
    auto& [subscription, mirror, claims] = programs_[node];
    if (subscription == 0)
      subscription = world_[node].subscribe(true).value();
    while (const auto batch = world_[node].next_batch(world_.at(node), subscription)) {
      if (batch->starts_snapshot)
        mirror.clear();
      for (const auto& item : batch->changed)
        mirror[item.key] = item;
      for (const auto& key : batch->removed)
        mirror.erase(key);
    }
  }

  table_contents contents_of(std::size_t node) {
    const auto listed = world_[node].list(world_.at(node), 0);
    if (!listed || !world_[node].is_ready(world_.at(node)))
      throw std::logic_error{"a replica stays unready"};
    table_contents result;
    for (const auto& item : listed->entries)
      result[item.key] = item;
    return result;
  }

  /// Tells whether a replica has a row that another replica may have dropped.
  bool is_dropping_rows() {
    const auto overdue = data::to_stamp(world_.at(0).wall - data::expiry_grace
                                        - data::rounds_per_sweep * data::round_interval);
    std::uint64_t earliest = data::row_number_max;
    std::uint64_t dropped = 0;
    for (const auto& host : world_.nodes) {
      const auto& state = host.table->state();
      dropped = std::max(dropped, state.expired_through());
      for (const auto& [writer, number] : state.vector().entries())
        state.rows().dots().for_each({writer, 0, number}, [&](const auto& item) {
          earliest = std::min(earliest, item.stamp);
        });
    }
    if (earliest < overdue)
      throw std::logic_error{"an expired row stays"};
    return earliest <= dropped;
  }

  [[nodiscard]] bool has_lost_most_journals() const {
    const auto& tables = world_.nodes[0].members.seats->tables;
    if (tables.empty())
      return false;
    const auto& holders = data::sources_of(tables.begin()->second);
    const auto lost = std::ranges::count_if(holders, [this](const auto& holder) {
      return world_.nodes[holder.member.address.port].disk.empty();
    });
    return 2 * static_cast<std::size_t>(lost) > holders.size();
  }

  void converge() {
    for (auto& host : world_.nodes) {
      host.side = 0;
      host.clock_error = 0ms;
      host.is_disk_full = false;
    }
    world_.loss = 0;
    repair_connections();
    world_.start_all();
    world_.run(200s);
    if (has_lost_most_journals()) {
      world_[0].force_load(world_.at(0));
      world_.run(200s);
    }
    const bool is_dropping = kind_ != data::table_kind::map && is_dropping_rows();
    for (std::size_t node = 0; node < table_node_count; ++node) {
      check(node);
      read_batches(node);
      const auto contents = contents_of(node);
      if (contents != contents_of(0)
          || (!is_dropping && world_[node].state().digest() != world_[0].state().digest()))
        throw std::logic_error{"the replicas diverge"};
      if (kind_ != data::table_kind::map
          && count_idle_writers(world_[node].state()) > table_node_count)
        throw std::logic_error{"the vector keeps writers without rows"};
      // In the other kinds, reads also change with the clock.
      if (kind_ == data::table_kind::map && programs_[node].mirror != contents)
        throw std::logic_error{"a subscriber has missed a change"};
    }
  }

  data::table_kind kind_;
  bool has_time_faults_;
  bool crashes_in_loops_;
  table_world world_;
  table_history history_;
  std::vector<table_journal> backups_;
  std::array<program, table_node_count> programs_;
  /// By sender and receiver.
  std::array<std::array<bool, table_node_count>, table_node_count> is_cut_{};
  /// The pulls of a node lose all further pages.
  std::array<std::uint32_t, table_node_count> pages_max_{};
};

} // namespace

std::optional<std::string> run_table_scenario(data::table_kind kind, std::uint64_t seed,
                                              const table_formats& formats) {
  try {
    table_schedule{kind, seed, formats}.run();
  } catch (const std::logic_error& violation) {
    return violation.what();
  }
  return std::nullopt;
}

} // namespace caf_gossip::test
