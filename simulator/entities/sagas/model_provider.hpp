/// A payment provider with idempotency keys. It is slow, fails, and loses requests and responses.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <set>
#include <string>

#include "simulator/entities/sagas/saga_history.hpp"

namespace caf_gossip::test {

class model_provider {
public:
  /// What callers allow for one attempt. A slow call takes up to three times as long.
  static constexpr std::chrono::milliseconds timeout{300};

  /// Both must outlive this object.
  model_provider(simulator& world, saga_history& history) : world_(world), history_(history) {}

  /// `respond` runs at most once, and only while the caller's process lives. The call takes effect
  /// even if that process exits. After an error it may have taken effect too.
  void call(const actor_environment& caller, const std::string& key, const std::string& label,
            const std::function<void(const model_response&)>& respond) {
    history_.check_call(history_.job_of(label));
    ++attempts;
    const auto fate = world_.now() < down_until ? world_.random().below(2)
                      : has_faults              ? world_.random().below(16)
                                                : 15;
    const bool is_executed = fate > 1;
    const bool is_silent = fate == 0 || fate == 2;
    const bool fails = fate == 1 || fate == 3;
    const auto latency = (fate == 4 || fate == 5 ? 3 * timeout : timeout / 10)
                         * (1 + static_cast<int>(world_.random().below(30))) / 30;
    const auto& job = history_.job_of(label);
    const auto step = saga_history::step_of(label);
    if (is_executed && step != job.refused_step)
      world_.at(world_.now() + latency / 2, [this, key, entry = job.entry(step)] {
        if (keys_.insert(key).second)
          history_.provider_journal += entry;
      });
    const auto response =
        fails ? model_response{fail(errc::network_error, "the provider is down"), is_executed}
              : model_response{encode_model_value(job.response_to(step))};
    if (!is_silent)
      caller.wires.later(caller.number, latency, [=] { respond(response); });
  }

  bool has_faults = true;
  time_point down_until{};
  std::uint64_t attempts = 0;

private:
  simulator& world_;
  saga_history& history_;
  std::set<std::string> keys_;
};

} // namespace caf_gossip::test
