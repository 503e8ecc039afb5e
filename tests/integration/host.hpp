/// Whole actor systems with the module, on real sockets and CAF's own scheduler, in one process.
#pragma once

#include <chrono>
#include <filesystem>
#include <functional>
#include <iterator>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/settings.hpp>

#include "actors/cluster/module/module.hpp"
#include "caf_gossip/cluster.hpp"
#include "seam/runtime.hpp"
#include "tests/support/net/eventually.hpp"

namespace caf_gossip::test {

using namespace std::chrono_literals;

using options = std::vector<std::pair<std::string, caf::config_value>>;

inline caf::config_value list(const std::vector<std::string>& texts) {
  return caf::config_value{texts};
}

inline caf::config_value span(caf::timespan value) {
  return caf::config_value{value};
}

/// One actor system with the module. Members in this order: the configuration outlives the system.
class host {
public:
  /// With actors it reaches those of other nodes.
  explicit host(const options& settings = {}, bool with_actors = false,
                const std::function<void(caf::actor_system_config&)>& configure = {},
                const transport_factory& make_transport = make_asio_transport) {
    if (configure)
      configure(cfg_);
    compat::set_policy(cfg_, "sharing");
    cfg_.set(compat::option_name("scheduler.max-threads"), 2);
    load(cfg_);
    if (!with_actors) {
      load_module(cfg_, {make_transport});
      put(cfg_.content, "gossip.actors-enabled", false);
    }
    // The default of programs that do not limit their threads.
    put(cfg_.content, "gossip.actors-dispatch", "inline");
    put(cfg_.content, "gossip.interval", caf::timespan{50ms});
    put(cfg_.content, "gossip.leave-timeout", caf::timespan{500ms});
    // A slow node is neither suspected nor blocked.
    put(cfg_.content, "gossip.probe-timeout", caf::timespan{backstop(5s)});
    put(cfg_.content, "gossip.heartbeat-expiration", caf::timespan{1h});
    for (const auto& [name, value] : settings)
      put(cfg_.content, "gossip." + name, value);
    sys_ = std::make_unique<caf::actor_system>(cfg_);
  }

  caf::actor_system& sys() { return *sys_; }
  [[nodiscard]] cluster facade() const { return cluster::of(*sys_); }
  [[nodiscard]] std::string address() const { return to_string(facade().self().address); }

  /// Ends the system and returns how long that took.
  std::chrono::steady_clock::duration end() {
    const auto begun = std::chrono::steady_clock::now();
    sys_.reset();
    return std::chrono::steady_clock::now() - begun;
  }

private:
  caf::actor_system_config cfg_;
  std::unique_ptr<caf::actor_system> sys_;
};

inline std::size_t count_in(const char* folder) {
  const std::filesystem::directory_iterator entries{folder};
  return static_cast<std::size_t>(std::distance(begin(entries), end(entries)));
}

/// Threads end a moment after they were joined as far as the kernel's list goes.
inline bool falls_to(const char* folder, std::size_t most) {
  return eventually([&] { return count_in(folder) <= most; });
}

inline constexpr const char* descriptors = "/proc/self/fd";
inline constexpr const char* threads = "/proc/self/task";

} // namespace caf_gossip::test
