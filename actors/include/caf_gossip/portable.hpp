/// The calls of CAF that differ between 0.17.6 and 1.x, for programs that build with both. Docs:
/// start/caf-versions.md.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <typeinfo>
#include <utility>
#include <vector>

#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/error.hpp>
#include <caf/scoped_actor.hpp>
#include <caf/timespan.hpp>

#include "caf_gossip/added_field.hpp"
#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/caf_error.hpp"
#include "caf_gossip/caf_version.hpp"
#include "caf_gossip/detail/aggregate.hpp"
#include "caf_gossip/detail/inspect_observer.hpp"
#include "caf_gossip/detail/number_lists.hpp"
#include "caf_gossip/not_stored.hpp"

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

/// Turns the arguments of `compat::fields` into a tuple of CAF's fields.
template <class Inspector>
struct field_collector {
  Inspector& f;

  auto operator()() const { return std::tuple{}; }
  template <std::uint32_t Version, class T, class... Rest>
  auto operator()(added_field<Version, T>& field, Rest&... rest) const {
    return std::tuple_cat(std::tie(field), (*this)(rest...));
  }
  template <class T, class... Rest>
  auto operator()(omitted_field<T> /*mark*/, Rest&... rest) const {
    return (*this)(rest...);
  }
  template <class T, class... Rest>
  auto operator()([[maybe_unused]] std::string_view name, T& value, Rest&... rest) const {
    if constexpr (may_take_list<Inspector, T>)
      return std::tuple_cat(std::make_tuple(number_list_field<T>{name, value}), (*this)(rest...));
    else
#if CAF_GOSSIP_CAF_1
      return std::tuple_cat(std::make_tuple(f.field(name, value)), (*this)(rest...));
#else
      return std::tuple_cat(std::tie(value), (*this)(rest...));
#endif
  }
};

/// The number of members that the arguments of `compat::fields` list or mark.
template <bool FollowsName, class... Arguments>
inline constexpr std::size_t listed_members = 0;
template <class Name, class... Rest>
inline constexpr std::size_t listed_members<false, Name, Rest...> = listed_members<true, Rest...>;
template <class T, class... Rest>
inline constexpr std::size_t listed_members<true, T, Rest...> =
    members_in_field<T> + listed_members<false, Rest...>;
template <std::uint32_t Version, class T, class... Rest>
inline constexpr std::size_t listed_members<false, added_field<Version, T>, Rest...> =
    listed_members<true, T, Rest...>;
template <class T, class... Rest>
inline constexpr std::size_t listed_members<false, omitted_field<T>, Rest...> =
    listed_members<true, T, Rest...>;

/// Collects where the members are that the arguments of `compat::fields` list or mark.
struct extent_collector {
  std::vector<memory_extent>& extents;

  void operator()() const {}
  template <std::uint32_t Version, class T, class... Rest>
  void operator()(added_field<Version, T>& field, Rest&... rest) const {
    (*this)(field.name, field.value, rest...);
  }
  template <class T, class... Rest>
  void operator()(omitted_field<T> mark, Rest&... rest) const {
    extents.push_back({mark.address, sizeof(T)});
    (*this)(rest...);
  }
  template <class T, class... Rest>
  void operator()(std::string_view /*name*/, T& value, Rest&... rest) const {
    extents.push_back({static_cast<const void*>(std::addressof(value)), sizeof(T)});
    (*this)(rest...);
  }
};

/// All of its bytes belong to members or to padding.
template <class T>
concept plain_class = std::is_class_v<T> && !std::is_aggregate_v<
                          T> && !std::is_polymorphic_v<T> && !std::is_empty_v<T>;

template <class Pointer>
inline constexpr bool is_member_without_mark = false;
template <class T, class Object>
inline constexpr bool is_member_without_mark<T Object::*> = needs_no_mark<std::remove_cv_t<T>>;

/// The types of unlisted members are unknown here, so `self` and `name` are found by their names.
template <class Object, class... Arguments>
class_listing listing_of(Object& object, Arguments&... list) {
  class_listing listing{typeid(Object), alignof(Object), {std::addressof(object), sizeof(Object)}};
  const extent_collector collect{listing.members};
  collect(list...);
  if constexpr (requires { requires is_member_without_mark<decltype(&Object::self)>; })
    collect("self", object.self);
  if constexpr (requires { requires is_member_without_mark<decltype(&Object::name)>; })
    collect("name", object.name);
  return listing;
}

#if !CAF_GOSSIP_CAF_1

/// CAF 0.17 passes no names to a serializer, so this passes them to the observer.
struct field_reporter {
  caf::serializer& f;
  inspect_observer& observer;

