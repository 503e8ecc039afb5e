/// Detects that CAF has changed a `std::vector<bool>` while loading it.
#pragma once

#include <cstddef>

namespace caf_gossip {

inline constexpr auto refilled_bit_vector_text =
    "CAF cannot load an empty std::vector<bool> into a member whose default has elements; give "
    "that member an empty default";

/// CAF leaves a `std::vector<bool>` unchanged when it loads an empty one, so the vector keeps its
/// default elements. A serializer does not see types, but two traits give it away: a bit vector is
/// the only list that CAF never closes, and it has a raw block unless it is empty.
class list_counts {
public:
  void begin(std::size_t size) {
    ++begun_;
    empty_ += size == 0 ? 1 : 0;
  }
  void end() { ++ended_; }
  void raw_block() { ++raw_blocks_; }

  [[nodiscard]] bool may_have_empty_bit_vector() const { return begun_ > ended_ && empty_ > 0; }

  /// These are the counts of saving a value again, and `loaded` those of loading it.
  [[nodiscard]] bool is_refill_of(const list_counts& loaded) const {
    return empty_ < loaded.empty_ && raw_blocks_ > loaded.raw_blocks_;
  }

private:
  std::size_t begun_ = 0;
  std::size_t ended_ = 0;
  std::size_t empty_ = 0;
  std::size_t raw_blocks_ = 0;
};

} // namespace caf_gossip
