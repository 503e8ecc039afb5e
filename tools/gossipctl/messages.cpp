#include "tools/gossipctl/messages.hpp"

#include <algorithm>
#include <cmath>
#include <cstddef>
#include <cstdint>
#include <iostream>
#include <stdexcept>
#include <utility>
#include <vector>

#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/base/text/type_label.hpp"
#include "tools/gossipctl/output.hpp"

namespace caf_gossip::tools {

using nlohmann::json;

namespace {

constexpr std::size_t message_page_max = 1000;

json fetch_backlogs(const node& at) {
  return parse_response(at, at.connect().ask("GET", "/v1/messages"));
}

/// Requests the pages of one route.
class message_pager {
public:
  message_pager(const node& at, const char* method, const char* route,
                const message_arguments& arguments)
      : at_(at.with_kept_connection()),
        method_(method),
        path_(route + encode_url(arguments.type)),
        parameters_(arguments.parameters) {}

  /// A `limit` of 0 leaves the page size to the node.
  json next(std::size_t limit) {
    if (limit > 0)
      parameters_["limit"] = std::to_string(std::min(limit, message_page_max));
    auto page = request_route(at_, method_, path_, parameters_);
    is_done_ = !page.at("next").is_string();
    parameters_["after"] = is_done_ ? "" : page["next"].get<std::string>();
    return page;
  }

