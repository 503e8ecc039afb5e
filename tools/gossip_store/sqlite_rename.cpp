// Renames an entity type in an SQLite file.
#include <string>
#include <utility>
#include <vector>

#include "tools/gossip_store/sqlite_file.hpp"
#include "tools/gossip_store/type_rename.hpp"

namespace caf_gossip::tools {

namespace {

std::vector<type_column> sqlite_type_columns(sqlite_file& file) {
  auto columns = effect_columns();
  columns.insert(columns.begin(),
                 {{"caf_gossip_entities", "kind", "states", true},
                  {"caf_gossip_tags", "kind", "tags and tombstones", true},
                  {"caf_gossip_wakeups", "kind", "wake times", true},
                  {"caf_gossip_json_rows", "type", "JSON rows", true},
                  {"caf_gossip_tombstones", "type", "erased ids"},
                  {"caf_gossip_leases", "name", "erasure epochs", false, "caf.epoch\t"}});
  if (file.has_feed())
    for (const auto& column : feed_columns())
      columns.push_back(column);
  std::erase_if(columns, [&](const type_column& column) {
    return !file.require(file.database().has_row(
        "SELECT 1 FROM sqlite_master WHERE name = CAST(? AS TEXT)", {column.table}));
  });
  return columns;
}

} // namespace

row_counts rename_in_sqlite(const std::string& path, const type_names& names) {
  std::string survey_sql; // The text of a statement must outlive the connection.
  std::string leftover_sql;
  sqlite_file file{path};
  if (file.is_utf16())
    file.refuse("a UTF-16 file can give two entity types one name; expected a file in UTF-8, or "
                "copy the store to PostgreSQL first");
  const auto columns = sqlite_type_columns(file);
  const rename_plan plan{sql_dialect::sqlite, names, columns};
  survey_sql = plan.survey_sql();
  leftover_sql = "SELECT 1 WHERE " + plan.leftover_sql();
  auto& database = file.database();
  rename_plan::survey found;
  for (auto& field : file.require(database.query(survey_sql.c_str())))
    found.push_back(std::move(field.bytes));
  const auto counts = plan.check(found);
  if (!counts)
    file.refuse(counts.error().text);
  if (counts->empty())
    return {};

  auto script = plan.rename_sql(found);
  const auto temporary_name = '\t' + names.to;
  for (const auto& column : columns) {
    // The triggers of the states would find these rows, and refuse the update or drop the JSON.
    if (column.table == "caf_gossip_tags" || column.table == "caf_gossip_json_rows")
      script.insert(0, plan.move_sql(column, {names.from, temporary_name}))
          .append(plan.move_sql(column, {temporary_name, names.to}));
    if (column.table == "caf_gossip_tags" || column.table == "caf_gossip_wakeups")
      script += plan.move_sql({column.table, "type", column.contents}, names);
  }
  file.require(database.transact("BEGIN", [&] {
    return database.execute_script(script.c_str())
        .and_then([&] { return database.has_row(leftover_sql.c_str()); })
        .and_then([](bool is_left) {
          return is_left ? sqlite_impl::ignored_write() : sqlite_impl::result<void>{};
        });
  }));
  return *counts;
}

} // namespace caf_gossip::tools
