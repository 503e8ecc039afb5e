/// The actors that receive the messages of a topic for one node.
///
/// All relays of a topic have the same name in the directory, and a publisher sends each message to
/// each of them. A *plain* relay serves the ordinary actors of its node. A *sequenced* relay serves
/// clients or the entities of one type, whose subscriptions move between nodes. Its interface names
/// that role, and makes publishers send a `topic_publication`.
#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <string>

#include <caf/actor_control_block.hpp>
#include <caf/fwd.hpp>
#include <caf/mailbox_element.hpp>
#include <caf/message.hpp>

#include "actors/remoting/messages/topic_messages.hpp"
#include "caf_gossip/caf_version.hpp"

namespace caf_gossip {

/// Is called in the thread of the sender or of its connection.
using relay_handler = std::function<void(caf::mailbox_element_ptr, detail::execution_unit*)>;

/// Returns an actor without a mailbox.
[[nodiscard]] caf::strong_actor_ptr make_topic_relay(caf::actor_system& sys, relay_handler handler);

/// Terminates the relay, which removes it from the directory, and resets the handle. The handle may
/// be null.
void close_topic_relay(caf::strong_actor_ptr& relay);

/// The name of a topic's relays in the directory.
[[nodiscard]] std::string relay_name(const std::string& topic);

/// Both return the argument, followed by the values of its content.
[[nodiscard]] caf::message to_message(topic_publication publication);
[[nodiscard]] caf::message to_message(subscription_backlog entry);

/// These two read what a sequenced relay has received, and return nothing for other messages.
[[nodiscard]] std::optional<topic_publication> publication_in(caf::mailbox_element& element);
[[nodiscard]] std::optional<subscription_backlog> backlog_in(caf::mailbox_element& element);

} // namespace caf_gossip
