// A member with a table of each kind. It prints its admin address, and runs until a signal.
#include <chrono>
#include <cstdint>
#include <iostream>
#include <string>

#include "caf_gossip/cluster_main.hpp"
#include "caf_gossip/replicated_data.hpp"

namespace {

namespace cg = caf_gossip;
using cg::or_throw;

struct route {
  std::string host;
  std::int32_t port = 0;
};

auto inspect(auto& f, route& x) {
  return cg::compat::fields(f, x, "host", x.host, "port", x.port);
}

struct config : caf::actor_system_config {
  std::string limits = "numbers";
  std::int64_t rows = 0;

  config() {
    opt_group{custom_options_, "global"}
        .add(limits, "limits", "what the table 'limits' holds: numbers, strings or counters")
        .add(rows, "rows", "write one route, and so many flags");
  }
};

int caf_main(caf::actor_system& sys, const config& cfg) {
  const auto data = cg::replicated_data::of(sys);
  const auto flags = or_throw(data.map<std::string>("flags"));
  const auto routes = or_throw(data.map<route>("routes"));
  or_throw(data.expiring_set("revoked"));
  or_throw(data.counters("usage"));
  if (cfg.limits == "strings")
    or_throw(data.map<std::string>("limits"));
  else if (cfg.limits == "counters")
    or_throw(data.counters("limits"));
  else
    or_throw(data.map<std::int64_t>("limits"));
  auto node = cg::member_access::of(sys);
  or_throw(node.start());
  if (cfg.rows > 0) {
    or_throw(node.await_joined(std::chrono::minutes{10}));
    or_throw(routes.put("api", {"backend", 8080}));
    for (std::int64_t index = 0; index < cfg.rows; ++index)
      or_throw(flags.put("flag-" + std::to_string(index), std::to_string(index)));
  }
  std::cout << node.admin_address().value_or("") << std::endl;
  cg::wait_for_signal();
  return 0;
}

} // namespace

CAF_GOSSIP_CLUSTER_MAIN()
