#include "simulator/peer_world.hpp"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

#include "caf_gossip/base/random.hpp"
#include "caf_gossip/planes/peer_lifecycle.hpp"

namespace caf_gossip::test {

namespace {

/// A message is its index in `outcomes_`.
class peer_model {
public:
  explicit peer_model(std::uint64_t seed) : random_(seed) {}

  peer_totals run() {
    for (int step = 0; step < 400; ++step)
      take_step();
    while (attempts_ > 0)
      finish_attempt();
    while (lifecycle_.is_flushing())
      continue_flush();
    require(std::ranges::all_of(outcomes_, [](unsigned count) { return count == 1; }),
            "a message has no outcome, or two");
    return std::move(totals_);
  }

private:
  using entries = peer_lifecycle<std::size_t>::entries;

  bool one_in(std::uint64_t count) { return random_.below(count) == 0; }

  void take_step() {
    if (one_in(2))
      send();
    if (attempts_ > 0 && one_in(10))
      finish_attempt();
    if (one_in(60)) // The peer connects.
      open_connection();
    if (one_in(40))
      connect_if(lifecycle_.demand_connection());
    if (lifecycle_.is_flushing() && one_in(2))
      continue_flush();
    if (has_connection_ && one_in(30))
      break_connection();
    if (one_in(50))
      settle(lifecycle_.take_if([](std::size_t message) { return message % 3 == 0; }),
             totals_.requeued);
    if (one_in(600)) {
      is_draining_ = true;
      settle(lifecycle_.start_drain(), totals_.requeued);
    }
    if (one_in(2000)) {
      is_unusable_ = true;
      settle(lifecycle_.block(), totals_.rejected);
    }
    if (one_in(1200)) {
      is_unusable_ = true;
      drop_connection();
      settle(lifecycle_.close(), totals_.requeued);
    }
  }

  void send() {
    const outgoing_message traits{.is_request = one_in(2),
                                  .is_drain_request = one_in(30),
                                  .is_routed = one_in(4),
                                  .returns_to_peer = one_in(8),
                                  .has_target_exited = one_in(30)};
    const auto message = outcomes_.size();
    outcomes_.push_back(0);
    const auto decision = lifecycle_.decide(traits);
    const bool is_accepted =
        decision == send_decision::transmit || decision == send_decision::buffer;
    const bool is_new_work =
        !traits.is_drain_request
        && (traits.is_routed || (traits.is_request && !traits.returns_to_peer));
    require(is_accepted
                == !(is_unusable_ || traits.has_target_exited || (is_draining_ && is_new_work)),
            "a message is accepted or refused wrongly");
    if (decision == send_decision::buffer)
      connect_if(lifecycle_.buffer(message));
    else if (decision == send_decision::transmit)
      transmit(message);
    else
      settle({message}, decision == send_decision::requeue ? totals_.requeued : totals_.rejected);
  }

  void transmit(std::size_t message) {
    require(has_connection_ || is_draining_, "a message is transmitted without a connection");
    require(!has_connection_ || std::exchange(next_in_order_, message + 1) <= message,
            "a message has overtaken another one");
    settle({message}, has_connection_ ? totals_.transmitted : totals_.rejected);
  }

  void connect_if(bool must_connect) {
    require(!must_connect || !(is_draining_ || is_unusable_ || has_connection_),
            "a connection attempt is pointless");
    attempts_ += must_connect ? 1 : 0;
  }

  void finish_attempt() {
    --attempts_;
    if (!one_in(4))
      open_connection();
    else if (const auto messages = lifecycle_.on_connect_failed())
      settle(*messages, totals_.rejected);
  }

  void open_connection() {
    has_connection_ |= lifecycle_.on_connected() != connection_role::refused;
  }

  /// Other steps run between the two halves, as other threads do in the real driver.
  void continue_flush() {
    if (!batch_) {
      batch_ = lifecycle_.take_batch(3);
      return;
    }
    totals_.flushed += batch_->size();
    for (const auto message : *batch_)
      transmit(message);
    batch_.reset();
    (void)lifecycle_.finish_batch();
  }

  void break_connection() {
    drop_connection();
    const auto loss = lifecycle_.on_connection_lost();
    settle(loss.to_requeue, totals_.requeued);
    connect_if(loss.must_connect);
  }

  void drop_connection() {
    has_connection_ = false;
    settle(std::exchange(batch_, std::nullopt).value_or(entries{}), totals_.rejected);
  }

  void settle(const entries& messages, std::uint64_t& total) {
    total += messages.size();
    for (const auto message : messages)
      ++outcomes_.at(message);
  }

  void require(bool holds, const char* violation) {
    if (!holds)
      totals_.violations.emplace_back(violation);
  }

  random_source random_;
  peer_lifecycle<std::size_t> lifecycle_;
  peer_totals totals_;
  std::vector<unsigned> outcomes_;
  std::optional<entries> batch_;
  std::size_t next_in_order_ = 0;
  unsigned attempts_ = 0;
  bool has_connection_ = false;
  bool is_draining_ = false;
  /// Blocked or closed.
  bool is_unusable_ = false;
};

} // namespace

peer_totals run_peer(std::uint64_t seed) {
  return peer_model{seed}.run();
}

} // namespace caf_gossip::test
