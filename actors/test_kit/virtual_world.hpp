/// The clock, the network and the schedulers that the virtual nodes of one test share.
#pragma once

#include <chrono>
#include <cstddef>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>

#include "actors/cluster/module/module.hpp"
#include "actors/test_kit/virtual_letters.hpp"
#include "caf_gossip/base/authority.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/net/memory_transport.hpp"
#include "seam/test_kit/virtual_system.hpp"

namespace caf_gossip::detail {

[[nodiscard]] virtual_scheduler& scheduler_of(caf::actor_system& sys);

/// Terminates the module's actors in a `virtual_system`, whose destructor would wait for them
/// without running them.
void end_module(caf::actor_system& sys);

/// Single-threaded. It must outlive its actor systems.
class virtual_world {
public:
  using transport_maker =
      std::function<std::shared_ptr<net::transport>(const net::transport_config&)>;

  explicit virtual_world(time_point start) : now_(start) { network.advance(now_); }
  virtual ~virtual_world() = default;
  virtual_world(const virtual_world&) = delete;
  virtual_world& operator=(const virtual_world&) = delete;

  net::memory_network network;
  /// Connections between the actors of the nodes.
  std::shared_ptr<virtual_wires> wires = std::make_shared<virtual_wires>();

  /// The address of the node with this number, from 0 on.
  [[nodiscard]] static authority at(std::size_t index);

  /// Loads the module on a transport of the caller. `add_extensions` may be empty.
  static void load_module(caf::actor_system_config& cfg, const std::string& id,
                          const authority& address, transport_maker make_transport,
                          extension_factory add_extensions);
  /// A system runs, and its clock moves, only between these two calls.
  void attach(caf::actor_system& sys);
  void detach(caf::actor_system& sys);

  [[nodiscard]] time_point now() const { return now_; }

  /// Runs one job. Returns false if there is none.
  bool step();
  /// Runs all actors until none has anything to do now.
  void settle();
  /// Lets time pass, from timer to timer.
  void advance(duration span);
  /// Lets time pass while no actor runs: every timer is late.
  void sleep(duration span) { jump_to(now_ + span); }
  /// Lets time pass until the condition holds, for at most `limit`.
  bool advance_until(const std::function<bool()>& condition,
                     duration limit = std::chrono::minutes{1});

protected:
  /// Returns the time that the clock shows next, on its way to `end`.
  [[nodiscard]] virtual time_point next_stop(time_point end);
  /// Returns false if the scheduler has no job. An override may attach and detach systems, and
  /// advance the clock.
  virtual bool run_job(virtual_scheduler& scheduler) { return scheduler.run(1) > 0; }
  /// Returns true if it may have scheduled jobs.
  virtual bool on_idle() { return false; }

private:
  [[nodiscard]] time_point next_timer() const;
  void jump_to(time_point moment);

  time_point now_;
  std::vector<virtual_scheduler*> schedulers_;
};

} // namespace caf_gossip::detail
