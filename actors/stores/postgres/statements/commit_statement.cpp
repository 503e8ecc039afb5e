#include "actors/stores/postgres/statements/commit_statement.hpp"

#include <algorithm>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "actors/stores/postgres/statements/binary_format.hpp"
#include "actors/stores/postgres/statements/sql_builder.hpp"
#include "actors/stores/sql/feed_statements.hpp"
#include "caf_gossip/detail/group_support.hpp"
#include "caf_gossip/entities/feed/event_format.hpp"

namespace caf_gossip::postgres {

namespace {

// 1. `verdicts` checks all conditions in the snapshot, without locks. A group's verdict is 0 to
//    apply it, 1 for a conflict, and 2 for a repetition.
// 2. `written` locks and writes the rows in the order of all writers, if their tags are still those
//    of the snapshot. Each effect on an entity changes its tag, so all conditions then still hold.
//    A repetition takes the weakest row lock instead, so that its commit waits for the standby.
// 3. `verified` aborts the statement by a failing cast if a row was not written. Only a first write
//    may insert. Other writes propose the complement of their shard, which only an update reverts.
//    (`xmax` would tell too, but a partitioned table cannot return it.)
// 4. The effects follow. A receipt that the snapshot lacks may have just been deleted, so its
//    expiry is compared with a later time than the snapshot's. `put` reads `erased`, because
//    their order is otherwise unspecified. An effect without its row aborts the statement too.
//    Only then `marked` runs. It finds the messages that have a newer version than the snapshot's.
// 5. `sent` aborts if a message would go before one in the snapshot: the sequence has fallen
// behind.
//
// Correlated subqueries force index lookups, whatever the statistics.
constexpr const char* commit_sql = R"(
WITH changes AS MATERIALIZED (
  SELECT *, coalesce((SELECT s.tag FROM caf_gossip_states s
                      WHERE s.type = c.type AND s.key_hash = c.key_hash), 0) AS stored_tag
  FROM unnest($2::bytea[], $3::bytea[], $4::bigint[], $5::bigint[], $6::bigint[], $7::bigint[],
              $8::bytea[], $11::bytea[], $12::bigint[] ${if_json:, {json_parameters}})
    AS c(type, key, shard, tag, expected, wake_at, state, key_hash, group_number
         ${if_json:, ${json_inputs}})),{effect_inputs}
verdicts AS MATERIALIZED (
  SELECT array_agg(verdict ORDER BY group_number) AS by_group FROM (
    SELECT group_number, max(verdict) AS verdict FROM (
      SELECT group_number, CASE WHEN stored_tag = tag THEN 2 WHEN CASE stored_tag
        WHEN 0 THEN ${may_insert} WHEN expected THEN true
        ${if_erasure:ELSE (SELECT ${row_accepts:w.expected} FROM caf_gossip_states s
              WHERE s.type = w.type AND s.key_hash = w.key_hash)} END THEN 0 ELSE 1 END AS verdict
      FROM changes w{effect_checks}) checks
    GROUP BY group_number) grouped),
settings AS MATERIALIZED (
  SELECT ${knows_erasure} AND ${row_settings}),
repeated AS MATERIALIZED (
  SELECT count(*) FROM changes c, LATERAL (
    SELECT FROM caf_gossip_states s WHERE s.type = c.type AND s.key_hash = c.key_hash
    FOR KEY SHARE) locked
  WHERE (TABLE settings) AND stored_tag = tag),
written AS (
  INSERT INTO caf_gossip_states AS s (type, key_hash, key, shard, tag, previous_tag, state, wake_at
    ${if_json:, ${json_columns}})
  SELECT type, key_hash, ${stored_key},
         CASE stored_tag WHEN 0 THEN shard ELSE ~shard END, tag, stored_tag, state,
         nullif(wake_at, 9223372036854775807) ${if_json:, ${json_values:w.tag}}
  FROM changes w
  WHERE (TABLE settings) AND (SELECT by_group FROM verdicts)[group_number] = 0
  ON CONFLICT (type, key_hash) DO UPDATE
  SET shard = greatest(excluded.shard, ~excluded.shard), tag = excluded.tag,
      previous_tag = excluded.previous_tag
      ${if_json:, ${set_json}},
      state = excluded.state, wake_at = excluded.wake_at, ${set_key}
  WHERE s.tag = excluded.previous_tag
  RETURNING s.shard >= 0 AS is_applied),
verified AS MATERIALIZED (
  SELECT ${abort_if_missing}
  FROM (SELECT count(*) - (SELECT count(*) FROM written WHERE is_applied) AS missing FROM changes
        WHERE (SELECT by_group FROM verdicts)[group_number] = 0) counted),{effect_writes}
SELECT translate(array_to_string(by_group, ''), '012', '101') AS group_results
FROM verdicts WHERE (TABLE verified) AND (TABLE effects_verified) AND (TABLE repeated) >= 0)";

constexpr const char* effect_inputs_sql = R"(
effects AS MATERIALIZED (
  SELECT *
  FROM unnest($13::bigint[], $14::bytea[], $15::bytea[], $16::bytea[], $17::bytea[], $18::bytea[],
              $19::bigint[], $20::bigint[], $21::bytea[], $22::bytea[], $23::bytea[])
    AS e(group_number, kind, type, key, name, value, number, tag, sender_type, key_hash, name_hash)
  ${if_messages:LEFT JOIN LATERAL (
    SELECT ${row_address} FROM caf_gossip_inbox i
    WHERE kind = 'consume'
      AND (i.type, i.key_hash, i.position, i.sender_tag) = (e.type, e.key_hash, e.number, e.tag)${if_details:
      AND (e.value = '' OR i.mark = 0 AND i.evidence = 0 AND i.last_error = '')}
    LIMIT 1) message ON true}),)";

