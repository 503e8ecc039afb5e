// Renames an entity type in a PostgreSQL database.
#include <chrono>
#include <cstddef>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include "caf_gossip/base/gossip/hashing.hpp"
#include "tools/gossip_store/postgres_session.hpp"
#include "tools/gossip_store/type_rename.hpp"

namespace caf_gossip::tools {

namespace {

constexpr std::chrono::milliseconds claim_poll_interval{250};

// Only the names of claims contain a tab.
constexpr const char* live_claims_sql = "FROM caf_gossip_leases WHERE position(decode('09', 'hex') "
                                        "IN name) > 0 AND expires > clock_timestamp()";

/// A claim outlasts its hosts by up to 30 s. Only a running host renews it.
void await_expired_claims(postgres_session& session, const step_reporter& report) {
  const auto sql = std::string{"SELECT max(expires), max(expires) > clock_timestamp() + '1 min' "}
                   + live_claims_sql;
  for (std::optional<std::string> expiry;; std::this_thread::sleep_for(claim_poll_interval)) {
    const auto claims = session.require(session.execute({sql.c_str()}, batch_timeout));
    if (claims.is_null(0, 0))
      return;
    if (claims.number(0, 1) != 0 || (expiry && *expiry != claims.bytes(0, 0)))
      session.refuse("hosts are using it; stop the hosts of all entity types");
    if (!expiry)
      report("waiting until the claims of the hosts expire (usually 30 s)");
    expiry = claims.bytes(0, 0);
  }
}

/// Surrounds `sql`. A host that was frozen for longer than its claim must not write under the old
/// name. The validation also finds rows that a snapshot of REPEATABLE READ hides.
std::string with_retired_name(const std::string& sql, const rename_plan& plan,
                              const std::string& table, const type_names& names) {
  const auto constraint = [](const std::string& type) {
    return "\"the entity type was renamed " + std::to_string(hash_bytes(type.data(), type.size()))
           + '"';
  };
  return "ALTER TABLE " + table + " DROP CONSTRAINT IF EXISTS " + constraint(names.to) + ";\n" + sql
         + "ALTER TABLE " + table + " ADD CONSTRAINT " + constraint(names.from) + " CHECK (type <> "
         + plan.literal(names.from) + ");\n";
}

std::string raise_if(const std::string& condition, const std::string& reason) {
  return "IF " + condition + " THEN RAISE '" + reason + "; nothing was renamed'; END IF;\n";
}

} // namespace

row_counts rename_in_postgres(const std::string& connection_string, const type_names& names,
                              const step_reporter& report) {
  postgres_session session{connection_string};
  session.reconnect();
  if (!session.has_rows("SELECT FROM caf_gossip_meta WHERE format = 2"))
    session.refuse("it contains no complete caf_gossip store of format 2");
  const bool has_effects = session.has_rows("SELECT FROM caf_gossip_group_meta");
  if (session.has_rows("SELECT FROM caf_gossip_group_meta WHERE format > 1")
      || session.has_rows("SELECT FROM caf_gossip_feed_meta WHERE format > 1"))
    session.refuse("its tables have a newer format; upgrade gossip_store");
  auto columns = has_effects ? effect_columns() : std::vector<type_column>{};
  columns.insert(columns.begin(), {"caf_gossip_states", "type", "states and tombstones"});
  if (session.has_rows("SELECT FROM caf_gossip_feed_meta"))
    for (const auto& column : feed_columns())
      columns.push_back(column);
  const rename_plan plan{sql_dialect::postgres, names, columns};

  const auto survey = " FROM (" + plan.survey_sql() + ") survey";
  const auto survey_sql = "SELECT convert_to(survey::text, 'UTF8'), *" + survey;
  const auto row = session.require(session.execute({survey_sql.c_str()}, table_scan_timeout));
  rename_plan::survey found;
  for (std::size_t field = 1; field <= plan.survey_size(); ++field)
    found.emplace_back(row.bytes(0, static_cast<int>(field)));
  const auto counts = plan.check(found);
  if (!counts)
    session.refuse(counts.error().text);
  if (counts->empty())
    return {};
  await_expired_claims(session, report);

  auto changes =
      plan.rename_sql(found) + raise_if(plan.leftover_sql(), "a trigger ignored the write");
  changes = with_retired_name(changes, plan, "caf_gossip_states", names);
  if (has_effects)
    changes = with_retired_name(changes, plan, "caf_gossip_inbox", names);
  std::string tables = "caf_gossip_leases, caf_gossip_key_types";
  for (const auto& column : columns)
    tables += ", " + column.table;
  const auto sql =
      "DO $$ BEGIN SET LOCAL row_security = off; SET LOCAL client_min_messages = warning; LOCK "
      + tables + ";\n"
      + raise_if(std::string{"EXISTS (SELECT "} + live_claims_sql
                     + ") OR (SELECT convert_to(survey::text, 'UTF8')" + survey + ") <> "
                     + plan.literal(row.bytes(0, 0)),
                 "another program is using the store; stop it, and repeat the command")
      + changes + "END $$";
  report("renaming; after a lost connection, repeat the command");
  session.require(session.execute({sql.c_str()}, table_scan_timeout));
  return *counts;
}

} // namespace caf_gossip::tools
