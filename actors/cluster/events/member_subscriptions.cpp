#include "actors/cluster/events/member_subscriptions.hpp"

#include <utility>

#include <caf/actor_cast.hpp>

#include "actors/cluster/messages/type_ids.hpp"
#include "seam/sending.hpp"

namespace caf_gossip {

void member_subscriptions::add(const caf::strong_actor_ptr& subscriber, event_selection wanted,
                               bool sends_snapshot, const event_stamp& stamp) {
  if ((wanted.bits & types.bits) == 0)
    return;
  oldest_ = members_.oldest_by_role();
  auto& selected =
      subscribers_.try_emplace(subscriber->address(), event_selection{0}).first->second;
  const event_selection added{wanted.bits & types.bits & ~selected.bits};
  selected.bits |= added.bits;
  if (sends_snapshot && added.contains(event_type<labels_changed>))
    for (const auto& [id, member] : members_.present())
      if (auto labels = labels_of(member.rec); !labels.empty())
        compat::tell(subscriber, labels_changed{stamp, ref_of(member.rec), std::move(labels)});
  if (sends_snapshot && added.contains(event_type<oldest_changed>))
    for (const auto& [role, member] : oldest_)
      compat::tell(subscriber, oldest_changed{stamp, role, member});
}

template <class Event>
void member_subscriptions::send(const Event& event) const {
  for (const auto& [subscriber, selected] : subscribers_)
    if (selected.contains(event_type<Event>))
      compat::tell(caf::actor_cast<caf::actor>(subscriber), event);
}

void member_subscriptions::publish(const std::vector<member_view>& changed,
                                   const event_stamp& stamp) {
  for (const auto& member : changed)
    if (members_.apply(member) && !subscribers_.empty())
      send(labels_changed{stamp, ref_of(member.rec), labels_of(member.rec)});
  publish_oldest(stamp);
}

void member_subscriptions::clear_members(const event_stamp& stamp) {
  members_.clear();
  publish_oldest(stamp);
}

void member_subscriptions::publish_oldest(const event_stamp& stamp) {
  if (subscribers_.empty())
    return;
  auto before = std::exchange(oldest_, members_.oldest_by_role());
  for (const auto& [role, member] : oldest_)
    if (const auto previous = before.extract(role); !previous || previous.mapped() != member)
      send(oldest_changed{stamp, role, member});
  for (const auto& [role, member] : before)
    send(oldest_changed{stamp, role, std::nullopt});
}

void member_subscriptions::send_statuses(const caf::strong_actor_ptr& subscriber,
                                         const event_stamp& stamp) const {
  for (const auto& [id, member] : members_.present())
    compat::tell(subscriber, member_status_changed{stamp, ref_of(member.rec), std::nullopt,
                                                   member.rec.status, member.why});
}

} // namespace caf_gossip
