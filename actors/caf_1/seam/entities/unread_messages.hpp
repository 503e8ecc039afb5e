/// Reads a mailbox of CAF 1.x without changing it.
#pragma once

#include <utility>
#include <vector>

#include <caf/scheduled_actor.hpp>

namespace caf_gossip::compat {

/// Visits the messages that an actor has neither handled nor skipped. No other thread runs it.
template <class Visitor>
void for_each_unread(caf::scheduled_actor& self, const Visitor& visit) {
  auto& mailbox = self.mailbox();
  if (mailbox.closed() || mailbox.blocked())
    return;
  std::vector<caf::mailbox_element_ptr> unread;
  while (auto element = mailbox.pop_front())
    visit(*unread.emplace_back(std::move(element)));
  for (; !unread.empty(); unread.pop_back())
    mailbox.push_front(std::move(unread.back()));
}

} // namespace caf_gossip::compat
