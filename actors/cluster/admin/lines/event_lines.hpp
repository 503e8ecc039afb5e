/// Events as lines of text: one JSON object each for programs, one sentence each for people.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include <caf/message_handler.hpp>
#include <nlohmann/json_fwd.hpp>

#include "actors/cluster/messages/messages.hpp"

namespace caf_gossip {
class shared_view;
} // namespace caf_gossip

namespace caf_gossip::lines {

/// Returns an object with "event", "member" where there is one, and what else the event says. The
/// statuses of members are told as joining, alive, suspect, left and dead; a member is "removed"
/// when its leave has been forgotten.
[[nodiscard]] nlohmann::json to_json(const cluster_event& event);

/// Returns "n2 is suspect: silent for 2.1s" and the like; empty for what people need not see.
[[nodiscard]] std::string to_sentence(const cluster_event& event);

using event_receiver = std::function<void(const cluster_event&, const nlohmann::json& line)>;

/// Returns handlers for all events. `take` gets them, and what `to_json` makes of them, with "text"
/// for people where there is one, and the time "at" in milliseconds since 1970. It does not get the
/// events that only show the progress of the gossip. A change of a member's status also has the
/// "zone", "roles" and "labels" that `view` has for that incarnation.
[[nodiscard]] caf::message_handler each_event(const std::shared_ptr<const shared_view>& view,
                                              const event_receiver& take);

} // namespace caf_gossip::lines
