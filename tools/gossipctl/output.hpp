/// How gossipctl prints what a node answers.
#pragma once

#include <string>
#include <vector>

#include <nlohmann/json.hpp>

namespace caf_gossip::tools {

/// Returns a string without control characters, a list with commas, and everything else as JSON.
[[nodiscard]] std::string text_of(const nlohmann::json& what);

/// Returns the list of "KEY=VALUE" for an object of labels.
[[nodiscard]] nlohmann::json label_texts(const nlohmann::json& labels);

/// Returns what a node answers, one object or a list of them, as people read it. Moments become
/// dates, and published values what they most likely mean.
[[nodiscard]] nlohmann::json for_people(nlohmann::json what);

/// Returns a table of these columns. On a terminal the column "status" has colours.
[[nodiscard]] std::string table(const nlohmann::json& rows,
                                const std::vector<std::string>& columns);

/// Returns a line for each field of an object, and then its history.
[[nodiscard]] std::string fields(const nlohmann::json& all);

/// Returns when an event was observed, as "12:34:56.789" in UTC, and what has happened. Empty for
/// events that people need not see.
[[nodiscard]] std::string event_line(const nlohmann::json& event);

/// Returns the two lines of a finding of `doctor`.
[[nodiscard]] std::string finding_text(const nlohmann::json& finding);

/// Returns why a node should get no work, from what it says of itself; empty if it is ready.
[[nodiscard]] std::string why_not_ready(const nlohmann::json& self);

/// Returns the events in the text of server-sent events.
[[nodiscard]] std::vector<nlohmann::json> events_in(const std::string& text);

} // namespace caf_gossip::tools
