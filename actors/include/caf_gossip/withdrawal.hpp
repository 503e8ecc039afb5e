/// Lets an entity withdraw its open call to a service. Docs: guide/services.md.
#pragma once

#include <cstdint>
#include <string>

#include <caf/fwd.hpp>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/detail/fields.hpp"

namespace caf_gossip {

class service_call;

/// Returns the call that the present turn has just made with `request_durable`. Rolls the turn back
/// if its last durable request is no call to a service, or if it has made none.
[[nodiscard]] service_call last_service_call(caf::scheduled_actor* self);

/// Stops the retries of `call` if the present turn commits, and empties `call`. The caller still
/// gets exactly one outcome: the response if an attempt wins, or else `refused`. Its code is
/// `errc::withdrawn` if no attempt has begun, and `errc::outcome_unknown` if an attempt may have
/// taken effect, or may still do so. An attempt that has returned `retry_after` also gives
/// `outcome_unknown`. Once the service's host has read the withdrawal, it begins no attempt, and
/// waits for a running attempt until its `timeout`.
///
/// If `call` is empty or known to have its outcome, the result is `invalid_state`, and the turn
/// continues. Any other error rolls the turn back: invalid_argument with a store of the program.
expected<void> withdraw(caf::scheduled_actor* self, service_call& call);

/// Names a call of one entity. Keep it in that entity's state or in a `stored_map`.
class service_call {
public:
  friend bool operator==(const service_call&, const service_call&) = default;

  template <class Inspector>
  friend detail::inspect_result<Inspector> inspect(Inspector& f, service_call& call) {
    return inspect_fields(f, "service_call", "service, number", call.service_, call.number_);
  }

private:
  friend service_call last_service_call(caf::scheduled_actor* self);
  friend expected<void> withdraw(caf::scheduled_actor* self, service_call& call);

  std::string service_;
  std::uint64_t number_ = 0;
};

} // namespace caf_gossip
