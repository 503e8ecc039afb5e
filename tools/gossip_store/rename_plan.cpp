#include "tools/gossip_store/rename_plan.hpp"

#include <cassert>
#include <cstddef>

#include <boost/algorithm/hex.hpp>

#include "actors/stores/renamed_types.hpp"
#include "caf_gossip/base/text/printable.hpp"

namespace caf_gossip::tools {

namespace {

/// Then each column has two counts, for the old and the new name.
enum survey_index : std::uint8_t { old_key_type, new_key_type, original_name, first_count };

} // namespace

std::vector<type_column> effect_columns() {
  return {{"caf_gossip_items", "type", "map entries"},
          {"caf_gossip_receipts", "type", "receipts"},
          {"caf_gossip_inbox", "type", "incoming durable messages"},
          {"caf_gossip_inbox", "sender_type", "outgoing durable messages"}};
}

std::vector<type_column> feed_columns() {
  return {{"caf_gossip_events", "type", "events"},
          {"caf_gossip_followers", "source_type", "followers of its events"},
          {"caf_gossip_followers", "target_type", "followers among its entities"}};
}

std::string rename_plan::literal(std::string_view bytes) const {
  const auto digits = boost::algorithm::hex_lower(std::string{bytes});
  return dialect_ == sql_dialect::sqlite ? "x'" + digits + "'" : "decode('" + digits + "', 'hex')";
}

std::string rename_plan::equality(const type_column& column, const std::string& type) const {
  const auto value = literal(column.prefix + type);
  return column.name + " = " + (column.is_text ? "CAST(" + value + " AS TEXT)" : value);
}

std::string rename_plan::survey_sql() const {
  std::string fields;
  for (const auto& row : {names_.from, names_.to, detail::original_name_row(names_.from)})
    fields += ", (SELECT key_type FROM caf_gossip_key_types WHERE type = " + literal(row) + ")";
  for (const auto& column : columns_)
    for (const auto& type : {names_.from, names_.to})
      fields += ", (SELECT CAST(count(*) AS TEXT) FROM " + column.table + " WHERE "
                + equality(column, type) + ")";
  return "SELECT" + fields.substr(1);
}

std::size_t rename_plan::survey_size() const {
  return first_count + 2 * columns_.size();
}

expected<row_counts> rename_plan::check(const survey& found) const {
  assert(found.size() == survey_size());
  const auto refuse = [](const std::string& type, const std::string& reason) {
    return fail(errc::invalid_state, "the entity type " + in_quotes(type) + ' ' + reason);
  };
  row_counts counts;
  bool has_rows = false;
  std::string target_rows;
  for (auto count = found.begin() + first_count; const auto& column : columns_) {
    has_rows |= counts.emplace_back(column.contents, std::stoull(count[0])).second > 0;
    if (count[1] != "0")
      target_rows += ", " + count[1] + ' ' + column.contents;
    count += 2;
  }
  const auto& key_type = found[old_key_type];
  if (!has_rows && key_type == std::string{detail::renamed_prefix} + names_.to)
    return row_counts{};
  if (key_type.starts_with(detail::renamed_prefix))
    return refuse(names_.from, "was already " + printable(key_type)
                                   + (has_rows ? ", but has got rows since; remove them" : ""));
  if (!has_rows && key_type.empty())
    return refuse(names_.from, "does not exist; the table caf_gossip_key_types has the names");
  if (!target_rows.empty())
    return refuse(names_.to, "already has" + target_rows.substr(1)
                                 + "; types are never merged, so choose another name");
  if (const auto& other = found[new_key_type];
      !other.empty() && other != key_type && !other.starts_with(detail::renamed_prefix))
    return refuse(names_.to,
                  "already exists with the key type " + printable(other) + "; choose another name");
  return counts;
}

std::string rename_plan::move_sql(const type_column& column, const type_names& names) const {
  return "UPDATE " + column.table + " SET " + equality(column, names.to) + " WHERE "
         + equality(column, names.from) + ";\n";
}

std::string rename_plan::rename_sql(const survey& found) const {
  std::string sql;
  for (const auto& column : columns_)
    sql += move_sql(column, names_);
  const auto record = [&](const std::string& row, const std::string& value) {
    sql += "DELETE FROM caf_gossip_key_types WHERE type = " + literal(row) + ";\n";
    if (!value.empty())
      sql += "INSERT INTO caf_gossip_key_types (type, key_type) VALUES (" + literal(row) + ", "
             + literal(value) + ");\n";
  };
  const auto& original = found[original_name].empty() ? names_.from : found[original_name];
  record(names_.from, std::string{detail::renamed_prefix} + names_.to);
  record(names_.to, found[old_key_type]);
  record(detail::original_name_row(names_.from), "");
  record(detail::original_name_row(names_.to), original == names_.to ? "" : original);
  return sql;
}

std::string rename_plan::leftover_sql() const {
  std::string sql = "false";
  for (const auto& column : columns_)
    sql += " OR EXISTS (SELECT 1 FROM " + column.table + " WHERE " + equality(column, names_.from)
           + ")";
  return sql;
}

} // namespace caf_gossip::tools
