/// Counts the members of an aggregate by trying to initialize it. For the templates of this
/// library.
///
/// A base class counts as one member, and each element of a C array as one. The count ends before a
/// member that no conversion can initialize, such as a mutable reference, so it is never too high.
#pragma once

#include <concepts>
#include <cstddef>
#include <exception>
#include <type_traits>
#include <utility>

#include <caf/fwd.hpp>

#include "caf_gossip/caf_version.hpp"
#include "caf_gossip/detail/pointer_view.hpp"
#include "caf_gossip/detail/serializable.hpp"

namespace caf_gossip::detail {

/// Counting takes quadratic compile time.
inline constexpr std::size_t counted_members_max = 64;

template <class T>
concept aggregate_struct = std::is_class_v<T> && std::is_aggregate_v<T>;

template <class T>
concept actor_pointer =
    std::is_pointer_v<T> && std::is_convertible_v<T, const caf::abstract_actor*>;

/// Members that hold nothing to store: empty types, `self`, and the `name` that CAF reads.
template <class T>
concept needs_no_mark =
    std::is_empty_v<T> || actor_pointer<T> || pointer_view<T> || std::same_as<T, const char*>;

#if CAF_GOSSIP_CAF_1
template <class T>
concept converted_member = true;
#else
/// A conversion to `caf::optional` would be ambiguous with its constructor.
template <class T>
concept converted_member = !is_instance_of<T, caf::optional>;
#endif

/// These three initialize members in unevaluated expressions. They have bodies, because a compiler
/// may instantiate the constexpr constructors that such an expression names.
struct any_member {
  template <converted_member T>
  operator T() const {
    std::terminate();
  }
};

template <class Member>
struct exact_member {
  template <std::same_as<Member> T>
  operator T() const {
    std::terminate();
  }
};

struct member_to_list {
  template <converted_member T>
  requires(!needs_no_mark<T>) operator T() const { std::terminate(); }
};

template <class T, std::size_t>
using repeated = T;

/// Does `Last` initialize the member that follows `Before` members?
template <class Aggregate, class Last, std::size_t... Before>
constexpr bool accepts_after(std::index_sequence<Before...>) {
  return requires {
    Aggregate{repeated<any_member, Before>{}..., Last{}};
  };
}

template <class Aggregate, std::size_t Position, class Last>
concept accepts_at = accepts_after<Aggregate, Last>(std::make_index_sequence<Position>{});

/// Returns the number of members, but at least `Known`.
template <class Aggregate, std::size_t Known = 0>
constexpr std::size_t member_count() {
  if constexpr (Known < counted_members_max && accepts_at<Aggregate, Known, any_member>)
    return member_count<Aggregate, Known + 1>();
  else
    return Known;
}

/// The number of members that a field of this type stands for.
template <class T>
inline constexpr std::size_t members_in_field = needs_no_mark<std::remove_cv_t<T>> ? 0 : 1;
template <class T, std::size_t Size>
inline constexpr std::size_t members_in_field<T[Size]> = members_in_field<T>* Size;

template <class Aggregate, std::size_t... Positions>
constexpr std::size_t count_members_to_list(std::index_sequence<Positions...>) {
  return (std::size_t{accepts_at<Aggregate, Positions, member_to_list>} + ... + 0);
}

/// Is `Object` an aggregate with more than `Listed` members to store?
template <class Object, std::size_t Listed>
constexpr bool has_unlisted_member() {
  if constexpr (aggregate_struct<Object>)
    if constexpr (constexpr auto count = member_count<Object, Listed>(); count > Listed)
      return count_members_to_list<Object>(std::make_index_sequence<count>{}) > Listed;
  return false;
}

} // namespace caf_gossip::detail
