/// Redirects the responses for an entity type that was renamed while a reply token named it.
///
/// A rename needs all hosts stopped, so the store is asked once for each type. Thread-safe.
#pragma once

#include <map>
#include <mutex>
#include <span>
#include <string>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/conditional_store.hpp"
#include "caf_gossip/entities/commit_group.hpp"

namespace caf_gossip::detail {

class renamed_callers {
public:
  /// Blocks on the store. After an error, do not commit the groups.
  [[nodiscard]] expected<void> redirect(conditional_store& store, std::span<commit_group> groups);
  [[nodiscard]] expected<std::string> present_name(conditional_store& store,
                                                   const std::string& type);

private:
  std::mutex mutex_;
  /// At most one entry for each entity type of the database.
  std::map<std::string, std::string> names_;
};

} // namespace caf_gossip::detail
