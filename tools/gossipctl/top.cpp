#include "tools/gossipctl/top.hpp"

#include <iomanip>
#include <iostream>
#include <sstream>
#include <string>
#include <utility>
#include <vector>

#include <nlohmann/json.hpp>

#include "caf_gossip/base/text/type_label.hpp"
#include "tools/gossipctl/messages.hpp"
#include "tools/gossipctl/output.hpp"

namespace caf_gossip::tools {

using nlohmann::json;

namespace {

/// About three significant digits, without an exponent.
std::string rounded(double value) {
  std::ostringstream text;
  const int decimals = value >= 100 || value == 0 ? 0 : value >= 10 ? 1 : 2;
  text << std::fixed << std::setprecision(decimals) << value;
  return text.str();
}

std::string duration_text(double seconds) {
  if (seconds >= 1)
    return rounded(seconds) + " s";
  return seconds >= 0.001 ? rounded(seconds * 1e3) + " ms" : rounded(seconds * 1e6) + " us";
}

void print_summary(const json& type) {
  std::cout << detail::type_text(text_of(type.at("type"))) << ": "
            << rounded(type.at("requests_per_second")) << " requests/s, " << type.at("stuck")
            << " stuck, " << type.at("parked") << " parked\n";
  for (const auto& [cause, rate] : type.at("failures_per_second").items())
    if (cause == "application_error")
      std::cout << "  refusals/s: " << rounded(rate) << '\n';
    else
      std::cout << "  failures/s: " << rounded(rate) << ' ' << text_of(cause) << '\n';
  if (const auto retries = type.value("retries_per_second", 0.0); retries > 0)
    std::cout << "  retries/s: " << rounded(retries) << '\n';
  for (const std::string stage : {"mailbox", "handler", "commit"})
    if (const auto& latency = type.at(stage + "_seconds"); latency.is_object())
      std::cout << "  " << stage << " time: p50 " << duration_text(latency.at("p50")) << ", p99 "
                << duration_text(latency.at("p99")) << '\n';
}

void print_ranking(const json& type, const std::string& title, std::vector<std::string> columns) {
  auto rows = type.at(title);
  if (rows.empty())
    return;
  for (auto& row : rows) {
    row[title] = id_with_label(row);
    row["messages/s"] = rounded(row.value("per_second", 0.0));
    row["time"] = duration_text(row.value("seconds", 0.0));
  }
  columns.insert(columns.begin(), {title, "host"});
  std::cout << '\n' << table(rows, columns);
}

} // namespace

void show_top(const node& at, const entity_arguments& arguments) {
  const auto top =
      at.get("/v1/top?type=" + encode_url(arguments.type)
             + (arguments.limit == 0 ? "" : "&limit=" + std::to_string(arguments.limit)));
  if (at.as_json) {
    std::cout << top.dump(2) << '\n';
    return;
  }
  json backlogs = json::array();
  for (const auto& backlog : top.value("durable_messages", json::array()))
    if (backlog.at("waiting") > 0 || backlog.at("parked") > 0
        || backlog.at("delivered_per_second") > 0 || backlog.at("failing_scans") > 0)
      backlogs.push_back(backlog);
  if (backlogs.empty() && top.at("types").empty() && top.at("missing").empty())
    std::cout << "no member hosts an entity type\n";
  const char* separator = "";
  for (const auto& type : top.at("types")) {
    std::cout << std::exchange(separator, "\n");
    print_summary(type);
    print_ranking(type, "busiest", {"messages/s"});
    print_ranking(type, "slowest", {"time", "message"});
    print_ranking(type, "largest", {"bytes"});
  }
  if (!backlogs.empty())
    std::cout << separator << "durable messages\n" << backlog_table(backlogs);
  warn_of_missing_hosts(top);
}

} // namespace caf_gossip::tools
