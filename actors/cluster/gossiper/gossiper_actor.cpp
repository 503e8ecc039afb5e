#include "actors/cluster/gossiper/gossiper_actor.hpp"

#include <algorithm>
#include <iostream>
#include <string>
#include <utility>
#include <variant>

#include <caf/actor_registry.hpp>
#include <caf/actor_system.hpp>
#include <caf/event_based_actor.hpp>
#include <caf/exit_reason.hpp>

#include "actors/cluster/messages/notify.hpp"
#include "actors/cluster/state/entry_verifier.hpp"
#include "actors/cluster/state/state_copy.hpp"
#include "actors/cluster/threads/ending.hpp"
#include "caf_gossip/net/driver.hpp"
#include "caf_gossip/net/secret_numbers.hpp"
#include "seam/runtime.hpp"
#include "seam/sending.hpp"

namespace caf_gossip {

namespace {

using store_reader = caf::typed_actor<compat::signature<get_map_keys, map_state_keys>,
                                      compat::signature<get_merged_map, merged_map_values>>;

/// Answers what may take long, on a thread of CAF.
store_reader::behavior_type read_store(store_reader::pointer,
                                       const std::shared_ptr<const shared_gossiper>& state) {
  return {
      [state](const get_map_keys& what) {
        return to_result(copy_map_keys(*state, what.key).map([](auto keys) {
          return map_state_keys{std::move(keys)};
        }));
      },
      [state](const get_merged_map& what) {
        return to_result(copy_merged_map(*state, what.key).map([](auto entries) {
          return merged_map_values{std::move(entries)};
        }));
      },
  };
}

} // namespace

gossiper_actor::gossiper_actor(caf::actor_config& cfg, gossiper_context context)
    : apart(cfg, context.thread), context_(std::move(context)) {
  context_.state->on_outcome(
      std::make_shared<wake_up>(notify<gossiper_actor_handle, outcome_ready>(ctrl())));
  context_.state->node().number_requests_by(
      [secret = net::secret_numbers{}]() mutable { return secret.next(); });
  context_.network->on_arrival(net::inbox::state,
                               notify<gossiper_actor_handle, frames_arrived>(ctrl()));
}

void gossiper_actor::on_exit() {
  unregister();
  context_.network = nullptr;
  context_.transport = nullptr;
  context_.membership = nullptr;
  context_.events = nullptr;
  context_.directory = nullptr;
  context_.tables = nullptr;
  const auto why = to_caf({errc::network_error, "the gossiper has terminated"});
  for (auto& answer : std::exchange(starting_, {}))
    answer.deliver(why);
  if (auto answer = std::exchange(stopping_, std::nullopt))
    answer->deliver(why);
}

gossiper_actor::behavior_type gossiper_actor::make_behavior() {
  compat::set_exit_handler(*this, [this](caf::scheduled_actor*, caf::exit_msg& signal) {
    on_exit_signal(signal.reason);
  });
  auto& state = *context_.state;
  const auto read_apart = [this](const auto& what) {
    return compat::delegate(this, system().spawn<caf::hidden>(read_store, context_.state), what);
  };
  return {
      [this](const start_gossip&) { return is_autostart_ ? join_autostart() : start(); },
      [this](const stop_gossip&) { return stop(); },
      [this](const get_gossiper_status&) { return context_.state->status(); },
      [this](const autostart_gossip&) { return autostart(); },
      [this](const loop_tick&) { tick(); },
      [this](const outcome_ready&) { tick(); },
      [this](const frames_arrived&) { receive(); },
      [&state](const get_state& what) {
        return to_result(state.read([&](const auto& core) { return core.get_state(what.key); }));
      },
      [&state](set_state& what) {
        return to_result(state.with([&](gossiper& core, time_point now) {
          return core.set_state(what.key, std::move(what.value), now, what.ttl);
        }));
      },
      [&state](const remove_state& what) {
        return to_result(state.with(
            [&](gossiper& core, time_point now) { return core.remove_state(what.key, now); }));
      },
      [&state](set_map_state& what) {
        return to_result(state.with([&](gossiper& core, time_point now) {
          return core.set_map_state(what.key, what.map_key, std::move(what.value), now);
        }));
      },
      [&state](const get_map_state& what) {
        return to_result(state.read([&](const gossiper& core) {
          return core.get_map_state(what.key, what.map_key).map([](auto value) {
            return map_state_value{std::move(value)};
          });
        }));
      },
      [&state](const remove_map_state& what) {
        return to_result(state.with([&](gossiper& core, time_point now) {
          return core.remove_map_state(what.key, what.map_key, now);
        }));
      },
      [=](const get_map_keys& what) { return read_apart(what); },
      [=](const get_merged_map& what) { return read_apart(what); },
      [&state](const get_blocked&) { return state.blocks(); },
      [&state](const block_member& what) {
        return to_result(state.with(
            [&](gossiper& core, time_point now) { return core.block_members({what.id}, now); }));
      },
      [&state](const unblock_member& what) {
        return to_result(state.with(
            [&](gossiper& core, time_point now) { return core.unblock_member(what.id, now); }));
      },
      [this](const get_state_metrics&) { return metrics(); },
  };
}

caf::result<state_metrics> gossiper_actor::metrics() const {
  if (!context_.cfg.metrics_enabled)
    return to_caf({errc::disabled, "metrics-enabled = false"});
  return context_.state->read([](const gossiper& core) { return core.metrics(); });
}

// -- loop ---------------------------------------------------------------------------------------

void gossiper_actor::tick() {
  const auto now = clock().now();
  if (context_.state->read([&](const gossiper& core) { return core.is_round_due(now); }))
    write_actor_counts();
  drive([](node_core& node, time_point at) { node.tick(at, planes::state); });
}

/// The membership runs on the same thread, so code of the application does not.
void gossiper_actor::write_actor_counts() {
  if (!context_.counter->is_replaced())
    return context_.counter->write_to(*context_.state);
  const auto write = [](caf::event_based_actor*, const std::shared_ptr<actor_counter>& counter,
                        const std::shared_ptr<shared_gossiper>& state) {
    counter->write_to(*state);
  };
  system().spawn<caf::hidden>(write, context_.counter, context_.state);
}

/// Frames stay in the inbox while earlier ones wait here, because only that is bounded.
void gossiper_actor::receive() {
  const bool is_behind = !arrived_.empty();
  if (is_behind && !current_sender())
    return; // Its own reminder follows.
  if (!is_behind)
    for (auto& item : context_.network->poll(net::inbox::state))
      arrived_.push_back(std::move(item));
  auto* const verifier = context_.verifier.get();
  for (const auto end = clock().now() + turn; !arrived_.empty() && clock().now() <= end;) {
    const auto* frame = std::get_if<wire::frame>(&arrived_.front());
    if (verifier != nullptr && frame != nullptr && verifier->verify_next(*frame, *context_.state))
      continue;
    feed(arrived_.front());
    arrived_.pop_front();
    if (verifier != nullptr)
      verifier->end_frame();
  }
  if (is_behind || !arrived_.empty())
    compat::send(this, this, frames_arrived{});
}

void gossiper_actor::feed(net::inbound& what) {
  drive([&](node_core& node, time_point now) { net::feed(node, planes::state, what, now); });
}

// -- what comes out of the core -----------------------------------------------------------------

void gossiper_actor::carry_out(node_outcome what) {
  auto refused = net::send_all(*context_.network, what);
  if (!what.state_events.empty())
    compat::send(this, context_.events,
                 publish_events{to_cluster_events(std::move(what.state_events))});
  if (what.wakes_other_plane)
    compat::send(this, context_.membership, run_round{});
  wake_at(context_.state->next_deadline(), loop_tick{});
  // Late, because the core may answer a failure with events and further requests.
  for (auto& one : refused)
    feed(one);
  take(what.stopping);
}

// -- start and stop -------------------------------------------------------------------------------

namespace {

/// Added to the limits that others keep themselves, so that theirs end first.
constexpr std::chrono::seconds answer_grace{2};

constexpr std::chrono::seconds start_limit{10};

} // namespace

// -- start --------------------------------------------------------------------------------------

caf::result<void> gossiper_actor::start() {
  if (const auto failure = context_.supervision->failure())
    return to_caf({errc::invalid_state, failure->what});
  if (auto valid = validate(context_.cfg); !valid)
    return to_caf(valid.error());
  expected<void> begun;
  drive([&](node_core& node, time_point now) {
    begun = node.begin_start(context_.cfg.node_id, now);
  });
  if (!begun)
    return to_caf(begun.error());
  const authority where{context_.cfg.bind_address, context_.cfg.port};
  compat::request(this, context_.transport, start_limit, bind_transport{where})
      .then([this](const authority& bound) { start_membership_at(bound); },
            [this](caf::error& why) { start_failed(why); });
  return starting_.emplace_back(make_response_promise<void>());
}

caf::result<void> gossiper_actor::autostart() {
  auto answer = start();
  is_autostart_ = !starting_.empty();
  return answer;
}

/// A program that starts its node need not know of the setting `autostart`.
caf::result<void> gossiper_actor::join_autostart() {
  is_autostart_ = false;
  if (starting_.empty())
    return {};
  return starting_.emplace_back(make_response_promise<void>());
}

void gossiper_actor::start_membership_at(const authority& bound) {
  const auto incarnation = context_.new_incarnation();
  expected<start_membership> how;
  drive([&](node_core& node, time_point now) { how = node.listen_at(bound, incarnation, now); });
  if (!how)
    return start_failed(to_caf(how.error()));
  how->members = context_.known_members;
  const auto first = context_.seed_finder ? context_.seed_finder
                                          : caf::actor_cast<caf::actor>(context_.membership);
  compat::request(this, first, start_limit, std::move(*how))
      .then([this]() { started(); }, [this](caf::error& why) { start_failed(why); });
}

void gossiper_actor::started() {
  drive([](node_core& node, time_point) { node.finish_start(true); });
  system().registry().put(compat::registry_key(context_.cfg.gossip_actor_name),
                          caf::actor_cast<caf::strong_actor_ptr>(this));
  for (auto& answer : std::exchange(starting_, {}))
    fulfil(answer);
  if (context_.supervision->failure() || exit_reason_) // A starting node could not be stopped.
    compat::tell(gossiper_actor_handle{this}, stop_gossip{});
}

void gossiper_actor::start_failed(const caf::error& why) {
  drive([](node_core& node, time_point) { node.finish_start(false); });
  // A step that did not answer in time may still have been carried out.
  compat::tell(context_.membership, shut_down_membership{});
  compat::tell(context_.transport, stop_transport{});
  const auto ours = from_caf(why);
  compat::send(this, context_.events, publish_events{{startup_failed{{}, ours.code, ours.text}}});
  is_autostart_ = false; // the next start is a new one
  for (auto& answer : std::exchange(starting_, {}))
    answer.deliver(why);
  continue_exit();
}

// -- stop ---------------------------------------------------------------------------------------

caf::result<void> gossiper_actor::stop() {
  expected<void> begun;
  auto first = context_.state->step([&](node_core& node, time_point) { begun = node.stop(); });
  if (!begun) {
    carry_out(std::move(first));
    return to_caf(begun.error());
  }
  auto answer = make_response_promise<void>();
  stopping_ = answer;
  carry_out(std::move(first));
  return answer;
}

template <class... Answer, class Handle, class Message>
void gossiper_actor::request_then(const Handle& by, milliseconds limit, Message what,
                                  const std::function<void()>& next) {
  compat::request(this, by, limit + answer_grace, what)
      .then([next](const Answer&...) { next(); },
            [this, next](caf::error& failure) {
              if (!stop_error_) // The first error may name lost entity states.
                stop_error_ = failure;
              next();
            });
}

template <class... Answer, class Handle, class Message>
void gossiper_actor::have_done(stop_step step, const Handle& by, milliseconds limit, Message what) {
  request_then<Answer...>(by, limit, std::move(what), [this, step] { done(step); });
}

/// The tables share the budget of the drain. If that is used up, they get as long as a flush.
void gossiper_actor::hand_over(const shutdown_budget& budget) {
  const auto stall = context_.state->node().may_await_peers() ? budget.stall : milliseconds{};
  const auto hand_over_tables = [=, this, drain_end = clock().now() + budget.drain] {
    if (!context_.tables)
      return done(stop_step::hand_over);
    const auto rest = std::chrono::floor<milliseconds>(drain_end - clock().now());
    const auto limit = std::max(budget.flush, stall == milliseconds{} ? stall : rest);
    have_done(stop_step::hand_over, context_.tables, limit,
              prepare_leave{limit, std::clamp(stall, budget.flush, limit)});
  };
  if (!context_.directory)
    return hand_over_tables();
  request_then(context_.directory, budget.drain, prepare_leave{budget.drain, stall},
               hand_over_tables);
}

void gossiper_actor::take(stop_step step) {
  const auto budget = shutdown_budget_of(context_.cfg);
  is_autostart_ = is_autostart_ && step == stop_step::none;
  switch (step) {
    case stop_step::none:
    case stop_step::announce:
      return;
    case stop_step::hand_over:
      return hand_over(budget);
    case stop_step::leave:
      return have_done<leave_finished>(step, context_.membership, budget.leave, leave_cluster{});
    case stop_step::shut_down:
      return have_done(step, context_.membership, {}, shut_down_membership{});
    case stop_step::close:
      return have_done(step, context_.transport, {}, stop_transport{budget.flush});
    case stop_step::ended:
      return stopped();
  }
}

void gossiper_actor::done(stop_step step) {
  drive([step](node_core& node, time_point now) { node.done(step, now); });
}

void gossiper_actor::stopped() {
  unregister();
  if (has_ended(*caf::actor_cast<caf::abstract_actor*>(context_.membership))) // It has sent none.
    compat::send(this, context_.events, publish_events{{shutdown{}}});
  const auto failure = std::exchange(stop_error_, {});
  const auto result = failure ? tl::unexpected{from_caf(failure)} : expected<void>{};
  report_leave(result);
  if (auto answer = std::exchange(stopping_, std::nullopt)) { // none if the core has begun to stop
    if (result)
      fulfil(*answer);
    else
      answer->deliver(to_caf(result.error()));
  }
  continue_exit();
}

/// Most leaves have no caller that reads the result, such as the one at the end of `main`.
void gossiper_actor::report_leave(const expected<void>& result) {
  context_.supervision->set_leave_result(result);
  if (result)
    return;
  const auto code = result.error().code;
  const auto& text = result.error().text;
  compat::send(this, context_.events, publish_events{{shutdown_failed{{}, code, text}}});
  if (context_.cfg.log_file != "stderr")
    std::cerr << "caf_gossip: the leave has failed: " + text + '\n';
}

void gossiper_actor::on_exit_signal(const caf::error& reason) {
  if (!reason) // CAF ignores `normal` too.
    return;
  if (context_.supervision->is_stopped()) // The module ends, and has waited for the leave.
    return quit(reason);
  exit_reason_ = reason;
  continue_exit();
}

void gossiper_actor::continue_exit() {
  if (!exit_reason_ || !starting_.empty())
    return;
  if (const auto state = context_.state->status().state;
      state == gossiper_state::running || state == gossiper_state::stopping)
    return compat::tell(gossiper_actor_handle{this}, stop_gossip{});
  if (exit_reason_ == caf::exit_reason::user_shutdown)
    context_.supervision->release(id());
  quit(exit_reason_);
}

/// The registry neither overwrites an entry nor forgets it when its actor ends.
void gossiper_actor::unregister() {
  const auto name = compat::registry_key(context_.cfg.gossip_actor_name);
  if (system().registry().get(name) == caf::actor_cast<caf::strong_actor_ptr>(this))
    system().registry().erase(name);
}

} // namespace caf_gossip
