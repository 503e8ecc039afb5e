#include "simulator/entities/sagas/quota_rush.hpp"

#include <algorithm>

namespace caf_gossip::test {

namespace {

using namespace std::chrono_literals;

constexpr duration token_interval = 50ms;
constexpr duration bucket_fill_time = 1s;
constexpr duration asked_pause = 2s;
/// Another host reads a pause from the store.
constexpr duration pause_spread_time = 1s;

} // namespace

void quota_rush::handle(model_context& self, const model_message& message, const row_id& service) {
  if (message.kind == model_message::source::response)
    self.state += message.response ? '+' : '-';
  else
    for (std::size_t number = 0; number < calls; ++number)
      self.request_durable(service, label + std::to_string(number));
  self.deliver(message.promise, {std::string{}});
}

bool quota_rush::take_token() {
  const auto next = std::max(empty_at_, world_.now() - bucket_fill_time) + token_interval;
  if (next <= world_.now())
    empty_at_ = next;
  return next <= world_.now();
}

void quota_rush::attempt(const actor_environment& owner,
                         const std::function<void(detail::attempt_outcome)>& finish) {
  using kind = detail::attempt_outcome::kind;
  const auto left = paused_until_ - world_.now();
  if (left > 0s && (owner.number == paused_host_ || left < asked_pause - pause_spread_time))
    world_.report(world_.node(0), "a service has made an attempt during a pause");
  if (++running_ > concurrency)
    world_.report(world_.node(0), "a service has exceeded its concurrency");
  const auto rejection = asks_for_pauses ? kind::throttled : kind::failure;
  const auto result = take_token() ? kind::response : rejection;
  const bool is_slow = result == kind::response && world_.random().below(4) == 0;
  owner.wires.later(owner.number, is_slow ? 250ms : 1ms, [=, this, number = owner.number] {
    --running_;
    if (result == kind::throttled) {
      paused_host_ = number;
      paused_until_ = world_.now() + asked_pause;
    }
    finish({result, result == kind::response ? "" : "HTTP 429", asked_pause});
  });
}

} // namespace caf_gossip::test