  [[nodiscard]] bool is_done() const { return is_done_; }
  [[nodiscard]] const std::string& cursor() const { return parameters_.at("after"); }

private:
  node at_;
  const char* method_;
  std::string path_;
  std::map<std::string, std::string> parameters_;
  bool is_done_ = false;
};

std::string shortened(const std::string& text) {
  constexpr std::size_t cell_bytes_max = 60;
  return text.size() <= cell_bytes_max ? text
                                       : std::string{beginning_of(text, cell_bytes_max)} + "...";
}

/// Omits the middle, because an error starts with its kind and ends with its reason.
std::string shortened_error(const std::string& text) {
  constexpr std::size_t head_bytes = 40;
  constexpr std::size_t tail_bytes = 80;
  if (text.size() <= head_bytes + tail_bytes + 3)
    return text;
  return std::string{beginning_of(text, head_bytes)} + "..."
         + text.substr(beginning_of(text, text.size() - tail_bytes).size());
}

json readable_message(json message) {
  const auto age = message.at("age_ms");
  message["age"] = age.is_number() ? age_text(age.get<std::int64_t>() / 1000) : "unknown";
  message["sender"] = detail::type_text(text_of(message.at("sender_type"))) + " "
                      + text_of(message.at("sender_id"));
  message["next_attempt"] =
      message.value("running", json{}) == true ? "running" : next_attempt_text(message);
  for (const auto* field : {"age_ms", "sender_type", "sender_id", "running", "next_attempt_ms"})
    message.erase(field);
  return message;
}

std::string message_table(json messages, bool has_calls = false) {
  for (auto& message : messages) {
    message = readable_message(std::move(message));
    if (const auto kind = message.value("kind", "message");
        kind != "message" && (!has_calls || kind == "withdrawal"))
      message["sender"] = text_of(message["sender"]) + " (" + kind + ")";
    auto& content = message.at("content");
    for (auto& value : content)
      value = value.value("value", json("?"));
    content =
        shortened(content.is_null() ? text_of(message.at("content_problem")) : content.dump());
    message["last_error"] = shortened_error(message.at("last_error"));
  }
  if (has_calls)
    return table(messages, {"position", "state", "sender", "age", "attempts", "next_attempt",
                            "idempotency_key", "last_error", "content"});
  return table(messages, {"id", "position", "state", "sender", "message_type", "age", "attempts",
                          "last_error", "content"});
}

json count_message_types(const node& at, const message_arguments& arguments) {
  std::map<std::string, std::map<std::string, std::uint64_t>> sums;
  for (message_pager pages{at, "GET", "/v1/message-types/", arguments}; !pages.is_done();) {
    const auto page = pages.next(0);
    for (const auto& count : page.at("types"))
      for (const auto* field : {"waiting", "parked", "reminders"})
        sums[count.at("message_type")][field] += count.at(field).get<std::uint64_t>();
  }
  json rows = json::array();
  for (const auto& [name, counts] : sums)
    rows.emplace_back(counts).update({{"type", arguments.type}, {"message_type", name}});
  return rows;
}

/// Repeats the conditions, and names the command that shows what else exists.
std::string no_match_text(const message_arguments& arguments) {
  const auto& filters = arguments.parameters;
  const auto condition = [&](const char* name, const char* prefix) {
    return filters.contains(name) ? prefix + in_quotes(filters.at(name)) : "";
  };
  if (arguments.has_calls)
    return "no open call matches" + condition("position", " at position ")
           + "; it may have got its response; see `gossipctl calls list`";
  const bool has_default_state = !filters.contains("state") && !filters.contains("position");
  std::string state = has_default_state ? "parked " : "";
  if (filters.contains("state") && filters.at("state") != "any")
    state = filters.at("state") + " ";
  return "entity type " + in_quotes(arguments.type) + " has no " + state + "message"
         + condition("message_type", " of type ") + condition("id", " for entity ")
         + condition("position", " at position ")
         + (has_default_state ? "; --state any also selects waiting messages" : "")
         + (filters.contains("position") ? "; it may have been delivered or discarded" : "")
         + "; see `gossipctl messages " + (filters.contains("message_type") ? "types " : "list ")
         + arguments.type + "`";
}

/// `outcome` is the field that counts the changes.
void change_messages(const node& at, const message_arguments& arguments, const char* method,
                     const char* route, const std::string& outcome) {
  if (arguments.parameters.contains("id") == arguments.parameters.contains("all"))
    throw usage_error{"expected exactly one of ID (one receiver) and --all (all receivers)"};
  std::uint64_t count = 0;
  std::uint64_t refusals = 0;
  try {
    for (message_pager pages{at, method, route, arguments}; !pages.is_done();) {
      const auto page = pages.next(message_page_max);
      count += page.at(outcome).get<std::uint64_t>();
      refusals += page.value("refused", 0U);
    }
  } catch (const std::runtime_error& failure) {
    if (count == 0)
      throw;
    throw std::runtime_error{failure.what() + ("; " + outcome) + " at least "
                             + std::to_string(count)
                             + " messages before this error; repeat the command for the rest"};
  }
  const auto verb = arguments.has_calls && outcome == "discarded" ? "refused" : outcome;
  std::cout << (at.as_json ? json{{verb, count}}.dump(2) : verb + " " + std::to_string(count))
            << '\n';
  if (refusals > 0 && !arguments.has_calls)
    std::cerr << "gossipctl: " << refusals
              << " of them were durable requests, whose callers get a refusal\n";
  const auto* const hint = outcome == "retried" && !arguments.has_calls
                               ? "; a retry skips reports of interrupted work"
                               : "";
  if (count == 0 && arguments.parameters.contains(arguments.has_calls ? "position" : "id"))
    throw std::runtime_error{no_match_text(arguments) + hint};
  if (count == 0)
    std::cerr << "gossipctl: " << no_match_text(arguments) << hint << '\n';
}

} // namespace

json parse_response(const node& at, const reply& response) {
  try {
    at.require(response);
  } catch (const std::runtime_error& failure) {
    if (response.status == 400)
      throw usage_error{failure.what()};
    throw;
  }
  return json::parse(response.body);
}

json request_route(const node& at, const char* method, const std::string& path,
                   const http_parameters& parameters) {
  constexpr std::size_t query_bytes_max = 4096;
  std::string query;
  for (const auto& [name, value] : parameters)
    query.append(query.empty() ? "" : "&").append(name).append("=").append(encode_url(value));
  return parse_response(at, query.size() <= query_bytes_max
                                ? at.connect().ask(method, path + "?" + query)
                                : at.connect().ask(method, path, query));
}

std::string age_text(std::int64_t seconds) {
  for (const auto& [length, unit] : {std::pair{86400, "d"}, {3600, "h"}, {60, "min"}})
    if (seconds / length >= 2)
      return std::to_string(seconds / length) + unit;
  return std::to_string(seconds) + "s";
}

std::string next_attempt_text(const json& row) {
  const auto wait = row.value("next_attempt_ms", json{});
  if (!wait.is_number())
    return "";
  return wait == 0 ? "due" : "in " + age_text((wait.get<std::int64_t>() + 999) / 1000);
}

std::string backlog_table(json backlogs) {
  for (auto& backlog : backlogs) {
    backlog["oldest"] = backlog.at("waiting") == 0 ? "" : age_text(backlog.at("oldest_seconds"));
    backlog["delivered/s"] = std::round(backlog.at("delivered_per_second").get<double>() * 10) / 10;
  }
  return table(backlogs, {"type", "hosts", "delivered/s", "waiting", "oldest", "delayed",
                          "suspected", "parked", "failing_scans"});
}

void show_backlogs(const node& at) {
  const auto backlogs = fetch_backlogs(at);
  std::cout << (at.as_json ? backlogs.dump(2) + '\n' : backlog_table(backlogs));
}

void list_messages(const node& at, const message_arguments& arguments) {
  const std::size_t limit = arguments.limit == 0 ? SIZE_MAX : arguments.limit;
  json messages = json::array();
  message_pager pages{at, "GET", "/v1/messages/", arguments};
  while (!pages.is_done() && messages.size() < limit) {
    auto page = pages.next(limit - messages.size());
    for (auto& message : page.at("messages"))
      messages.push_back(std::move(message));
  }
  if (at.as_json) {
    const json next = pages.is_done() ? json{} : json(pages.cursor());
    std::cout << json{{"messages", std::move(messages)}, {"next", next}}.dump(2) << '\n';
    return;
  }
  std::cout << message_table(std::move(messages), arguments.has_calls);
  if (!pages.is_done())
    std::cerr << "gossipctl: more may follow; continue with --after " << pages.cursor() << '\n';
}

void show_message(const node& at, const message_arguments& arguments) {
  const auto found = message_pager{at, "GET", "/v1/messages/", arguments}.next(1).at("messages");
  if (found.empty())
    throw std::runtime_error{no_match_text(arguments)};
  if (at.as_json) {
    std::cout << found.front().dump(2) << '\n';
    return;
  }
  auto message = readable_message(found.front());
  const auto content = std::move(message["content"]);
  const auto context = std::move(message["context"]);
  message.erase("content");
  message.erase("context");
  for (const auto* field : {"idempotency_key", "next_attempt"})
    if (message.value(field, "").empty())
      message.erase(field);
  if (!content.is_null())
    message.erase("content_problem");
  std::cout << fields(message) << "\ncontent\n" << content.dump(2) << '\n';
  if (!context.is_null())
    std::cout << "\ncontext\n" << context.dump(2) << '\n';
}

void list_message_types(const node& at, const message_arguments& arguments) {
  json rows = json::array();
  std::string failures;
  if (!arguments.type.empty())
    rows = count_message_types(at, arguments);
  for (const auto& backlog : arguments.type.empty() ? fetch_backlogs(at) : json::array()) {
    try {
      for (auto& row : count_message_types(at, {backlog.at("type").get<std::string>()}))
        rows.push_back(std::move(row));
    } catch (const std::runtime_error& failure) {
      failures.append("\n").append(failure.what());
    }
  }
  std::cout << (at.as_json
                    ? rows.dump(2) + '\n'
                    : table(rows, {"type", "message_type", "waiting", "parked", "reminders"}));
  if (!failures.empty())
    throw std::runtime_error{"the list is incomplete:" + failures};
}

void retry_messages(const node& at, const message_arguments& arguments) {
  change_messages(at, arguments, "POST", "/v1/retry-messages/", "retried");
}

void discard_messages(const node& at, const message_arguments& arguments) {
  change_messages(at, arguments, "DELETE", "/v1/messages/", "discarded");
}

std::int64_t inbox_head(const node& at, const std::string& type, const std::string& id) {
  try {
    const auto page = message_pager{at, "GET", "/v1/messages/", {type, {{"id", id}}}}.next(1);
    return page.at("messages").empty()
               ? 0
               : page["messages"].front().at("position").get<std::int64_t>();
  } catch (const std::runtime_error&) {
    return 0;
  }
}

void print_inbox(const node& at, const std::string& type, const std::string& id) {
  constexpr std::size_t shown_max = 10;
  const message_arguments entity{type, {{"id", id}}};
  try {
    message_pager pages{at, "GET", "/v1/messages/", entity};
    if (const auto messages = pages.next(shown_max).at("messages"); !messages.empty())
      std::cout << "\ninbox\n" << message_table(messages);
    if (!pages.is_done())
      std::cout << "more may follow; see `gossipctl messages list` and `messages types`\n";
    else if (const auto types = count_message_types(at, entity); !types.empty())
      std::cout << '\n' << table(types, {"message_type", "waiting", "parked", "reminders"});
  } catch (const std::runtime_error& failure) {
    std::cerr << "gossipctl: cannot show the inbox: " << failure.what() << '\n';
  }
}

} // namespace caf_gossip::tools
