/// Which events a subscriber gets.
#pragma once

#include <cstddef>
#include <cstdint>
#include <type_traits>
#include <variant>

#include "caf_gossip/detail/fields.hpp"
#include "caf_gossip/membership/event.hpp"
#include "caf_gossip/membership/member_events.hpp"
#include "caf_gossip/state/event.hpp"

namespace caf_gossip {

/// A set of types of events; at first all but those of member_events.hpp.
struct event_selection {
  /// One bit for each type, in the order of `membership_event` and then of `state_event`.
  std::uint64_t bits = ~std::uint64_t{0};

  [[nodiscard]] bool is_everything() const { return ~bits == 0; }
  /// False for "all" and "all except", which have the last bit.
  [[nodiscard]] bool names_types() const { return !contains(63); }
  [[nodiscard]] bool contains(std::size_t type) const { return ((bits >> type) & 1U) != 0; }

  friend bool operator==(const event_selection&, const event_selection&) = default;
};

/// Returns the place of a type in a variant, or the number of its types.
template <class Event, class... Events>
[[nodiscard]] constexpr std::size_t place_of(const std::variant<Events...>*) {
  std::size_t result = 0;
  (void)((std::is_same_v<Event, Events> || (++result, false)) || ...);
  return result;
}

/// The number of a type of events in an `event_selection`.
template <class Event>
inline constexpr std::size_t event_type = [] {
  constexpr auto first = std::variant_size_v<membership_event>;
  constexpr auto in_membership = place_of<Event>(static_cast<const membership_event*>(nullptr));
  constexpr auto in_state = place_of<Event>(static_cast<const state_event*>(nullptr));
  static_assert(in_membership < first || in_state < std::variant_size_v<state_event>,
                "this is no event of membership/event.hpp or state/event.hpp");
  static_assert(!std::is_same_v<Event, gossip_update>, "subscribe_state brings updates of state");
  return in_membership < first ? in_membership : first + in_state;
}();

/// These two count only in a selection that `names_types`.
template <>
inline constexpr std::size_t event_type<labels_changed> = 61;
template <>
inline constexpr std::size_t event_type<oldest_changed> = 62;

/// Returns the selection of these types.
template <class... Events>
[[nodiscard]] constexpr event_selection only() {
  return {((std::uint64_t{1} << event_type<Events>) | ...)};
}

static_assert(std::variant_size_v<membership_event> + std::variant_size_v<state_event> <= 61);

CAF_GOSSIP_FIELDS(event_selection, bits)

} // namespace caf_gossip
