/// The parts of a write that store JSON. They are SQL comments, which `with_json` enables, because
/// the columns exist only in a database that keeps JSON.
#pragma once

#include <span>

#include "actors/stores/postgres/connection.hpp"
#include "caf_gossip/json_store.hpp"

// clang-format off
#define CAF_GOSSIP_IF_JSON(sql) "/*json " sql " json*/"

#define CAF_GOSSIP_JSON_COLUMNS "json_id, json_state, json_problem, json_format, json_tag"
// The names of the four arrays that `with_json` appends, and their place in a write without groups.
#define CAF_GOSSIP_JSON_INPUTS "new_id, new_json, new_problem, new_format"
#define CAF_GOSSIP_JSON_ARRAYS "$11::bytea[], $12::bytea[], $13::bytea[], $14::bigint[]"
#define CAF_GOSSIP_JSON_VALUES(tag) \
  "convert_from(nullif(new_id, ''), 'UTF8'), convert_from(nullif(new_json, ''), 'UTF8')::jsonb, " \
  "convert_from(nullif(new_problem, ''), 'UTF8'), nullif(new_format, 0), " tag

// For a batch `w`.
#define CAF_GOSSIP_AND_JSON_COLUMNS CAF_GOSSIP_IF_JSON(", " CAF_GOSSIP_JSON_COLUMNS)
#define CAF_GOSSIP_AND_JSON_VALUES CAF_GOSSIP_IF_JSON(", " CAF_GOSSIP_JSON_VALUES("w.tag"))
#define CAF_GOSSIP_AND_JSON_ARRAYS CAF_GOSSIP_IF_JSON(", " CAF_GOSSIP_JSON_ARRAYS)
#define CAF_GOSSIP_AND_JSON_GROUP_ARRAYS \
  CAF_GOSSIP_IF_JSON(", $24::bytea[], $25::bytea[], $26::bytea[], $27::bigint[]")
#define CAF_GOSSIP_AND_JSON_INPUTS CAF_GOSSIP_IF_JSON(", " CAF_GOSSIP_JSON_INPUTS)
#define CAF_GOSSIP_AND_SET_JSON \
  CAF_GOSSIP_IF_JSON(", (" CAF_GOSSIP_JSON_COLUMNS ") = (excluded.json_id, excluded.json_state, " \
                     "excluded.json_problem, excluded.json_format, excluded.json_tag)")

// For a single write with the tag $5.
#define CAF_GOSSIP_JSON_ROW \
  CAF_GOSSIP_JSON_VALUES("$5::bigint") " FROM unnest(" CAF_GOSSIP_JSON_ARRAYS ") AS j(" \
  CAF_GOSSIP_JSON_INPUTS ")"
#define CAF_GOSSIP_AND_JSON_ROW CAF_GOSSIP_IF_JSON(", " CAF_GOSSIP_JSON_ROW)
#define CAF_GOSSIP_AND_SET_JSON_ROW \
  CAF_GOSSIP_IF_JSON(", (" CAF_GOSSIP_JSON_COLUMNS ") = (SELECT " CAF_GOSSIP_JSON_ROW ")")
// clang-format on

namespace caf_gossip::postgres {

/// `rows` has one entry for each write, in `lock_order`; an empty one stores no JSON. Without rows,
/// `request` stays as it is.
[[nodiscard]] statement with_json(statement request, std::span<const detail::json_row> rows);

} // namespace caf_gossip::postgres
