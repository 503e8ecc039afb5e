#include "actors/cluster/membership/membership_coordinator_actor.hpp"

#include <utility>

#include "actors/cluster/errors/error.hpp"
#include "actors/cluster/messages/notify.hpp"
#include "actors/cluster/time/clocks.hpp"
#include "actors/cluster/transport/transport_actor.hpp"
#include "caf_gossip/base/config/settings.hpp"
#include "caf_gossip/membership/node/member_registry.hpp"
#include "caf_gossip/net/transport.hpp"
#include "seam/sending.hpp"

namespace caf_gossip {

membership_coordinator_actor::membership_coordinator_actor(caf::actor_config& cfg,
                                                           membership_context context)
    : apart(cfg, context.thread),
      context_(std::move(context)),
      clock_(context_.state->clock()),
      core_(context_.state->node().membership()),
      driver_(context_.state->node(), *context_.network),
      reported_shortages_(net::descriptor_shortages()) {
  if (context_.voters)
    core_.persist_voters(context_.voters->last);
  if (context_.has_actors)
    core_.announce_actors();
  driver_.on_outcome = [this](node_outcome what) { carry_out(std::move(what)); };
  context_.network->on_arrival(net::inbox::membership,
                               notify<membership_actor_handle, frames_arrived>(ctrl()));
}

void membership_coordinator_actor::on_exit() {
  context_.network = nullptr;
  context_.events = nullptr;
  context_.voters.reset();
  fail_leavers("the membership actor has terminated");
}

template <class Input>
caf::result<void> membership_coordinator_actor::drive(Input&& input) {
  const auto now = clock().now();
  expected<void> answer;
  core_.set_host_clock(wall_clock(now));
  if (context_.view->take_confirmation_request())
    core_.request_confirmations();
  report_descriptor_shortage(now);
  (void)driver_.step(now, [&](membership_coordinator& core) { answer = input(core, now); });
  wake_at(context_.state->node().next_deadline(planes::membership), core_tick{});
  if (!answer)
    return to_caf(answer.error());
  return {};
}

void membership_coordinator_actor::drive() {
  (void)drive([](membership_coordinator&, time_point) { return expected<void>{}; });
}

/// Without descriptors the admin endpoint is unreachable, so only the log can name the cause.
void membership_coordinator_actor::report_descriptor_shortage(time_point now) {
  const auto shortages = net::descriptor_shortages();
  if (shortages == reported_shortages_ || !shortage_reports_.allow(now))
    return;
  reported_shortages_ = shortages;
  gossip_input_refused event{
      {},
      {},
      "connections",
      "no file descriptor is free; raise the limit of open files (ulimit -n, LimitNOFILE=)"};
  compat::send(this, context_.events, publish_events{{std::move(event)}});
}

void membership_coordinator_actor::drive_after(
    const std::function<void(membership_coordinator&, time_point)>& input) {
  input(core_, clock().now());
  drive();
}

membership_coordinator_actor::behavior_type membership_coordinator_actor::make_behavior() {
  using core_type = membership_coordinator;
  const auto call = [this](auto operation, const auto& argument) {
    return drive([&](core_type& core, time_point now) { return (core.*operation)(argument, now); });
  };
  return {
      [this](const start_membership& what) { return start(what); },
      [this](const shut_down_membership&) { return shut_down(); },
      [=](const join_member& request) { return call(&core_type::join, request.newcomer); },
      [=](const join_through& request) { return call(&core_type::join_through, request.who); },
      [=](const leave_member& request) { return call(&core_type::leave, request.who); },
      [=](const down_member& request) { return call(&core_type::down, request.who); },
      [=](const heard_member& request) { return call(&core_type::heard, request.who); },
      [this](const quarantine_member& what) {
        return drive([&](auto& core, time_point now) {
          return core.quarantine_authority(what.who, what.reason, what.ttl, now);
        });
      },
      [=](const clear_quarantine& request) {
        return call(&core_type::clear_quarantine, request.who);
      },
      [this](const change_setting& what) {
        return drive([&](auto& core, time_point now) {
          return context_.with_setting(core.settings(), what.name, what.value)
              .and_then([&](const auto& wanted) { return core.change_settings(wanted, now); });
        });
      },
      [this](const get_settings&) { return setting_values{show_all(core_.settings())}; },
      [this](const leave_cluster&) { return leave(); },
      [this](const get_membership&) { return core_.snapshot(); },
      [this](const get_quarantine&) { return quarantined(); },
      [this](const get_membership_metrics&) { return metrics(); },
      [this](const apply_topology& what) { return apply_foreign(what.update); },
      [this](const seeds_looked_up& what) {
        (void)drive([&](auto& core, time_point now) { return core.looked_up(what.answers, now); });
      },
      [this](const follow_upstream& what) {
        return drive([&](auto& core, time_point now) {
          return core.follow(what.upstream, what.members, now);
        });
      },
      [this](const client_refused& what) {
        core_.rejected(0, what.by, {what.why.code, what.why.text, 0, {}}, clock().now());
        drive();
      },
      [this](const frames_arrived&) { drive(); },
      [this](const run_round&) { drive(); },
      [this](const core_tick&) { drive(); },
      [this](enable_voting) { drive_after(&membership_coordinator::enable_voting); },
      [this](flush_topology) { drive_after(&membership_coordinator::flush_topology); },
      [=](const remove_voter& request) { return call(&core_type::remove_voter, request.address); },
      [this](const change_labels& request) {
        return drive([&](auto& core, auto now) {
          return core.change_labels(request.set, request.remove, now);
        });
      },
      [](const directory_call& call) { call.what(); },
      [this](announce_tables) { drive_after(&membership_coordinator::announce_tables); },
  };
}

caf::result<membership_metrics> membership_coordinator_actor::metrics() {
  const auto result = core_.metrics();
  if (!result)
    return to_caf(result.error());
  return *result;
}

caf::result<void> membership_coordinator_actor::start(const start_membership& what) {
  // Before the step, because the step may bring the first topology.
  context_.view->start();
  auto answer = drive([&](membership_coordinator&, time_point now) {
    return context_.state->node().enter(what, now);
  });
  if (core_.mode() == node_mode::stopped)
    context_.view->stop();
  return answer;
}

caf::result<void> membership_coordinator_actor::shut_down() {
  auto answer =
      drive([](membership_coordinator& core, time_point now) { return core.shut_down(now); });
  context_.view->stop();
  fail_leavers("the membership was shut down");
  return answer;
}

void membership_coordinator_actor::carry_out(node_outcome what) {
  // After `conflict_detected`, writes must fail, even if the gossiper actor has not run yet.
  if (context_.state->node().news().excludes_writes())
    context_.state->exclude_writes();
  if (what.wakes_other_plane)
    context_.state->wake();
  if (what.membership.voters_to_save)
    save_voters(std::move(*what.membership.voters_to_save));
  // Whoever gets an event can read already what it is about.
  auto& events = what.membership.events;
  for (auto& event : events)
    context_.view->learn(event);
  std::vector<member_view> changed;
  changed.reserve(what.membership.changed.size());
  for (const auto& entry : what.membership.changed)
    changed.push_back(view_of(entry, clock_));
  context_.view->update(core_.summary(), changed);
  context_.view->set_stream_only_members(core_.stream_only_members());
  if (!events.empty() || !changed.empty())
    compat::send(this, context_.events,
                 publish_events{to_cluster_events(std::move(events)), std::move(changed)});
  for (const auto& left : what.membership.replies)
    for (auto& promise : std::exchange(leavers_, {}))
      promise.deliver(left);
}

void membership_coordinator_actor::save_voters(detail::saved_voters voters) {
  // The process may exit as soon as its leave is acknowledged, so this one write blocks.
  if (!core_.is_joined()) {
    unsaved_voters_.reset();
    return context_.voters->save(++voter_writes_, voters);
  }
  unsaved_voters_ = std::move(voters);
  write_unsaved_voters();
}

void membership_coordinator_actor::write_unsaved_voters() {
  if (!unsaved_voters_ || std::exchange(is_saving_voters_, true))
    return;
  const auto voters =
      std::make_shared<const detail::saved_voters>(*std::exchange(unsaved_voters_, std::nullopt));
  const auto finish = [this, voters] {
    is_saving_voters_ = false;
    core_.voters_saved(*voters, clock().now());
    drive();
    write_unsaved_voters();
  };
  const auto write = [voters, finish, number = ++voter_writes_, save = context_.voters->save,
                      run_here = notify<membership_actor_handle, directory_call>(ctrl())] {
    save(number, *voters);
    run_here(finish);
  };
  compat::tell(context_.voters->worker, directory_call{write});
}

caf::result<void> membership_coordinator_actor::apply_foreign(const topology& update) {
  return drive([&](membership_coordinator& core, time_point now) {
    return core.apply(update, now).or_else([&](const error& failure) {
      compat::send(this, context_.events,
                   publish_events{{topology_apply_failed{{0, clock_.at(now)}, failure.text}}});
    });
  });
}

caf::result<leave_finished> membership_coordinator_actor::leave() {
  auto promise = make_response_promise<leave_finished>();
  leavers_.push_back(promise);
  const auto waiting = leavers_.size();
  auto answer = expected<void>{};
  (void)drive([&](membership_coordinator& core, time_point now) {
    answer = core.leave_cluster(now);
    return answer;
  });
  if (!answer && leavers_.size() == waiting) {
    leavers_.pop_back();
    promise.deliver(to_caf(answer.error()));
  }
  return promise;
}

void membership_coordinator_actor::fail_leavers(const char* reason) {
  for (auto& promise : std::exchange(leavers_, {}))
    promise.deliver(to_caf({errc::already_stopped, reason}));
}

std::vector<quarantine_view> membership_coordinator_actor::quarantined() {
  std::vector<quarantine_view> result;
  for (const auto& entry : core_.quarantined(clock().now()))
    result.push_back({entry.id, entry.address, entry.reason, clock_.at(entry.expires_at)});
  return result;
}

} // namespace caf_gossip
