/// The fingerprint of a type: a hash of the structure that CAF serializes. It is equal for all
/// compilers and runs, and is stored with entity states, so the description of a type must never
/// change. Docs: serialization.md.
#pragma once

#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <typeindex>
#include <typeinfo>
#include <utility>
#include <vector>

#include <caf/allowed_unsafe_message_type.hpp>
#include <caf/detail/delegate_serialize.hpp>
#include <caf/detail/type_traits.hpp>
#include <caf/error.hpp>
#include <caf/fwd.hpp>
#include <caf/meta/annotation.hpp>
#include <caf/optional.hpp>
#include <caf/serializer.hpp>
#include <caf/variant.hpp>

#include "caf_gossip/for_each_value.hpp"
#include "caf_gossip/serializable.hpp"
#include "caf_gossip/std_optional.hpp"

namespace caf_gossip {

// -- for the templates of this library ------------------------------------------------------------

struct type_structure {
  /// Such as `int32 list( string float64 )`. Structs, pairs and tuples add nothing to their
  /// members.
  std::string description;
  /// 0 if it is unknown, because the type has no default constructor, or that or `inspect` throws.
  std::uint64_t fingerprint = 0;
  bool has_bit_vectors = false;
  /// Equal values may have their elements in another order.
  bool has_unordered_containers = false;
  /// Actor handles, groups or messages, which only an actor system can serialize.
  bool has_handles = false;
  /// Some function may hide the types of its fields.
  bool has_hidden_types = false;
};

/// The name of one of CAF's primitive types.
template <class T>
[[nodiscard]] std::string primitive_name() {
  if constexpr (std::is_integral_v<T>)
    return (std::is_signed_v<T> ? "int" : "uint") + std::to_string(8 * sizeof(T));
  else if constexpr (std::is_floating_point_v<T>)
    return "float" + std::to_string(8 * sizeof(T));
  else if constexpr (std::is_same_v<T, std::string>)
    return "string";
  else
    return "u" + std::to_string(8 * sizeof(typename T::value_type)) + "string";
}

/// Describes a type by inspecting a default-constructed value of it, and of each element type.
/// Callbacks are not run. A function that takes a plain `caf::serializer&` hides the static types:
/// there it sees only the primitive values outside of lists.
class structure_inspector final : public for_each_value<caf::serializer, structure_inspector> {
public:
  using for_each_value::for_each_value;

  /// Mutually recursive types could otherwise take exponential time.
  static constexpr std::size_t description_bytes_max = std::size_t{1} << 16U;

  /// Calls `describe` with a new inspector.
  [[nodiscard]] static type_structure run(void (*describe)(structure_inspector&));

  [[nodiscard]] const std::string& description() const { return result_.description; }

  template <class T>
  void describe() {
    if constexpr (std::is_default_constructible_v<T>) {
      if (!enter(typeid(T)))
        return;
      struct holder {
        T value; // It may be an array, or too large for the stack.
      };
      visit(std::make_unique<holder>()->value);
      open_types_.pop_back();
    } else {
      add("unknown");
    }
  }

  template <class... Fields>
  caf::error operator()(Fields&&... fields) {
    (visit_field(const_cast<std::remove_cvref_t<Fields>&>(fields)), ...);
    return {};
  }

  template <class T>
  caf::error apply(T& field) {
    visit(field);
    return {};
  }

  caf::error begin_object(std::uint16_t&, std::string&) override;
  caf::error end_object() override { return {}; }
  caf::error begin_sequence(std::size_t&) override;
  caf::error end_sequence() override;
  caf::error apply_raw(std::size_t, void*) override;

private:
  friend class for_each_value<caf::serializer, structure_inspector>;

  /// All kinds of actor handles end here.
  friend caf::error inspect(structure_inspector& f, caf::strong_actor_ptr&) {
    f.add_handle("actor");
    return {};
  }

  template <class T>
  caf::error pass_on(T&) {
    // A `char` arrives as either of the two, depending on the platform.
    add(std::is_same_v<T, std::int8_t> ? "uint8" : primitive_name<T>());
    return {};
  }

  template <class... Elements>
  void describe_group(const std::string& name) {
    add(name + "(");
    std::size_t index = 0;
    ((index++ > 0 ? add("|") : void(), describe<std::remove_const_t<Elements>>()), ...);
    add(")");
  }

  template <class T>
  void visit_field([[maybe_unused]] T& field) {
    if constexpr (!caf::meta::is_annotation<T>::value
                  && !caf::is_allowed_unsafe_message_type<T>::value)
      visit(field);
  }

