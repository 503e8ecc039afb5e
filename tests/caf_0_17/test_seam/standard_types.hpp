/// Message types of namespace std for the integration tests and the benchmarks, with CAF 0.17.
#pragma once

#include <cstdint>
#include <string>
#include <tuple>
#include <vector>

#include <caf/actor_system_config.hpp>

namespace caf_gossip::test {

/// Only for local messages.
using seat_id = std::tuple<std::string, std::int16_t>;

/// Lets `std::vector<char>` and `std::vector<double>` travel.
inline void add_number_lists(caf::actor_system_config& cfg) {
  cfg.add_message_type<std::vector<double>>("std::vector<double>");
}

} // namespace caf_gossip::test
