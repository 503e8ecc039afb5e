/// Reads a mailbox of CAF 0.17 without changing it.
#pragma once

#include <tuple>

#include <caf/scheduled_actor.hpp>

namespace caf_gossip::compat {

/// Visits the messages that an actor has neither handled nor skipped. No other thread runs it.
/// The messages of streams are omitted.
template <class Visitor>
void for_each_unread(caf::scheduled_actor& self, const Visitor& visit) {
  auto& mailbox = self.mailbox();
  if (mailbox.closed() || mailbox.blocked())
    return;
  // CAF's inline `fetch_more` and its iterators cast the sentinels of a queue to messages, which
  // stops a program under the undefined-behavior sanitizer. This call fetches inside the library.
  self.peek_at_next_mailbox_element();
  const auto visit_queue = [&](auto& queue) {
    caf::mailbox_element::node_pointer node = queue.peek();
    for (auto count = queue.total_task_size(); count > 0; --count, node = node->next)
      visit(static_cast<caf::mailbox_element&>(*node));
  };
  visit_queue(std::get<0>(mailbox.queue().queues())); // urgent
  visit_queue(std::get<1>(mailbox.queue().queues())); // normal
}

} // namespace caf_gossip::compat
