/// Builds samples of a state type, in which each number is 0 or 1 and each container has one
/// element. A member is stored if varying it changes the sample's bytes. For the templates of this
/// library.
#pragma once

#include <array>
#include <chrono>
#include <concepts>
#include <cstddef>
#include <exception>
#include <iterator>
#include <memory>
#include <optional>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <typeinfo>
#include <utility>
#include <vector>

#include "caf_gossip/detail/aggregate.hpp"
#include "caf_gossip/detail/serializable.hpp"

namespace caf_gossip::detail {

/// Records the parts of one sample in preorder: the state, its members, their elements, and so on.
class sample_builder {
public:
  static constexpr auto no_part = static_cast<std::size_t>(-1);

  struct part {
    const std::type_info* type = nullptr;
    bool is_struct = false;
    std::size_t parent = no_part;
    /// The index behind its last descendant.
    std::size_t end = 0;
    /// Varying it changes the sample.
    bool can_vary = false;
  };

  /// A part is open while this exists.
  class scope {
  public:
    scope(sample_builder& builder, const std::type_info& type, bool is_struct);
    ~scope();
    scope(const scope&) = delete;
    scope& operator=(const scope&) = delete;

  private:
    sample_builder& builder_;
  };

  /// All numbers are `number`, except those within the part with the index `varied`.
  explicit sample_builder(bool number = true, std::size_t varied = no_part)
      : number_(number), varied_(varied) {}

  /// The value of the open part, which is a number.
  [[nodiscard]] bool number();
  /// The open part is a container. Because `inspect` may index it, it varies by being empty only if
  /// its element has no number.
  [[nodiscard]] bool keeps_element();
  [[nodiscard]] bool is_open(const std::type_info& type) const;
  [[nodiscard]] const std::vector<part>& parts() const { return parts_; }

private:
  /// Records that the open parts can vary. Returns whether one of them does in this sample.
  bool vary();

  const bool number_;
  const std::size_t varied_;
  std::vector<part> parts_;
  std::size_t innermost_ = no_part;
};

template <class T>
constexpr bool can_sample();
template <class T>
T sample(sample_builder& builder);

struct member_sample {
  sample_builder* builder = nullptr;