constexpr const char* effect_checks_sql = R"(
      UNION ALL
      SELECT group_number, 1 FROM effects e WHERE CASE kind
        WHEN 'add' THEN number <= (SELECT floor(extract(epoch FROM clock_timestamp()) * 1000)::bigint)
          OR (SELECT true FROM caf_gossip_receipts r
              WHERE (r.type, r.key_hash, r.id_hash) = (e.type, e.key_hash, e.name_hash))
        ${if_messages:WHEN 'consume' THEN row_id IS NULL} END)";

constexpr const char* effect_writes_sql = R"(
applied AS MATERIALIZED (
  SELECT * FROM effects
  WHERE (TABLE verified) AND (SELECT by_group FROM verdicts)[group_number] = 0),
added AS (${add_receipts:applied} RETURNING 1),
updated AS (
  INSERT INTO caf_gossip_receipts (type, key_hash, id_hash, expires_at, value)
  SELECT type, key_hash, name_hash, coalesce(nullif(number, 0), expires_at), value
  FROM applied e, LATERAL (
    SELECT expires_at FROM caf_gossip_receipts r
    WHERE (r.type, r.key_hash, r.id_hash) = (e.type, e.key_hash, e.name_hash) FOR UPDATE) present
  WHERE kind = 'update'
  ON CONFLICT (type, key_hash, id_hash) DO UPDATE
  SET value = excluded.value, expires_at = excluded.expires_at),
${if_messages:consumed AS (
  DELETE FROM caf_gossip_inbox
  WHERE ${address_in:applied WHERE kind = 'consume'}
  RETURNING 1),
sent AS (${send_messages:applied}),}
obsolete AS MATERIALIZED (
  SELECT item.* FROM applied e, LATERAL (
    SELECT ${row_address} FROM caf_gossip_items i
    WHERE (i.type, i.key_hash, i.name_hash) = (e.type, e.key_hash, e.name_hash) OFFSET 0) item
  WHERE kind = 'erase'
  UNION ALL
  SELECT item.* FROM applied e, LATERAL (
    SELECT ${row_address} FROM caf_gossip_items i
    WHERE (i.type, i.key_hash) = (e.type, e.key_hash) OFFSET 0) item
  WHERE kind = 'clear'),
erased AS (
  DELETE FROM caf_gossip_items WHERE ${address_in:obsolete} RETURNING 1),
put AS (
  INSERT INTO caf_gossip_items (type, key_hash, name_hash, name, value)
  SELECT type, key_hash, name_hash, name, value FROM applied
  WHERE kind = 'put' AND (SELECT count(*) FROM erased) >= 0
  ON CONFLICT (type, key_hash, name_hash) DO UPDATE SET value = excluded.value RETURNING 1),
${if_messages:marked AS MATERIALIZED (
  SELECT CASE count(*) WHEN 0 THEN '' ELSE ' (mark_messages)' END FROM applied e
  WHERE kind = 'consume' AND row_id
     <> (SELECT i.ctid FROM caf_gossip_inbox i
         WHERE (i.type, i.key_hash, i.position) = (e.type, e.key_hash, e.number) FOR UPDATE)),}
