/// Passes a vector of numbers to the library's serializers in one call. CAF would make a virtual
/// call for each element. For the templates of this library.
#pragma once

#include <concepts>
#include <cstddef>
#include <string_view>
#include <type_traits>
#include <variant>
#include <vector>

#include <caf/allowed_unsafe_message_type.hpp>
#include <caf/error.hpp>
#include <caf/serializer.hpp>

#include "caf_gossip/caf_version.hpp"
#include "caf_gossip/detail/serializable.hpp"

namespace caf_gossip::detail {

template <class... Numbers>
using pointer_to_list_of = std::variant<const std::vector<Numbers>*...>;

using number_list_ptr =
    pointer_to_list_of<char, signed char, unsigned char, short, unsigned short, int, unsigned, long,
                       unsigned long, long long, unsigned long long, float, double>;

/// The second base of a serializer that can take a whole list.
class number_list_sink {
public:
  /// For a shorter list, the cast to this class would cost more than it saves.
  static constexpr std::size_t elements_min = 16;

  /// Has the effect of serializing the list. After false, the caller must serialize the list.
  [[nodiscard]] virtual bool take_list(number_list_ptr numbers) = 0;

protected:
  ~number_list_sink() = default;
};

/// A vector of numbers for which the program has not changed what CAF does.
template <class T>
concept number_list =
    is_instance_of<T, std::vector> && std::is_constructible_v<number_list_ptr, const T*> && !(
        has_inspect<T> || is_primitive<T> || caf::allowed_unsafe_message_type<T>::value);

template <class Inspector, class T>
concept may_take_list =
    std::same_as<Inspector, caf::serializer> && number_list<std::remove_const_t<T>>;

/// Returns false if the caller must inspect `value`.
template <class Inspector, class T>
[[nodiscard]] bool write_whole_list([[maybe_unused]] Inspector& f, [[maybe_unused]] T& value) {
  if constexpr (may_take_list<Inspector, T>) {
    if (value.size() < number_list_sink::elements_min)
      return false;
    auto* const sink = dynamic_cast<number_list_sink*>(&f);
    return sink != nullptr && sink->take_list(&value);
  } else {
    return false;
  }
}

/// A field for `caf::serializer`.
template <class List>
struct number_list_field {
  std::string_view name;
  List& value;

#if CAF_GOSSIP_CAF_1
  bool operator()(caf::serializer& f) {
    return write_whole_list(f, value) || f.field(name, value)(f);
  }
#else
  friend caf::error inspect(caf::serializer& f, number_list_field& field) {
    return write_whole_list(f, field.value) ? caf::error{} : f(field.value);
  }
#endif
};

} // namespace caf_gossip::detail
