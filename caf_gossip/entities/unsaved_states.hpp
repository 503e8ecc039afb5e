/// Which states the store does not have yet, and when it gets them: many at a time, and one batch
/// after the other.
#pragma once

#include <algorithm>
#include <cstddef>
#include <map>
#include <set>
#include <string>

#include "caf_gossip/base/time.hpp"
#include "caf_gossip/entities/outcome.hpp"
#include "caf_gossip/entities/placement.hpp"
#include "caf_gossip/entities/slot.hpp"

namespace caf_gossip {

class unsaved_states {
public:
  using keys = std::map<slot_id, std::set<std::string>>;

  /// A batch takes no further slot when it has so many states, because loads wait behind it.
  static constexpr std::size_t batch_states = 4096;

  /// Both must live longer.
  unsaved_states(const entity_config& cfg, const placement& places) : cfg_(cfg), places_(places) {}

  void add(slot_id slot, const std::string& key, time_point now);
  [[nodiscard]] bool contains(slot_id slot, const std::string& key) const;
  /// The entities of a slot have ended. Returns false while this member has to save their states.
  [[nodiscard]] bool let_go(slot_id slot, time_point now);

  [[nodiscard]] time_point next_deadline() const {
    return !saving_.empty() ? never : std::min(awaited_since_, std::max(due_, rests_until_));
  }
  /// Returns the next batch, which may be empty.
  [[nodiscard]] entity_step::save take_due(time_point now);
  /// The store has answered. Returns what it has now. Loads that wait get as much time as it has
  /// taken.
  [[nodiscard]] keys saved(bool is_done, bool do_loads_wait, time_point now);

private:
  void take(keys::iterator which, entity_step::save& to);

  const entity_config& cfg_;
  const placement& places_;
  keys changed_;
  keys saving_;
  /// Where the next batch begins, so that each slot gets its turn.
  slot_id next_slot_ = 0;
  bool has_failed_ = false;
  time_point due_ = never;
  time_point begun_{};
  time_point rests_until_{};
  /// Slots that move as soon as they are saved. They have batches of their own.
  std::set<slot_id> awaited_;
  time_point awaited_since_ = never;
};

} // namespace caf_gossip
