/// Ends a process whose shutdown is stuck, so that `shutdown-timeout` holds. Docs:
/// internals/shutdown.md.
///
/// A thread cannot be cancelled, and `~actor_system` waits for all of them.
///
/// States: paused -> `begin` -> armed -> `release` -> probing -> paused, once all probes have been
/// answered. `begin` arms it from any state. The time runs while it is armed or probing, so a
/// program that continues after a leave is not affected.
///
/// Threads: any. `mutex_` is a leaf. Its own thread calls neither CAF nor the rest of the module.
#pragma once

#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <memory>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

#include <caf/actor_control_block.hpp>
#include <caf/fwd.hpp>

#include "caf_gossip/base/config/config.hpp"
#include "caf_gossip/base/time.hpp"

namespace caf_gossip {

class exit_watchdog {
public:
  enum class actor_owner : std::uint8_t { program, library };

  /// EX_SOFTWARE of sysexits.h.
  static constexpr int exit_status = 70;
  /// For destroying the actor system, because the leave alone may use all of `shutdown-timeout`.
  static constexpr std::chrono::seconds grace{2};

  /// Has no effect without `shutdown-timeout`.
  explicit exit_watchdog(const config& cfg);
  ~exit_watchdog();
  exit_watchdog(const exit_watchdog&) = delete;
  exit_watchdog& operator=(const exit_watchdog&) = delete;

  /// A node that has to leave gets the whole time. Otherwise the earlier countdown continues.
  void begin(bool has_to_leave);
  /// Names the current step for the report. `step` is a literal that can follow "while".
  void enter(const char* step);
  /// From now on only an unanswered probe ends the process.
  void release();

  /// The actor answers by reading the messages that it has now, or by terminating. Blocking actors
  /// are not probed, because they need not read their mailbox.
  void probe(const caf::strong_actor_ptr& actor, actor_owner owner);
  /// Any free worker answers.
  void probe_workers(caf::actor_system& sys);

private:
  enum class state : std::uint8_t { paused, armed, probing };

  struct actor_probe {
    /// Expires with the answer.
    std::weak_ptr<void> token;
    caf::actor_id id = 0;
    /// A detached actor of the library, which blocks only in a store or on the disk.
    bool does_io = false;
  };

  void run();
  [[nodiscard]] std::string report() const;

  const std::chrono::milliseconds timeout_;
  const std::string log_file_;
  const bool is_log_json_;
  std::mutex mutex_;
  std::condition_variable changed_;
  state state_ = state::paused;
  duration remaining_;
  time_point paused_at_ = std::chrono::steady_clock::now();
  const char* step_ = "";
  /// At most one for each exit signal of the module.
  std::vector<actor_probe> probes_;
  std::weak_ptr<void> worker_probe_;
  bool is_destroyed_ = false;
  std::thread thread_;
};

} // namespace caf_gossip
