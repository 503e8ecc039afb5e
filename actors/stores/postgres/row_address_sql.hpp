/// The SQL that finds rows again by their physical address. It is a macro, because statements must
/// be literals.
#pragma once

// A `ctid` is unique only within one partition, so an address includes the `tableoid`.
#define CAF_GOSSIP_ROW_ADDRESS "tableoid AS table_id, ctid AS row_id"

// Whether the current row's address is in `rows`, a materialized CTE with an optional WHERE clause.
// The first condition forces a TID scan. `IS TRUE` keeps the second from becoming a join, and the
// planner takes the arrays to be small, so it is a hash lookup whatever the statistics.
// clang-format off
#define CAF_GOSSIP_ADDRESS_IN(rows) \
  "ctid = ANY (ARRAY(SELECT row_id FROM " rows ")) AND ((tableoid, ctid) IN (" \
  "SELECT unnest(array_agg(table_id)), unnest(array_agg(row_id)) FROM " rows ")) IS TRUE"
// clang-format on
