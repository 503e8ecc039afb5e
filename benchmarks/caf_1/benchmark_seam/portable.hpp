/// The calls that differ between the versions of CAF, for benchmarks that also compile against
/// release 0.4.0, which has no caf_gossip/portable.hpp.
#pragma once

#include <utility>

#include <caf/actor_system_config.hpp>

namespace caf_gossip::portable {

/// Work sharing has a much lower latency than work stealing on few cores.
inline void use_work_sharing(caf::actor_system_config& cfg) {
  cfg.set("caf.scheduler.policy", "sharing");
}

inline void set_worker_count(caf::actor_system_config& cfg, int count) {
  cfg.set("caf.scheduler.max-threads", count);
}

inline bool helptext_printed(const caf::actor_system_config& cfg) {
  return cfg.helptext_printed();
}

/// Begins a request: `mail(self, values...).request(receiver, timeout)`.
template <class Self, class... Values>
[[nodiscard]] auto mail(const Self& self, Values... values) {
  return self->mail(std::move(values)...);
}

} // namespace caf_gossip::portable
