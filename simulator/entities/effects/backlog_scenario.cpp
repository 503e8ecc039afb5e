#include "simulator/entities/effects/backlog_scenario.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <cstddef>
#include <string>
#include <vector>

#include "caf_gossip/entities/inbox/page_budget.hpp"
#include "simulator/entities/effects/effect_world.hpp"

namespace caf_gossip::test {

namespace {

using namespace std::chrono_literals;

enum class backlog_crash : std::uint8_t { none, kills, poison };

struct backlog_shape {
  const char* name = "";
  std::int64_t receivers = 1;
  /// For each receiver.
  std::int64_t senders = 1;
  /// From each sender to each receiver.
  std::int64_t messages = 1;
  /// Each handler waits this long for a response.
  duration service_time{};
  /// The first message of each sender fails in this way, for this time.
  message_fault fault = message_fault::none;
  duration fault_time{};
  backlog_crash crash = backlog_crash::none;
  /// Otherwise all receivers share one shard, so that few messages reach the limits of a host.
  bool is_spread = false;
};

/// Ten attempts take about 150 s, so only the exceptions end before they could park a message.
constexpr std::array<backlog_shape, 9> backlog_shapes{{
    {.name = "long inboxes", .receivers = 3, .senders = 2, .messages = 2000},
    {.name = "many receivers", .receivers = 6000},
    {.name = "failing senders",
     .senders = 1300,
     .messages = 2,
     .fault = message_fault::throws,
     .fault_time = 40s},
    {.name = "slow receivers", .receivers = 4500, .service_time = 30s},
    {.name = "unknown messages",
     .receivers = 8,
     .senders = 3,
     .messages = 20,
     .fault = message_fault::unknown,
     .fault_time = 240s},
    {.name = "a silent service",
     .receivers = 8,
     .messages = 5,
     .service_time = 500ms,
     .fault = message_fault::no_response,
     .fault_time = 240s},
    {.name = "kills",
     .receivers = 60,
     .messages = 40,
     .service_time = 1s,
     .crash = backlog_crash::kills},
    {.name = "two types", .receivers = 60, .senders = 2, .messages = 100, .is_spread = true},
    {.name = "poison",
     .receivers = 30,
     .senders = 3,
     .messages = 10,
     .crash = backlog_crash::poison},
}};

constexpr std::array<store_profile, 3> backlog_stores{{
    {},
    {.row_time = 100us, .deadline = 1s},
    {.latency_max = 700ms},
}};

/// The longest pause between two scans, and between two attempts of a message.
constexpr duration scan_pause = 8s;
constexpr duration retry_pause = 30s;
/// For detecting a crash, and adopting the shards.
constexpr duration failover_time = 5s;

class backlog_run {
public:
  backlog_run(simulator& nodes, effect_world& world, const backlog_shape& shape)
      : nodes_(nodes), world_(world), shape_(shape), started_(nodes.now()) {}

  backlog_totals run() {
    if (nodes_.random().below(4) == 0) // An open transaction holds back all cursors.
      world_.store.inboxes.reserve(no_row, 1, started_ + 20s);
    choose_receivers();
    fill_inboxes();
    world_.settle_down();
    if (shape_.crash == backlog_crash::kills)
      kill_owners();
    else if (shape_.crash == backlog_crash::poison)
      await_parking();
    else if (shape_.fault == message_fault::none && shape_.service_time == duration{})
      expect_start();
    const auto drain_time = drain();
    const auto& meter = world_.store.meter;
    return {world_.history.totals.messages, meter.rows(), meter.timeouts(), drain_time,
            finish_probes()};
  }

private:
  [[nodiscard]] const store_profile& store() const { return world_.store.meter.profile; }

  /// Each call waits for one other call, or with a single connection for three.
  [[nodiscard]] std::int64_t calls_in_line() const { return world_.connections_min() == 1 ? 4 : 2; }

