/// Finds, creates and migrates the tables for groups.
#pragma once

#include "actors/stores/postgres/pool.hpp"
#include "caf_gossip/base/errc.hpp"

namespace caf_gossip::postgres {

/// Succeeds even if the inbox cannot get its columns for details now. It then tries again later.
expected<void> prepare_group_tables(pool& connections);

/// For the periodic calls, which create no table. Returns whether the tables exist.
expected<bool> poll_group_tables(pool& connections);

} // namespace caf_gossip::postgres
