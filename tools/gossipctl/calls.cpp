#include "tools/gossipctl/calls.hpp"

#include <iostream>
#include <stdexcept>
#include <vector>

#include <nlohmann/json.hpp>

#include "caf_gossip/base/text/printable.hpp"
#include "tools/gossipctl/entities.hpp"
#include "tools/gossipctl/output.hpp"

namespace caf_gossip::tools {

using nlohmann::json;

namespace {

json fetch_calls(const node& at) {
  return parse_response(at, at.connect().ask("GET", "/v1/calls"));
}

} // namespace

void show_calls(const node& at) {
  auto response = fetch_calls(at);
  if (at.as_json) {
    std::cout << response.dump(2) << '\n';
    return;
  }
  for (auto& queue : response.at("calls")) {
    queue["from"] = queue.at("kind") == "service" ? "" : text_of(queue.at("type"));
    queue["oldest"] =
        queue.at("oldest_position").is_null() ? "" : text_of(queue["oldest_position"]);
    queue["age"] = queue.at("open") == 0 ? "" : age_text(queue.at("oldest_seconds"));
    queue["next_attempt"] = next_attempt_text(queue);
  }
  std::cout << table(response["calls"],
                     {"kind", "name", "from", "host", "open", "running", "failing", "overdue",
                      "parked", "oldest", "age", "next_attempt", "last_error"});
  warn_of_missing_hosts(response);
}

message_arguments select_calls(const node& at, const call_arguments& target,
                               message_arguments filters, bool is_change) {
  auto& parameters = filters.parameters;
  if (is_change && parameters.contains("position") == (parameters.erase("all") > 0))
    throw usage_error{"expected exactly one of POSITION (one call) and --all (all calls)"};
  const auto response = fetch_calls(at);
  std::vector<json> matches;
  for (const auto& queue : response.at("calls"))
    if (queue.at("name") == target.name && (target.from.empty() || queue.at("type") == target.from))
      matches.push_back(queue);
  if (matches.empty()) {
    warn_of_missing_hosts(response);
    throw std::runtime_error{"no host has calls to " + in_quotes(target.name)
                             + "; see `gossipctl calls`"};
  }
  if (matches.size() > 1) {
    json types = json::array();
    for (const auto& queue : matches)
      types.push_back(queue.at("type"));
    throw usage_error{in_quotes(target.name)
                      + " is ambiguous; expected --from with one of: " + text_of(types)};
  }
  filters.type = matches.front().at("type");
  filters.has_calls = true;
  parameters["id"] = matches.front().at("id");
  parameters.emplace("state", "any");
  return filters;
}

} // namespace caf_gossip::tools
