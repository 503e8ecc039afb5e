/// The few calls of the examples that differ between the versions of CAF, here for CAF 0.17. A
/// program for one version writes the body of each function instead.
#pragma once

#include <chrono>
#include <tuple>
#include <type_traits>
#include <utility>

#include <caf/actor_system_config.hpp>
#include <caf/atom.hpp>

namespace caf_gossip::examples {

/// Registers the message types of a type id block. Call it before the actor system starts.
template <class IdBlock>
void add_message_types(caf::actor_system_config& cfg) {
  cfg.add_message_types<IdBlock>();
}

/// Work sharing has a much lower latency than work stealing on few cores.
inline void use_work_sharing(caf::actor_system_config& cfg) {
  cfg.set("scheduler.policy", caf::atom("sharing"));
}

inline void set_worker_count(caf::actor_system_config& cfg, int count) {
  cfg.set("scheduler.max-threads", count);
}

inline bool helptext_printed(const caf::actor_system_config& cfg) {
  return cfg.cli_helptext_printed;
}

/// The body of an `inspect`. Only the order and the types of the fields are serialized.
template <class Inspector, class... Fields>
typename Inspector::result_type fields(Inspector& f, Fields&... values) {
  return f(values...);
}

template <class Actor, class... Values>
struct unsent_mail {
  Actor* self;
  std::tuple<Values...> values;

  template <class Receiver>
  [[nodiscard]] auto request(const Receiver& receiver, std::chrono::milliseconds timeout) const {
    return std::apply([&](const auto&... xs) { return self->request(receiver, timeout, xs...); },
                      values);
  }
};

/// Begins a request: `mail(self, values...).request(receiver, timeout)`.
template <class Self, class... Values>
[[nodiscard]] auto mail(const Self& self, Values... values) {
  return unsent_mail<std::remove_reference_t<decltype(*self)>, Values...>{&*self,
                                                                          {std::move(values)...}};
}

} // namespace caf_gossip::examples
