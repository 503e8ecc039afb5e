/// Marks a member that `inspect` omits on purpose. Docs: guide/serialization.md.
#pragma once

#include <memory>
#include <optional>
#include <type_traits>
#include <typeinfo>

#include "caf_gossip/caf_version.hpp"
#include "caf_gossip/detail/aggregate.hpp"
#include "caf_gossip/detail/inspect_observer.hpp"

#if !CAF_GOSSIP_CAF_1
#  include <caf/meta/annotation.hpp>
#endif

namespace caf_gossip {

namespace detail {

/// A field without bytes.
#if CAF_GOSSIP_CAF_1
template <class T>
struct omitted_field {
  const void* address = nullptr;

  bool operator()(auto& /*inspector*/) const { return true; }
};
#else
template <class T>
struct omitted_field : caf::meta::annotation {
  const void* address = nullptr;
};
#endif

/// The type under which a sample of a state knows a member.
template <class T>
struct marked_type : std::type_identity<T> {};
template <class T>
struct marked_type<std::optional<T>> : marked_type<T> {};

} // namespace detail

/// For `inspect`: `member` is neither saved nor loaded, so each activation starts with its default.
/// Pass the result in the place of a field, without a name, or call this as a statement.
template <class T>
detail::omitted_field<T> not_stored(const T& member) {
  if (auto* const observer = detail::current_observer)
    observer->mark(typeid(typename detail::marked_type<std::remove_all_extents_t<T>>::type),
                   detail::members_in_field<T>);
  detail::omitted_field<T> field;
  field.address = std::addressof(member);
  return field;
}

} // namespace caf_gossip
