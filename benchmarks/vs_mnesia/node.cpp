// One replica of a durable map, with default settings. benchmarks/vs_mnesia/run describes the
// commands.
#include <chrono>
#include <cstdint>
#include <iostream>
#include <string>

#include "caf_gossip/cluster_main.hpp"
#include "caf_gossip/replicated_data.hpp"

namespace {

using caf_gossip::or_throw;

constexpr std::chrono::minutes wait_limit{5};

/// Has 22 bytes.
std::string key_of(std::uint64_t number) {
  const auto digits = std::to_string(number);
  return std::string(22 - digits.size(), '0') + digits;
}

} // namespace

int caf_main(caf::actor_system& sys) {
  auto node = caf_gossip::member_access::of(sys);
  const auto table = or_throw(caf_gossip::replicated_data::of(sys).map<std::string>("rows"));
  std::string command;
  std::uint64_t first = 0;
  std::uint64_t count = 0;
  std::uint64_t bytes = 0;
  while (std::cin >> command >> first >> count >> bytes) {
    std::uint64_t result = 0;
    if (command == "join") {
      or_throw(node.start());
      or_throw(node.await_joined(wait_limit));
    } else if (command == "write") {
      const std::string value(bytes, 'v');
      for (auto number = first; number < first + count; ++number)
        or_throw(table.put(key_of(number), value));
    } else if (command == "store") {
      or_throw(table.await_stored(static_cast<std::uint32_t>(count), wait_limit));
    } else if (command == "read") {
      for (auto number = first; number < first + count; ++number)
        result += or_throw(table.get(key_of(number))).value_or("").size() == bytes ? 1U : 0U;
    }
    std::cout << "= " << result << '\n' << std::flush;
  }
  return 0;
}

CAF_GOSSIP_CLUSTER_MAIN()
