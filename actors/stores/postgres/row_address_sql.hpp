/// The SQL that finds rows again by their physical address. It is a macro, because statements must
/// be literals.
#pragma once

// A `ctid` is unique only within one partition, so an address includes the `tableoid`.
#define CAF_GOSSIP_ROW_ADDRESS "tableoid AS table_id, ctid AS row_id"

// Whether the current row's address is in `rows`, a materialized CTE with an optional WHERE clause.
// The first condition forces a TID scan. Only rows from several partitions need the lookup of
// pairs. The planner takes their arrays to be small, so it hashes them whatever the statistics.
// clang-format off
#define CAF_GOSSIP_ADDRESS_IN(rows) \
  "ctid = ANY (ARRAY(SELECT row_id FROM " rows ")) AND coalesce(" \
  "tableoid = (SELECT min(table_id) FROM " rows " HAVING min(table_id) = max(table_id)), " \
  "(tableoid, ctid) IN (SELECT unnest(array_agg(table_id)), unnest(array_agg(row_id)) FROM " rows "))"
// clang-format on