  void operator()() const {}
  template <std::uint32_t Version, class T, class... Rest>
  void operator()(added_field<Version, T>& field, Rest&... rest) const {
    (*this)(field.name, field.value, rest...);
  }
  template <class T, class... Rest>
  void operator()(omitted_field<T> /*mark*/, Rest&... rest) const {
    (*this)(rest...);
  }
  template <class T, class... Rest>
  void operator()(std::string_view name, T& value, Rest&... rest) const {
    observer.begin_field(name);
    (void)f(value);
    observer.end_field();
    (*this)(rest...);
  }
};

#endif

} // namespace caf_gossip::detail

namespace caf_gossip::compat {

/// The body of an `inspect`: `fields(f, x, "item", x.item, added_in<1>("count", x.count, 1))`.
/// Each field follows its name, except one of `added_in` or `not_stored`. The list must have each
/// member.
///
/// For an aggregate, the compiler checks that. In a state of another class, `entities` looks for
/// bytes that belong to no listed member. It misses a member that could be padding, and cannot
/// check a class with a virtual function or without a default constructor. Keep the data of such a
/// class in one member that is an aggregate. Pointers to actors, a `const char*`, and empty or
/// static members need no `not_stored`. List a base class as `"base", static_cast<base&>(x)`.
///
/// `entities` also saves samples of each aggregate in a state, whatever its `inspect` calls. They
/// have only the numbers 0 and 1, also in enums. `inspect` may throw for them, but must not abort,
/// and the destructor must not rely on the factory. If `inspect` converts a member so that both
/// samples give the same bytes, mark that member too, and keep saving the converted value.
///
/// A field that is a string or a `std::vector` of numbers is cheap to serialize. Other containers
/// cost a call for each element.
template <class Inspector, class Object, class... NamesAndFields>
detail::inspect_result<Inspector> fields(Inspector& f, [[maybe_unused]] Object& object,
                                         NamesAndFields&&... list) {
  constexpr auto listed =
      caf_gossip::detail::listed_members<false, std::remove_cvref_t<NamesAndFields>...>;
  static_assert(!caf_gossip::detail::has_unlisted_member<std::remove_const_t<Object>, listed>(),
                "`fields` omits a member, whose value would be lost; list the member (with "
                "`added_in` if states exist), or mark it with caf_gossip::not_stored");
  if constexpr (std::is_same_v<Inspector,
                               caf::serializer> && caf_gossip::detail::plain_class<Object>)
    if (auto* const observer = caf_gossip::detail::current_observer)
      observer->list_class(caf_gossip::detail::listing_of(object, list...));
  auto collected = caf_gossip::detail::field_collector<Inspector>{f}(list...);
#if CAF_GOSSIP_CAF_1
  return std::apply([&](auto&... field) { return f.object(object).fields(field...); }, collected);
#else
  if constexpr (std::is_same_v<Inspector, caf::serializer>)
    if (auto* const observer = caf_gossip::detail::current_observer) {
      caf_gossip::detail::field_reporter{f, *observer}(list...);
      return {};
    }
  return std::apply([&](auto&... field) { return f(field...); }, collected);
#endif
}

/// Begins a request: `mail(self, values...).request(receiver, timeout)`.
template <class Self, class... Values>
[[nodiscard]] auto mail(const Self& self, Values... values) {
  using actor = std::remove_reference_t<decltype(*self)>;
  return caf_gossip::detail::unsent_mail<actor, Values...>{&*self, {std::move(values)...}};
}

/// Sends a request, and blocks until its response, which is one value. Handlers must not call it.
/// The error of a request that is `not_delivered` has the outcome `not_run`.
template <class Result, class Receiver, class... Values>
[[nodiscard]] expected<Result> call(const caf::scoped_actor& self, const Receiver& receiver,
                                    caf::timespan timeout, Values... values) {
  expected<Result> result = fail(errc::wrong_interface, "the response has another type");
  compat::mail(self, std::move(values)...)
      .request(receiver, timeout)
      .receive([&](const Result& value) { result = value; },
               [&](const caf::error& reason) {
                 result = tl::make_unexpected(from_caf(reason));
                 if (not_delivered(reason))
                   result.error().outcome = call_outcome::not_run;
               });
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

/// Selects the scheduler that has the lower latency on few cores. Its idle workers sleep, which
/// saves most of an idle member's CPU time with CAF 1.x.
inline void use_work_sharing(caf::actor_system_config& cfg) {
#if CAF_GOSSIP_CAF_1
  cfg.set("caf.scheduler.policy", "sharing");
#else
  cfg.set("scheduler.policy", caf::atom("sharing"));
#endif
}

} // namespace caf_gossip::compat
