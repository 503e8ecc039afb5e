#include "simulator/shutdown_world.hpp"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <deque>
#include <functional>
#include <optional>
#include <utility>

#include "caf_gossip/base/random.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/planes/graceful_shutdown.hpp"
#include "simulator/agenda.hpp"

namespace caf_gossip::test {

namespace {

constexpr std::chrono::milliseconds singleton_time_min{500};

class shutdown_world {
public:
  shutdown_world(std::uint64_t seed, shutdown_faults faults)
      : random_(seed), has_faults_(faults == shutdown_faults::mixed), nodes_(2 + random_.below(4)) {
    for (std::size_t i = 0; i < nodes_.size(); ++i)
      plan(i);
  }

  shutdown_totals run() {
    while (!agenda_.is_empty()) {
      const auto next = agenda_.take();
      now_ = next.at;
      if (nodes_[next.node].is_running) {
        actions_[next.item]();
        poll(next.node);
      }
    }
    for (std::size_t i = 0; i < nodes_.size(); ++i)
      check(!nodes_[i].is_running || nodes_[i].begun == never, i, "has not finished");
    return totals_;
  }

private:
  using action = std::function<void()>;
  using millis = std::chrono::milliseconds;

  /// A request to a peer that does not acknowledge takes less than `unacknowledged_grace`.
  static constexpr millis latency_max{20};
  static constexpr millis gossip_max{100};
  static constexpr millis handler_max{200};
  static constexpr millis shard_time_max{400};
  static constexpr std::uint64_t shards_max = 16;
  static constexpr millis hang{60'000};
  static constexpr time_point traffic_end{millis{6'000}};

  /// One direction, as its sender sees it.
  struct connection {
    bool is_closed = false;
    /// No more requests are sent.
    bool is_draining = false;
    std::uint64_t in_flight = 0;
    time_point last_arrival{};
    /// Run when no request is in flight.
    std::vector<action> on_idle;
    /// The drain requests that have no response yet.
    std::vector<graceful_shutdown::task_id> drains;
  };

  struct model_node {
    graceful_shutdown core;
    bool is_running = true;
    bool acknowledges = true;
    bool has_singleton = true;
    bool has_hurried = false;
    /// When each shard has migrated, in ascending order. Drawn when the migration begins.
    std::optional<std::vector<time_point>> migrated_at;
    std::uint64_t responses_sent = 0;
    drain_limits limits{millis{10'000}, millis{1'000}, singleton_time_min};
    time_point begun = never;
    time_point singleton_signalled = never;
    time_point armed = never;
    std::vector<connection> to;
  };

  // -- the schedule -------------------------------------------------------------------------------

  /// The first node always leaves, and the last one never does.
  void plan(std::size_t self) {
    auto& node = nodes_[self];
    node.to.resize(nodes_.size());
    node.to[self].is_closed = true;
    later(self, {}, [=, this] { send_request(self); });
    if (self == 0 || (self + 1 < nodes_.size() && random_.below(2) == 0)) {
      if (auto& limits = node.limits; has_faults_) {
        limits.drain = random_.below(8) == 0 ? millis{0} : up_to(millis{6'000});
        limits.stall = random_.below(3) == 0 ? limits.drain : up_to(limits.drain / 2);
      }
      const auto start = up_to(millis{1'000});
      later(self, start, [=, this] { begin(self); });
      if (is_faulty())
        later(self, start + up_to(node.limits.drain), [=, this] { begin(self); });
    } else {
      node.acknowledges = random_.below(3) != 0;
    }
    if (self != 0 && is_faulty())
      later(self, up_to(millis{2'000}), [=, this] { stop(self, random_.below(2) == 0); });
  }

  millis up_to(millis most) {
    return millis{random_.below(static_cast<std::uint64_t>(most.count()) + 1)};
  }
  bool is_faulty(std::uint64_t one_in = 4) { return has_faults_ && random_.below(one_in) == 0; }

  /// `call` is dropped if the node no longer runs then.
  void later(std::size_t node, duration delay, action call) {
    actions_.push_back(std::move(call));
    agenda_.add(now_ + delay, task_kind::act, static_cast<std::uint32_t>(node),
                actions_.size() - 1);
  }

  void check(bool holds, std::size_t node, const std::string& violation) {
    if (!holds)
      totals_.violations.push_back("node " + std::to_string(node) + " " + violation);
  }

  void lose(std::size_t node, std::uint64_t count, const std::string& subject) {
    totals_.losses += count;
    check(has_faults_ || count == 0, node, "has lost " + subject);
  }

  // -- connections --------------------------------------------------------------------------------

  /// Messages keep their order. Those that have not arrived when their sender stops are lost.
  void transmit(
      std::size_t from, std::size_t to, action on_arrival, action on_loss = [] {}) {
    auto& arrival = nodes_[from].to[to].last_arrival;
    arrival = std::max(arrival, now_ + up_to(latency_max));
    later(to, arrival - now_,
          [this, from, on_arrival = std::move(on_arrival), on_loss = std::move(on_loss)] {
            nodes_[from].is_running ? on_arrival() : on_loss();
          });
  }

  void send_request(std::size_t self) {
    const auto peer = random_.below(nodes_.size());
    if (auto& out = nodes_[self].to[peer]; !out.is_closed && !out.is_draining) {
      ++out.in_flight;
      transmit(self, peer, [=, this] { handle_request(peer, self); });
    }
    if (now_ < traffic_end)
      later(self, up_to(millis{100}), [=, this] { send_request(self); });
  }

  void handle_request(std::size_t self, std::size_t requester) {
    check(has_faults_ || nodes_[self].singleton_signalled == never, self,
          "has got a request after it has stopped its singleton");
    later(self, is_faulty(64) ? hang : up_to(handler_max), [=, this] {
      ++nodes_[self].responses_sent;
      transmit(self, requester, [=, this] {
        ++totals_.responses;
        --nodes_[requester].to[self].in_flight;
        notify_if_idle(nodes_[requester].to[self]);
      });
    });
  }

  static void drain(connection& out, action on_idle) {
    out.is_draining = true;
    out.on_idle.push_back(std::move(on_idle));
    notify_if_idle(out);
  }

  static void notify_if_idle(connection& out) {
    if (out.in_flight == 0)
      for (const auto& call : std::exchange(out.on_idle, {}))
        call();
  }

  /// The connections of a frozen node stay open.
  void stop(std::size_t self, bool is_frozen) {
    nodes_[self].is_running = false;
    for (std::size_t peer = 0; peer < nodes_.size() && !is_frozen; ++peer)
      later(peer, up_to(latency_max), [=, this] {
        auto& out = nodes_[peer].to[self];
        out.is_closed = true;
        lose(peer, std::exchange(out.in_flight, 0), "a request to a node that has left");
        notify_if_idle(out);
        for (const auto task : std::exchange(out.drains, {}))
          complete(peer, task);
      });
  }

  // -- the shell of the machine -------------------------------------------------------------------

  void begin(std::size_t self) {
    auto& node = nodes_[self];
    node.begun = now_;
    node.singleton_signalled = never;
    node.has_hurried = false;
    node.core.begin(node.limits, now_);
  }

  [[nodiscard]] std::size_t shards_left(const model_node& node) const {
    if (!node.migrated_at)
      return shards_max;
    return static_cast<std::size_t>(node.migrated_at->end()
                                    - std::ranges::upper_bound(*node.migrated_at, now_));
  }

  [[nodiscard]] drain_sample sample(const model_node& node) const {
    drain_sample result{.entity_backlog = shards_left(node), .responses_sent = node.responses_sent};
    for (const auto& out : node.to)
      result.requests_in_flight += out.in_flight;
    return result;
  }

  void complete(std::size_t self, graceful_shutdown::task_id task) {
    nodes_[self].core.complete(task);
    if (is_faulty())
      later(self, up_to(millis{1'000}), [=, this] { nodes_[self].core.complete(task); });
  }

  /// It polls only for inputs of its node and at `next_deadline`, as the real shell does.
  void poll(std::size_t self) {
    auto& node = nodes_[self];
    if (!node.is_running)
      return;
    if (node.core.is_sample_due(now_))
      node.core.observe(sample(node), now_);
    while (const auto step = node.core.next_step(now_))
      execute(self, *step);
    const auto deadline = node.core.next_deadline();
    check(deadline > now_, self, "has a deadline that is not in the future");
    if (std::exchange(node.armed, deadline) != deadline && deadline != never && deadline > now_)
      later(self, deadline - now_, [] {});
  }

  void execute(std::size_t self, shutdown_step step) {
    switch (step) {
      case shutdown_step::hand_over_entities:
        return hand_over_entities(self);
      case shutdown_step::end_migration:
        return end_migration(self);
      case shutdown_step::drain_peers:
        return drain_peers(self);
      case shutdown_step::stop_singletons:
        return stop_singleton(self);
      case shutdown_step::await_responses:
        return await_responses(self);
      case shutdown_step::finish:
        return finish(self);
      case shutdown_step::hurry_entities:
        return check(!std::exchange(nodes_[self].has_hurried, true), self, "hurries twice");
    }
  }

  void hand_over_entities(std::size_t self) {
    auto& node = nodes_[self];
    auto times = node.migrated_at.value_or(std::vector{now_});
    for (auto rest = node.migrated_at ? 0 : random_.below(shards_max); rest > 0; --rest)
      times.push_back(times.back() + (is_faulty(24) ? hang : up_to(shard_time_max)));
    later(self, std::max(times.back(), now_) - now_,
          [this, self, task = node.core.add_task()] { complete(self, task); });
    node.migrated_at = std::move(times);
  }

  /// The requests that a node serves meanwhile must not prolong a migration that has stalled.
  void end_migration(std::size_t self) {
    auto& node = nodes_[self];
    auto progress = node.begun;
    for (const auto time : node.migrated_at.value_or(std::vector<time_point>{}))
      progress = time <= now_ ? std::max(progress, time) : progress;
    if (shards_left(node) > 0) {
      lose(self, 1, "entity states");
      totals_.stalls += now_ < node.begun + node.limits.drain ? 1 : 0;
      check(now_ <= progress + graceful_shutdown::sample_interval + node.limits.stall, self,
            "has waited too long for a stalled migration");
    }
    node.migrated_at = std::vector{now_};
  }

  void drain_peers(std::size_t self) {
    auto& node = nodes_[self];
    check(shards_left(node) == 0, self, "drains while its entities migrate");
    for (std::size_t peer = 0; peer < nodes_.size(); ++peer) {
      if (node.to[peer].is_closed)
        continue;
      const auto task = node.core.add_task();
      node.to[peer].drains.push_back(task);
      later(peer, up_to(gossip_max), [=, this] { nodes_[peer].to[self].is_draining = true; });
      transmit(self, peer, [=, this] { handle_drain_request(peer, self, task); });
    }
  }

  void handle_drain_request(std::size_t self, std::size_t leaver, graceful_shutdown::task_id task) {
    const auto respond = [=, this] {
      transmit(self, leaver, [=, this] {
        std::erase(nodes_[leaver].to[self].drains, task);
        if (nodes_[self].acknowledges)
          return complete(leaver, task);
        ++totals_.unacknowledged_drains;
        nodes_[leaver].core.unacknowledged(task, now_);
      });
    };
    if (nodes_[self].acknowledges)
      drain(nodes_[self].to[leaver], respond);
    else
      respond();
  }

  /// The singleton sends a last one-way message to the node that stays.
  void stop_singleton(std::size_t self) {
    auto& node = nodes_[self];
    node.singleton_signalled = now_;
    const auto on_stopped = [this, self, task = node.core.add_task()] {
      nodes_[self].has_singleton = false;
      transmit(
          self, nodes_.size() - 1, [] {}, [=, this] { lose(self, 1, "a one-way message"); });
      complete(self, task);
    };
    later(self, is_faulty() ? hang : up_to(millis{400}), on_stopped);
  }

  void await_responses(std::size_t self) {
    for (auto& out : nodes_[self].to)
      drain(out, [this, self, task = nodes_[self].core.add_task()] { complete(self, task); });
  }

  void finish(std::size_t self) {
    const auto& node = nodes_[self];
    const auto elapsed = now_ - node.begun;
    ++totals_.shutdowns;
    totals_.timeouts += elapsed >= node.limits.drain ? 1 : 0;
    totals_.prolonged += elapsed > node.limits.stall + singleton_time_min ? 1 : 0;
    check(elapsed <= node.limits.drain + singleton_time_min, self, "finishes too late");
    check(has_faults_ || elapsed < node.limits.drain, self,
          "has waited for its limit without a fault");
    check(node.singleton_signalled != never
              && (!node.has_singleton || now_ >= node.singleton_signalled + singleton_time_min),
          self, "has given its singleton too little time");
    for (const auto& out : node.to)
      lose(self, out.in_flight, "the response to its own request");
    stop(self, false);
  }

  random_source random_;
  const bool has_faults_;
  std::vector<model_node> nodes_;
  agenda agenda_;
  /// A deque, because a running action adds others.
  std::deque<action> actions_;
  time_point now_{};
  shutdown_totals totals_;
};

} // namespace

shutdown_totals run_shutdowns(std::uint64_t seed, shutdown_faults faults) {
  return shutdown_world{seed, faults}.run();
}

} // namespace caf_gossip::test
