#include "simulator/entities/effects/model_callers.hpp"

#include <algorithm>
#include <utility>

#include "caf_gossip/base/failure_cause.hpp"

namespace caf_gossip::test {

void model_callers::start(host origin, model_call call) {
  const detail::retry_schedule schedule{world_.now() + call.retry_for};
  start_attempt(
      calls_.emplace_back(caller{std::move(call), origin, world_.node(origin).run, schedule}));
}

bool model_callers::is_open(const caller& call) const {
  const auto& node = world_.node(call.origin);
  return !call.has_ended && node.is_alive() && node.run == call.run;
}

bool model_callers::is_idle() const {
  return std::ranges::none_of(calls_, [this](const caller& call) { return is_open(call); });
}

bool model_callers::awaits(host number) const {
  return std::ranges::any_of(in_flight_, [&](const auto& item) { return item.second == number; });
}

void model_callers::start_attempt(caller& call) {
  if (!is_open(call))
    return;
  const auto attempt = attempts_.size();
  attempts_.push_back(&call);
  in_flight_[attempt] = call.origin;
  world_.at(std::max(world_.now(), call.schedule.attempt_deadline(world_.now())), [=, this] {
    fail_attempt(attempt, detail::attempt_failure::transient, {fail(errc::timeout, "no response")});
  });
  if (call.key)
    call.key->needs_lookup |= call.schedule.is_in_doubt();
  send(attempt, call);
}

bool model_callers::route(std::size_t attempt, host from, host to) {
  if (from != to && !wires_.reaches(from, to)) {
    attempts_[attempt]->coordinator.note_unreachable();
    fail_attempt(attempt, detail::attempt_failure::transient,
                 model_response::rejection({errc::unreachable, "no connection"}));
    return false;
  }
  if (in_flight_.contains(attempt))
    in_flight_[attempt] = to;
  return true;
}

void model_callers::disconnected(host first, host second) {
  for (auto next = in_flight_.begin(); next != in_flight_.end();)
    if (const auto [attempt, target] = *next++;
        std::minmax(attempts_[attempt]->origin, target) == std::minmax(first, second)) {
      attempts_[attempt]->coordinator.note_unreachable();
      fail_attempt(attempt, detail::attempt_failure::disconnect,
                   {fail(errc::network_error, "the connection has closed")});
    }
}

void model_callers::respond(host from, std::size_t attempt, const model_response& response) {
  wires_.send(from, attempts_[attempt]->origin, [=, this] {
    auto& call = *attempts_[attempt];
    if (response.value && on_value)
      on_value(call, *response.value);
    if (response.value || response.is_final) {
      in_flight_.erase(attempt);
      end(call, {response.value, response.was_delivered || call.schedule.is_in_doubt()},
          detail::call_end::responded);
    } else if (in_flight_.contains(attempt)) {
      call.coordinator.note_error(response.value.error());
      fail_attempt(attempt, detail::classify_failure(response.value.error()), response);
    }
  });
}

void model_callers::fail_attempt(std::size_t attempt, detail::attempt_failure kind,
                                 const model_response& response) {
  using enum detail::attempt_failure;
  auto& call = *attempts_[attempt];
  if (in_flight_.erase(attempt) == 0 || !is_open(call))
    return;
  const auto next =
      call.schedule.failed(kind, response.was_delivered, world_.now(), world_.random().fraction());
  if (next != never && call.key) {
    ++retries;
    wires_.later(call.origin, next - world_.now(), [this, &call] { start_attempt(call); });
  } else if (call.schedule.is_in_doubt()) {
    const auto reason = detail::unknown_outcome(errc::timeout, response.value.error().text);
    end(call, {tl::unexpected<error>{reason}}, detail::call_end::unknown);
  } else {
    end(call, response,
        detail::classify_end(response.value.error(), kind != permanent && kind != overload));
  }
}

void model_callers::end(caller& call, const model_response& response, detail::call_end outcome) {
  if (is_open(call) && call.on_end)
    wires_.later(call.origin, {}, [=, &call] { call.on_end(response, outcome); });
  call.has_ended = true;
}

} // namespace caf_gossip::test
