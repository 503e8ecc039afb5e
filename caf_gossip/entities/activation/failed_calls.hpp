/// Holds the errors of one shard's failed keyed requests until their receipts are looked up again.
///
/// Another host can commit a key after its first lookup. The handler may then run on a state that
/// has the key's effect, and fail because of that effect. A failed turn has no commit to notice it.
///
/// Invariant: `calls_` has one element for each output in `lane_`, in the same order.
#pragma once

#include <cassert>
#include <list>
#include <memory>
#include <string>
#include <utility>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/entities/keyed/receipt_table.hpp"
#include "caf_gossip/entities/turn/output_gate.hpp"

namespace caf_gossip::detail {

class failed_calls {
public:
  /// Takes `output` if it reports the rollback of a request that was looked up.
  [[nodiscard]] bool try_hold(output_gate& gate, receipt_table& receipts, shard_id shard,
                              const std::string& key, turn_output& output, time_point now) {
    if (!output.failure || output.failure->code != errc::entity_failed)
      return false;
    const auto call = output.receipt ? output.receipt->call : output.payload->call;
    if (!call || !call->needs_lookup)
      return false;
    output.payload->call.reset(); // The call ends before its caller can retry.
    receipts.look_up(key, call);
    calls_.push_back({key, call, std::move(*output.failure)});
    gate.hold(shard, lane_, ++last_position_, std::move(output.payload), now);
    return true;
  }

  /// Releases the errors whose lookup has ended or is due at `limit`. Unless the receipt is absent,
  /// the caller gets an error that it retries. Returns the next deadline.
  time_point release(output_gate& gate, receipt_table& receipts, shard_id shard, time_point limit) {
    using step = receipt_table::step;
    for (; !calls_.empty(); calls_.pop_front()) {
      auto& [key, call, failure] = calls_.front();
      const auto next = receipts.admit(key, call).next;
      if (next == step::wait && lane_.deadline() > limit)
        break;
      if (next == step::replay)
        failure = {errc::timeout, "the key has a receipt, but a turn has failed: " + failure.text,
                   failure_cause::conflict};
      else if (next != step::run)
        failure = {errc::timeout, "cannot read the receipt after a failed turn: " + failure.text,
                   failure_cause::store};
      gate.release(shard, lane_, lane_.first_position(), failure);
    }
    assert(calls_.empty() == lane_.empty());
    return lane_.deadline();
  }

private:
  struct failed_call {
    std::string key;
    std::shared_ptr<const keyed_call> call;
    error failure;
  };

  std::list<failed_call> calls_;
  output_gate::lane lane_;
  output_gate::position last_position_ = 0;
};

} // namespace caf_gossip::detail
