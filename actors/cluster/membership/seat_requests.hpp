/// How tables, entity types and singletons tell the membership what they need of the voter set.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <utility>

#include <caf/actor_control_block.hpp>

#include "actors/cluster/membership/membership_coordinator_actor.hpp"

namespace caf_gossip {

/// Keeps the membership actor's address only, so it does not keep that actor alive. Any thread may
/// call it.
class seat_requests {
public:
  explicit seat_requests(const membership_actor_handle& membership);

  /// As in `membership_coordinator`.
  void wish(const std::string& table, std::optional<detail::table_wish> wish) const;
  void wish(const std::string& type, std::optional<detail::type_wish> wish) const;
  void want_lease(const std::string& singleton, bool is_wanted) const;

private:
  void post(std::function<void(membership_coordinator&, time_point)> input) const;

  caf::weak_actor_ptr membership_;
};

/// Sends a wish when it has changed, and again for each incarnation.
template <class Wish>
class standing_wish {
public:
  void update(const seat_requests& requests, const std::string& name,
              const std::optional<Wish>& wish, std::uint64_t incarnation) {
    const bool is_forgotten = std::exchange(incarnation_, incarnation) != incarnation && wish;
    if (wish != sent_ || is_forgotten)
      requests.wish(name, sent_ = wish);
  }

private:
  std::optional<Wish> sent_;
  std::uint64_t incarnation_ = 0;
};

} // namespace caf_gossip
