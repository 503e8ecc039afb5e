/// Derives the events of member_events.hpp, and the snapshot of statuses, from changed members.
#pragma once

#include <map>
#include <string>
#include <vector>

#include <caf/actor_control_block.hpp>

#include "caf_gossip/event_selection.hpp"
#include "caf_gossip/membership/member_roster.hpp"

namespace caf_gossip {

/// Part of the event stream, so its members are those of the events published so far.
///
/// Invariant: `oldest_` is current while there is a subscriber.
class member_subscriptions {
public:
  /// The types that this class publishes.
  static constexpr auto types = only<labels_changed, oldest_changed>();

  /// Adds those of `types` that `wanted` names, after their present values if `sends_snapshot`.
  void add(const caf::strong_actor_ptr& subscriber, event_selection wanted, bool sends_snapshot,
           const event_stamp& stamp);
  void remove(const caf::actor_addr& subscriber) { subscribers_.erase(subscriber); }

  void publish(const std::vector<member_view>& changed, const event_stamp& stamp);
  /// This node has stopped.
  void clear_members(const event_stamp& stamp);

  /// Sends a `member_status_changed` for each member.
  void send_statuses(const caf::strong_actor_ptr& subscriber, const event_stamp& stamp) const;

private:
  template <class Event>
  void send(const Event& event) const;
  void publish_oldest(const event_stamp& stamp);

  std::map<caf::actor_addr, event_selection> subscribers_;
  detail::member_roster members_;
  std::map<std::string, member_ref> oldest_;
};

} // namespace caf_gossip
