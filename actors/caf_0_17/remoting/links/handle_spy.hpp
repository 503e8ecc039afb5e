/// Reports the actor handles in a value while CAF serializes it.
#pragma once

#include <functional>

#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/logger.hpp>
#include <caf/scoped_execution_unit.hpp>

namespace caf_gossip {

/// After CAF 0.17 has written a handle, it compares the handle's node with the node of the
/// serializer's actor system. This class has an actor system whose node id notices that. Unlike
/// `handle_probe` it needs no load, but it takes far longer to construct.
///
/// One thread uses it, for one message.
class handle_spy {
public:
  /// `on_handle` is called directly after the last byte of each handle that is not empty.
  handle_spy(caf::actor_system& sys, std::function<void()> on_handle);

  /// The context for the serializer.
  [[nodiscard]] caf::execution_unit& unit() { return unit_; }

private:
  /// An actor system makes itself the logger of the thread that constructs or destroys it.
  struct logger_guard {
    explicit logger_guard(caf::actor_system& sys) : system(sys) {}
    ~logger_guard();
    logger_guard(const logger_guard&) = delete;
    logger_guard& operator=(const logger_guard&) = delete;

    caf::actor_system& system;
    const bool had_logger = caf::logger::current_logger() != nullptr;
  };

  logger_guard logger_;
  caf::actor_system_config config_;
  caf::actor_system system_;
  caf::scoped_execution_unit unit_;
};

} // namespace caf_gossip
