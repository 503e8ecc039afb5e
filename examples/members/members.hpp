/// A cluster member that shares a greeting, and reports the topology and the others' greetings.
#pragma once

#include <chrono>
#include <functional>
#include <stdexcept>
#include <string>

#include <caf/event_based_actor.hpp>
#include <caf/scoped_actor.hpp>
#include <caf_gossip/cluster_main.hpp>
#include <caf_gossip/messages.hpp>

CAF_BEGIN_TYPE_ID_BLOCK(members, first_custom_type_id)
CAF_ADD_TYPE_ID(members, (caf_gossip::state_changed<std::string>))
CAF_END_TYPE_ID_BLOCK(members)

namespace members {

/// Receives one line of text for each change, on a thread of CAF's scheduler.
using reporter = std::function<void(const std::string&)>;

inline caf::behavior make_observer(caf::event_based_actor* self, const reporter& report) {
  return {
      [report](const caf_gossip::topology_updated& event) {
        for (const auto& member : event.update.left)
          report(member.id + " left");
        for (const auto& member : event.update.dead)
          report(member.id + " is dead");
        std::string line = "members:";
        for (const auto& member : event.update.members)
          line += ' ' + member.id;
        report(line);
      },
      [report](const caf_gossip::state_changed<std::string>& change) {
        // A member's values are removed when the member leaves or dies.
        report(change.member_id + (change.value ? " says " + *change.value : " has no greeting"));
      },
      [self](const caf_gossip::shutdown&) { self->quit(); },
  };
}

/// Starts the node, which then joins its seeds in the background. Blocks, and throws on failure.
inline void start(caf::actor_system& sys, const std::string& greeting, const reporter& report) {
  using caf_gossip::or_throw;
  using caf_gossip::start_with;
  const auto throw_error = [](const caf::error& reason) {
    throw std::runtime_error{caf_gossip::from_caf(reason).text};
  };

  // The module registers the gossiper under the name "gossip".
  const auto gossiper = sys.spawn<caf_gossip::gossiper_handle>("gossip", caf::make_message());
  if (!gossiper)
    throw_error(gossiper.error());
  const caf::scoped_actor self{sys};
  caf_gossip::compat::mail(self, caf_gossip::start_gossip{})
      .request(*gossiper, std::chrono::minutes{1})
      .receive([] {}, throw_error);

  // A snapshot comes before the first live event, so the observer misses nothing.
  auto node = caf_gossip::member_access::of(sys);
  const auto observer = sys.spawn(make_observer, report);
  node.subscribe<caf_gossip::topology_updated>(observer, start_with::snapshot);
  or_throw(node.subscribe_state<std::string>(observer, "greeting", start_with::snapshot));
  or_throw(node.set("greeting", greeting));
}

} // namespace members
