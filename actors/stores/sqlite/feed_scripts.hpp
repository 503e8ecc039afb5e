/// The feed's statements as SQLite gets them.
#pragma once

#include <string>
#include <vector>

#include "actors/stores/sql/feed_statements.hpp"

namespace caf_gossip::sqlite_impl {

/// Each statement takes all arguments, and then the present time.
struct feed_script {
  /// Unless it is empty, the steps run only if it changes a row.
  std::string guard;
  std::vector<std::string> steps;
};

/// The result stays valid, because a connection knows a statement by its address.
[[nodiscard]] const feed_script& feed_script_for(detail::feed_query query);

} // namespace caf_gossip::sqlite_impl
