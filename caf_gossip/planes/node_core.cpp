#include "caf_gossip/planes/node_core.hpp"

#include <algorithm>
#include <variant>

#include "caf_gossip/base/config/shutdown_budget.hpp"
#include "caf_gossip/base/gossip/hashing.hpp"

namespace caf_gossip {

node_core::node_core(const config& cfg, std::uint64_t seed, unix_clock clock,
                     const std::shared_ptr<node_signatures>& signatures)
    : membership_(cfg, seed, clock, signatures),
      state_(cfg, mix(seed, 0), clock, signatures),
      news_(cfg),
      draw_([seed, drawn = std::uint64_t{0}]() mutable { return mix(seed, ++drawn); }) {}

// -- start and stop -------------------------------------------------------------------------------

expected<void> node_core::start(const member_ref& self, std::vector<authority> seeds,
                                time_point now) {
  if (auto begun = begin_start(self.id, now); !begun)
    return begun;
  const auto entered = enter(become(self, std::move(seeds), now), now);
  finish_start(entered.has_value());
  return entered.map([&] { membership_.tick(now); });
}

expected<void> node_core::begin_start(const node_id& id, time_point now) {
  return informed_state(now).start(id, now).map([this] { is_starting_ = true; });
}

expected<start_membership> node_core::listen_at(const authority& bound, std::uint64_t incarnation,
                                                time_point now) {
  const auto& cfg = membership_.settings();
  auto address = parse_authority(cfg.advertise).value_or(bound);
  if (address.port == 0)
    address.port = bound.port;
  if (is_unspecified(address.host))
    return fail(errc::invalid_config,
                "bound to " + to_string(bound)
                    + ", which is not an address that other nodes can reach; set gossip.advertise");
  std::vector<authority> seeds;
  for (const auto& seed : cfg.seeds)
    if (auto parsed = parse_authority(seed))
      seeds.push_back(std::move(*parsed));
  return become({state_.self().id, incarnation, std::move(address)}, std::move(seeds), now);
}

start_membership node_core::become(const member_ref& self, std::vector<authority> seeds,
                                   time_point now) {
  informed_state(now).set_self(self, now);
  return {self, std::move(seeds), state_.is_client() ? node_mode::client : node_mode::member};
}

expected<void> node_core::enter(const start_membership& how, time_point now) {
  return how.mode == node_mode::client
             ? membership_.start_client(how.self, how.seeds, now, how.answers)
             : membership_.start_member(how.self, how.seeds, now, how.members, how.answers);
}

void node_core::finish_start(bool has_succeeded) {
  is_starting_ = false;
  if (!has_succeeded)
    state_.abandon_start();
  look_at_state();
}

expected<void> node_core::stop() {
  if (is_starting_)
    return fail(errc::invalid_state, "the gossiper is still starting");
  if (step_ != stop_step::none)
    return fail(errc::already_stopped, "the gossiper is stopping");
  return state_.require_running().map([&] {
    step_ = stop_step::hand_over;
    awaits_release_ = membership_.mode() == node_mode::member;
  });
}

bool node_core::may_await_peers() const {
  return !std::holds_alternative<life::isolated>(membership_.life());
}

void node_core::done(stop_step step, time_point now) {
  if (step != step_)
    return;
  switch (step) {
    case stop_step::none:
      break;
    case stop_step::hand_over:
      (void)informed_state(now).begin_stop(now);
      announced_until_ = std::max(announced_until_ == never ? now : announced_until_,
                                  now + shutdown_budget_of(membership_.settings()).announce);
      step_ = stop_step::announce;
      break;
    case stop_step::announce:
      announced_until_ = never;
      step_ = state_.is_client() ? stop_step::shut_down : stop_step::leave;
      break;
    case stop_step::leave:
      step_ = stop_step::shut_down;
      break;
    case stop_step::shut_down:
      step_ = stop_step::close;
      break;
    case stop_step::close:
      for (const auto& [correlation, request] : std::exchange(requests_, {}))
        informed_state(now).failed(request.token, {errc::send_failed, "the transport was stopped"},
                                   now);
      step_ = stop_step::ended;
      break;
    case stop_step::ended:
      (void)informed_state(now).finish_stop();
      step_ = stop_step::none;
      break;
  }
}

// -- between the planes ---------------------------------------------------------------------------

gossiper& node_core::informed_state(time_point now) {
  news_.tell(state_, now);
  return state_;
}

/// The membership goes by what was seen here, because it may not touch the store.
void node_core::look_at_state() {
  has_state_ =
      state_.state() == gossiper_state::running || state_.state() == gossiper_state::stopping;
  state_hash_ = state_.state_hash();
}

// -- network --------------------------------------------------------------------------------------

bool node_core::concerns_state(std::uint64_t correlation, planes which) const {
  return which == planes::both ? requests_.contains(correlation) : which == planes::state;
}

expected<void> node_core::receive(const membership_message& what, time_point now, planes which) {
  if (concerns_state(what.head.correlation, which)) {
    const auto wrong = fail(errc::invalid_argument,
                            to_string(what.head.sender) + " sent an unexpected response type");
    end_request(what.head, wrong, now);
    return wrong;
  }
  if (has_state_ && news_.heard(what.head, what.payload, state_hash_))
    has_urgent_news_ = true;
  return membership_.receive(what, now);
}

void node_core::receive(const envelope& head, const state_payload& what, time_point now,
                        planes which) {
  static_assert(std::variant_size_v<state_payload> == 2, "pass the new message to the gossiper");
  if (which == planes::membership)
    return membership_.ignored(errc::disabled);
  if (const auto* response = std::get_if<gossip_response>(&what))
    end_request(head, response, now);
  else if (head.correlation == 0)
    informed_state(now).receive_broadcast(head, std::get<gossip_request>(what), now);
  else
    answer(head, std::get<gossip_request>(what), now);
}

void node_core::answer(const envelope& head, const gossip_request& what, time_point now) {
  auto response = informed_state(now).receive(head, what, now);
  if (state_.self().id.empty())
    return;
  envelope back;
  back.cluster = membership_.settings().cluster_name;
  back.sender = state_.self();
  back.receiver_incarnation = head.sender.incarnation;
  back.correlation = head.correlation;
  back.state_hash = state_.state_hash();
  answers_.push_back({head.sender.address, head.sender.id, std::move(back), std::move(response),
                      channel::same_stream, false});
}

/// Only the member that was asked may answer.
void node_core::end_request(const envelope& head, expected<const gossip_response*> response,
                            time_point now) {
  auto& state = informed_state(now);
  const auto request = requests_.extract(head.correlation);
  if (request.empty()) // the gossiper counts it
    return state.failed(0, {errc::invalid_argument, "no matching request"}, now);
  const auto& [token, asked] = request.mapped();
  if (response && (head.sender.id != asked.id || head.sender.incarnation != asked.incarnation))
    response = fail(errc::stale_incarnation, to_string(asked) + " was addressed, but "
                                                 + to_string(head.sender) + " responded");
  if (!response)
    return state.failed(token, response.error(), now);
  state.heard(head.sender, head.state_hash, now);
  state.answered(token, **response, now);
}

void node_core::rejected(const envelope& head, const error& why, time_point now, planes which) {
  if (concerns_state(head.correlation, which))
    end_request(head, fail(why.code == errc::none ? errc::send_failed : why.code, why.text), now);
  else
    membership_.rejected(head.correlation, head.sender.address, {why.code, why.text, 0, {}}, now);
}

void node_core::delivery_failed(std::uint64_t correlation, const authority& target,
                                const error& why, time_point now, planes which) {
  if (!concerns_state(correlation, which))
    return membership_.delivery_failed(correlation, target, why, now);
  // The next rounds bring what a broadcast has carried, and who gets no answer has a timeout.
  if (const auto request = requests_.extract(correlation))
    informed_state(now).failed(request.mapped().token, why, now);
}

// -- time and effects -----------------------------------------------------------------------------

void node_core::tick(time_point now, planes which) {
  if (which != planes::membership) {
    is_round_due_ = is_round_due_ || state_.is_round_due(now);
    informed_state(now).tick(now);
  }
  if (which != planes::state) {
    if (std::exchange(is_round_due_, false))
      membership_.disseminate(now);
    membership_.tick(now);
  }
}

time_point node_core::next_deadline(planes which) const {
  return std::min(which == planes::state ? never : membership_.next_deadline(),
                  which == planes::membership || is_starting_
                      ? never
                      : std::min(state_.next_deadline(),
                                 step_ == stop_step::announce ? announced_until_ : never));
}

node_outcome node_core::take_outcome(time_point now, planes which) {
  node_outcome result;
  if (which != planes::state) {
    if (step_ == stop_step::hand_over || step_ == stop_step::announce)
      membership_.begin_departure(now);
    result.membership = membership_.take_outcome();
    const bool is_stopped = membership_.mode() == node_mode::stopped;
    const bool is_urgent =
        (has_state_ || is_stopped) && news_.step(membership_, result.membership, now);
    result.wakes_other_plane = std::exchange(has_urgent_news_, false) || is_urgent;
    const bool awaited_release = std::exchange(awaits_release_, membership_.awaits_release());
    result.wakes_other_plane |= awaited_release && !awaits_release_;
  }
  if (which != planes::membership) {
    if (result.wakes_other_plane)
      news_.tell(state_, now);
    if (!result.membership.replies.empty())
      done(stop_step::leave, now);
    take_state_outcome(result, now);
  }
  if (which == planes::both)
    result.wakes_other_plane = false;
  for (auto& out : result.membership.outbounds)
    out.head.state_hash = state_hash_;
  return result;
}

void node_core::take_state_outcome(node_outcome& result, time_point now) {
  if (!is_starting_ && news_.take_defeat())
    (void)stop();
  auto taken = state_.take_outcome();
  auto& all = result.state_outbounds = std::exchange(answers_, {});
  for (auto& [target, token, head, what] : taken.requests) {
    head.correlation = draw_() | 1U; // 0 = wants no answer
    requests_.emplace(head.correlation, open_request{token, target});
    all.push_back({std::move(target.address), std::move(target.id), std::move(head),
                   std::move(what), channel::stream, true});
  }
  for (auto& [target, head, what] : taken.broadcasts)
    all.push_back({std::move(target.address), std::move(target.id), std::move(head),
                   std::move(what), channel::datagram, false});
  result.state_events = std::move(taken.events);
  // The membership has to learn of a stop before the leave.
  const bool begins_stop = told_step_ == stop_step::none && step_ != stop_step::none;
  result.wakes_other_plane = taken.rounds > 0 || (begins_stop && awaits_release_);
  // The release of a seat can wait for the detection of a failure, so it gets the unused drain
  // time.
  if (begins_stop || (step_ == stop_step::announce && !awaits_release_)) {
    const auto budget = shutdown_budget_of(membership_.settings());
    announced_until_ = begins_stop ? now + budget.drain + budget.announce
                                   : std::min(announced_until_, now + budget.announce);
  }
  // When nobody owes an answer any more, the peers know that this node leaves.
  if ((state_.is_idle() && !awaits_release_) || now >= announced_until_)
    done(stop_step::announce, now);
  if (std::exchange(told_step_, step_) != step_)
    result.stopping = step_;
  done(stop_step::ended, now); // only now, because the state forgets its events too
  look_at_state();
}

} // namespace caf_gossip
