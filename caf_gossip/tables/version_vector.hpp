/// For each writer, the number up to which a replica has seen every write.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <vector>

#include "caf_gossip/base/gossip/inline_mix.hpp"
#include "caf_gossip/tables/row.hpp"

namespace caf_gossip::data {

/// Mixes twice, because one step maps some pairs of similar dots to the same hash.
[[nodiscard]] constexpr std::uint64_t hash_of(dot id) {
  return detail::inline_mix(detail::inline_mix(0, id.writer), id.number);
}

/// Invariants: no number is 0, and a number falls only through `erase`.
class version_vector {
public:
  version_vector() = default;
  explicit version_vector(const std::vector<dot>& entries) { advance(entries); }

  void advance(dot to) {
    if (to.number == 0)
      return;
    auto& number = numbers_[to.writer];
    if (to.number > number) {
      digest_ += hash_of(to) - (number == 0 ? 0 : hash_of({to.writer, number}));
      number = to.number;
    }
  }
  void advance(const std::vector<dot>& entries) {
    for (const auto& id : entries)
      advance(id);
  }
  void erase(writer_id writer) {
    if (const auto entry = numbers_.extract(writer))
      digest_ -= hash_of({writer, entry.mapped()});
  }

  [[nodiscard]] std::uint64_t at(writer_id writer) const {
    const auto found = numbers_.find(writer);
    return found == numbers_.end() ? 0 : found->second;
  }
  [[nodiscard]] bool covers(dot id) const { return id.number <= at(id.writer); }
  [[nodiscard]] bool covers(const std::vector<dot>& ids) const {
    return std::ranges::all_of(ids, [this](dot id) { return covers(id); });
  }
  /// Returns the entries that `other` does not cover, in order.
  [[nodiscard]] std::vector<dot> ahead_of(const version_vector& other) const {
    std::vector<dot> result;
    for (const auto& [writer, number] : numbers_)
      if (!other.covers({writer, number}))
        result.push_back({writer, number});
    return result;
  }
  [[nodiscard]] std::vector<dot> entries() const { return ahead_of({}); }
  [[nodiscard]] std::size_t size() const { return numbers_.size(); }
  [[nodiscard]] std::uint64_t digest() const { return digest_; }

private:
  std::map<writer_id, std::uint64_t> numbers_;
  std::uint64_t digest_ = 0;
};

} // namespace caf_gossip::data