  template <class T>
  operator T() const {
    return sample<T>(*builder);
  }
};

/// It also fits a constructor that accepts every type, which would get the `member_sample` itself.
struct member_without_sample {
  template <class T>
  requires(!can_sample<T>()) operator T() const { std::terminate(); }
};

/// The number of leading members of an aggregate that can be sampled.
template <class T, std::size_t Known = 0>
constexpr std::size_t sampled_count() {
  if constexpr (Known < counted_members_max
                && accepts_at<T, Known,
                              member_sample> && !accepts_at<T, Known, member_without_sample>)
    return sampled_count<T, Known + 1>();
  else
    return Known;
}

template <class T>
concept pair_or_tuple = is_instance_of<T, std::pair> || is_instance_of<T, std::tuple>;

template <class T>
concept standard_array =
    std::same_as<T, std::array<typename T::value_type, sizeof(T) / sizeof(typename T::value_type)>>;

template <class T>
concept movable_sample = std::is_move_constructible_v<T> && can_sample<std::remove_const_t<T>>();

template <class T>
concept fillable_container =
    loadable_container<T> && movable_sample<typename T::value_type> && std::is_constructible_v<
        T, std::move_iterator<typename T::value_type*>,
        std::move_iterator<typename T::value_type*>>;

template <class T, std::size_t... Index>
constexpr bool can_sample_elements(std::index_sequence<Index...>) {
  return (movable_sample<std::tuple_element_t<Index, T>> && ...);
}

template <class T>
concept nullable = std::is_convertible_v<std::nullptr_t, T> && !is_instance_of<T, std::optional>;

template <class T>
concept smart_pointer = nullable<T> && requires {
  typename T::element_type;
};

/// A sample must not have a null pointer that the program never has, because `inspect` may follow
/// it.
template <class T>
constexpr bool can_sample() {
  if constexpr (!std::is_default_constructible_v<T> || smart_pointer<T>)
    return false;
  else if constexpr (standard_array<T>)
    return can_sample<typename T::value_type>();
  else if constexpr (aggregate_struct<T>)
    return sampled_count<T>() == member_count<T>();
  else if constexpr (pair_or_tuple<T>)
    return can_sample_elements<T>(std::make_index_sequence<std::tuple_size_v<T>>{});
  else if constexpr (nullable<T>)
    return needs_no_mark<T> || std::is_same_v<T, std::string_view> || serializable<T>;
  else
    return true;
}

// The members that cannot be sampled, and all later members, keep their defaults.
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wconversion"
#pragma GCC diagnostic ignored "-Wmissing-braces"
#pragma GCC diagnostic ignored "-Wmissing-field-initializers"

template <class T, std::size_t... Index>
T sample_members([[maybe_unused]] sample_builder& builder, std::index_sequence<Index...>) {
  if constexpr (pair_or_tuple<T>)
    return T{sample<std::remove_const_t<std::tuple_element_t<Index, T>>>(builder)...};
  else if constexpr (sizeof...(Index) > 0)
    return T{repeated<member_sample, Index>{&builder}...};
  else
    return T();
}

#pragma GCC diagnostic pop

template <class T>
T sample_container(sample_builder& builder) {
  using element = typename T::value_type;
  // A type may be recursive.
  if (builder.is_open(typeid(element)))
    return T();
  auto first = sample<element>(builder);
  if (!builder.keeps_element())
    return T();
  auto* const address = std::addressof(first);
  return T(std::make_move_iterator(address), std::make_move_iterator(address + 1));
}

/// A type whose members are unknown gets its default value, and so does `char`, because an array of
/// them may need a terminator.
template <class T>
T sample_part(sample_builder& builder) {
  if constexpr ((std::is_arithmetic_v<T> && !std::is_same_v<T, char>) || std::is_enum_v<T>)
    return static_cast<T>(builder.number());
  else if constexpr (is_instance_of<T, std::chrono::duration>) // `inspect` may round it.
    return std::chrono::ceil<T>(std::chrono::days{builder.number()});
  else if constexpr (is_instance_of<T, std::chrono::time_point>)
    return T{sample_part<typename T::duration>(builder)};
  else if constexpr (standard_array<T> && can_sample<T>())
    return T{{sample<typename T::value_type>(builder)}};
  else if constexpr (aggregate_struct<T>)
    return sample_members<T>(builder, std::make_index_sequence<sampled_count<T>()>{});
  else if constexpr (pair_or_tuple<T> && can_sample<T>())
    return sample_members<T>(builder, std::make_index_sequence<std::tuple_size_v<T>>{});
  else if constexpr (fillable_container<T>)
    return sample_container<T>(builder);
  else
    return T();
}

/// An optional is no part of its own, because as a member it converts `member_sample` itself.
template <class T>
T sample(sample_builder& builder) {
  if constexpr (is_instance_of<T, std::optional> && requires {
                  requires movable_sample<typename T::value_type>;
                }) {
    return T{std::in_place, sample<std::remove_const_t<typename T::value_type>>(builder)};
  } else {
    const sample_builder::scope part{builder, typeid(T), aggregate_struct<T> && !standard_array<T>};
    return sample_part<T>(builder);
  }
}

/// Returns null for a state without a default constructor.
template <class State>
std::shared_ptr<void> sample_state([[maybe_unused]] sample_builder& builder) {
  if constexpr (std::is_default_constructible_v<State> && !std::is_array_v<State>)
    return std::shared_ptr<State>(new State(sample<State>(builder))); // It may be immovable.
  else
    return nullptr;
}

} // namespace caf_gossip::detail
