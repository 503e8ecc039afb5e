/// Builds statements from templates and the SQL fragments that they share.
#pragma once

#include <compare>

namespace caf_gossip::postgres {

/// SQL in which `${name}` or `${name:argument}` stands for a fragment of sql_fragments.hpp.
/// `${if_json:text}` keeps the text only with that feature, and so on. Placeholders may be nested.
struct sql_template {
  /// Must stay valid, like a literal.
  const char* text = nullptr;
};

struct sql_features {
  /// The write stores JSON. Those columns exist only in a database that keeps JSON.
  bool json = false;
  /// The inbox has the columns that 0.5.0 lacks.
  bool details = false;
  // Behind an older pooler the server plans each statement anew, so writes leave out what they do
  // not need.
  /// The commit sends or consumes messages, or a purge can read their tables.
  bool messages = false;
  /// A write creates or deletes an entity, which depends on the type's epoch.
  bool erasure = false;
  /// See `entity_change::is_asynchronous`.
  bool asynchronous = false;
  // What a single commit or a plain batch does.
  bool insert = false;
  bool empty_state = false;
  bool new_receipt = false;
  bool receipt_update = false;
  bool consume = false;
  bool send = false;

  friend auto operator<=>(const sql_features&, const sql_features&) = default;
};

/// Thread-safe. Connections know a statement by its address, so equal arguments return the same
/// address, which stays valid.
[[nodiscard]] const char* build_sql(sql_template source, sql_features features = {});

} // namespace caf_gossip::postgres
