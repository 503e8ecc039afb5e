/// The ids as text and the states as JSON in an SQLite file. Internal to `sqlite_store`.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "actors/stores/sqlite/connection.hpp"
#include "actors/stores/sqlite/entity_rows.hpp"
#include "caf_gossip/detail/batching_support.hpp"
#include "caf_gossip/detail/json_store.hpp"
#include "caf_gossip/entities/commit_group.hpp"
#include "caf_gossip/entities/store_records.hpp"

namespace caf_gossip::sqlite_impl {

/// The file must be in UTF-8. All calls but `render` must be inside a transaction.
class json_rows {
public:
  explicit json_rows(connection& database) : database_(database) {}

  result<bool> exist() {
    return database_.has_row(
        "SELECT 1 WHERE 3 = (SELECT count(*) FROM sqlite_master WHERE name IN ('caf_gossip_json', "
        "'caf_gossip_json_rows', 'caf_gossip_json_delete'))");
  }

  result<void> create() {
    return exist().and_then([&](bool exists) {
      return exists ? result<void>{} : database_.execute_script(create_sql);
    });
  }

  /// Remembers the JSON for `write_rendered`, by the address of the write.
  void render(const detail::json_renderers& renderers,
              const detail::typed_row<store_write>& write) {
    if (auto json = renderers.render(write.type, *write.row))
      rendered_.emplace(write.row, std::move(*json));
  }

  void render(const detail::json_renderers& renderers, const commit_group& group) {
    for (const auto& change : group)
      render(renderers, detail::typed_row<store_write>{change.type, &change.row});
  }

  /// A restore can remove the table.
  result<void> prepare_rendered() { return rendered_.empty() ? result<void>{} : create(); }

  /// Must follow the write of the state.
  result<void> write_rendered(std::string_view type, const store_write& write) {
    const auto found = rendered_.find(&write);
    return found == rendered_.end() ? result<void>{} : put(type, write.key, found->second);
  }

  result<void> update(std::string_view type, const detail::json_update& change) {
    return entity_rows{database_, type, false}
        .read(change.key, false)
        .and_then([&](const entity_rows::entry& current) {
          return current.stored.tag == change.tag ? put(type, change.key, change.row)
                                                  : result<void>{};
        });
  }

  result<void> list(std::string_view type, const std::optional<std::string>& after,
                    std::size_t limit, std::vector<detail::json_status>& page) {
    return database_.scan(
        "SELECT e.key, length(e.state), j.format FROM caf_gossip_entities e LEFT JOIN "
        "caf_gossip_json_rows j ON j.type = e.kind AND j.key = e.key WHERE e.kind = CAST(?1 AS "
        "TEXT) AND e.key >= ?2 AND length(e.state) > 0 ORDER BY e.key LIMIT ?3",
        {type, first_key_after(after), static_cast<std::int64_t>(limit)}, [&](row&& found) {
          page.push_back({std::move(found[0].bytes), static_cast<std::size_t>(found[1].integer),
                          found[2].integer});
          return true;
        });
  }

private:
  /// The triggers also run for earlier releases. REPLACE fires only the one for inserts. With a
  /// LEFT JOIN in the view, SQLite would use no index on an expression.
  static constexpr const char* create_sql = R"(
CREATE TABLE IF NOT EXISTS caf_gossip_json_rows (
  type TEXT NOT NULL, key BLOB NOT NULL, id TEXT NOT NULL, format INTEGER, problem TEXT,
  state TEXT, PRIMARY KEY (type, key));
DELETE FROM caf_gossip_json_rows
WHERE NOT EXISTS (SELECT 1 FROM sqlite_master WHERE name = 'caf_gossip_json_delete');
CREATE INDEX IF NOT EXISTS caf_gossip_json_by_id ON caf_gossip_json_rows (id, type);
CREATE TRIGGER IF NOT EXISTS caf_gossip_json_insert AFTER INSERT ON caf_gossip_entities BEGIN
  DELETE FROM caf_gossip_json_rows WHERE type = NEW.kind AND key = NEW.key;
END;
CREATE TRIGGER IF NOT EXISTS caf_gossip_json_update AFTER UPDATE ON caf_gossip_entities BEGIN
  DELETE FROM caf_gossip_json_rows WHERE type = OLD.kind AND key = OLD.key
    AND (NEW.kind != OLD.kind OR NEW.key != OLD.key OR length(NEW.state) = 0);
  UPDATE caf_gossip_json_rows SET format = NULL, problem = NULL, state = NULL
  WHERE type = NEW.kind AND key = NEW.key;
END;
CREATE TRIGGER IF NOT EXISTS caf_gossip_json_delete AFTER DELETE ON caf_gossip_entities BEGIN
  DELETE FROM caf_gossip_json_rows WHERE type = OLD.kind AND key = OLD.key;
END;
CREATE VIEW IF NOT EXISTS caf_gossip_json AS
SELECT type, id, state, problem, key FROM caf_gossip_json_rows
UNION ALL
SELECT kind, CAST(NULL AS TEXT), CAST(NULL AS TEXT), CAST(NULL AS TEXT), key
FROM caf_gossip_entities e WHERE length(e.state) > 0
  AND NOT EXISTS (SELECT 1 FROM caf_gossip_json_rows WHERE type = e.kind AND key = e.key);
)";

  /// A record that is only a plain header has no row of a state, whose deletion would erase this.
  result<void> put(std::string_view type, std::string_view key, const detail::json_row& json) {
    return database_.execute(
        "INSERT INTO caf_gossip_json_rows SELECT kind, key, CAST(?3 AS TEXT), ?4, nullif(CAST(?5 "
        "AS TEXT), ''), nullif(CAST(?6 AS TEXT), '') FROM caf_gossip_entities WHERE kind = CAST(?1 "
        "AS TEXT) AND key = ?2 ON CONFLICT (type, key) DO UPDATE SET format = ?4, problem = "
        "excluded.problem, state = excluded.state WHERE ifnull(format, 0) < ?4",
        {type, key, json.id, json.format, json.problem, json.state});
  }

  connection& database_;
  std::map<const store_write*, detail::json_row> rendered_;
};

} // namespace caf_gossip::sqlite_impl
