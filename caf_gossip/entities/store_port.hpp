/// The requests that entity types and transaction coordinators send to their store, and the
/// replies. A new kind of call needs a pair here, its code in `store_backend`, and its consumer.
#pragma once

#include <cstddef>
#include <memory>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/entities/commit_group.hpp"
#include "caf_gossip/entities/effect_query.hpp"
#include "caf_gossip/entities/store_batch.hpp"
#include "caf_gossip/entities/store_records.hpp"

namespace caf_gossip::detail {

struct load_request {
  std::vector<std::string> keys;
  /// For each key: it needs the items too, if its record says that it has some.
  std::vector<bool> needs_items;
};

struct load_reply {
  std::vector<expected<stored_state>> rows;
  loaded_items items{};
};

struct check_request {
  std::vector<std::string> keys;
};

struct check_reply {
  expected<std::vector<write_tag>> tags;
};

struct write_request {
  std::vector<store_write> writes{};
  /// The backend may move their contents away.
  std::vector<commit_group> groups{};
  std::size_t bytes = 0;
  /// The sum of `entity_change::effect_count`.
  std::size_t effects = 0;

  [[nodiscard]] batch_size size() const {
    const auto rows = writes.size() + groups.size();
    return {rows, bytes, rows + effects};
  }
};

struct write_reply {
  /// One for each write, followed by one for each group.
  std::vector<write_result> results;
};

struct poll_request {
  std::shared_ptr<const wakeup_query> query;
};

struct poll_reply {
  expected<std::vector<wakeup>> rows;
};

/// The reply to an `effect_query`.
struct effect_reply {
  expected<effect_rows> rows;
};

/// What a round of transactions reads: first these sorted rows, then the receipts.
struct round_request {
  std::vector<row_id> rows;
  std::vector<receipt_key> receipts;
};

struct transaction_rows {
  std::vector<stored_state> rows;
  std::vector<std::optional<stored_receipt>> receipts;
};

struct round_reply {
  expected<transaction_rows> rows;
};

/// Tests the store, and claims the type's reminders for this cluster.
struct probe_request {
  std::string cluster;
  /// See `namesake_claim`. Empty unless this host would fire the reminders.
  std::string claimant;
};

/// Empty for a store that knows no claims.
struct cluster_claims {
  /// Among clusters with different names, and among those with this cluster's name.
  type_claim by_name;
  type_claim by_member;
};

struct probe_reply {
  expected<cluster_claims> claims;
};

/// A reply has the same index as its request. All requests of a lane have the same index.
using store_request = std::variant<load_request, check_request, write_request, poll_request,
                                   effect_query, round_request, probe_request>;
using store_reply = std::variant<load_reply, check_reply, write_reply, poll_reply, effect_reply,
                                 round_reply, probe_reply>;
static_assert(std::variant_size_v<store_request> == std::variant_size_v<store_reply>);

/// A request that has no result for each row counts as one row.
[[nodiscard]] batch_size size_of(const store_request& request);

struct reply_summary {
  /// Of the rows that `size_of` counts.
  std::size_t failures = 0;
  /// How many entities may continue.
  std::size_t results = 0;
  std::size_t loaded_bytes = 0;
};

[[nodiscard]] reply_summary summarize(const store_request& request, const store_reply& reply);

} // namespace caf_gossip::detail
