/// Message types that CAF_GOSSIP_TEST_TYPE cannot declare: standard containers, and the error codes
/// of a program.
#pragma once

#include <cstdint>
#include <vector>

#include <caf/actor_system_config.hpp>
#include <caf/atom.hpp>
#include <caf/error.hpp>

namespace caf_gossip::test {

enum class till_error : std::uint8_t { locked = 1, empty };

inline caf::error make_error(till_error code) {
  return {static_cast<std::uint8_t>(code), caf::atom("till")};
}

/// CAF 0.17 has `std::vector<char>`, and the vector and the map of strings, built in.
inline void add_sample_types(caf::actor_system_config& cfg) {
  cfg.add_message_type<std::vector<double>>("std::vector<double>");
  cfg.add_message_type<std::vector<std::int16_t>>("std::vector<int16_t>");
  cfg.add_message_type<std::vector<std::vector<bool>>>("table");
}

} // namespace caf_gossip::test
