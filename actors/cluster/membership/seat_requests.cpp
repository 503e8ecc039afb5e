#include "actors/cluster/membership/seat_requests.hpp"

#include <caf/actor_cast.hpp>

#include "seam/sending.hpp"

namespace caf_gossip {

seat_requests::seat_requests(const membership_actor_handle& membership)
    : membership_(caf::actor_cast<caf::weak_actor_ptr>(membership)) {}

void seat_requests::wish(const std::string& table, std::optional<detail::table_wish> wish) const {
  post([table, wish = std::move(wish)](membership_coordinator& core, time_point now) {
    core.wish_table(table, wish, now);
  });
}

void seat_requests::wish(const std::string& type, std::optional<detail::type_wish> wish) const {
  post([type, wish](membership_coordinator& core, time_point now) {
    core.wish_type(type, wish, now);
  });
}

void seat_requests::want_lease(const std::string& singleton, bool is_wanted) const {
  post([singleton, is_wanted](membership_coordinator& core, time_point now) {
    core.want_lease(singleton, is_wanted, now);
  });
}

/// The actor runs the call itself, so the pointer is valid then.
void seat_requests::post(std::function<void(membership_coordinator&, time_point)> input) const {
  const auto receiver = membership_.lock();
  if (!receiver)
    return;
  auto* actor = static_cast<membership_coordinator_actor*>(receiver->get());
  compat::tell(caf::actor_cast<membership_actor_handle>(receiver),
               directory_call{[actor, input = std::move(input)] { actor->drive_after(input); }});
}

} // namespace caf_gossip
