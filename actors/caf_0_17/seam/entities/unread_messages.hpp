/// Reads a mailbox of CAF 0.17 without changing it.
#pragma once

#include <caf/scheduled_actor.hpp>

namespace caf_gossip::compat {

/// Visits the messages that an actor has neither handled nor skipped. No other thread runs it.
template <class Visitor>
void for_each_unread(caf::scheduled_actor& self, const Visitor& visit) {
  auto& mailbox = self.mailbox();
  if (mailbox.closed() || mailbox.blocked())
    return;
  // Fetches new messages inside CAF's library. The inline `fetch_more` casts the sentinel of an
  // empty queue, which would stop a program under the undefined-behavior sanitizer.
  self.peek_at_next_mailbox_element();
  mailbox.queue().peek_all([&](const caf::mailbox_element& element) {
    visit(const_cast<caf::mailbox_element&>(element));
  });
}

} // namespace caf_gossip::compat
