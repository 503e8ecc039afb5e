/// What the core of one kind of entities is told at its beginning, and what it wants its shell to
/// do.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <variant>
#include <vector>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/base/member_ref.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/entities/slot.hpp"

namespace caf_gossip {

/// docs/entities.md explains those that users set.
struct entity_config {
  duration idle = std::chrono::minutes{2};
  duration wait = std::chrono::seconds{5};
  duration save_after = std::chrono::seconds{1};
  std::size_t copies = 0;
  bool has_store = false;
  std::size_t running_max = 100'000;
  std::size_t states_max = 10'000'000;
  /// Letters that wait at their origin, and as many at an owner, together with answers.
  std::size_t waiting_max = 100'000;
  /// Equal on all members, and at most `slot_count`.
  std::size_t slots = slot_count;
};

/// A message or an answer, as the shell has it.
class parcel {
public:
  virtual ~parcel() = default;
};

struct letter_head {
  /// The identity of the entity, as bytes.
  std::string key;
  /// The process that has sent it, and its number among all letters of this process.
  std::uint64_t origin = 0;
  std::uint64_t number = 0;
  /// Nanoseconds on the clock of that process. It does not wait there beyond them.
  std::int64_t deadline = 0;
  /// For the shell: another actor has passed it on.
  bool may_be_seen = false;
};

/// A message for an entity.
struct entity_letter {
  letter_head head;
  std::unique_ptr<parcel> what;
};

/// A process wants those of its letters back that still wait for these slots. The number comes back
/// behind them. Without slots it wants none, and the number only when no earlier letter waits.
struct letter_recall {
  std::uint64_t origin = 0;
  std::uint64_t number = 0;
  std::vector<slot_id> slots;
};

/// Stands for an entity from its start until it has ended, so that the shell needs no second table
/// of keys. Seats count from 0, and free ones are given out again.
using entity_seat = std::uint32_t;

namespace entity_step {

struct tell {
  member_ref from;
  member_ref to;
  slot_message what;
};

struct post {
  member_ref to;
  entity_letter what;
};

/// Must not overtake letters.
struct recall {
  member_ref from;
  letter_recall what;
};

/// No entity has got the letter, and none will.
struct refuse {
  entity_letter what;
  error why;
};

/// The state is empty for a new entity.
struct start {
  std::string key;
  std::string state;
  entity_seat seat = 0;
};

struct deliver {
  entity_letter what;
  entity_seat seat = 0;
};

/// The entity shall end when it has done its work, or without that. Call `ended` then.
struct end {
  std::string key;
  bool at_once = false;
  entity_seat seat = 0;
};

/// An answer has waited for copies. If it is not safe, the asker gets an error instead.
struct answer {
  std::unique_ptr<parcel> what;
  bool is_safe = false;
};

/// Call `loaded` then.
struct load {
  std::string key;
};

/// Empty states are removed from the store. Call `saved` then.
struct save {
  std::map<std::string, std::string> states;
};

/// These slots go on without their last states.
struct lost {
  std::vector<slot_id> slots;
  /// They have had two owners. Otherwise the members that had the states are gone.
  bool were_forked = false;
};

/// This side of a partition has to stop, or goes on.
struct side {
  bool may_run = false;
};

using any =
    std::variant<tell, post, recall, refuse, start, deliver, end, answer, load, save, lost, side>;

} // namespace entity_step

/// To be carried out in order.
using entity_outcome = std::vector<entity_step::any>;

} // namespace caf_gossip
