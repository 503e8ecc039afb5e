/// Finds the keys with the highest counts or the highest values, in constant memory.
#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>

namespace caf_gossip {

/// Use either `count` or `raise` on one sketch. Keys with equal hashes count as one key. `Detail`
/// describes the highest value of a key. Allocates only for a longer key than its entry has had.
template <class Detail>
class top_sketch {
public:
  static constexpr std::size_t capacity = 16;

  struct entry {
    std::string key;
    /// After `count`, a lower bound of the key's count.
    std::uint64_t value = 0;
    Detail detail{};
  };

  /// Space-Saving (Metwally, Agrawal and El Abbadi, 2005). It keeps each key with more than
  /// 1/`capacity` of all counts, and undercounts a key by at most that share.
  void count(std::uint64_t hash, std::string_view key) {
    auto index = find(hash);
    if (index == size_)
      index = admit(hash, key);
    ++weights_[index];
    ++entries_[index].value;
  }

  /// Keeps the keys with the highest maxima, exactly. Ignores 0.
  void raise(std::uint64_t hash, std::string_view key, std::uint64_t value, const Detail& detail) {
    if (value <= floor_)
      return;
    auto index = find(hash);
    if (index == size_)
      index = admit(hash, key);
    else if (value <= weights_[index])
      return;
    weights_[index] = entries_[index].value = value;
    entries_[index].detail = detail;
    floor_ = weights_[lightest()];
  }

  /// In no order.
  [[nodiscard]] std::span<const entry> entries() const { return {entries_.data(), size_}; }

  void clear() {
    weights_.fill(0);
    size_ = 0;
    floor_ = 0;
  }

private:
  [[nodiscard]] std::size_t find(std::uint64_t hash) const {
    std::size_t index = 0;
    while (index < size_ && hashes_[index] != hash)
      ++index;
    return index;
  }

  [[nodiscard]] std::size_t lightest() const {
    return static_cast<std::size_t>(std::min_element(weights_.begin(), weights_.end())
                                    - weights_.begin());
  }

  /// The key inherits the weight of the key that it evicts.
  std::size_t admit(std::uint64_t hash, std::string_view key) {
    const auto index = size_ < capacity ? size_++ : lightest();
    hashes_[index] = hash;
    entries_[index].key.assign(key);
    entries_[index].value = 0;
    return index;
  }

  std::size_t size_ = 0;
  /// For `raise`: the lowest weight.
  std::uint64_t floor_ = 0;
  std::array<std::uint64_t, capacity> hashes_{};
  /// 0 from `size_` on.
  std::array<std::uint64_t, capacity> weights_{};
  std::array<entry, capacity> entries_{};
};

} // namespace caf_gossip