effects_verified AS MATERIALIZED (
  SELECT ${abort_if_missing:${if_messages: || (TABLE marked)}} FROM (
    SELECT count(*) - (SELECT count(*) FROM (TABLE added UNION ALL
      ${if_messages:TABLE consumed UNION ALL TABLE sent UNION ALL} TABLE put) done) AS missing
    FROM applied WHERE kind IN ('add', 'consume', 'send', 'put')) counted))";

// For commits whose only effects are events: the server sets up every part of a plan for each
// execution. Events share one inbox, so only the first needs the check of its order.
constexpr const char* event_writes_sql = R"(
sent AS (
  INSERT INTO caf_gossip_inbox (type, key_hash, key, shard, sender_type, sender_key, sender_tag,
                                payload${if_details:, context})
  SELECT $19::bytea, sha256(''), '', 0, type, key, tag, payload${if_details:, nullif(context, '')}
  FROM (SELECT unnest($13::bigint[]), unnest($14::bytea[]), unnest($15::bytea[]),
               unnest($16::bigint[]), unnest($17::bytea[]), unnest($18::bytea[]))
    AS e(group_number, type, key, tag, payload, context)
  WHERE (TABLE verified) AND (SELECT by_group FROM verdicts)[group_number] = 0
  RETURNING position),
effects_verified AS MATERIALIZED (
  SELECT ${abort_if_missing} AND ${in_order} IS NULL FROM (
    SELECT $19::bytea AS type, sha256('') AS key_hash, min(position) AS position,
           (SELECT count(*) FROM unnest($13::bigint[]) AS group_number
            WHERE (SELECT by_group FROM verdicts)[group_number] = 0) - count(*) AS missing
    FROM sent) m))";

// The effects wait for the count of `written`, so they follow the locks of all rows, whose tags
// fence them. A missing row or effect aborts the statement, and so does a taken primary key.
// $12 is the number of groups.
constexpr sql_template plain_batch_sql{R"(
WITH written AS (${update_rows:unnest($23::bytea[]), unnest($24::bytea[]), unnest($25::bytea[]),
               unnest($26::bigint[])} AND s.tag = w.expected
  RETURNING true),
effects(kind, type, key, name, value, number, tag, sender_type, key_hash, name_hash) AS (
  SELECT unnest($13::bytea[]), unnest($14::bytea[]), unnest($15::bytea[]), unnest($16::bytea[]),
         unnest($17::bytea[]), unnest($18::bigint[]), unnest($19::bigint[]), unnest($20::bytea[]),
         unnest($21::bytea[]), unnest($22::bytea[])
  WHERE (SELECT count(*) FROM written) = cardinality($2))${if_new_receipt:,
added AS (${add_receipts:effects} RETURNING ${is_unexpired})}${if_consume:,
consumed AS (
  DELETE FROM caf_gossip_inbox i USING effects w
  WHERE kind = 'consume' AND ${same_entity:i}
    AND i.position = w.number AND i.sender_tag = w.tag
  RETURNING true)}${if_send:,
sent AS (${send_messages:effects} IS NULL)}
SELECT repeat('1', $12::bigint::integer) AS group_results FROM (
  SELECT cardinality($2) + cardinality($13) - count(*) AS missing
  FROM (TABLE written${if_new_receipt: UNION ALL TABLE added}${if_consume: UNION ALL TABLE consumed}
        ${if_send:UNION ALL TABLE sent}) done(is_done)
  WHERE is_done) counted
WHERE ${abort_if_missing})"};

sql_template commit_template(bool has_only_events) {
  // Never destroyed, because a store's threads can outlive `main`.
  static const auto& for_effects = *new std::string(detail::replace_in_sql(
      commit_sql, {{"{json_parameters}", "$24::bytea[], $25::bytea[], $26::bytea[], $27::bigint[]"},
                   {"{effect_inputs}", effect_inputs_sql},
                   {"{effect_checks}", effect_checks_sql},
                   {"{effect_writes}", effect_writes_sql}}));
  static const auto& for_events = *new std::string(detail::replace_in_sql(
      commit_sql, {{"{json_parameters}", "$20::bytea[], $21::bytea[], $22::bytea[], $23::bigint[]"},
                   {"{effect_inputs}", ""},
                   {"{effect_checks}", ""},
                   {"{effect_writes}", event_writes_sql}}));
  return {(has_only_events ? for_events : for_effects).c_str()};
}

