/// The calls of all simulated hosts, with the production rules for retries.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "caf_gossip/entities/keyed/retry_schedule.hpp"
#include "caf_gossip/entities/transactions/coordinator_choice.hpp"
#include "simulator/connections.hpp"
#include "simulator/entities/actor/model_messages.hpp"

namespace caf_gossip::test {

class model_callers {
public:
  struct caller : model_call {
    host origin = 0;
    /// The incarnation of that host.
    std::uint64_t run = 0;
    detail::retry_schedule schedule;
    detail::coordinator_choice coordinator{};
    bool has_ended = false;
  };

  /// Both must outlive this object.
  model_callers(simulator& world, connections& wires) : world_(world), wires_(wires) {}

  void start(host origin, model_call call);
  /// Returns false, and fails the attempt, if there is no connection.
  [[nodiscard]] bool route(std::size_t attempt, host from, host to);
  void respond(host from, std::size_t attempt, const model_response& response);
  void disconnected(host first, host second);
  /// Was an attempt without a result last sent to this host?
  [[nodiscard]] bool awaits(host number) const;
  [[nodiscard]] bool is_idle() const;

  /// Sends one attempt.
  std::function<void(std::size_t attempt, caller&)> send;
  /// Sees the value of each attempt, also after its call has ended.
  std::function<void(const model_call&, const std::string&)> on_value;
  std::uint64_t retries = 0;

private:
  [[nodiscard]] bool is_open(const caller& call) const;
  void start_attempt(caller& call);
  void fail_attempt(std::size_t attempt, detail::attempt_failure kind,
                    const model_response& response);
  void end(caller& call, const model_response& response, detail::call_end outcome);

  simulator& world_;
  connections& wires_;
  std::deque<caller> calls_;
  std::vector<caller*> attempts_;
  /// The attempts without a result, and the host that each was last sent to.
  std::map<std::size_t, host> in_flight_;
};

} // namespace caf_gossip::test
