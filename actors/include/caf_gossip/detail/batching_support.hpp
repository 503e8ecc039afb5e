/// What the implementations of `batching_store` share. It is no interface for programs.
#pragma once

#include <algorithm>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/detail/batching_store.hpp"
#include "caf_gossip/entities/store_records.hpp"

namespace caf_gossip::detail {

/// Claims are rows of the lease table, named by a prefix and the entity type. The name of a
/// singleton has no control character, so the tab keeps them apart.
inline constexpr std::string_view holder_prefix = "caf.cluster\t";
inline constexpr std::string_view rival_prefix = "caf.rival\t";

/// Refers to one row of a batch.
template <class Row>
struct typed_row {
  std::string_view type;
  const Row* row = nullptr;
};

template <class Row>
[[nodiscard]] std::vector<typed_row<Row>> flatten(std::span<const typed_rows<Row>> parts) {
  std::vector<typed_row<Row>> rows;
  for (const auto& part : parts)
    for (const auto& row : part.rows)
      rows.push_back({part.type, &row});
  return rows;
}

[[nodiscard]] inline std::vector<write_tag> tags_of(const std::vector<stored_state>& rows) {
  std::vector<write_tag> tags(rows.size());
  std::ranges::transform(rows, tags.begin(), &stored_state::tag);
  return tags;
}

// The calls of `conditional_store`, as batches of one entity type.

inline expected<std::vector<stored_state>> load_rows_of(batching_store& store,
                                                        const typed_rows<std::string>& part) {
  return store.load_batch({&part, 1}, true);
}

inline expected<std::vector<write_tag>> load_tags_of(batching_store& store,
                                                     const typed_rows<std::string>& part) {
  return store.load_batch({&part, 1}, false).map(tags_of);
}

inline std::vector<write_result> write_rows_of(batching_store& store,
                                               const typed_rows<store_write>& part) {
  return store.write_batch({&part, 1});
}

inline expected<std::vector<wakeup>> load_wakeups_of(batching_store& store,
                                                     const typed_query& query) {
  return store.load_wakeup_pages({&query, 1}).map([](std::vector<std::vector<wakeup>>&& pages) {
    return std::move(pages.front());
  });
}

} // namespace caf_gossip::detail