/// A row of `effects`. For "send", the entity is the receiver, and `name` is the sender's key.
struct effect_row {
  std::string_view kind;
  std::string_view type;
  std::string_view key;
  /// A receipt's id, or an item's name.
  std::string_view name{};
  /// For "consume", not empty if the message must be unmarked.
  std::string_view value{};
  /// A receipt's expiry (0 keeps it), a consumed message's position, or a receiver's shard.
  std::int64_t number = 0;
  write_tag sender_tag = no_row;
  std::string_view sender_type{};
  /// Of a sent message. It takes the place of the name's hash.
  std::string_view context{};
  /// From 1.
  std::size_t group_number = 0;
};

bool is_event_row(const effect_row& row) {
  return row.kind == "send" && row.type == detail::feed_receiver_type && row.key.empty();
}

std::string effect_key_hash(const effect_row& row) {
  return detail::key_hash(row.key);
}

std::string effect_name_hash(const effect_row& row) {
  return row.kind == "send" || row.kind == "consume" ? std::string{row.context}
                                                     : detail::key_hash(row.name);
}

template <class Visit>
void visit_effects(const entity_change& change, const Visit& visit) {
  const std::string_view type = change.type;
  const std::string_view key = change.row.key;
  for (const auto& [id, receipt] : change.added_receipts)
    visit({"add", type, key, id, receipt.value, receipt.expires_at});
  for (const auto& [id, value] : change.updated_receipts) {
    const auto expiry = change.receipt_expiries.find(id);
    visit({"update", type, key, id, value,
           expiry != change.receipt_expiries.end() ? expiry->second : 0});
  }
  for (const auto& id : change.consumed)
    visit({"consume",
           type,
           key,
           {},
           change.unmarked.contains(id) ? "unmarked" : "",
           id.position,
           id.sender_tag});
  for (const auto& [receiver, shard, payload, context] : change.sent)
    visit(
        {"send", receiver.type, receiver.key, key, payload, shard, change.row.tag, type, context});
  if (detail::clears_items(change))
    visit({"clear", type, key});
  for (const auto& [name, value] : change.items)
    visit(value ? effect_row{"put", type, key, name, *value}
                : effect_row{"erase", type, key, name});
}

/// The rows of a batch of groups.
struct batch_rows {
  explicit batch_rows(std::span<const commit_group* const> groups) {
    using numbered_write = std::pair<typed_write, std::size_t>;
    std::vector<numbered_write> numbered;
    for (std::size_t number = 1; number <= groups.size(); ++number)
      for (const auto& change : *groups[number - 1]) {
        numbered.emplace_back(typed_write{change.type, &change.row}, number);
        visit_effects(change, [&](const effect_row& row) {
          effects.emplace_back(row).group_number = number;
        });
        is_asynchronous &= change.is_asynchronous;
      }
    std::ranges::sort(numbered, {},
                      [](const numbered_write& write) { return lock_order(write.first); });
    for (const auto& [write, number] : numbered) {
      writes.push_back(write);
      group_numbers.push_back(number);
    }
  }

  [[nodiscard]] bool has_effect(std::string_view kind) const {
    return std::ranges::find(effects, kind, &effect_row::kind) != effects.end();
  }

  [[nodiscard]] bool needs_details() const {
    return std::ranges::any_of(effects, [](const effect_row& row) {
      return !row.context.empty() || (row.kind == "consume" && !row.value.empty());
    });
  }

  /// Appends an array for each of the fields.
  void append(statement& request, auto... fields) const {
    (request.parameters.push_back(binary_array<effect_row>(effects, fields)), ...);
  }

  void append_effects(statement& request) const {
    append(request, &effect_row::kind, &effect_row::type, &effect_row::key, &effect_row::name,
           &effect_row::value, &effect_row::number, &effect_row::sender_tag,
           &effect_row::sender_type, effect_key_hash, effect_name_hash);
  }

  /// In `lock_order`.
  std::vector<typed_write> writes;
  std::vector<std::size_t> group_numbers;
  std::vector<effect_row> effects;
  bool is_asynchronous = true;
};

