#include "actors/entities/serialization/unordered_hash.hpp"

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
    }
  } else if (const auto scalar = take_json_scalar(rest); take(':')) {
    node = take_json_outline(rest);
    node.name_hash = scalar;
  } else {
    node = {.loose_hash = scalar};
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
  // Only a table moves an element.
  const bool is_table = !std::ranges::equal(node.elements, reloaded.elements, {},
                                            &json_outline::loose_hash, &json_outline::loose_hash);
  if (is_table && node.elements.back().text.substr(1).starts_with(flat_list_mark))
    return hash_with_reloaded(node.text, reloaded.text);
  const auto own = sorted_elements(node);
  const auto others = sorted_elements(reloaded);
  auto sum = node.name_hash;
  for (std::size_t rank = 0; rank < own.size();) {
    // Elements such as (1, 2) and (2, 1) cannot be paired with their copies.
    bool is_ambiguous = false;
    auto end = rank + 1;
    for (; end < own.size() && own[end]->loose_hash == own[rank]->loose_hash; ++end)
      is_ambiguous |= own[end]->text != own[rank]->text;
    for (; rank < end; ++rank) {
      const auto hash = is_ambiguous ? hash_with_reloaded(own[rank]->text, others[rank]->text)
                                     : hash_outline(*own[rank], *others[rank]);
      const auto index = static_cast<std::uint64_t>(own[rank] - node.elements.data());
      sum += is_table ? hash : rehashed(hash + index);
    }
  }
  return rehashed(sum);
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

std::uint64_t hash_with_reloaded(std::string_view bytes, std::string_view reloaded) {
  return hash_bytes(bytes.data(), bytes.size()) + hash_bytes(reloaded.data(), reloaded.size());
}

} // namespace caf_gossip::detail
