/// Which events a follower has got, and which of a page it gets next. Pure.
///
/// A follower has all events up to its *lead*, except those of the sources that are *set aside*.
/// Each of these has a position of its own. So the events of a held source wait in the feed, where
/// they take no capacity of the follower's inbox.
///
/// Invariants: each event is selected once, in order for each source. A source that is set aside
/// lies before the lead. Sources are known by a hash of their key, so a place names no entity; two
/// sources with one hash are set aside together.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "caf_gossip/entities/feed/feed_records.hpp"

namespace caf_gossip::detail {

using source_hash = std::uint64_t;

[[nodiscard]] source_hash hash_of_source(std::string_view key);

/// How many further copies a follower's inbox takes.
struct inbox_allowance {
  std::size_t events = 0;
  /// The copies that one source may have in it.
  std::size_t share = SIZE_MAX;
  /// Only counted if `share` is limited.
  std::map<source_hash, std::size_t> copies{};

  [[nodiscard]] bool admits(source_hash source) const {
    const auto found = copies.find(source);
    return found == copies.end() || found->second < share;
  }
};

class follower_place {
public:
  /// Beyond it, a source exceeds its share of the inbox.
  static constexpr std::size_t set_aside_max = 1024;

  struct selection {
    /// The selection covers the page up to here.
    feed_cursor end{};
    std::size_t events = 0;
    /// The positions up to `end` that are not selected.
    std::vector<std::int64_t> skipped{};
  };

  explicit follower_place(feed_cursor lead) : lead_(lead) {}

  /// Returns nothing for a text that `encode` has not written.
  [[nodiscard]] static std::optional<follower_place> decode(const std::string& text);
  [[nodiscard]] std::string encode() const;

  [[nodiscard]] feed_cursor lead() const { return lead_; }
  [[nodiscard]] bool has_set_aside() const { return !set_aside_.empty(); }
  /// The follower has all events up to here.
  [[nodiscard]] std::int64_t floor() const;
  /// The lowest position of a source that is set aside, and for which the inbox has capacity.
  [[nodiscard]] std::optional<std::int64_t> catch_up_after(const inbox_allowance& allowance) const;

  /// `page` has all events of the source type behind `after` and up to `end`. Advances this place
  /// over those that it selects, and takes them from `allowance`, which must not be spent.
  [[nodiscard]] selection advance(std::int64_t after, std::span<const feed_row> page,
                                  feed_cursor end, inbox_allowance& allowance);

  friend bool operator==(const follower_place&, const follower_place&) = default;

private:
  feed_cursor lead_;
  std::map<source_hash, std::int64_t> set_aside_;
};

} // namespace caf_gossip::detail
