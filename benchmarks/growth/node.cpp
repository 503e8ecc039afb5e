/// A host or the requester of the growth benchmark. It responds to each line of its standard input
/// with a JSON line, and leaves the cluster when that input ends.
#include <algorithm>
#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <iostream>
#include <sstream>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

#include <caf/all.hpp>

#include "caf_gossip/caf_version.hpp"
#include "caf_gossip/cluster.hpp"
#include "caf_gossip/entities.hpp"
#include "caf_gossip/portable.hpp"
#include "caf_gossip/postgres_store.hpp"
#include "seam/module/options.hpp"
#include "seam/runtime.hpp"

namespace {

namespace compat = caf_gossip::compat;
using namespace std::chrono_literals;
using std::chrono::steady_clock;

constexpr std::uint64_t shards_per_type = 4096;
constexpr auto request_timeout = 60s;

struct settings : caf::actor_system_config {
  settings() {
    opt_group{custom_options_, "global"}
        .add(role, "role", "host or requester")
        .add(types, "types", "number of entity types")
        .add(postgres, "postgres", "PostgreSQL connection string; empty for one replica");
    compat::use_work_sharing(*this);
    set(compat::option_name("scheduler.max-threads"), 2);
  }

  std::string role = "requester";
  std::int32_t types = 1;
  std::string postgres;
};

template <class T>
T checked(caf_gossip::expected<T> result) {
  return result ? *std::move(result) : throw std::runtime_error{result.error().text};
}

void check(const caf_gossip::expected<void>& result) {
  if (!result)
    throw std::runtime_error{result.error().text};
}

/// A request sets the size of the state, and increments the counter in its middle.
caf::behavior make_counters(caf::stateful_actor<std::vector<std::int64_t>>* self,
                            std::int32_t /*id*/) {
  return {[self](std::int32_t state_bytes) {
    auto& counters = compat::state_of(self);
    counters.resize(1 + static_cast<std::size_t>(state_bytes) / sizeof(std::int64_t));
    return ++counters[counters.size() / 2];
  }};
}

std::vector<caf::actor> register_types(caf_gossip::cluster& node, const settings& cfg) {
  caf_gossip::entity_options options;
  options.idle = 1h;
  if (cfg.postgres.empty())
    options.copies = 1;
  else
    options.store = checked(caf_gossip::postgres_store::open(cfg.postgres));
  std::vector<caf::actor> types;
  for (std::int32_t i = 0; i < cfg.types; ++i) {
    const auto name = "type" + std::to_string(i);
    types.push_back(checked(cfg.role == "host"
                                ? node.entities<std::int32_t>(name, make_counters, options)
                                : node.entities<std::int32_t>(name)));
  }
  return types;
}

struct observations {
  std::atomic<std::int64_t> completed{0};
  std::atomic<std::int64_t> failed{0};
  std::atomic<std::int64_t> longest_ms{0};
  /// Members that are gone without having left.
  std::atomic<std::int64_t> deaths{0};
};

caf::behavior observer(caf::event_based_actor* self, const std::vector<caf::actor>& types,
                       observations* seen) {
  return {[seen](const caf_gossip::member_status_changed& change) {
            if (!change.has_crashed)
              return;
            ++seen->deaths;
            std::cerr << change.member.id << " is dead: " << to_string(change.why.kind) << '\n';
          },
          [=](std::int32_t id, std::int32_t state_bytes) {
            const auto complete = [seen, begun = steady_clock::now()] {
              seen->longest_ms =
                  std::max(seen->longest_ms.load(), (steady_clock::now() - begun) / 1ms);
              ++seen->completed;
            };
            compat::mail(self, id, state_bytes)
                .request(types.at(static_cast<std::size_t>(id) % types.size()), request_timeout)
                .then([complete](std::int64_t) { complete(); },
                      [complete, seen](const caf::error& reason) {
                        std::cerr << "request failed: " + to_string(reason) + '\n';
                        ++seen->failed;
                        complete();
                      });
          }};
}

/// Do so many hosts run all shards of all types, and does none migrate?
bool is_settled(const caf_gossip::cluster& node, std::size_t hosts, std::size_t types) {
  if (!node.is_joined())
    return false;
  const auto all = checked(node.entities_of());
  std::uint64_t shards = 0;
  for (const auto& host : all) {
    if (host.slots == 0 || !host.coming.empty() || !host.going.empty())
      return false;
    shards += host.slots;
  }
  return node.members().size() == hosts + 1 && all.size() == hosts * types
         && shards == shards_per_type * types;
}

void serve(caf::actor_system& sys, const settings& cfg, observations& seen) {
  auto node = caf_gossip::cluster::of(sys);
  const auto types = register_types(node, cfg);
  const auto sender = sys.spawn<caf::hidden>(observer, types, &seen);
  node.subscribe<caf_gossip::member_status_changed>(sender);
  const caf::scoped_actor self{sys};
  for (std::string line; std::getline(std::cin, line);) {
    std::istringstream words{line};
    std::string command;
    std::int32_t number = 0;
    std::int32_t state_bytes = 0;
    words >> command >> number >> state_bytes;
    bool result = true;
    if (command == "start")
      check(node.start());
    else if (command == "settled")
      result = is_settled(node, static_cast<std::size_t>(number), types.size());
    else if (command == "reset")
      seen.longest_ms = 0;
    else if (command == "write")
      compat::mail(self, number, state_bytes)
          .request(sender, request_timeout)
          .receive([] {}, [](const caf::error&) { throw std::runtime_error{"cannot send"}; });
    else if (command != "status")
      throw std::runtime_error{"expected start, settled, reset, write or status, got: " + line};
    std::cout << R"({"result":)" << result << R"(,"completed":)" << seen.completed
              << R"(,"failed":)" << seen.failed << R"(,"longest_ms":)" << seen.longest_ms
              << R"(,"deaths":)" << seen.deaths << '}' << std::endl;
  }
  check(node.stop());
}

} // namespace

int main(int argc, char** argv) try {
  settings cfg;
  caf_gossip::load(cfg);
  if (const auto parsed = caf_gossip::parse(cfg, argc, argv); !parsed)
    throw std::runtime_error{parsed.error().text};
  if (compat::has_printed_help(cfg))
    return 0;
  observations seen;
  caf::actor_system sys{cfg};
  serve(sys, cfg, seen);
  return 0;
} catch (const std::exception& failure) {
  std::cerr << "bench_growth_node: " << failure.what() << '\n';
  return 2;
}
