/// Finds the rows that name the deleted entities of one type, and decides which tombstones a purge
/// may remove. Docs: internals/protocol/exactly-once.md.
///
/// Invariant: a purge removes a tombstone only if no row names its entity.
///
/// The search reads the tables page by page, and looks up the entities that a page names. So its
/// cost does not depend on the number of tombstones. The pages are no snapshot, but a name moves
/// only from the feed to an inbox, and from there through a record to another inbox. The search has
/// the same order. When the entity consumes that last message, it writes its tombstone anew.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/entities/commit_group.hpp"
#include "caf_gossip/entities/open_calls.hpp"

namespace caf_gossip::detail {

/// The statements contain these numbers.
enum class row_status : std::uint8_t {
  absent = 0,
  live = 1,
  new_tombstone = 2,
  /// An earlier purge has seen it, so it has not been written for a grace period.
  old_tombstone = 3,
};

enum class searched_table : std::uint8_t { events, followers, inboxes, records };

struct searched_row {
  /// The source of an event, the entity of a follower or a record, or the receiver of a message.
  row_id owner;
  /// A record, or the payload of a message.
  std::string bytes{};
  row_id sender{};
  /// Of an event.
  std::int64_t position = 0;
};

enum class remnant_kind : std::uint8_t {
  tombstone,
  receipt,
  // These count as `kept_messages`.
  sent_message,
  open_call,
  received_message,
  report,
  reply_token,
  incoming_call,
  // Of the feed.
  unread_event,
  unread_deletion,
  /// Its entity has no stored state. That proves no deletion, because the entity may be in use.
  stateless_event,
  follower,
  /// Nothing is known, for lack of a privilege.
  unsearched_table,
};

/// The rows of each kind, by the entity type that holds them.
using remnant_counts = std::map<std::pair<remnant_kind, std::string>, std::size_t>;

/// The database, as one purge sees it. The calls block.
class erasure_source {
public:
  using page_handler = std::function<expected<void>(const std::vector<searched_row>&)>;

  /// Passes at least the rows that exist all the while. Events and followers are those of the
  /// purged type. It may omit the records without open calls and unfinished work.
  virtual expected<void> scan(searched_table table, const page_handler& on_page) = 0;
  virtual expected<std::vector<row_status>> look_up(std::span<const std::string> keys) = 0;
  /// Also those in the entity's items.
  virtual expected<token_map> tokens_of(const row_id& entity, const open_calls& calls) = 0;
  /// Returns what a tombstone keeps of the key.
  [[nodiscard]] virtual std::string hash(const std::string& key) const = 0;

protected:
  ~erasure_source() = default;
};

struct searched_type {
  std::string name;
  /// Reply tokens and stored calls keep the name from before a rename.
  std::set<std::string> former_names{};
  /// Of the tombstones that rows name. Beyond it, all tombstones with a higher hash stay too.
  std::size_t named_max = 500'000;
};

class erasure_search {
public:
  /// `source` must outlive this object.
  erasure_search(erasure_source& source, searched_type type)
      : source_(source), type_(std::move(type)) {}

  /// It follows the advance of the epoch.
  [[nodiscard]] expected<void> run();

  /// For a tombstone that was due at that advance and has no receipt. False until `run` succeeds.
  [[nodiscard]] bool may_remove(const std::string& key_hash) const;

  [[nodiscard]] const remnant_counts& remnants() const { return remnants_; }

private:
  struct mention {
    const searched_row* row = nullptr;
    std::string key;
    remnant_kind kind = remnant_kind::sent_message;
    /// The row is addressed to the entity, which may thus be absent because it is new.
    bool is_addressee = false;
    row_status status = row_status::live;
  };

  expected<void> examine(searched_table table, const std::vector<searched_row>& rows,
                         bool is_counted);
  void add(const searched_row& row, const row_id& entity, remnant_kind kind, bool is_addressee);
  void add_message(const searched_row& row);
  expected<void> add_record(const searched_row& row);
  expected<void> drop_undeleted();
  void keep_tombstone(const std::string& key);

  erasure_source& source_;
  const searched_type type_;
  /// Of the current page, in the order of its rows.
  std::vector<mention> mentions_;
  std::set<std::string> named_hashes_;
  /// The lowest hash that has not fit into `named_hashes_`.
  std::optional<std::string> overflow_;
  bool is_complete_ = false;
  remnant_counts remnants_;
};

} // namespace caf_gossip::detail
