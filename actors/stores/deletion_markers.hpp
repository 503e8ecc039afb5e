/// Keeps returned messages from recreating an entity that an operator has deleted.
///
/// A tombstone cannot tell such an entity from a sender that has no state or has called `quit()`,
/// and a purge removes it. So the deletion leaves a `deletion_marker`.
///
/// Invariant: after a successful deletion, the entity has a marker as long as an inbox holds a
/// message that it has sent before, or the return of such a message.
///
/// All functions block on the store. Docs: internals/protocol/exactly-once.md.
#pragma once

#include <set>
#include <span>

#include "actors/stores/inbox_admin.hpp"
#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/transactional_store.hpp"

namespace caf_gossip::detail {

/// Returns the entities that have a marker and no state.
/// The entities in `presumed` count as marked.
[[nodiscard]] expected<std::set<row_id>> find_deleted(transactional_store& store,
                                                      const std::set<row_id>& entities,
                                                      const std::set<row_id>& presumed = {});

/// Parks the returned messages of deleted entities and their withheld refusals, in the store and in
/// `pages`, which are the results of `queries`. Without such a message it does not call the store.
[[nodiscard]] expected<void> park_after_deletions(transactional_store& store,
                                                  std::span<const inbox_query> queries,
                                                  std::span<inbox_page> pages);

} // namespace caf_gossip::detail
