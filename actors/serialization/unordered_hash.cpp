#include "actors/serialization/unordered_hash.hpp"

#include <algorithm>
#include <cstddef>
#include <string>
#include <vector>

#include "caf_gossip/base/gossip/hashing.hpp"
#include "caf_gossip/entities/byte_codec.hpp"

namespace caf_gossip::detail {

namespace {

std::uint64_t rehashed(std::uint64_t number) {
  std::string bytes;
  append_number(bytes, number);
  return hash_bytes(bytes.data(), bytes.size());
}

/// A scalar, or a list. An object is a list of members, each of which has its name in `text`.
struct json_outline {
  std::string_view text{};
  std::vector<json_outline> elements{};
  std::uint64_t name_hash = 0;
  /// Ignores the order of all lists.
  std::uint64_t loose_hash = 0;
  std::size_t scalars = 0;
};

std::uint64_t take_json_scalar(std::string_view& rest) {
  std::size_t size = 1;
  if (rest.starts_with('"')) {
    while (size < rest.size() && rest[size] != '"')
      size += rest[size] == '\\' ? 2U : 1U;
  }
  const auto scalar = rest.substr(0, rest.find_first_of(",:]}", size));
  rest.remove_prefix(scalar.size());
  return hash_bytes(scalar.data(), scalar.size());
}

/// `write_json` limits the depth.
json_outline take_json_outline(std::string_view& rest) {
  const auto start = rest;
  const auto take = [&rest](char expected) {
    const bool is_found = rest.starts_with(expected);
    rest.remove_prefix(is_found ? 1 : 0);
    return is_found;
  };
  json_outline node;
  if (take('[') || take('{')) {
    for (; !rest.empty() && !take(']') && !take('}'); take(',')) {
      const auto& element = node.elements.emplace_back(take_json_outline(rest));
      node.loose_hash += element.loose_hash;
      node.scalars += element.scalars;
    }
  } else if (const auto scalar = take_json_scalar(rest); take(':')) {
    node = take_json_outline(rest);
    node.name_hash = scalar;
  } else {
    node = {.loose_hash = scalar, .scalars = 1};
  }
  node.loose_hash = rehashed(node.loose_hash + node.name_hash);
  node.text = start.substr(0, start.size() - rest.size());
  return node;
}

std::vector<const json_outline*> sorted_elements(const json_outline& list) {
  std::vector<const json_outline*> sorted;
  sorted.reserve(list.elements.size());
  for (const auto& element : list.elements)
    sorted.push_back(&element);
  std::ranges::stable_sort(sorted, {}, &json_outline::loose_hash);
  return sorted;
}

std::uint64_t hash_outline(const json_outline& node, const json_outline& reloaded) {
  if (node.text == reloaded.text || node.elements.size() != reloaded.elements.size())
    return hash_bytes(node.text.data(), node.text.size());
  const auto own = sorted_elements(node);
  const auto others = sorted_elements(reloaded);
  bool keeps_order = true;
  std::uint64_t ordered = 0;
  std::uint64_t unordered = 0;
  for (std::size_t rank = 0; rank < own.size(); ++rank) {
    const auto& element = *own[rank];
    const auto resembles = [&](std::size_t other) {
      return other < own.size() && own[other]->loose_hash == element.loose_hash;
    };
    // Such an element cannot be paired with its copy.
    const bool is_ambiguous = element.scalars > 1 && (resembles(rank - 1) || resembles(rank + 1));
    const auto hash = is_ambiguous ? element.loose_hash : hash_outline(element, *others[rank]);
    const auto index = &element - node.elements.data();
    keeps_order &= !is_ambiguous && index == others[rank] - reloaded.elements.data();
    ordered += rehashed(hash + static_cast<std::uint64_t>(index));
    unordered += hash;
  }
  return rehashed(node.name_hash + (keeps_order ? ordered : unordered));
}

} // namespace

std::optional<std::uint64_t> hash_without_table_order(std::string_view json,
                                                      std::string_view reloaded) {
  const auto original = take_json_outline(json);
  const auto copy = take_json_outline(reloaded);
  if (original.loose_hash != copy.loose_hash)
    return std::nullopt;
  return hash_outline(original, copy);
}

std::uint64_t hash_without_byte_order(std::string_view bytes) {
  std::uint64_t sum = 0;
  for (const char& byte : bytes)
    sum += hash_bytes(&byte, 1);
  return sum;
}

} // namespace caf_gossip::detail
