/// Computes what one replica lacks, and applies what another replica has sent, in one atomic step.
///
/// A pull joins two states, as in an observed-remove set without tombstones (Bieniusa et al. 2012):
/// a map's row is removed if the other replica covers its dot and does not have it.
#pragma once

#include <cstdint>
#include <vector>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/tables/message.hpp"
#include "caf_gossip/tables/table_state.hpp"

namespace caf_gossip::data {

[[nodiscard]] pull_request make_pull_request(const table_state& state, std::uint64_t pull);

/// Returns at least one page. All pages describe the same moment, however late they are sent.
[[nodiscard]] std::vector<delta> make_pages(const table_state& state, const pull_request& request);

/// Returns the dots of this replica that the responder to a request with this vector lacks.
[[nodiscard]] std::vector<dot_range> unknown_to_responder(const table_state& state,
                                                          const version_vector& requested,
                                                          const std::vector<delta>& pages);

/// Returns the values among those dots that are older than a tombstone that the responder has
/// pruned, and whose keys the pages lack. If the pages have the whole table, nobody can tell
/// whether that tombstone has erased them.
[[nodiscard]] std::vector<const stored_row*> possibly_erased(const table_state& state,
                                                             const std::vector<dot_range>& unknown,
                                                             const std::vector<delta>& pages);

/// Tells whether the vector of the pages covers their rows.
[[nodiscard]] bool covers_its_rows(const std::vector<delta>& pages);

/// Applies all pages of a pull whose request had the vector `requested`. `responder_wall` is the
/// responder's time. Returns how many of the rows were already covered or expired. Errors:
/// limit_reached, and then nothing has changed.
[[nodiscard]] expected<std::size_t> apply_pages(table_state& state, const version_vector& requested,
                                                const std::vector<delta>& pages,
                                                unix_time responder_wall);

/// Tells whether the state has all writes that must precede the batch.
[[nodiscard]] bool can_apply(const table_state& state, const push& batch);

/// Requires `can_apply`. Returns as `apply_pages` does.
[[nodiscard]] expected<std::size_t> apply_push(table_state& state, const push& batch);

} // namespace caf_gossip::data