  template <class T>
  void visit([[maybe_unused]] T& field) {
    const auto open_lists = open_lists_;
    constexpr bool hides_types =
        caf::detail::has_serialize<T>::value || requires(caf::serializer & sink) {
      inspect({sink}, field);
    };
    result_.has_hidden_types |= hides_types;
    if constexpr (std::is_same_v<T, bool>)
      add("bool");
    else if constexpr (requires { visit_standard(&field, std::type_identity<T>{}); })
      visit_standard(&field, std::type_identity<T>{});
    else if constexpr (caf::detail::has_serialize<T>::value && !std::is_empty_v<T>)
      caf::detail::delegate_serialize(*this, field);
    // The braces exclude templates, over which a serializer prefers such an overload.
    else if constexpr (caf::detail::is_inspectable<structure_inspector, T>::value
                       && !requires(caf::serializer & sink) { inspect({sink}, field); })
      (void)inspect(*this, field);
    else if constexpr (caf::detail::is_inspectable<caf::serializer, T>::value)
      (void)caf::serializer::apply(field);
    else
      visit_uninspectable(field);
    open_lists_ = open_lists; // CAF does not close a bit vector.
  }

  template <class T>
  void visit_uninspectable(T& field) {
    constexpr bool is_unordered = requires {
      typename T::hasher;
    };
    result_.has_unordered_containers |= is_unordered;
    if constexpr (std::is_array_v<T>)
      describe_group<std::remove_extent_t<T>>("array" + std::to_string(std::extent_v<T>));
    else if constexpr (caf::detail::is_iterable<T>::value)
      describe_group<typename T::value_type>("list");
    else if constexpr (requires(caf::serializer & sink) { sink.apply(field); })
      (void)caf::serializer::apply(field);
    else // The function of the enclosing type converts it.
      add("unknown");
  }

  void visit_standard(void*, std::type_identity<caf::group>) { add_handle("group"); }
  void visit_standard(void*, std::type_identity<caf::message>) { add_handle("message"); }
  void visit_standard(void*, std::type_identity<caf::error>) { add_handle("error"); }

  void visit_standard(void*, std::type_identity<std::vector<bool>>) {
    result_.has_bit_vectors = true;
    add("bits");
  }

  template <class T>
  void visit_standard(void*, std::type_identity<std::optional<T>>) {
    describe_group<T>("optional");
  }

  template <class T>
  void visit_standard(void*, std::type_identity<caf::optional<T>>) {
    describe_group<T>("optional");
  }

  template <class... Alternatives>
  void visit_standard(void*, std::type_identity<caf::variant<Alternatives...>>) {
    describe_group<Alternatives...>("variant");
  }

  template <class T, std::size_t Size>
  void visit_standard(void*, std::type_identity<std::array<T, Size>>) {
    describe_group<T>("array" + std::to_string(Size));
  }

  template <class First, class Second>
  void visit_standard(std::pair<First, Second>* pair,
                      std::type_identity<std::pair<First, Second>>) {
    (*this)(pair->first, pair->second);
  }

  template <class... Elements>
  void visit_standard(std::tuple<Elements...>* tuple, std::type_identity<std::tuple<Elements...>>) {
    std::apply(*this, *tuple);
  }

  template <class Rep, class Period>
  void visit_standard(void*, std::type_identity<std::chrono::duration<Rep, Period>>) {
    describe_group<Rep>("duration" + std::to_string(Period::num) + "/"
                        + std::to_string(Period::den));
  }

  template <class Clock, class Duration>
  void visit_standard(void*, std::type_identity<std::chrono::time_point<Clock, Duration>>) {
    describe_group<Duration>("time");
  }

  /// Returns false for a type that is being described, and at the size limit.
  bool enter(std::type_index type);
  void add(std::string_view word);
  void add_handle(std::string_view word);

  type_structure result_;
  std::vector<std::type_index> open_types_;
  /// Of lists that a function writes itself. Their contents depend on the value, and are ignored.
  std::size_t open_lists_ = 0;
};

template <class T>
[[nodiscard]] type_structure structure_of() {
  if constexpr (std::is_default_constructible_v<T>)
    return structure_inspector::run([](structure_inspector& f) { f.describe<T>(); });
  else
    return {};
}

// -- for programs ---------------------------------------------------------------------------------

/// Covers the order and the types of all serialized fields, including the element types of
/// containers, optionals and variants, but no names and no values. Returns 0 if it is unknown.
template <class T>
[[nodiscard]] std::uint64_t fingerprint_of() {
  return structure_of<T>().fingerprint;
}

/// The same for a registered message type; the results of the two functions differ. It loads sample
/// data into the default-constructed `value`: one element into each list and optional, and the
/// second alternative into a variant. Fields behind a sample that the type rejects are seen without
/// their element types.
[[nodiscard]] std::uint64_t fingerprint_of(caf::type_erased_value& value, caf::actor_system& sys);

} // namespace caf_gossip
