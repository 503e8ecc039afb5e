/// Lets an empty database remember that a cluster has rejected it, because the cluster keeps an
/// entity type in another store. Otherwise its host could start first, and serve empty states.
///
/// The record is a row of the table of key types. It is written, and counts, only while the
/// database has no entity of any type. So a host that joins the wrong cluster never blocks a
/// database that is in use. Both functions block, and do nothing with a custom store.
#pragma once

#include <string>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/conditional_store.hpp"

namespace caf_gossip {

/// `required` names the cluster's store. An earlier record stays. Errors: those of the store.
[[nodiscard]] expected<void> record_rejection(conditional_store& store, const std::string& type,
                                              const std::string& required);

/// Errors: invalid_config, which names both stores; those of the store.
[[nodiscard]] expected<void> check_not_rejected(conditional_store& store, const std::string& type);

} // namespace caf_gossip
