/// Encodes the parameters of statements in PostgreSQL's binary format.
#pragma once

#include <algorithm>
#include <bitset>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <limits>
#include <span>
#include <string>
#include <type_traits>
#include <vector>

namespace caf_gossip::postgres {

inline void append_big_endian(std::string& bytes, std::uint64_t value, unsigned size) {
  while (size-- > 0)
    bytes += static_cast<char>(value >> (8 * size));
}

template <class Integer>
std::string binary_bigint(Integer value) {
  std::string bytes;
  append_big_endian(bytes, static_cast<std::uint64_t>(value), 8);
  return bytes;
}

inline std::string binary_boolean(bool value) {
  return {value ? '\1' : '\0'};
}

inline std::uint64_t bigint_limit(std::size_t limit) {
  return std::min<std::uint64_t>(limit, std::numeric_limits<std::int64_t>::max());
}

/// One bit for each shard, in the order of `get_bit`. Empty if all are set.
inline std::string shard_mask(const std::bitset<4096>& shards) {
  std::vector<unsigned char> mask(shards.all() ? 0 : shards.size() / 8);
  for (std::size_t shard = 0; shard < 8 * mask.size(); ++shard)
    if (shards[shard])
      mask[shard / 8] |= static_cast<unsigned char>(1U << (shard % 8));
  return {mask.begin(), mask.end()};
}

/// Encodes one field of all items as a `bytea[]` or `bigint[]`, in the format of `array_recv`.
template <class Item, class Field>
std::string binary_array(std::span<const Item> items, Field field) {
  constexpr bool is_number =
      std::is_integral_v<std::remove_cvref_t<std::invoke_result_t<Field, const Item&>>>;
  constexpr std::size_t element_oid = is_number ? 20 : 17;
  std::string bytes;
  // Dimensions, flags, element type, length, lower bound.
  for (const auto word :
       {std::size_t{1}, std::size_t{0}, element_oid, items.size(), std::size_t{1}})
    append_big_endian(bytes, word, 4);
  for (const auto& item : items) {
    const auto& value = std::invoke(field, item);
    if constexpr (is_number) {
      append_big_endian(bytes, 8, 4);
      append_big_endian(bytes, static_cast<std::uint64_t>(value), 8);
    } else {
      append_big_endian(bytes, value.size(), 4);
      bytes += value;
    }
  }
  return bytes;
}

} // namespace caf_gossip::postgres
