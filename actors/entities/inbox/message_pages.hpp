/// Executes one page of an operator's request about stored messages.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include <caf/fwd.hpp>

#include "actors/entities/messages/inbox_messages.hpp"
#include "actors/stores/inbox_admin.hpp"
#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/transactional_store.hpp"

namespace caf_gossip::detail {

/// Serves one request, on one thread at a time. Its calls block on the store.
class message_pages {
public:
  /// A listing ends its page at this size, and omits larger contents.
  static constexpr std::size_t listed_bytes_max = std::size_t{128} << 10U;
  /// States that one page searches for reminders.
  static constexpr std::size_t states_per_page = 256;

  /// The references must outlive this object.
  message_pages(caf::actor_system& sys, transactional_store& store,
                std::shared_ptr<inbox_admin> inboxes, inbox_request request);

  /// Not for a deletion. Errors: invalid_argument, actor_not_found if the database does not know
  /// the type, and those of the store.
  [[nodiscard]] expected<void> execute();

  /// The edits that `execute` has not applied, because they discard messages that may be running.
  /// They need an `inbox_hold` first.
  [[nodiscard]] std::vector<inbox_edit>& deferred() { return deferred_; }
  [[nodiscard]] expected<void> apply(const std::vector<inbox_edit>& edits);

  /// For a deletion: removes the first page of an inbox, and returns whether more may follow. With
  /// `is_deleted` it removes nothing once the entity exists again, because the inbox may then hold
  /// messages of the new entity. The message at `kept_position` stays.
  [[nodiscard]] expected<bool> clear_inbox(const std::string& key, bool is_deleted,
                                           std::int64_t kept_position);

  /// For a deletion, once the entity can send no more: see `deletion_marker`.
  [[nodiscard]] expected<void> mark_deleted(const std::string& key);

  [[nodiscard]] const message_query& query() const { return query_; }
  [[nodiscard]] inbox_response& response() { return response_; }
  /// The receivers whose messages may have changed, also after an error.
  [[nodiscard]] const std::set<std::string>& changed_keys() const { return changed_keys_; }

private:
  [[nodiscard]] expected<std::string> key_type_of(const std::string& type);
  [[nodiscard]] expected<void> require_known_type();
  [[nodiscard]] expected<std::optional<std::string>> selected_key();
  [[nodiscard]] expected<std::vector<inbox_row>> select(const std::optional<std::string>& key);
  [[nodiscard]] expected<void> list(const std::vector<inbox_row>& rows);
  [[nodiscard]] expected<void> list_waits(const std::string& key);
  void count_messages(const std::vector<inbox_row>& rows);
  [[nodiscard]] expected<void> count_reminders(const std::optional<std::string>& key);
  [[nodiscard]] expected<void> count_contexts();
  [[nodiscard]] message_type_count& count_of(const std::string& message_type);
  [[nodiscard]] expected<void> change(std::vector<inbox_row> rows, inbox_edit::action action);
  [[nodiscard]] expected<void> park_for_deleted_senders(std::vector<inbox_edit>& edits);

  caf::actor_system& system_;
  transactional_store& store_;
  const std::shared_ptr<inbox_admin> inboxes_;
  const inbox_request request_;
  const message_query& query_ = request_.query;
  /// By entity type; empty if the database has none.
  std::map<std::string, std::string> key_types_;
  inbox_response response_;
  std::vector<inbox_edit> deferred_;
  std::set<std::string> changed_keys_;
};

} // namespace caf_gossip::detail
