/// What other programs see of the followers, in both databases: the view
/// `caf_gossip_follower_status`, and the guard that keeps a consumer from another follower's row.
/// Docs: reference/feed-sql.md.
#pragma once

#include <string>

#include "actors/stores/sql/feed_statements.hpp"

namespace caf_gossip::detail {

/// Completes the script that creates the view and the triggers. It replaces:
///
/// | `{status_query}` | the view's query |
/// | `{takes_name}`, `{name_error}` | when an INSERT must fail, and its message as a literal |
/// | `{moves_cursor}`, `{cursor_error}` | the same for an UPDATE of the position |
[[nodiscard]] std::string fill_follower_view(std::string script, feed_dialect dialect);

} // namespace caf_gossip::detail
