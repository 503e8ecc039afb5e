/// The calls of CAF that differ between 0.17.6 and 1.x, for programs that build with both. Docs:
/// caf-versions.md.
#pragma once

#include <cstddef>
#include <tuple>
#include <type_traits>
#include <utility>

#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/error.hpp>
#include <caf/scoped_actor.hpp>
#include <caf/timespan.hpp>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/caf_error.hpp"
#include "caf_gossip/caf_version.hpp"

#if CAF_GOSSIP_CAF_1
#  include <caf/init_global_meta_objects.hpp>
#else
#  include <caf/atom.hpp>
#endif

namespace caf_gossip::detail {

template <class Actor, class... Values>
struct unsent_mail {
  Actor* self;
  std::tuple<Values...> values;

  template <class Receiver>
  [[nodiscard]] auto request(const Receiver& receiver, caf::timespan timeout) && {
    const auto send = [&](Values&... content) {
#if CAF_GOSSIP_CAF_1
      return self->mail(std::move(content)...).request(receiver, timeout);
#else
      return self->request(receiver, timeout, std::move(content)...);
#endif
    };
    return std::apply(send, values);
  }
};

template <class Inspector, class Object, class Pairs, std::size_t... Index>
compat::inspect_result<Inspector> inspect_pairs(Inspector& f, [[maybe_unused]] Object& object,
                                                const Pairs& pairs, std::index_sequence<Index...>) {
#if CAF_GOSSIP_CAF_1
  return f.object(object).fields(
      f.field(std::get<2 * Index>(pairs), std::get<2 * Index + 1>(pairs))...);
#else
  return f(std::get<2 * Index + 1>(pairs)...);
#endif
}

} // namespace caf_gossip::detail

namespace caf_gossip::compat {

/// The body of an `inspect`: `fields(f, x, "item", x.item, "count", x.count)`.
template <class Inspector, class Object, class... NamesAndFields>
inspect_result<Inspector> fields(Inspector& f, Object& object, NamesAndFields&... pairs) {
  static_assert(sizeof...(pairs) % 2 == 0, "fields takes a name before each field");
  return caf_gossip::detail::inspect_pairs(f, object, std::tie(pairs...),
                                           std::make_index_sequence<sizeof...(pairs) / 2>{});
}

/// Begins a request: `mail(self, values...).request(receiver, timeout)`.
template <class Self, class... Values>
[[nodiscard]] auto mail(const Self& self, Values... values) {
  using actor = std::remove_reference_t<decltype(*self)>;
  return caf_gossip::detail::unsent_mail<actor, Values...>{&*self, {std::move(values)...}};
}

/// Sends a request, and blocks until its response, which is one value. Handlers must not call it.
template <class Result, class Receiver, class... Values>
[[nodiscard]] expected<Result> call(const caf::scoped_actor& self, const Receiver& receiver,
                                    caf::timespan timeout, Values... values) {
  expected<Result> result = fail(errc::wrong_interface, "the response has another type");
  compat::mail(self, std::move(values)...)
      .request(receiver, timeout)
      .receive([&](const Result& value) { result = value; },
               [&](const caf::error& reason) { result = tl::make_unexpected(from_caf(reason)); });
  return result;
}

/// Registers the message types of a type id block. Call it before the actor system starts.
template <class IdBlock>
void add_id_block([[maybe_unused]] caf::actor_system_config& cfg) {
#if CAF_GOSSIP_CAF_1
  caf::init_global_meta_objects<IdBlock>();
#else
  cfg.add_message_types<IdBlock>();
#endif
}

/// Selects the scheduler that has the lower latency on few cores.
inline void use_work_sharing(caf::actor_system_config& cfg) {
#if CAF_GOSSIP_CAF_1
  cfg.set("caf.scheduler.policy", "sharing");
#else
  cfg.set("scheduler.policy", caf::atom("sharing"));
#endif
}

} // namespace caf_gossip::compat
