/// What tests of topics need: a publisher of 7245f65, and the expected numbers.
#pragma once

#include <cstddef>
#include <numeric>
#include <string>
#include <vector>

#include <caf/message.hpp>

#include "actors/remoting/directory/actor_directory.hpp"
#include "actors/remoting/topics/topic_relay.hpp"
#include "seam/mailbox.hpp"
#include "tests/actors/started_nodes.hpp"

namespace caf_gossip::test {

/// Sends the bare content to each relay of another node, as that release does.
inline void publish_unsequenced(virtual_node& from, const std::string& topic, int number) {
  const auto relays = from.services().directory()->index().find(relay_name(topic));
  for (const auto& relay : *relays)
    if (!relay->local)
      compat::enqueue(relay->handle(), nullptr, caf::make_message_id(), caf::make_message(number),
                      nullptr);
}

/// Returns 1, 2, ..., `last`.
inline std::vector<int> numbers_up_to(int last) {
  std::vector<int> result(static_cast<std::size_t>(last));
  std::iota(result.begin(), result.end(), 1);
  return result;
}

} // namespace caf_gossip::test
