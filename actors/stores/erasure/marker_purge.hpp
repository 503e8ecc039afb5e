/// The step of a purge that removes deletion markers. Docs: internals/protocol/exactly-once.md.
#pragma once

#include <atomic>
#include <string>

#include "actors/stores/inbox_admin.hpp"
#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/erasure.hpp"
#include "caf_gossip/transactional_store.hpp"

namespace caf_gossip::detail {

/// Discards the returned messages of deleted entities, withdraws their open service calls, and
/// removes the markers that no message needs. Blocks on the store.
[[nodiscard]] expected<void> purge_markers(transactional_store& store, inbox_admin& inboxes,
                                           const std::string& type,
                                           const std::atomic<bool>& is_cancelled,
                                           purge_report& outcome);

} // namespace caf_gossip::detail
