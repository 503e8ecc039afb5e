/// The entities of the slots that this member runs: when they start and end, and the letters and
/// answers that wait meanwhile.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <list>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/entities/census.hpp"
#include "caf_gossip/entities/outcome.hpp"
#include "caf_gossip/entities/placement.hpp"
#include "caf_gossip/entities/slot.hpp"
#include "caf_gossip/entities/unsaved_states.hpp"

namespace caf_gossip {

/// `entity_core` explains the inputs.
class entity_table {
public:
  /// The last recall of so many processes is remembered. One more lets all be forgotten.
  static constexpr std::size_t origins_max = 4096;

  /// All three must live longer.
  entity_table(const entity_config& cfg, placement& places, entity_outcome& out)
      : cfg_(cfg), places_(places), out_(out), slots_(cfg.slots), unsaved_(cfg, places) {}

  /// A letter waits here until its entity runs here, or its origin recalls it.
  void receive(entity_letter what, time_point now);
  [[nodiscard]] std::vector<entity_letter> give_back(const letter_recall& which);
  /// Does a letter of that origin with a lower number wait here?
  [[nodiscard]] bool keeps(const letter_recall& before) const;
  void refuse(entity_letter what, error why);

  void changed(const std::string& key, std::string state, time_point now);
  void answer(const std::string& key, std::unique_ptr<parcel> what, time_point now);
  void ended(const std::string& key, std::vector<entity_letter> unread, time_point now);
  [[nodiscard]] bool shall_load(const std::string& key, time_point now);
  void loaded(const std::string& key, expected<std::string> state, time_point now);
  void saved(bool is_done, time_point now);
  /// The placement has news of a slot.
  void follow(slot_id slot, time_point now);
  /// From then on entities get only a moment to end. `never` takes that back.
  void hurry_at(time_point when);

  void tick(time_point now);
  [[nodiscard]] time_point next_deadline() const;
  [[nodiscard]] std::size_t waiting() const { return count_.waiting; }
  void add_to(entity_census& result) const;

private:
  enum class phase : std::uint8_t { loading, running, ending, hurried };

  struct entity {
    std::string key;
    phase is = phase::loading;
    /// It began without a state in memory, and has told none since.
    bool is_new = false;
    entity_seat seat = 0;
    /// When it is idle, or has taken too long to end.
    time_point deadline{};
  };
  using entity_list = std::list<entity>;

  struct waiting_letter {
    time_point deadline{};
    entity_letter what;
  };

  struct waiting_answer {
    time_point deadline{};
    /// So many changes of the slot must be copied.
    std::uint64_t changes = 0;
    std::unique_ptr<parcel> what;
  };

  struct slot_data {
    std::unordered_map<std::string_view, entity_list::iterator> entities;
    std::list<waiting_letter> letters;
    std::list<waiting_answer> answers;
    /// It runs here, or its entities are ending.
    bool is_here = false;
    /// Its copies had everything when it ended here.
    bool was_copied = false;
    /// It stands in `crowded_`.
    bool is_crowded = false;
  };

  struct counters {
    std::size_t states = 0;
    std::size_t new_entities = 0;
    std::size_t waiting = 0;
    std::uint64_t refused = 0;
  };

  /// Delivers or refuses a letter. Returns false if it has to wait.
  bool pass_on(slot_id slot, entity_letter& what, time_point now);
  void pass_on_waiting(slot_id slot, time_point now);
  [[nodiscard]] time_point begin_to_wait(time_point now);
  void release_answers(slot_id slot, time_point now);
  void expire(time_point now);

  [[nodiscard]] entity_list& list_of(phase which);
  void enter(entity_list::iterator which, phase next, time_point deadline);
  [[nodiscard]] std::size_t size() const {
    return running_.size() + ending_.size() + others_.size();
  }
  [[nodiscard]] entity_seat take_seat();
  void make_room(slot_id slot, time_point now);
  void start(entity_list::iterator which, std::string state, time_point now);
  void end(entity_list::iterator which, bool at_once, time_point now);
  void remove(slot_id slot, const std::string& key, time_point now);
  void look_whether_ended(slot_id slot, time_point now);
  void set_state(slot_id slot, const std::string& key, std::optional<std::string> state);
  /// The memory need not keep what the store has.
  void forget_if_saved(slot_id slot, const std::string& key);

  const entity_config& cfg_;
  placement& places_;
  entity_outcome& out_;
  std::vector<slot_data> slots_;
  /// In the order of their deadlines. The others have none.
  entity_list running_;
  entity_list ending_;
  entity_list others_;
  std::vector<entity_seat> free_seats_;
  /// Slots with letters that wait until fewer entities run.
  std::deque<slot_id> crowded_;
  /// The numbers of the last recalls, by their origins.
  std::unordered_map<std::uint64_t, std::uint64_t> last_recalls_;
  unsaved_states unsaved_;
  counters count_;
  time_point next_expiry_ = never;
  time_point hurry_at_ = never;
};

} // namespace caf_gossip
