/// The interface of a database that commits changes of several entities atomically. Docs:
/// reference/custom-stores.md.
#pragma once

#include <chrono>
#include <cstddef>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/conditional_store.hpp"
#include "caf_gossip/entities/commit_group.hpp"
#include "caf_gossip/entities/store_records.hpp"

namespace caf_gossip {

/// `purge_deleted` in erasure.hpp also lists what remains, and why.
struct purge_result {
  /// False if the purge came too early, and has changed nothing.
  bool has_run = false;
  std::size_t deleted = 0;
  /// At least so many durable messages, open calls and reply tokens name a deleted entity. An
  /// entity in use counts as deleted if it has no state.
  std::size_t kept_messages = 0;
  /// The role lacks privileges on the tables for groups, so items, responses and tombstones remain.
  bool has_skipped_effects = false;
  /// Parked returns and open service calls of entities that an operator has deleted.
  std::size_t discarded_messages = 0;
  /// At least so many receipts of deleted entities remain, without responses.
  std::size_t kept_receipts = 0;
  /// Events of deleted entities that the purge has blanked in the feed.
  std::size_t erased_events = 0;
  /// At least so many deleted entities still have events, as when a follower lags.
  std::size_t unread_deletions = 0;
};

/// The contract of `conditional_store` applies to these calls too. Groups and `write_rows` work on
/// the same rows, and fence each other.
class transactional_store : public conditional_store {
public:
  /// Creates what the calls below need, unless it exists. They do that by themselves, except the
  /// periodic `delete_expired_receipts` and `list_receivers`, which then find nothing. If a
  /// privilege is missing, `commit` refuses all groups, and the other calls fail with
  /// `invalid_argument`.
  virtual expected<void> prepare_groups() = 0;

  /// Commits each group wholly or not at all, independently of the other groups. An entity occurs
  /// at most once in a call, and each write has a new tag. Returns one result for each group:
  ///
  /// - `done`: the group is durable. If a row already has its write's tag, the call is a
  ///   repetition, which is done and changes nothing.
  /// - `conflict`: a tag or another condition does not hold. An earlier attempt, also one by the
  ///   store itself, may have committed the group; a receipt tells until it expires.
  /// - `refused`: the store does not accept a value of the group, and has changed nothing.
  /// - `unknown`: repeat the identical group.
  virtual std::vector<write_result> commit(std::span<const commit_group> groups) = 0;

  /// Returns the receipt for each key, also an expired one that is not deleted yet.
  virtual expected<std::vector<std::optional<stored_receipt>>>
  load_receipts(std::span<const receipt_key> keys) = 0;

  /// Deletes up to `limit` expired receipts, and returns their number. It uses the clock of
  /// `commit`, so a late duplicate cannot add a deleted receipt again. The built-in stores also
  /// count the held receipts that they have checked (reference/custom-stores.md).
  virtual expected<std::size_t> delete_expired_receipts(std::size_t limit) = 0;

  /// Returns the first messages of each inbox that are not parked, by position.
  virtual expected<std::vector<std::vector<inbox_message>>>
  load_inboxes(std::span<const inbox_query> queries, inbox_limits limits) = 0;

  virtual expected<std::vector<inbox_size>> count_messages(std::span<const row_id> receivers) = 0;

  /// No tag fences it, so a message can be parked although its receiver cannot run. It may skip a
  /// message that another call is changing. No message is selected twice.
  virtual expected<void> mark_messages(std::span<const mark_change> changes) = 0;

  /// Returns one page of keys for each query. Its cost must not grow with the length of an inbox.
  /// It includes the receivers that have only parked messages.
  virtual expected<std::vector<std::vector<std::string>>>
  list_receivers(std::span<const receiver_query> queries) = 0;

  /// Like `load_rows`, with the items.
  virtual expected<std::vector<stored_entity>> load_entities(std::span<const row_id> entities) = 0;

  // For operators; see operate/erasure.md. The defaults fail.

  /// From now on, deleting an entity of this type erases its id. It cannot be undone, and hosts of
  /// 0.4.0 and earlier can no longer use the database.
  virtual expected<void> enable_erasure(const std::string& type) {
    return fail(errc::invalid_argument, description() + " cannot erase the ids of " + type);
  }

  /// Runs only if the type's last purge ended at least `grace` ago. The third purge after a
  /// deletion removes its tombstone, unless another row names the entity. A write that is based on
  /// a load older than `grace` may conflict. Needs `enable_erasure`. It uses many short
  /// transactions, and has no overall deadline.
  virtual expected<purge_result>
  purge_tombstones(const std::string& type, [[maybe_unused]] std::chrono::milliseconds grace) {
    return fail(errc::invalid_argument, description() + " cannot purge the tombstones of " + type);
  }

  // The library reads inboxes with these calls, each of which examines a bounded number of rows.
  // The defaults use the calls above, and are correct but not bounded.

  /// Returns one page of each inbox. The default cannot show parked messages: for `with_parked` it
  /// returns nothing while the inbox has any, so that no message overtakes them.
  virtual expected<std::vector<inbox_page>> read_inboxes(std::span<const inbox_query> queries,
                                                         inbox_limits limits);

  virtual expected<std::vector<inbox_count>> count_inboxes(std::span<const count_query> queries);

  /// Like `list_receivers`, but the receivers of other shards count for the limit too.
  virtual expected<std::vector<receiver_page>>
  scan_receivers(std::span<const receiver_query> queries);
};

} // namespace caf_gossip
