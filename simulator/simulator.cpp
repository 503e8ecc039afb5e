#include "simulator/simulator.hpp"

#include <algorithm>
#include <stdexcept>
#include <utility>

#include "caf_gossip/base/gossip/hashing.hpp"

namespace caf_gossip::test {

namespace {

/// More often is a busy loop.
constexpr std::uint32_t wakes_at_once_max = 1000;

/// What the kernel and the transport keep for a process that does not read.
constexpr std::size_t waiting_datagrams_max = 256;
constexpr std::size_t waiting_max = 8192;

} // namespace

simulator::simulator(std::uint64_t seed, config how) : cfg(std::move(how)), random_(seed) {}

// -- time -----------------------------------------------------------------------------------------

void simulator::run_for(duration span) {
  const auto end = now_ + span;
  while (agenda_.next() <= end)
    step();
  now_ = end;
}

bool simulator::run_until(const std::function<bool()>& done, duration limit, duration pause) {
  const auto end = now_ + limit;
  while (!done()) {
    if (now_ >= end)
      return false;
    run_for(std::min(pause, end - now_));
  }
  return true;
}

void simulator::at(time_point when, std::function<void()> action) {
  actions_.push_back(std::move(action));
  agenda_.add(std::max(when, now_), task_kind::act, 0, actions_.size() - 1);
}

void simulator::step() {
  const auto next = agenda_.take();
  now_ = std::max(now_, next.at);
  ++steps_;
  run(next);
}

void simulator::run(const task& what) {
  switch (what.kind) {
    case task_kind::wake:
      return wake(nodes_[what.node], what.at);
    case task_kind::arrive:
      return arrive(what);
    case task_kind::open:
      return open(what);
    case task_kind::handle:
      if (!defer(nodes_[what.node], what))
        handle(nodes_[what.node], what.item);
      return;
    case task_kind::fail:
      if (!defer(nodes_[what.node], what))
        fail_now(nodes_[what.node], what.item);
      return;
    case task_kind::expire:
      if (!defer(nodes_[what.node], what))
        expire(nodes_[what.node], what.item);
      return;
    case task_kind::resume:
      return resume(nodes_[what.node]);
    case task_kind::act:
      return std::exchange(actions_[what.item], nullptr)();
  }
}

// -- processes ------------------------------------------------------------------------------------

/// Keeps what comes to a paused process, within bounds. Returns whether the process is paused.
bool simulator::defer(sim_node& who, const task& what) {
  if (who.process != process_state::paused)
    return false;
  const bool is_message = what.kind == task_kind::handle;
  const bool is_datagram = is_message && slots_[what.item].via == channel::datagram;
  if (is_message
      && (who.waiting.size() >= waiting_max
          || (is_datagram && who.waiting_datagrams >= waiting_datagrams_max))) {
    ++counted_.overflows;
    who.overflowed = true;
    release(what.item);
    return true;
  }
  who.waiting_datagrams += is_datagram ? 1 : 0;
  who.waiting.push_back(what);
  return true;
}

/// Timers and messages race when a process goes on: either may come first.
void simulator::resume(sim_node& who) {
  if (who.process != process_state::paused || now_ < who.paused_until)
    return;
  who.process = process_state::running;
  who.paused_until = never;
  who.waiting_datagrams = 0;
  const auto waiting = std::exchange(who.waiting, {});
  if (std::exchange(who.overflowed, false))
    who.membership->overloaded(who.local(now_));
  const bool timers_first = random_.below(2) == 0;
  who.armed = now_;
  if (timers_first)
    wake(who, now_);
  for (const auto& each : waiting)
    run(each);
  if (!timers_first && who.process == process_state::running) {
    who.armed = now_;
    wake(who, now_);
  }
}

void simulator::wake(sim_node& who, time_point at) {
  if (at != who.armed || who.process != process_state::running)
    return;
  who.armed = who.armed_for = never;
  const auto now = who.local(now_);
  if (who.deadline > now)
    return arm(who);
  trace_ = mix(trace_, static_cast<std::uint64_t>(now_.time_since_epoch().count()) ^ who.number);
  who.core->tick(now);
  settle(who);
  on_tick(who);
  who.wakes_at_once = who.last_wake == now_ ? who.wakes_at_once + 1 : 0;
  who.last_wake = now_;
  if (who.wakes_at_once > wakes_at_once_max)
    throw std::logic_error("time does not go on at " + id_of(who.number));
}

// -- effects --------------------------------------------------------------------------------------

void simulator::settle(sim_node& who) {
  if (!who.is_alive())
    return;
  auto outcome = who.core->take_outcome(who.local(now_));
  observe(who, outcome);
  on_outcome(who, outcome);
  if (outcome.membership.watched)
    who.watched = std::move(*outcome.membership.watched);
  outcome.send_by([&](auto out) { send(who, to_sim_message(std::move(out))); });
  who.deadline = who.core->next_deadline();
  check_cores(who);
  arm(who);
  take(who, outcome.stopping);
}

void simulator::arm(sim_node& who) {
  auto due = std::max(who.global(who.deadline), now_);
  if (due >= who.armed_for || who.process != process_state::running)
    return;
  who.armed_for = due;
  if (who.is_slow())
    due += who.slow_min
           + duration{random_.below(
               static_cast<std::uint64_t>((who.slow_max - who.slow_min).count()) + 1)};
  if (due >= who.armed)
    return;
  who.armed = due;
  agenda_.add(due, task_kind::wake, who.number);
}

} // namespace caf_gossip::test
