#include "actors/stores/postgres/statements/feed_translation.hpp"

#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "actors/stores/feed/feed_store.hpp"
#include "actors/stores/postgres/statements/binary_format.hpp"
#include "actors/stores/postgres/statements/sql_builder.hpp"

namespace caf_gossip::postgres {

namespace {

// The deletion skips the events that the previous holder of the lock has moved since the snapshot.
// The floor $4 holds only on the server and the tables on which it was found.
constexpr sql_template number_events_sql{R"(
WITH batch AS MATERIALIZED (
  SELECT caf_gossip_lock_feed() AS head,
         hashtextextended(gen_random_uuid()::text, 0) & 4503599627370495 AS stamp,
         CASE ${origin_hash:pg_relation_filenode(${inbox_sequence})} WHEN $3::bigint THEN $4::bigint
              ELSE 0 END AS floor
  WHERE ${write_settings}),
moved AS (
  DELETE FROM caf_gossip_inbox
  WHERE type = $2::bytea AND key_hash = sha256('')
    AND position > (SELECT floor FROM batch WHERE head IS NOT NULL)
  RETURNING position, sender_type, sender_key, payload${if_details:, context}),
numbered AS (
  INSERT INTO caf_gossip_events (position, stamp, batch_end, time_ms, inbox_position, is_deletion,
                                 type, key_hash, key, payload${if_details:, context})
  SELECT head + row_number() OVER (ORDER BY position), stamp, head + (SELECT count(*) FROM moved),
         ${statement_ms}, position, (substr(payload, 1, 2) = 'fd')::integer, sender_type,
         sha256(sender_key), sender_key, payload${if_details:, context}
  FROM batch, moved RETURNING 1)
SELECT (SELECT count(*) FROM moved), head IS NULL FROM batch, (
  SELECT (SELECT count(*) FROM moved) - count(*) AS missing FROM numbered) counted
WHERE ${abort_if_missing})"};

/// The first parameter of a write is the lock timeout.
std::string to_feed_template(const detail::feed_sql& source) {
  const bool is_read = source.mode == detail::feed_access::read;
  std::string sql = "WITH ";
  if (!source.guard.empty())
    sql += "guard AS (" + source.guard + " RETURNING 1),\n";
  for (int count = 0; const auto& write : source.side_writes)
    sql += "side_" + std::to_string(++count) + " AS (" + write + "),\n";
  sql += "main AS (" + source.main + ")\nSELECT "
         + (is_read ? "pg_is_in_recovery()" : "(SELECT ${write_settings})")
         + ", r.*\nFROM (SELECT) AS always LEFT JOIN (SELECT true, * FROM main) r ON true";
  for (auto number = source.parameters.size(); number > 0; --number) {
    const char type = source.parameters[number - 1];
    auto parameter =
        '$' + std::to_string(number + (is_read ? 0 : 1)) + (type == 'i' ? "::bigint" : "::bytea");
    if (type == 't')
      parameter.insert(0, "convert_from(").append(", 'UTF8')");
    sql = detail::replace_in_sql(std::move(sql), {{'?' + std::to_string(number), parameter}});
  }
  return detail::replace_in_sql(std::move(sql), {{"{now}", "${statement_ms}"},
                                                 {"{name}", "convert_to(name, 'UTF8')"},
                                                 {"{key}", "key_hash"},
                                                 {"{by_type}", "position + 0"},
                                                 {"{by_entity}", "position - 0"},
                                                 {"{hash}", "sha256"},
                                                 {"{guarded}", "EXISTS (TABLE guard)"}});
}

sql_template feed_template(detail::feed_query query) {
  // Never destroyed, because a store's threads can outlive `main`.
  static const auto& templates = *new auto([] {
    std::vector<std::string> texts;
    texts.reserve(detail::feed_query_count);
    for (std::size_t index = 0; index < detail::feed_query_count; ++index)
      texts.push_back(to_feed_template(
          sql_of(static_cast<detail::feed_query>(index), detail::feed_dialect::postgres)));
    return texts;
  }());
  return {templates.at(static_cast<std::size_t>(query)).c_str()};
}

} // namespace

statement feed_statement_for(const detail::feed_statement& request,
                             std::chrono::milliseconds lock_timeout, bool has_inbox_details) {
  const auto& source = sql_of(request.query, detail::feed_dialect::postgres);
  statement translated{build_sql(feed_template(request.query), {.details = has_inbox_details})};
  if (source.mode != detail::feed_access::read)
    translated.parameters.push_back(std::to_string(lock_timeout.count()));
  for (const auto& argument : request.arguments) {
    const auto* number = std::get_if<std::int64_t>(&argument);
    translated.parameters.push_back(number != nullptr ? binary_bigint(*number)
                                                      : std::string{std::get<0>(argument)});
  }
  if (source.mode == detail::feed_access::long_write) {
    translated.subject = source.name;
    translated.rows = detail::feed_store::rows_max;
  }
  return translated;
}

const char* number_events_text(bool has_inbox_details) {
  return build_sql(number_events_sql, {.details = has_inbox_details});
}

} // namespace caf_gossip::postgres