  /// A delivery reads the inbox, loads the entity, marks the message and commits. No call needs
  /// more than 250 ms for its rows. The backlog is not part of this bound.
  [[nodiscard]] duration probe_bound() const {
    const auto row_time = std::min<duration>(250ms, 50'000 * store().row_time);
    return 4 * calls_in_line() * (store().latency_max + row_time);
  }

  /// The store has no index by sender, so finding a new sender takes a pass over the inbox. The
  /// inboxes of a host share one query at a time, and each of them may get a new sender. So a
  /// message can wait for one pass of each inbox that exceeds a query. These passes visit each row
  /// once, in queries of at least `rows_initial` rows, which are so many that the mean latency
  /// counts.
  [[nodiscard]] duration passes_bound() const {
    constexpr auto query_rows = static_cast<std::int64_t>(detail::page_budget::rows_initial);
    std::int64_t rows = 0;
    for (const auto& receiver : receivers_)
      if (const auto length = std::ssize(world_.store.inboxes.messages_of(receiver));
          length > query_rows)
        rows += length;
    return rows * store().row_time + rows / query_rows * calls_in_line() * store().latency_max / 2;
  }

  /// Receivers work in parallel. A message costs the store at most 20 rows, and a call serves at
  /// least 16 messages.
  [[nodiscard]] duration drain_bound() const {
    const auto length = shape_.senders * shape_.messages;
    const auto total = shape_.receivers * length;
    return scan_pause + probe_bound() + length * (shape_.service_time + 1ms) * 5 / 4
           + total * (20 * store().row_time + store().latency_max / 16);
  }

  [[nodiscard]] row_id new_account(std::size_t type) {
    row_id account{effect_world::types.at(type % effect_world::types.size()), {}};
    do
      account.key = std::to_string(++accounts_);
    while (!shape_.is_spread && shard_of(account.key, ledger::shards) != 0);
    return account;
  }

  void choose_receivers() {
    while (std::ssize(receivers_) < shape_.receivers)
      receivers_.push_back(new_account(shape_.is_spread ? receivers_.size() : 0));
  }

  [[nodiscard]] const row_id& any_receiver() {
    return receivers_[nodes_.random().below(receivers_.size())];
  }

  void fill_inboxes() {
    auto& history = world_.history;
    const bool is_interleaved = nodes_.random().below(2) == 0;
    for (std::int64_t index = 0; index < shape_.senders * shape_.messages; ++index) {
      const auto sender = is_interleaved ? index % shape_.senders : index / shape_.messages;
      const bool is_first = is_interleaved ? index == sender : index % shape_.messages == 0;
      for (const auto& receiver : receivers_)
        last_preloaded_ = history.preload(
            {.kind = operation_kind::credit,
             .accounts = {receiver, {receiver.type, "sender " + std::to_string(sender)}},
             .service_time = shape_.service_time,
             .fault = is_first ? shape_.fault : message_fault::none,
             .fault_ends = started_ + shape_.fault_time});
    }
    if (shape_.crash == backlog_crash::poison) {
      history.poison = 1 + nodes_.random().below(last_preloaded_);
      history.operations[history.poison].kind = operation_kind::crashing_credit;
    }
  }

  /// Before the first probe, whose hint would spare the scan.
  void expect_start() {
    if (!nodes_.run_until([this] { return world_.history.totals.messages > 0; },
                          scan_pause + probe_bound(), 10ms))
      world_.report(std::string{"no message is delivered from "} + shape_.name);
  }

  /// Each turn of a suspect waits for its mark, and after a second crash up to 64 suspects run one
  /// at a time. That delays their own inboxes, and only a slow store makes it outlast the failover.
  void await_suspects() {
    const auto deadline = nodes_.now() + 64 * 8 * store().latency_max - failover_time;
    for (auto seen_at = nodes_.now(); nodes_.now() < std::min(deadline, seen_at + probe_bound());) {
      if (nodes_.random().below(10) == 0)
        send_probe(new_account(0), probe_bound(), "an idle entity");
      nodes_.run_for(500ms);
      if (world_.has_suspects())
        seen_at = nodes_.now();
    }
  }

  void expect_full_rate() {
    const auto period = shape_.service_time + 2 * store().latency_max;
    // Receivers that share their commits finish together, so the window has whole periods.
    const duration window = (5s + 20 * store().latency_max + period / 2) / period * period;
    duration work{};
    for (const auto& receiver : receivers_)
      work += std::min(
          window,
          period * static_cast<std::int64_t>(world_.store.inboxes.size_of(receiver).waiting));
    const auto possible = work / period;
    const auto before = world_.history.totals.messages;
    nodes_.run_for(window);
    const auto consumed = static_cast<std::int64_t>(world_.history.totals.messages - before);
    if (consumed < possible * 4 / 5)
      world_.report("after a kill, " + std::to_string(consumed)
                    + " messages are consumed in the time for " + std::to_string(possible));
  }

  void kill_owners() {
    for (auto left = 1 + nodes_.random().below(3); left > 0; --left) {
      nodes_.run_for(1s + world_.up_to(5s));
      if (const auto owner = world_.host_of(any_receiver())) {
        world_.kill(*owner);
        nodes_.run_for(100ms);
        world_.start_again(*owner, nodes_.living());
      }
    }
    nodes_.run_for(failover_time);
    await_suspects();
    expect_full_rate();
  }

  void await_parking() {
    auto& history = world_.history;
    auto& poison = history.operations[history.poison];
    std::size_t crashes = 0;
    const auto is_parked = [&] {
      for (; crashes < world_.crashed.size(); ++crashes)
        world_.start_again(world_.crashed[crashes], nodes_.living());
      return crashes > 3 || world_.store.inboxes.size_of(poison.accounts.front()).parked > 0;
    };
    if (!nodes_.run_until(is_parked, 3min + drain_bound(), 100ms) || crashes > 3)
      history.report(history.poison,
                     "is poison, and is not parked after " + std::to_string(crashes) + " crashes");
    poison.kind = operation_kind::credit;
    await_suspects();
  }

  [[nodiscard]] bool is_drained() {
    while (drained_ < last_preloaded_ && world_.history.operations[drained_ + 1].outcome != 0)
      ++drained_;
    return drained_ == last_preloaded_;
  }

  /// Returns the time since the start.
  duration drain() {
    const auto healthy_from = shape_.fault == message_fault::none
                                  ? nodes_.now()
                                  : started_ + shape_.fault_time + retry_pause;
    const auto deadline = healthy_from + drain_bound();
    do {
      send_probes();
      if (world_.history.poison != 0 || !world_.history.killed_in_isolation.empty())
        world_.resume_parked();
      nodes_.run_for(world_.up_to(500ms + (nodes_.now() - started_) / 4));
    } while (!is_drained() && nodes_.now() < deadline && nodes_.violations().empty());
    if (!is_drained() && nodes_.now() >= deadline)
      world_.report(std::string{"the backlog with "} + shape_.name + " is not drained in time; "
                    + std::to_string(world_.history.totals.messages) + " messages are consumed");
    return nodes_.now() - started_;
  }

  void send_probes() {
    for (std::size_t type = 0; type < effect_world::types.size(); ++type)
      send_probe(new_account(type), probe_bound(), "an idle entity");
    send_probe(any_receiver(), 2 * probe_bound() + passes_bound() + turns_ahead(),
               "a receiver with a backlog");
  }

  /// An entity runs one message at a time, so each other sender may have one turn first. A sender
  /// that is known to fail does not count. An exception reloads the entity, and retries get half of
  /// the turns.
  [[nodiscard]] duration turns_ahead() const {
    if (shape_.fault != message_fault::throws
        || nodes_.now() + probe_bound() >= started_ + shape_.fault_time)
      return (shape_.senders + 1) * (shape_.service_time + 1ms + store().latency_max / 16);
    const auto untried = std::ranges::count_if(world_.history.operations, [](const auto& message) {
      return message.fault == message_fault::throws && !message.was_tried;
    });
    return 2 * untried * (2ms + store().latency_max);
  }

  void send_probe(const row_id& receiver, duration bound, const std::string& target) {
    probes_.push_back(world_.send_probe(new_account(probes_.size()), receiver, bound,
                                        "to " + target + " beside " + shape_.name));
  }

  /// Returns the longest delivery.
  duration finish_probes() {
    auto& history = world_.history;
    if (!nodes_.violations().empty())
      return {};
    nodes_.run_for(probe_bound());
    if (nodes_.run_until([&] { return history.unfinished().empty(); }, 90s, 500ms))
      history.check_total();
    else
      world_.report("work is stranded: " + history.unfinished());
    duration slowest{};
    std::size_t delivered = 0;
    for (const auto probe : probes_)
      if (const auto latency = history.operations[probe].latency) {
        slowest = std::max(slowest, *latency);
        ++delivered;
      }
    if (2 * delivered < probes_.size())
      world_.report(std::string{"most senders cannot commit beside "} + shape_.name);
    return slowest;
  }

  simulator& nodes_;
  effect_world& world_;
  const backlog_shape& shape_;
  const time_point started_;
  std::vector<row_id> receivers_;
  std::vector<std::size_t> probes_;
  std::size_t accounts_ = 0;
  /// The backlog consists of the first operations. All up to `drained_` are consumed.
  std::size_t last_preloaded_ = 0;
  std::size_t drained_ = 0;
};

} // namespace

backlog_totals run_backlog(simulator& nodes, std::uint64_t variant, std::uint32_t hosts) {
  const entity_config config{.store = store_kind::conditional,
                             .shards = ledger::shards,
                             .has_groups = true,
                             .blocks_behind_poison = nodes.random().below(2) == 0};
  constexpr auto policy = partition_policy::everybody;
  const bool has_started = start_cluster(nodes, entity_schedule::partitions, policy, hosts);
  effect_world world{nodes, config, policy, nodes.random().below(3) == 0 ? 1U : 3U};
  if (!has_started)
    world.report("the cluster does not start");
  world.store.has_faults = false;
  world.store.meter.profile =
      backlog_stores.at(variant / backlog_shapes.size() % backlog_stores.size());
  auto shape = backlog_shapes.at(variant % backlog_shapes.size());
  if (variant / backlog_shapes.size() / backlog_stores.size() % 8 == 7)
    shape.receivers *= 4;
  return backlog_run{nodes, world, shape}.run();
}

} // namespace caf_gossip::test
