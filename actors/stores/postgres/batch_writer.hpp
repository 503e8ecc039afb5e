/// Sends a batch of writes or groups, so that a refused or locked one does not fail the others.
#pragma once

#include <span>
#include <vector>

#include "actors/stores/postgres/pool.hpp"
#include "actors/stores/postgres/statements/statements.hpp"
#include "caf_gossip/entities/commit_group.hpp"
#include "caf_gossip/entities/store_records.hpp"

namespace caf_gossip::postgres {

/// Returns one result for each write.
std::vector<write_result> send_writes(pool& connections, std::span<const typed_write> writes);

/// Returns one result for each group. The groups must be valid.
std::vector<write_result> send_groups(pool& connections,
                                      std::span<const commit_group* const> groups);

} // namespace caf_gossip::postgres
