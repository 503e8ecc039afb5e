/// Gives JSON to the stored rows that lack it. Docs: internals/serialization.md.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/conditional_store.hpp"
#include "caf_gossip/detail/json_store.hpp"

namespace caf_gossip::detail {

/// Passes over all keys of one entity type again and again, because a host that keeps no JSON can
/// write at any time. It has no clock. Not thread-safe.
///
/// A renderer learns its format from the fields that it sees, and a field within a container is in
/// only some states. So the first pass renders each row, until the format cannot rise further.
class json_backfill {
public:
  /// A step reads this many keys, and at most so many bytes of states unless one is larger. Its
  /// write then holds its locks for some milliseconds.
  static constexpr std::size_t page_rows = 256;
  static constexpr std::size_t page_bytes = std::size_t{256} << 10U;
  /// Lets other writers take SQLite's lock.
  static constexpr std::chrono::milliseconds page_pause{10};
  /// After a pass or a failure.
  static constexpr std::chrono::seconds pass_pause{10};
  /// Is added after a pass that had nothing to do, and after a page that was rendered in vain, so a
  /// host reads under 1 000 such rows a second.
  static constexpr std::chrono::milliseconds idle_pause_per_row{1};

  /// `store` must be a `json_store`. Both references must outlive this object. No field raises
  /// the format above `format_max`.
  json_backfill(conditional_store& store, std::string type, const json_renderer& renderer,
                std::int64_t format_max = 1);

  /// Handles one page, and returns the pause before the next. Blocks. A page whose rows fail waits
  /// for the next pass.
  [[nodiscard]] expected<std::chrono::milliseconds> step();

private:
  struct pass {
    std::optional<std::string> after{};
    std::int64_t rows = 0;
    bool has_found_work = false;
    bool has_failed = false;
    /// False again after a failure, because a restore can remove the view.
    bool is_prepared = false;
  };

  /// Renders the smallest state, because writes can have raised the format.
  void update_format(std::span<const json_status> page);
  /// Advances the pass, and returns the rows to render.
  [[nodiscard]] std::vector<json_status> select(std::span<const json_status> page);
  [[nodiscard]] expected<void> fill(std::span<const json_status> selected);
  [[nodiscard]] expected<void> write_singly(std::span<json_update> updates);

  conditional_store& store_;
  json_store& json_;
  const std::string type_;
  const json_renderer& renderer_;
  std::int64_t format_ = 1;
  pass pass_;
  /// While `format_` is lower, each row is rendered. 0 after a pass without a failure.
  std::int64_t sought_format_;
};

} // namespace caf_gossip::detail
