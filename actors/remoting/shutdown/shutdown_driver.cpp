#include "actors/remoting/shutdown/shutdown_driver.hpp"

#include <cassert>

#include <caf/sec.hpp>
#include <caf/timespan.hpp>

#include "actors/remoting/directory/published_actor.hpp"
#include "actors/remoting/messages/directory_messages.hpp"
#include "seam/errors.hpp"
#include "seam/sending.hpp"

namespace caf_gossip {

void shutdown_driver::begin(const drain_limits& limits, void_promise promise) {
  limits_ = limits;
  promises_.push_back(std::move(promise));
  core_.begin(limits, deps_.self.clock().now());
}

time_point shutdown_driver::poll() {
  if (const auto now = deps_.self.clock().now(); core_.is_sample_due(now))
    core_.observe(sample(), now);
  while (const auto step = core_.next_step(deps_.self.clock().now()))
    execute(*step);
  assert(promises_.empty() == (core_.phase() == shutdown_phase::idle));
  return core_.next_deadline();
}

void shutdown_driver::on_drain_request(const caf::node_id& peer, void_promise promise) {
  deps_.remote.drain(peer, actor_down_cause::withdrawn,
                     make_token([promise = std::move(promise)]() mutable { fulfil(promise); }));
}

drain_sample shutdown_driver::sample() const {
  drain_sample result{.responses_sent = deps_.wire.counters().responses_sent};
  deps_.upper.add_backlog(result);
  for (const auto& peer : deps_.wire.peers()) {
    result.requests_in_flight += peer->requests_in_flight();
    for (const auto& stream : peer->streams())
      result.transfers += stream->backlog_progress();
  }
  return result;
}

void shutdown_driver::execute(shutdown_step step) {
  switch (step) {
    case shutdown_step::hand_over_entities:
      return begin_handovers();
    case shutdown_step::end_migration:
      if (auto migrated = deps_.upper.finish_leave(deps_.self.context()); !migrated)
        result_ = std::move(migrated);
      return;
    case shutdown_step::drain_peers:
      return drain_peers();
    case shutdown_step::stop_singletons:
      return stop_singletons();
    case shutdown_step::await_responses:
      return deps_.remote.drain({}, actor_down_cause::member_gone, token_for(core_.add_task()));
    case shutdown_step::finish:
      return finish();
    case shutdown_step::hurry_entities:
      return deps_.upper.hurry_leave(limits_.stall / 2);
  }
}

void shutdown_driver::begin_handovers() {
  for (const auto& handover : deps_.upper.handovers()) {
    const auto task = core_.add_task();
    compat::request(&deps_.self, handover.manager, limits_.drain, hand_over{})
        .then([this, task, delay_leave = handover.delay_leave] { delay_leave(token_for(task)); },
              [this, task](const caf::error&) { complete_later(task); });
  }
}

void shutdown_driver::drain_peers() {
  deps_.local.begin_drain();
  auto peers = deps_.wire.peers();
  std::erase_if(peers, [this](const auto& peer) {
    return !peer->is_in_use() || (deps_.is_client && !peer->has_sent());
  });
  if (!peers.empty())
    deps_.local.hide_from_peers(
        [](const listed_actor& entry) { return !is_kept_while_leaving(entry.name); });
  for (const auto& peer : peers) {
    const auto task = core_.add_task();
    const auto on_error = [this, task](const caf::error& reason) {
      if (reason == caf::sec::request_receiver_down || compat::is_broken_promise(reason)
          || from_caf(reason).code == errc::send_failed)
        return complete_later(task); // Without a connection no request is in flight.
      deps_.post([this, task] { core_.unacknowledged(task, deps_.self.clock().now()); });
    };
    compat::request(&deps_.self, peer->proxy_of(remoting::gate_number, {}), limits_.drain,
                    farewell{})
        .then([this, task] { complete_later(task); }, on_error);
  }
}

/// The next member starts its instance when the manager's name is gone.
void shutdown_driver::stop_singletons() {
  for (const auto& manager : deps_.local.with_prefix(singleton_prefix)) {
    const auto task = core_.add_task();
    const auto on_stopped = [this, task, manager] {
      if (deps_.local.is_draining()) // The node may have restarted.
        deps_.local.hide_from_peers(
            [&](const listed_actor& entry) { return entry.local == manager; });
      complete_later(task);
    };
    compat::request(&deps_.self, manager, caf::infinite, hand_over{})
        .then(on_stopped, [this, task](const caf::error&) { complete_later(task); });
  }
}

void shutdown_driver::finish() {
  const auto result = std::exchange(result_, {});
  for (auto& promise : std::exchange(promises_, {})) {
    if (result)
      fulfil(promise);
    else
      promise.deliver(to_caf(result.error()));
  }
}

void shutdown_driver::complete_later(task_id task) {
  deps_.post([this, task] { core_.complete(task); });
}

std::shared_ptr<void> shutdown_driver::make_token(std::function<void()> on_release) const {
  return {nullptr,
          [post = deps_.post, on_release = std::move(on_release)](void*) { post(on_release); }};
}

std::shared_ptr<void> shutdown_driver::token_for(task_id task) {
  return make_token([this, task] { core_.complete(task); });
}

} // namespace caf_gossip
