/// Many calls at once to a provider with a quota, and the checks that the service is a good client.
#pragma once

#include <chrono>
#include <cstddef>
#include <functional>
#include <string>

#include "caf_gossip/entities/call_attempt.hpp"
#include "simulator/entities/actor/model_actor.hpp"
#include "simulator/simulator.hpp"

namespace caf_gossip::test {

class quota_rush {
public:
  /// The message that starts the rush, and the beginning of each call's value.
  static constexpr const char* label = "rush";
  static constexpr std::size_t calls = 200;
  static constexpr std::size_t concurrency = 8;
  /// The quota admits all calls in 10 s.
  static constexpr std::chrono::seconds time_max{60};

  /// `world` must outlive this object.
  explicit quota_rush(simulator& world) : world_(world) {}

  /// The caller's handler. Its state gets one character for each response.
  static void handle(model_context& self, const model_message& message, const row_id& service);
  /// The provider: a token bucket. `finish` gets a response without content, or a rejection.
  void attempt(const actor_environment& owner,
               const std::function<void(detail::attempt_outcome)>& finish);

  /// A rejection is a "retry after", and no plain failure.
  bool asks_for_pauses = false;

private:
  [[nodiscard]] bool take_token();

  simulator& world_;
  /// When the bucket was empty.
  time_point empty_at_{};
  std::size_t running_ = 0;
  /// The last "retry after" that has reached a host.
  host paused_host_ = 0;
  time_point paused_until_{};
};

} // namespace caf_gossip::test
