#include "tools/gossipctl/hosts.hpp"

#include <iostream>
#include <stdexcept>
#include <thread>
#include <utility>

#include <nlohmann/json.hpp>

#include "tools/gossipctl/entities.hpp"
#include "tools/gossipctl/output.hpp"

namespace caf_gossip::tools {

using nlohmann::json;

namespace {

constexpr std::chrono::milliseconds drain_poll{200};

std::string drain_progress(const json& status) {
  const auto host = text_of(status.at("host"));
  if (status.at("state") == "drained")
    return host + " is drained"
           + (status.at("keeps_replicas") == true
                  ? ", but keeps replicas, because the other hosts are too few"
                  : "");
  if (status.at("shards") == 0)
    return host + ": handing over the last states and replicas";
  return host + ": " + text_of(status.at("shards")) + " shards left";
}

void print_share_change(const node& at, const std::string& response) {
  if (at.as_json)
    std::cout << response;
  if (const auto problem = text_of(json::parse(response).at("problem")); !problem.empty())
    std::cerr << "gossipctl: " << problem << '\n';
}

} // namespace

void list_hosts(const node& at) {
  const auto response = at.get("/v1/hosts");
  std::cout << (at.as_json
                    ? response.dump(2) + "\n"
                    : table(response.at("hosts"), {"host", "state", "weight", "capped", "shards",
                                                   "incoming", "outgoing", "problem"}));
  warn_of_missing_hosts(response);
}

void set_host_weight(const node& at, const std::string& host, const std::string& weight) {
  print_share_change(at, at.ask("PUT", "/v1/weight/" + host_in_path(at, host), weight));
}

void drain_host(const node& at, const std::string& host, std::chrono::seconds limit) {
  const auto id = host_in_path(at, host);
  const auto deadline = std::chrono::steady_clock::now() + limit;
  std::string printed;
  for (auto status = json::parse(at.ask("PUT", "/v1/drain/" + id));;
       status = at.get("/v1/hosts/" + id)) {
    if (status.at("state") == "active")
      throw std::runtime_error{"the drain was undone, or the host has restarted"};
    if (const auto problem = text_of(status.at("problem")); !problem.empty())
      throw std::runtime_error{"the drain is suspended: " + problem};
    if (auto line = at.as_json ? status.dump() : drain_progress(status); line != printed) {
      printed = std::move(line);
      std::cout << printed << '\n' << std::flush;
    }
    if (status.at("state") == "drained" || limit.count() == 0)
      return;
    if (std::chrono::steady_clock::now() >= deadline)
      throw std::runtime_error{"the host is still draining after " + std::to_string(limit.count())
                               + " s; see `gossipctl doctor`"};
    std::this_thread::sleep_for(drain_poll);
  }
}

void undrain_host(const node& at, const std::string& host) {
  print_share_change(at, at.ask("DELETE", "/v1/drain/" + host_in_path(at, host)));
}

} // namespace caf_gossip::tools
