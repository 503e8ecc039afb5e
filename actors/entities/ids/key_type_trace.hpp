/// The names of the primitive types that the `inspect` of an entity id writes or reads.
#pragma once

#include <cstddef>
#include <functional>
#include <string>
#include <type_traits>

#include <caf/error.hpp>
#include <caf/fwd.hpp>

namespace caf_gossip {

/// The names are those of CAF 0.17, because hosts compare them and stores keep them.
class key_type_trace {
public:
  [[nodiscard]] const std::string& names() const { return names_; }
  [[nodiscard]] std::size_t lists() const { return lists_; }

  void add(const std::string& name) {
    constexpr std::size_t names_bytes_max = 512; // They are gossiped.
    if (names_.size() < names_bytes_max)
      names_.append(names_.empty() ? "" : "+").append(name);
  }

  template <class T>
  void add_value() {
    if constexpr (std::is_integral_v<T>)
      add((std::is_signed_v<T> ? "int" : "uint") + std::to_string(8 * sizeof(T)));
    else if constexpr (std::is_floating_point_v<T>)
      add("float" + std::to_string(8 * sizeof(T)));
    else if constexpr (std::is_same_v<T, std::string>)
      add("string");
    else
      add("u" + std::to_string(8 * sizeof(typename T::value_type)) + "string");
  }

  /// Returns the size that a reader gives the list: the first few get one element.
  std::size_t add_list() {
    constexpr std::size_t filled_max = 16; // A type may be recursive.
    add("list");
    return lists_++ < filled_max ? 1 : 0;
  }

private:
  std::string names_;
  std::size_t lists_ = 0;
};

/// Both may throw. The reader gives zero for every value, because `inspect` may branch on it.
/// With CAF 1.x, the writer also passes the names of fields to the thread's `inspect_observer`.
void trace_writing(const std::function<caf::error(caf::serializer&)>& write, key_type_trace& trace);
void trace_reading(const std::function<caf::error(caf::deserializer&)>& read,
                   key_type_trace& trace);

} // namespace caf_gossip
