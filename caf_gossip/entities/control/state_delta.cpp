#include "caf_gossip/entities/control/state_delta.hpp"

#include <algorithm>
#include <bit>
#include <cstddef>

#include "caf_gossip/base/gossip/hashing.hpp"
#include "caf_gossip/entities/control/byte_stream.hpp"

namespace caf_gossip::detail {

namespace {

/// The envelope of a change outweighs a smaller state.
constexpr std::size_t delta_state_bytes_min = 256;
constexpr std::size_t delta_block_bytes = 32;

/// Finds the blocks of a target in its base. They are mostly where the last match has ended, or
/// equally far from the end. Only insertions and removals in several places need a search.
class block_finder {
public:
  block_finder(std::string_view base, std::string_view target) : base_(base), target_(target) {}

  /// `expected` is the offset in the base if no byte has moved since the last match.
  std::optional<std::size_t> find(std::size_t position, std::size_t expected) {
    const auto block = target_.substr(position, delta_block_bytes);
    for (const auto offset : {expected, position + base_.size() - target_.size()})
      if (offset <= base_.size() && base_.substr(offset).starts_with(block))
        return matched(offset);
    ++misses_;
    if (misses_ < 2 || !std::has_single_bit(misses_) || ++searches_ > searches_max)
      return std::nullopt;
    const auto first = std::min(expected - std::min(expected, search_radius), base_.size());
    const auto found = base_.substr(first, 2 * search_radius).find(block);
    return found == std::string_view::npos ? std::nullopt : matched(first + found);
  }

  /// Returns how many bytes are equal from these offsets on, in whole blocks.
  [[nodiscard]] std::size_t match_length(std::size_t position, std::size_t offset) const {
    const auto limit = std::min(target_.size() - position, base_.size() - offset);
    std::size_t length = 0;
    for (const auto step : {32 * delta_block_bytes, delta_block_bytes})
      while (length + step <= limit
             && target_.substr(position + length, step) == base_.substr(offset + length, step))
        length += step;
    return length;
  }

private:
  static constexpr std::size_t search_radius = 4096;
  static constexpr std::size_t searches_max = 32;

  std::optional<std::size_t> matched(std::size_t offset) {
    misses_ = 0;
    return offset;
  }

  std::string_view base_;
  std::string_view target_;
  std::size_t misses_ = 0;
  std::size_t searches_ = 0;
};

/// Keeps a malformed delta from allocating much memory.
bool is_plausible_target(std::string_view base, std::uint64_t size) {
  return size <= 2 * base.size();
}

} // namespace

std::optional<std::string> make_state_delta(std::string_view base, std::string_view target) {
  if (target.size() < delta_state_bytes_min || !is_plausible_target(base, target.size()))
    return std::nullopt;
  std::string delta;
  append_varint(delta, target.size());
  append_varint(delta, hash_bytes(target.data(), target.size()));
  block_finder finder{base, target};
  std::size_t covered = 0;
  std::size_t base_end = 0;
  const auto add_step = [&](std::size_t position, std::size_t offset, std::size_t length) {
    append_sized(delta, target.substr(covered, position - covered));
    append_varint(delta, offset);
    append_varint(delta, length);
    covered = position + length;
    base_end = offset + length;
  };
  for (std::size_t position = 0; position + delta_block_bytes <= target.size();) {
    if (delta.size() + position - covered > target.size() / 2)
      return std::nullopt;
    if (const auto offset = finder.find(position, base_end + position - covered))
      add_step(position, *offset, finder.match_length(position, *offset));
    position = std::max(covered, position + delta_block_bytes);
  }
  add_step(target.size(), 0, 0);
  if (delta.size() > target.size() / 2)
    return std::nullopt;
  return delta;
}

std::optional<std::string> apply_state_delta(std::string_view base, std::string_view delta) {
  byte_source source{delta};
  const auto size = source.varint();
  const auto checksum = source.varint();
  if (!is_plausible_target(base, size))
    return std::nullopt;
  std::string target;
  target.reserve(size);
  while (!source.is_exhausted() && target.size() <= size) {
    target += source.sized();
    const auto offset = std::min<std::size_t>(source.varint(), base.size());
    target += base.substr(offset, source.varint());
  }
  if (source.has_failed() || target.size() != size
      || hash_bytes(target.data(), target.size()) != checksum)
    return std::nullopt;
  return target;
}

} // namespace caf_gossip::detail
