/// How tables, remoting and entities attach to the cluster module. Docs: internals/architecture.md.
#pragma once

#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <caf/fwd.hpp>

#include "actors/cluster/extension/admin_route.hpp"
#include "actors/cluster/extension/finding.hpp"
#include "caf_gossip/membership/readiness.hpp"
#include "caf_gossip/state/event.hpp"

namespace caf_gossip {

/// The steps after the node has left its cluster, in their order. The first two can repeat.
enum class stop_phase : std::uint8_t {
  dismiss_users,   ///< terminate the program's actors that the extension knows
  release_objects, ///< drop the program's factories and callbacks
  end_actors,      ///< the library's actors are about to terminate
  network_stopped,
  threads_stopped,
};

/// The module owns its extensions, and makes each call to all of them, the lowest layer first.
/// With invalid settings it calls only `init` and `stop`. The calls below `stop` come from any
/// thread, after `start`.
class extension {
public:
  virtual ~extension() = default;

  /// The settings are known, and the actor system has not started.
  virtual void init(caf::actor_system_config&) {}
  /// The membership coordinator exists, and the gossiper does not yet.
  virtual void start() {}
  virtual void stop(stop_phase) {}

  virtual void keys_reloaded(bool /*has_removed_keys*/) {}
  [[nodiscard]] virtual bool is_leaving() const { return false; }
  /// For a node that the cluster layer considers ready.
  [[nodiscard]] virtual std::optional<not_ready_reason> why_not_ready() const { return {}; }
  /// The last step of `await_joined`. It blocks for at most `limit`.
  [[nodiscard]] virtual expected<void> await_admission(std::chrono::milliseconds /*limit*/) const {
    return {};
  }

  /// The endpoint keeps the routes until it closes, which is before `stop_phase::network_stopped`.
  [[nodiscard]] virtual std::vector<admin_route> routes() { return {}; }
  /// Appends metrics in the text format of Prometheus.
  virtual void write_metrics(std::string& /*text*/) const {}
  /// Appends findings. One call runs at a time; see `doctor_window` for `is_poll`.
  virtual void diagnose(std::vector<finding>&, bool /*is_poll*/) {}
  /// Returns a readable text for a value that the extension has published.
  [[nodiscard]] virtual std::optional<std::string> describe(const gossip_update&) const {
    return {};
  }
};

using extension_list = std::vector<std::unique_ptr<extension>>;

/// What a node without extensions says about remote actors and entities.
[[nodiscard]] inline tl::unexpected<error> missing_full_library(const std::string& subject) {
  return fail(errc::disabled, subject
                                  + " needs remote actors or entities; link caf_gossip::actors, "
                                    "and call caf_gossip::load instead of load_cluster");
}

} // namespace caf_gossip
