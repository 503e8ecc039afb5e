/// What the library does differently in an actor system with a manual clock and scheduler.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <random>
#include <string>

#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/scoped_actor.hpp>

#include "caf_gossip/base/time.hpp"

namespace caf_gossip {
struct span_record;
} // namespace caf_gossip

namespace caf_gossip::detail {

/// The time of day, since 1970, at which a virtual clock shows 0.
inline constexpr std::chrono::years virtual_epoch{50};

[[nodiscard]] inline duration virtual_time_of_day(time_point now) {
  return now.time_since_epoch() + virtual_epoch;
}

/// See the functions below.
struct test_hooks {
  std::function<std::uint64_t()> next_seed;
  std::function<void(const std::string& text)> on_defect;
  std::function<void(const std::string& text)> on_step;
  std::function<void(const span_record&)> on_span{};
};

/// The configuration of the test kit's nodes, whose actors run only on the thread of the test.
struct driven_config : caf::actor_system_config {
  std::function<void(const std::function<bool()>& condition, duration limit)> run_until;
  test_hooks hooks;
  /// The node shuts down only to free its memory, so it prints no losses.
  bool is_killed = false;
};

/// Returns null outside the test kit.
[[nodiscard]] inline const driven_config* test_kit_of(const caf::actor_system& sys) {
  return dynamic_cast<const driven_config*>(&sys.config());
}

[[nodiscard]] inline std::uint64_t random_bits() {
  std::random_device device;
  return std::uniform_int_distribution<std::uint64_t>{}(device);
}

/// For whatever decides the order of events. The test kit can repeat these seeds in another
/// cluster.
[[nodiscard]] inline std::uint64_t timing_seed(const caf::actor_system& sys) {
  const auto* kit = test_kit_of(sys);
  return kit != nullptr ? kit->hooks.next_seed() : random_bits();
}

/// Fails a test in strict mode, after the running actor has returned.
inline void report_test_defect(const caf::actor_system& sys, const std::string& text) {
  if (const auto* kit = test_kit_of(sys))
    kit->hooks.on_defect(text);
}

/// An actor of the library has run code of the program, so a test may crash the host afterwards.
inline void report_test_step(const caf::actor_system& sys, const std::string& text) {
  if (const auto* kit = test_kit_of(sys))
    kit->hooks.on_step(text);
}

/// Since 1970. Only the database of the test kit follows a virtual clock.
[[nodiscard]] inline duration store_time_of_day(caf::actor_system& sys) {
  return test_kit_of(sys) != nullptr ? virtual_time_of_day(sys.clock().now())
                                     : std::chrono::system_clock::now().time_since_epoch();
}

/// Call it before `self` blocks for a response. It does nothing outside the test kit.
inline void run_until_response(caf::scoped_actor& self, std::chrono::milliseconds limit) {
  if (const auto* cfg = test_kit_of(self->home_system()))
    cfg->run_until([&] { return !self->mailbox().empty(); }, clamp_limit(limit));
}

} // namespace caf_gossip::detail
