#include "actors/stores/postgres/statements/inbox_statements.hpp"

#include <cstddef>
#include <functional>
#include <string>
#include <string_view>

#include "actors/stores/postgres/statements/binary_format.hpp"
#include "caf_gossip/detail/group_support.hpp"

namespace caf_gossip::postgres {

namespace {

static_assert(static_cast<int>(message_mark::parked) == 3, "the statements contain this number");

// Nested loops keep the order of their input, so no step sorts, and each LIMIT ends the index scan.
// A page that a limit ends reports the inbox's last position, so that one listing of the writers
// settles the whole inbox.
constexpr sql_template inboxes_sql{R"(
WITH skipped AS MATERIALIZED (SELECT * FROM unnest($11::bigint[], $12::bytea[], $13::bytea[])),
${inbox_origin},
  greatest(position, CASE WHEN position > $14::bigint AND (examined = rows_max OR taken = taken_max)
    THEN (SELECT position FROM caf_gossip_inbox
          WHERE type = k.type AND key_hash = k.key_hash AND position > m.position
          ORDER BY position DESC LIMIT 1) END),
  ordinal - 1, position, first, previous, is_last AND examined < rows_max,
  ${page_columns:total <= bytes_max OR taken = 1 AND flags & 2 > 0}
FROM unnest(${inbox_arrays}, $8::bigint[], $9::bigint[], $10::bigint[]) WITH ORDINALITY
  AS k(${inbox_inputs}, taken_max, bytes_max, flags, ordinal)
LEFT JOIN LATERAL (
  SELECT * FROM (
    SELECT *, row_number() OVER w AS examined, count(bytes) OVER w AS taken,
           sum(bytes) OVER w AS total, min(position) OVER w AS first,
           lag(position) OVER w AS previous, lead(position) OVER w IS NULL AS is_last
    FROM (${inbox_rows:${message_columns},
      CASE WHEN (ordinal - 1, sender_type, sender_key) IN (TABLE skipped) THEN NULL
           ${wanted_bytes} END AS bytes}) i
    WINDOW w AS (ROWS UNBOUNDED PRECEDING)) numbered
  WHERE bytes IS NOT NULL OR is_last LIMIT greatest(taken_max, 1)) m ON true)"};

// Setting up the windows above costs as much as the rest of a short read.
constexpr sql_template short_inbox_sql{R"(
SELECT pg_is_in_recovery(), hash, drawn, position, 0::bigint, position,
  NULL::bigint, NULL::bigint, NULL::boolean, ${page_columns:bytes <= $6::bigint}
FROM (SELECT ${origin_columns}
      FROM (SELECT ${inbox_sequence} AS id OFFSET 0) s OFFSET 0) origin
LEFT JOIN (
  SELECT ${message_columns}, flags, CASE ${wanted_bytes} END AS bytes
  FROM caf_gossip_inbox, (SELECT $5::bigint AS flags) query
  WHERE type = $1::bytea AND key_hash = $2::bytea AND position > $3::bigint
  ORDER BY position LIMIT $4::bigint) m ON true)"};

constexpr sql_template counts_sql{R"(
WITH ${inbox_origin}, last, ordinal - 1, first, waiting, parked, oldest, reports
FROM unnest(${inbox_arrays}) WITH ORDINALITY AS k(${inbox_inputs}, ordinal), LATERAL (
  SELECT min(position) AS first, max(position) AS last,
         count(*) FILTER (WHERE mark <> 3) AS waiting, count(*) FILTER (WHERE mark = 3) AS parked,
         min(sent_at) FILTER (WHERE mark <> 3 AND sent_at <> 0) AS oldest,
         count(*) FILTER (WHERE is_report) AS reports
  FROM (${inbox_rows:position, mark, ${sent_at} AS sent_at,
          CASE WHEN mark = 3 AND length(payload) <= 2048 THEN substr(payload, 1, 1) = 'u' END
          AS is_report}) i) m)"};

// The recursion reads one row of each inbox, and ends when the page is full. The empty string sorts
// before all hashes. Entries up to the floor are skipped within the index.
constexpr sql_template receivers_sql{R"(
WITH ${inbox_origin}, position, ordinal - 1, position, key, shard, mark = 3
FROM unnest($1::bytea[], $2::bytea[], $3::bigint[], $4::bigint[]) WITH ORDINALITY
  AS q(type, after_hash, floor, rows_max, ordinal)
LEFT JOIN LATERAL (
  WITH RECURSIVE receivers(key_hash, position, key, shard, mark) AS (
    SELECT q.after_hash, NULL::bigint, NULL::bytea, NULL::smallint, NULL::smallint
    UNION ALL
    SELECT successor.* FROM receivers r, LATERAL (
      SELECT key_hash, position, key, shard, mark FROM caf_gossip_inbox
      WHERE type = q.type AND key_hash > r.key_hash AND position > q.floor
      ORDER BY key_hash, position LIMIT 1) successor)
  SELECT * FROM receivers OFFSET 1 LIMIT q.rows_max) page ON true)"};

// It waits for no row, so it cannot deadlock. Most marks have to survive only the crash of a host,
// so the commit waits for the disk and the standby only if one `is_durable`.
constexpr sql_template mark_sql{R"(
WITH selected AS MATERIALIZED (
  SELECT m.*, c.ordinal
  FROM unnest($1::bytea[], $2::bytea[], $3::bigint[], $4::bigint[], $5::bigint[], $6::bigint[],
              $7::bigint[]) WITH ORDINALITY
    AS c(type, key_hash, first, last, has_id, sender_tag, mark, ordinal), LATERAL (
    SELECT ${row_address} FROM caf_gossip_inbox
    WHERE type = c.type AND key_hash = c.key_hash AND position BETWEEN c.first AND c.last
      AND CASE c.has_id WHEN 1 THEN sender_tag = c.sender_tag ELSE mark = 3 END
      AND (mark <> c.mark ${if_details:OR ($8::bigint[])[c.ordinal] = 1})
    FOR UPDATE SKIP LOCKED) m),
marked AS (
  UPDATE caf_gossip_inbox SET (mark ${if_details:, attempts, evidence, last_error}) = (
    SELECT $7[n] ${if_details:,
      CASE $8[n] WHEN 1 THEN least(($9::bigint[])[n], 2147483647) ELSE attempts END,
      CASE $8[n] WHEN 1 THEN ($10::bigint[])[n] ELSE evidence END,
      coalesce(nullif(($11::bytea[])[n], ''), last_error)}
    FROM (SELECT ((SELECT jsonb_object_agg(concat(table_id, row_id), ordinal) FROM selected)
                  -> concat(tableoid, ctid))::integer AS n OFFSET 0) change)
  WHERE ${address_in:selected})
SELECT set_config('synchronous_commit',
  CASE WHEN ${if_details:$12::bigint = 1}${unless_details:false} THEN 'on' ELSE 'off' END, true))"};

// An insertion locks the table and the sequence before it draws, and until its commit is visible.
// The snapshot's `xmin` would also wait for unrelated transactions, even in other databases.
constexpr sql_template inbox_writers_sql{R"(
SELECT pg_is_in_recovery(), virtualtransaction FROM (SELECT) AS always LEFT JOIN (
  SELECT virtualtransaction FROM pg_locks, (SELECT ${inbox_sequence} AS id OFFSET 0) s
  WHERE mode = 'RowExclusiveLock'
    AND database = (SELECT oid FROM pg_database WHERE datname = current_database())
  GROUP BY virtualtransaction
  HAVING bool_or(relation = 'caf_gossip_inbox'::regclass) AND bool_or(s.id IS NULL OR relation = s.id)
) writers ON true)"};

// The leap of 2^32 passes the messages of other receivers without reading them, and all positions
// that are drawn between the check and `setval`. The lock's key is "cafgossq".
constexpr sql_template repair_sequence_sql{R"(
SELECT CASE WHEN NOT (has_sequence_privilege(id, 'UPDATE')
                      AND has_sequence_privilege(id, 'SELECT, USAGE')) THEN NULL
            WHEN pg_advisory_xact_lock(x'636166676f737371'::bigint) IS NULL THEN NULL
            WHEN coalesce(pg_sequence_last_value(id), 0) < highest
            THEN setval(id, greatest(highest, nextval(id)) + 4294967296) END,
       set_config('synchronous_commit', 'local', true)
FROM (SELECT ${inbox_sequence} AS id, greatest($3::bigint, max((
        SELECT position FROM caf_gossip_inbox WHERE type = k.type AND key_hash = sha256(k.key)
        ORDER BY position DESC LIMIT 1))) AS highest
      FROM unnest($1::bytea[], $2::bytea[]) AS k(type, key)) found)"};

template <class Item, class... Fields>
void append_arrays(statement& request, std::span<const Item> items, Fields... fields) {
  (request.parameters.push_back(binary_array(items, fields)), ...);
}

int flags_of(const inbox_query& query) {
  return (query.with_parked ? 1 : 0) + (query.limits ? 0 : 2) + (query.with_parked_payloads ? 4 : 0)
         + (query.needs_confirmation ? 8 : 0);
}

/// Has the parameters of `inbox_arrays` and `inbox_rows`.
template <class Query>
statement ranged_statement(const char* sql, std::span<const Query> queries,
                           const range_lists& lists) {
  std::vector<position_range> ranges;
  std::vector<std::size_t> ends{0};
  for (const auto& list : lists) {
    ranges.insert(ranges.end(), list.begin(), list.end());
    ends.push_back(ranges.size());
  }
  statement request{sql};
  append_arrays(
      request, queries, [](const Query& query) { return std::string_view{query.receiver.type}; },
      [](const Query& query) { return detail::key_hash(query.receiver.key); },
      [](const Query& query) { return bigint_limit(query.rows_max); });
  append_arrays<std::size_t>(request, std::span{ends}.first(lists.size()), std::identity{});
  append_arrays<std::size_t>(request, std::span{ends}.last(lists.size()), std::identity{});
  append_arrays<position_range>(request, ranges, &position_range::after, &position_range::last);
  return request;
}

} // namespace

statement inboxes_statement(std::span<const inbox_query> queries, inbox_limits limits,
                            const range_lists& ranges, std::int64_t settled,
                            sql_features features) {
  struct skipped_sender {
    std::size_t query = 0;
    std::string_view type;
    std::string_view key;
  };
  std::vector<skipped_sender> skipped;
  for (std::size_t index = 0; index < queries.size(); ++index)
    for (const auto& sender : queries[index].skipped_senders)
      skipped.push_back({index, sender.type, sender.key});
  auto request = ranged_statement(build_sql(inboxes_sql, features), queries, ranges);
  append_arrays(
      request, queries,
      [&](const auto& query) { return bigint_limit(query.limits.value_or(limits).messages); },
      [&](const auto& query) { return bigint_limit(query.limits.value_or(limits).bytes); },
      flags_of);
  append_arrays<skipped_sender>(request, skipped, &skipped_sender::query, &skipped_sender::type,
                                &skipped_sender::key);
  request.parameters.push_back(binary_bigint(settled));
  return request;
}

statement short_inbox_statement(const inbox_query& query, std::int64_t after,
                                sql_features features) {
  return {build_sql(short_inbox_sql, features),
          {query.receiver.type, detail::key_hash(query.receiver.key), binary_bigint(after),
           binary_bigint(short_inbox_rows), binary_bigint(flags_of(query)),
           binary_bigint(short_inbox_payload_bytes)}};
}

statement counts_statement(std::span<const count_query> queries, const range_lists& ranges,
                           sql_features features) {
  return ranged_statement(build_sql(counts_sql, features), queries, ranges);
}

statement receivers_statement(std::span<const receiver_query> queries,
                              const inbox_floors::view& known) {
  statement request{build_sql(receivers_sql)};
  append_arrays(
      request, queries, &receiver_query::type,
      [](const auto& query) { return query.after_key ? detail::key_hash(*query.after_key) : ""; },
      [&](const auto& query) { return known.position_of(query.floor); },
      [](const auto& query) { return bigint_limit(query.limit); });
  return request;
}

statement mark_statement(std::span<const detail::ranged_mark> marks, sql_features features) {
  using detail::ranged_mark;
  statement request{build_sql(mark_sql, features)};
  append_arrays(
      request, marks, [](const auto& mark) { return std::string_view{mark.change->receiver.type}; },
      [](const auto& mark) { return detail::key_hash(mark.change->receiver.key); },
      &ranged_mark::first, &ranged_mark::last,
      [](const auto& mark) { return mark.change->id.has_value(); },
      [](const auto& mark) { return mark.change->id.value_or(inbox_id{}).sender_tag; },
      [](const auto& mark) { return static_cast<int>(mark.change->mark); });
  if (features.details) {
    append_arrays(request, marks, &ranged_mark::sets_attempts, &ranged_mark::attempts,
                  &ranged_mark::evidence, &ranged_mark::last_error);
    const bool is_durable =
        std::ranges::any_of(marks, [](const auto& mark) { return mark.change->is_durable; });
    request.parameters.push_back(binary_bigint(is_durable ? 1 : 0));
  }
  return request;
}

statement inbox_writers_statement() {
  return {build_sql(inbox_writers_sql)};
}

statement repair_sequence_statement(std::span<const row_id> receivers, std::int64_t seen) {
  return {build_sql(repair_sequence_sql),
          {binary_array(receivers, &row_id::type), binary_array(receivers, &row_id::key),
           binary_bigint(seen)}};
}

} // namespace caf_gossip::postgres
