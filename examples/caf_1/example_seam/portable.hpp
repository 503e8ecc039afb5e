/// The few calls of the examples that differ between the versions of CAF, here for CAF 1.x. A
/// program for one version writes the body of each function instead.
#pragma once

#include <utility>

#include <caf/actor_system_config.hpp>
#include <caf/init_global_meta_objects.hpp>

namespace caf_gossip::examples {

/// Registers the message types of a type id block. Call it before the actor system starts.
template <class IdBlock>
void add_message_types(caf::actor_system_config&) {
  caf::init_global_meta_objects<IdBlock>();
}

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

/// The body of an `inspect`. Only the order and the types of the fields are serialized.
template <class Inspector, class... Fields>
bool fields(Inspector& f, Fields&... values) {
  return (f.apply(values) && ...);
}

/// Begins a request: `mail(self, values...).request(receiver, timeout)`.
template <class Self, class... Values>
[[nodiscard]] auto mail(const Self& self, Values... values) {
  return self->mail(std::move(values)...);
}

} // namespace caf_gossip::examples
