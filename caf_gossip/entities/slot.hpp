/// The entities of one kind fall into slots by their keys. A slot is on one member, and moves as a
/// whole.
#pragma once

#include <bitset>
#include <compare>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "caf_gossip/base/gossip/hashing.hpp"

namespace caf_gossip {

/// Equal on all members. With 100 members the fullest one has about 40 % more than the mean.
inline constexpr std::size_t slot_count = 4096;

using slot_id = std::uint16_t;
using slot_set = std::bitset<slot_count>;

/// Calls `call` for those that are in the set now; it may change the set.
template <class F>
void for_each_slot(slot_set which, const F& call) {
  for (std::size_t slot = 0, left = which.count(); left > 0; ++slot)
    if (which[slot]) {
      --left;
      call(static_cast<slot_id>(slot));
    }
}

[[nodiscard]] inline std::vector<slot_id> slots_in(const slot_set& which) {
  std::vector<slot_id> result;
  for_each_slot(which, [&](slot_id slot) { result.push_back(slot); });
  return result;
}

/// Returns the slot of an entity. `key` is its identity as bytes.
[[nodiscard]] inline slot_id slot_of(std::string_view key, std::size_t slots) {
  return static_cast<slot_id>(hash_bytes(key.data(), key.size()) % slots);
}

/// How new the states of a slot are.
struct slot_version {
  /// Each owner has a higher one than those before. It ends with a hash of the owner, so that two
  /// owners never have the same. 0 = there has been none.
  std::uint64_t epoch = 0;
  /// Changes in this epoch.
  std::uint64_t changes = 0;

  friend auto operator<=>(const slot_version&, const slot_version&) = default;
};

struct entity_state {
  /// That of its slot when it changed last.
  slot_version version;
  std::string bytes;

  friend bool operator==(const entity_state&, const entity_state&) = default;
};

/// By the keys of their entities.
using entity_states = std::map<std::string, entity_state>;

struct slot_states {
  slot_id slot = 0;
  slot_version version;
  /// What the owner of this epoch began with.
  slot_version base;
  entity_states states;

  friend bool operator==(const slot_states&, const slot_states&) = default;
};

// -- messages between members ---------------------------------------------------------------------

struct claimed_slot {
  slot_id slot = 0;
  /// Comes back with the answer.
  std::uint32_t claim = 0;
  /// The states that the sender has. Of an owner: what its copies have, and no former one.
  slot_version has;
  /// Not 0: the sender owns the slot since this earlier claim, and its copies are complete.
  std::uint32_t won_by = 0;
  /// Of an owner: what it began with.
  slot_version base;
  /// Of an owner: the receiver keeps a copy. Otherwise it forgets what it has.
  bool is_copied = false;

  friend bool operator==(const claimed_slot&, const claimed_slot&) = default;
};

/// A member wants to run the entities of these slots, or to go on. It asks all that it knows.
struct slot_claim {
  std::vector<claimed_slot> slots;
  /// Hashes of the members that it knows, itself included.
  std::vector<std::uint64_t> members;

  friend bool operator==(const slot_claim&, const slot_claim&) = default;
};

struct granted_slot {
  slot_id slot = 0;
  std::uint32_t claim = 0;
  /// The newest one that the sender had heard of before it got the claim.
  slot_version newest;
  /// The sender has states that the owner did not begin with. A new claim fetches them.
  bool has_remains = false;

  friend bool operator==(const granted_slot&, const granted_slot&) = default;
};

/// The sender does not run the entities of these slots, and will ask before it does.
struct slot_grant {
  std::vector<granted_slot> slots;
  /// What it has of them, if that is newer than what the claimant has.
  std::vector<slot_states> contents;
  /// States from a time in which a slot had two owners.
  std::map<slot_id, entity_states> remains;

  friend bool operator==(const slot_grant&, const slot_grant&) = default;
};

/// Whole slots, from their owner to a member that shall keep copies.
struct slot_contents {
  std::uint32_t number = 0;
  std::vector<slot_states> slots;

  friend bool operator==(const slot_contents&, const slot_contents&) = default;
};

/// An entity has a new state, or none any more. Goes to those who keep copies.
struct slot_change {
  slot_id slot = 0;
  slot_version version;
  std::string key;
  std::optional<std::string> state;

  friend bool operator==(const slot_change&, const slot_change&) = default;
};

struct copied_slot {
  slot_id slot = 0;
  slot_version version;

  friend bool operator==(const copied_slot&, const copied_slot&) = default;
};

/// What the sender has now of slots whose contents or changes it got.
struct slots_copied {
  /// That of the contents; 0 for a change.
  std::uint32_t number = 0;
  std::vector<copied_slot> slots;

  friend bool operator==(const slots_copied&, const slots_copied&) = default;
};

/// Comes back at once. Messages keep their order, so it shows that earlier ones are not on their
/// way any more. Only then are they repeated: a slow member never gets more work for being slow.
struct slot_echo {
  std::uint32_t number = 0;
  bool is_answer = false;

  friend bool operator==(const slot_echo&, const slot_echo&) = default;
};

using slot_message =
    std::variant<slot_claim, slot_grant, slot_contents, slot_change, slots_copied, slot_echo>;

} // namespace caf_gossip
