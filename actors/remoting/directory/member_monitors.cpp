#include "actors/remoting/directory/member_monitors.hpp"

#include <string>
#include <utility>

#include "actors/cluster/threads/ending.hpp"
#include "actors/remoting/messages/type_ids.hpp"
#include "seam/sending.hpp"

namespace caf_gossip {

expected<void> member_monitors::check(const caf::strong_actor_ptr& who) {
  if (!who)
    return fail(errc::invalid_argument, "the observer is a null handle; expected an actor");
  const std::lock_guard guard{mutex_};
  if (monitors_.size() >= monitors_max)
    std::erase_if(monitors_, [](const auto& item) { return has_ended(*item.second->get()); });
  if (monitors_.size() < monitors_max)
    return {};
  return fail(errc::limit_reached,
              "the limit of " + std::to_string(monitors_max) + " member monitors is reached");
}

expected<void> member_monitors::monitor(const node_id& member, const caf::strong_actor_ptr& who) {
  if (auto allowed = check(who); !allowed)
    return allowed;
  const std::lock_guard guard{mutex_};
  if (!runs_.member(member)) {
    compat::tell(who, node_down{{member, 0, {}}, {}});
    return {};
  }
  monitors_.emplace(member, who);
  return {};
}

void member_monitors::follow(const member_status_changed& what) {
  const std::lock_guard guard{mutex_};
  runs_.follow(what.member, what.to);
  if (runs_.member(what.member.id))
    return;
  const auto [first, last] = monitors_.equal_range(what.member.id);
  for (auto i = first; i != last; ++i)
    compat::tell(i->second, node_down{what.member, what.why});
  monitors_.erase(first, last);
}

std::vector<caf::strong_actor_ptr> member_monitors::release() {
  std::vector<caf::strong_actor_ptr> result;
  const std::lock_guard guard{mutex_};
  for (auto& [member, who] : std::exchange(monitors_, {}))
    result.push_back(std::move(who));
  return result;
}

} // namespace caf_gossip
