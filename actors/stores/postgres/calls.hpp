/// Runs the statement of one call of `postgres_store`, within the call's deadline.
#pragma once

#include <cstddef>
#include <functional>

#include "actors/stores/postgres/connection/connection.hpp"
#include "actors/stores/postgres/pool.hpp"
#include "actors/stores/postgres/statements/statements.hpp"
#include "caf_gossip/base/errc.hpp"

namespace caf_gossip::postgres {

using error_converter = error (pool::*)(const failure&) const;

expected<row_set> run_statement(pool& connections, const statement& request, access mode,
                                error_converter convert = &pool::to_error);

/// Runs a statement that may wait for autovacuum to yield.
expected<row_set> run_alteration(pool& connections, const statement& request);

/// Returns when the synchronous standby has the rows of a read. The column `writer` has the `xmin`
/// of each row that matters, and the next column the snapshot's `xmax`, or NULL without a standby.
/// `barrier_for` gets the first row that the standby may lack.
result<void> confirm_rows(pool& connections, const row_set& rows, int writer,
                          const std::function<statement(std::size_t)>& barrier_for,
                          deadline_clock::time_point& deadline);

/// Runs a read with the columns of `load_statement`, and returns when the standby has the rows.
/// Otherwise an entity could confirm a change, for example to a repeated request, that a failover
/// then undoes. `entity_of` returns the entity to which a row belongs.
expected<row_set>
run_confirmed_read(pool& connections, const statement& request,
                   const std::function<typed_key(const row_set&, std::size_t)>& entity_of,
                   error_converter convert = &pool::to_error);

} // namespace caf_gossip::postgres