/// A batch of one group cannot be split, so its deadline must be able to grow.
void name_subject(statement& request, const std::string& action, const commit_group& group) {
  request.subject = action + ' ' + group.front().type + '\t' + group.front().row.key;
  for (const auto& change : group)
    request.rows += 1 + change.effect_count();
}

} // namespace

statement commit_statement(std::span<const commit_group* const> groups,
                           const session_limits& limits, std::span<const detail::json_row> json,
                           bool has_inbox_details) {
  const batch_rows batch{groups};
  const bool has_messages = batch.has_effect("send") || batch.has_effect("consume");
  const bool has_only_events = has_messages && std::ranges::all_of(batch.effects, is_event_row);
  const sql_features features{.json = !json.empty(),
                              .details = has_inbox_details && batch.needs_details(),
                              .messages = has_messages,
                              .erasure = depends_on_epoch(batch.writes),
                              .asynchronous = batch.is_asynchronous};
  statement request{build_sql(commit_template(has_only_events), features),
                    update_parameters(batch.writes, limits)};
  request.parameters.push_back(binary_array<std::size_t>(batch.group_numbers, std::identity{}));
  batch.append(request, &effect_row::group_number);
  if (has_only_events) {
    batch.append(request, &effect_row::sender_type, &effect_row::name, &effect_row::sender_tag,
                 &effect_row::value, &effect_row::context);
    request.parameters.emplace_back(detail::feed_receiver_type);
  } else {
    batch.append_effects(request);
  }
  if (groups.size() == 1)
    name_subject(request, "commit", *groups.front());
  return append_json(std::move(request), json);
}

bool is_plain(const entity_change& change) {
  const bool changes_items =
      !change.items.empty() || change.clears_items || change.cleared_items > 0;
  return !changes_items && change.unmarked.empty();
}

bool fits_plain_batch(const commit_group& group) {
  const auto only_updates = [](const entity_change& change) {
    const typed_write write{change.type, &change.row};
    const bool keeps_entity = !change.row.state.empty() && !depends_on_epoch({&write, 1});
    return keeps_entity && change.updated_receipts.empty() && is_plain(change);
  };
  return std::ranges::all_of(group, only_updates) && statement_bytes(group) <= plain_bytes_max;
}

statement plain_batch_statement(std::span<const commit_group* const> groups,
                                const session_limits& limits,
                                std::span<const detail::json_row> json, bool has_inbox_details) {
  const batch_rows batch{groups};
  const sql_features features{.json = !json.empty(),
                              .details = has_inbox_details && batch.needs_details(),
                              .asynchronous = batch.is_asynchronous,
                              .new_receipt = batch.has_effect("add"),
                              .consume = batch.has_effect("consume"),
                              .send = batch.has_effect("send")};
  statement request{build_sql(plain_batch_sql, features), update_parameters(batch.writes, limits)};
  request.parameters.push_back(binary_bigint(groups.size()));
  batch.append_effects(request);
  // The subject is not that of the general statement, whose timeouts a success here would clear.
  if (groups.size() == 1)
    name_subject(request, "plain batch", *groups.front());
  return append_json(std::move(request), json);
}

bool is_lost_race(const failure& cause) {
  return cause.kind == failure_kind::data
         && cause.message.find(build_sql({"${lost_race}"})) != std::string::npos;
}

bool is_sequence_behind(const failure& cause) {
  return cause.message.find(build_sql({"${sequence_behind}"})) != std::string::npos
         || cause.constraint.starts_with("caf_gossip_inbox_pkey");
}

bool may_be_sequence_behind(const failure& cause) {
  return cause.kind == failure_kind::data
         && (is_sequence_behind(cause) || cause.constraint.find("_pkey") != std::string::npos);
}

bool is_lost_to_mark(const failure& cause) {
  return cause.message.find("(mark_messages)") != std::string::npos;
}

std::size_t statement_bytes(const commit_group& group) {
  constexpr std::size_t row_overhead = 144; // Numbers, hashes and the lengths of the strings.
  std::size_t bytes = 0;
  for (const auto& change : group) {
    bytes += row_overhead + change.type.size() + change.row.key.size() + change.row.state.size();
    visit_effects(change, [&](const effect_row& row) {
      bytes += row_overhead + row.type.size() + row.key.size() + row.name.size() + row.value.size()
               + row.sender_type.size() + row.context.size();
    });
  }
  return bytes;
}

} // namespace caf_gossip::postgres
