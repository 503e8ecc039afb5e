/// The calls that differ between the versions of CAF, for benchmarks that also compile against
/// release 0.4.0, which has no caf_gossip/portable.hpp.
#pragma once

#include <chrono>
#include <tuple>
#include <type_traits>
#include <utility>

#include <caf/actor_system_config.hpp>
#include <caf/atom.hpp>

namespace caf_gossip::portable {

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

} // namespace caf_gossip::portable
