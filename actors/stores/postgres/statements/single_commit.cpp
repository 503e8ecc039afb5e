#include "actors/stores/postgres/statements/single_commit.hpp"

#include <string>
#include <utility>
#include <vector>

#include "actors/stores/postgres/statements/binary_format.hpp"
#include "actors/stores/postgres/statements/commit_statement.hpp"
#include "actors/stores/postgres/statements/sql_builder.hpp"
#include "caf_gossip/detail/group_support.hpp"

namespace caf_gossip::postgres {

namespace {

// The effects read `written`, so they follow the row's lock, whose tag fences them. A missing
// effect aborts the statement, and so does a taken primary key.
//
// Each variant has the same parameters. `declared` gives types to those that it does not use.
// An update has `erasure` if it deletes the entity. An empty state erases the entity's items, which
// is left to the general statement.
constexpr sql_template single_commit_sql{R"(
WITH declared AS (
  SELECT $11::bytea, $12::bytea, $13::bigint, $14::bytea, $15::bigint, $16::bigint, $17::bytea,
         $18::bytea, $19::bytea, $20::bigint, $21::bytea, $22::bytea),
written AS (${if_insert:
  INSERT INTO caf_gossip_states (type, key_hash, key, shard, tag, previous_tag, state, wake_at
    ${if_json:, ${json_columns}})
  SELECT type, $11, ${stored_key}, $4::bigint, $5::bigint, 0, state,
         nullif(wake_at, 9223372036854775807) ${if_json:, ${json_values:$5::bigint}}
  FROM (SELECT $2::bytea, $3::bytea, $6::bigint, $7::bigint, $8::bytea)
    AS w(type, key, expected, wake_at, state)
    ${if_json:, unnest($23::bytea[], $24::bytea[], $25::bytea[], $26::bigint[]) AS j(${json_inputs})}
  WHERE NOT EXISTS (SELECT FROM caf_gossip_states WHERE (type, key_hash) = ($2::bytea, $11))
    AND ${may_insert}}${unless_insert:
  UPDATE caf_gossip_states
  SET shard = $4::bigint, tag = $5::bigint, previous_tag = $6::bigint, state = $8::bytea
      ${if_json:, (${json_columns}) = (SELECT ${json_values:$5::bigint}
        FROM unnest($23::bytea[], $24::bytea[], $25::bytea[], $26::bigint[]) AS j(${json_inputs}))},
      wake_at = nullif($7::bigint, 9223372036854775807),
      key = CASE ${if_erasure:WHEN (SELECT true FROM caf_gossip_states
                       WHERE type = $2 AND key_hash = '') THEN ''}
            WHEN key = '' THEN $3::bytea ELSE key END
  WHERE (type, key_hash, tag) = ($2::bytea, $11, $6::bigint)}
    ${if_empty_state:AND NOT EXISTS (SELECT FROM caf_gossip_items WHERE (type, key_hash) = ($2, $11))}
    AND ${knows_erasure} AND ${row_settings}
  RETURNING 1)${if_new_receipt:,
added AS (
  INSERT INTO caf_gossip_receipts (type, key_hash, id_hash, expires_at, value)
  SELECT $2, $11, $12, $13, $14 FROM written
  RETURNING ${is_unexpired})}${if_receipt_update:,
updated AS (
  UPDATE caf_gossip_receipts SET value = $14, expires_at = coalesce(nullif($13, 0), expires_at)
  WHERE (type, key_hash, id_hash) = ($2, $11, $12) AND EXISTS (TABLE written))}${if_consume:,
consumed AS (
  DELETE FROM caf_gossip_inbox
  WHERE (type, key_hash, position, sender_tag) = ($2, $11, $15, $16) AND EXISTS (TABLE written)
  RETURNING 1)}${if_send:,
sent AS (
  INSERT INTO caf_gossip_inbox AS m (type, key_hash, key, shard, sender_type, sender_key, sender_tag,
                                     payload${if_details:, context})
  SELECT $17, $18, $19, $20, $2, $3, $5, $21${if_details:, $22} FROM written
  RETURNING ${in_order})}
SELECT (CASE WHEN true${if_new_receipt: AND (TABLE added)}${if_consume: AND EXISTS (TABLE consumed)}${if_send: AND EXISTS (TABLE sent)}
        THEN '1' ELSE '${lost_race}1' END)::integer::text AS group_results
FROM written)"};

/// $12 to $14. An expiry of 0 keeps that of an updated receipt.
void append_receipt(const entity_change& change, std::vector<std::string>& parameters) {
  std::string id_hash;
  stored_receipt receipt;
  for (const auto& [id, added] : change.added_receipts) {
    id_hash = detail::key_hash(id);
    receipt = added;
  }
  for (const auto& [id, value] : change.updated_receipts) {
    const auto expiry = change.receipt_expiries.find(id);
    id_hash = detail::key_hash(id);
    receipt = {value, expiry != change.receipt_expiries.end() ? expiry->second : 0};
  }
  parameters.push_back(std::move(id_hash));
  parameters.push_back(binary_bigint(receipt.expires_at));
  parameters.push_back(std::move(receipt.value));
}

/// $15 to $22.
void append_messages(const entity_change& change, std::vector<std::string>& parameters) {
  const outbox_message none{};
  const auto consumed = change.consumed.empty() ? inbox_id{} : *change.consumed.begin();
  const auto& sent = change.sent.empty() ? none : change.sent.front();
  parameters.insert(parameters.end(),
                    {binary_bigint(consumed.position), binary_bigint(consumed.sender_tag),
                     sent.receiver.type, detail::key_hash(sent.receiver.key), sent.receiver.key,
                     binary_bigint(sent.shard), sent.payload, sent.context});
}

} // namespace

bool fits_single_commit(const commit_group& group) {
  if (group.size() != 1)
    return false;
  const auto& change = group.front();
  const auto receipts = change.added_receipts.size() + change.updated_receipts.size();
  const bool has_few_effects =
      receipts <= 1 && change.consumed.size() <= 1 && change.sent.size() <= 1;
  return change.effect_count() > 0 && has_few_effects && is_plain(change)
         && statement_bytes(group) <= plain_bytes_max;
}

statement single_commit_statement(const entity_change& change, const session_limits& limits,
                                  std::span<const detail::json_row> json, bool has_inbox_details) {
  const typed_write write{change.type, &change.row};
  const auto expected_tag = change.row.expected_tag;
  const bool is_traced = !change.sent.empty() && !change.sent.front().context.empty();
  const sql_features features{.json = !json.empty(),
                              .details = has_inbox_details && is_traced,
                              .erasure = depends_on_epoch({&write, 1}),
                              .asynchronous = change.is_asynchronous,
                              .insert =
                                  expected_tag == no_row || detail::is_epoch_tag(expected_tag),
                              .empty_state = change.row.state.empty(),
                              .new_receipt = !change.added_receipts.empty(),
                              .receipt_update = !change.updated_receipts.empty(),
                              .consume = !change.consumed.empty(),
                              .send = !change.sent.empty()};
  // The subject is not that of the general statement, whose timeouts a success here would clear.
  statement request{build_sql(single_commit_sql, features), row_parameters(write, limits),
                    "single commit " + change.type + '\t' + change.row.key,
                    1 + change.effect_count()};
  request.parameters.push_back(detail::key_hash(change.row.key));
  append_receipt(change, request.parameters);
  append_messages(change, request.parameters);
  return append_json(std::move(request), json);
}

} // namespace caf_gossip::postgres
