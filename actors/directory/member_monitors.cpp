#include "actors/directory/member_monitors.hpp"

#include <string>
#include <utility>

#include <caf/actor.hpp>
#include <caf/actor_cast.hpp>
#include <caf/send.hpp>

#include "actors/ending.hpp"
#include "actors/type_ids.hpp"

namespace caf_gossip {

namespace {

void tell(const caf::strong_actor_ptr& who, node_down what) {
  caf::anon_send(caf::actor_cast<caf::actor>(who), std::move(what));
}

} // namespace

expected<void> member_monitors::check(const caf::strong_actor_ptr& who) {
  if (!who)
    return fail(errc::invalid_argument, "there is no actor that could be told");
  const std::lock_guard guard{mutex_};
  std::erase_if(monitors_, [](const auto& item) { return has_ended(*item.second->get()); });
  if (monitors_.size() < monitors_max)
    return {};
  return fail(errc::limit_reached, "there are " + std::to_string(monitors_max)
                                       + " monitors of members; no more are allowed");
}

expected<void> member_monitors::monitor(const node_id& member, const caf::strong_actor_ptr& who) {
  if (auto allowed = check(who); !allowed)
    return allowed;
  const std::lock_guard guard{mutex_};
  if (!members_.contains(member)) {
    tell(who, {{member, 0, {}}, {}});
    return {};
  }
  monitors_.emplace(member, who);
  return {};
}

void member_monitors::member_came(const member_ref& who) {
  const std::lock_guard guard{mutex_};
  members_.insert_or_assign(who.id, who);
}

bool member_monitors::has_successor(const member_ref& who) const {
  const std::lock_guard guard{mutex_};
  const auto known = members_.find(who.id);
  return known != members_.end() && known->second.incarnation > who.incarnation;
}

void member_monitors::member_gone(const member_ref& who, const cause& why) {
  const std::lock_guard guard{mutex_};
  members_.erase(who.id);
  const auto [first, last] = monitors_.equal_range(who.id);
  for (auto i = first; i != last; ++i)
    tell(i->second, {who, why});
  monitors_.erase(first, last);
}

std::vector<member_ref> member_monitors::members() const {
  const std::lock_guard guard{mutex_};
  std::vector<member_ref> result;
  result.reserve(members_.size());
  for (const auto& [id, who] : members_)
    result.push_back(who);
  return result;
}

std::optional<member_ref> member_monitors::find(const node_id& who) const {
  const std::lock_guard guard{mutex_};
  const auto known = members_.find(who);
  return known == members_.end() ? std::nullopt : std::optional{known->second};
}

std::vector<caf::strong_actor_ptr> member_monitors::release() {
  std::vector<caf::strong_actor_ptr> result;
  const std::lock_guard guard{mutex_};
  for (auto& [member, who] : std::exchange(monitors_, {}))
    result.push_back(std::move(who));
  return result;
}

} // namespace caf_gossip
