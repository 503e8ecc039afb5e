/// The commands of gossipctl that list, retry and discard durable messages.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include <nlohmann/json.hpp>

#include "tools/gossipctl/client.hpp"

namespace caf_gossip::tools {

/// By their names in the HTTP API.
using http_parameters = std::map<std::string, std::string>;

struct message_arguments {
  std::string type;
  http_parameters parameters{};
  /// Of a list; 0 = all messages.
  unsigned limit = 100;
  /// The inbox is that of a service or a transaction.
  bool has_calls = false;
};

/// Returns the body of a response, or throws its error.
[[nodiscard]] nlohmann::json parse_response(const node& at, const reply& response);
/// The same for a new request. Parameters that are too long for a URL travel as the body.
[[nodiscard]] nlohmann::json request_route(const node& at, const char* method,
                                           const std::string& path,
                                           const http_parameters& parameters);
[[nodiscard]] std::string age_text(std::int64_t seconds);
/// Of a call or a queue. Empty without a `next_attempt_ms`.
[[nodiscard]] std::string next_attempt_text(const nlohmann::json& row);

/// These throw what `node::ask` throws, and `usage_error`.
void show_backlogs(const node& at);
void list_messages(const node& at, const message_arguments& arguments);
/// Without a type, those of all entity types.
void list_message_types(const node& at, const message_arguments& arguments);
/// These also throw if an id or a position selects no message.
void show_message(const node& at, const message_arguments& arguments);
void retry_messages(const node& at, const message_arguments& arguments);
void discard_messages(const node& at, const message_arguments& arguments);

/// Prints the first messages of an entity and the types of its reminders, if the cluster can list
/// them.
void print_inbox(const node& at, const std::string& type, const std::string& id);
/// Returns the position of the first message in an inbox; 0 if there is none or it cannot be read.
[[nodiscard]] std::int64_t inbox_head(const node& at, const std::string& type,
                                      const std::string& id);
/// Formats the rows of `GET /v1/messages`.
[[nodiscard]] std::string backlog_table(nlohmann::json backlogs);

} // namespace caf_gossip::tools
