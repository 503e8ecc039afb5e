#include "actors/entities/inspection/snapshot_tracker.hpp"

#include "caf_gossip/base/text/printable.hpp"

namespace caf_gossip::detail {

std::optional<finding> snapshot_tracker::update(const std::optional<oldest_snapshot>& snapshot,
                                                const std::string& store_name, time_point now) {
  if (!snapshot)
    return std::nullopt;
  const auto next = snapshot->next_transaction;
  // A restore lowers the ids.
  if (next < noted_transaction_ || next - noted_transaction_ >= snapshot->age) {
    noted_transaction_ = next;
    noted_at_ = now;
  }
  if (snapshot->age < age_min || now - noted_at_ < duration_min)
    return std::nullopt;
  auto step = age_min;
  while (step <= snapshot->age / 10)
    step *= 10;
  return finding{"an old snapshot slows down writes to " + printable(store_name) + ": "
                     + printable(snapshot->holder) + " keeps the dead rows of at least "
                     + std::to_string(step) + " transactions",
                 "let a backup finish; otherwise end that transaction, or the long query on that "
                 "standby, or drop an unused slot"};
}

} // namespace caf_gossip::detail
