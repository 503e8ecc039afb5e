/// Finds the contexts of the open durable requests of one entity type. They are stored with the
/// receivers, so the search covers all types of the database: first the inboxes of a type, and then
/// its reply tokens, which is the order in which a request passes them.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "actors/stores/inbox_admin.hpp"
#include "actors/stores/renamed_callers.hpp"
#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/entities/open_calls.hpp"
#include "caf_gossip/transactional_store.hpp"

namespace caf_gossip::detail {

/// Where a search continues. The default is its start.
struct context_cursor {
  /// Of the receivers.
  std::string type{};
  bool is_in_tokens = false;
  /// Tokens have no position.
  std::optional<inbox_position> after{};

  /// The text is hexadecimal.
  [[nodiscard]] std::string encode() const;
  [[nodiscard]] static std::optional<context_cursor> decode(std::string_view text);
};

struct context_page {
  /// As stored, one for each request.
  std::vector<std::string> contexts{};
  /// Records of a later release, which may have further contexts.
  std::size_t unreadable_records = 0;
  /// Nothing after the last page.
  std::optional<context_cursor> next{};
};

/// Reads one page, on one thread. It blocks on the store.
class open_contexts {
public:
  /// Records that one page searches for tokens. It ends early after loading an entity's items.
  static constexpr std::size_t records_per_page = 256;

  /// The references must outlive this object.
  open_contexts(transactional_store& store, inbox_admin& inboxes, std::string caller_type)
      : store_(store), inboxes_(inboxes), caller_type_(std::move(caller_type)) {}

  [[nodiscard]] expected<context_page> read(const context_cursor& cursor) &&;

private:
  [[nodiscard]] expected<void> read_requests(const context_cursor& cursor);
  [[nodiscard]] expected<void> read_tokens(const context_cursor& cursor);
  [[nodiscard]] expected<void> add_tokens(const row_id& receiver, const open_calls& calls);
  [[nodiscard]] expected<void> continue_after(const std::string& type);

  transactional_store& store_;
  inbox_admin& inboxes_;
  const std::string caller_type_;
  renamed_callers renames_;
  context_page page_;
};

} // namespace caf_gossip::detail
