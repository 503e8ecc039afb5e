/// Applies a write or a group to an SQLite file, if its conditions hold. Internal to
/// `sqlite_store`.
#pragma once

#include <string_view>

#include <sqlite3.h>
#include <tl/expected.hpp>

#include "actors/stores/sqlite/connection.hpp"
#include "actors/stores/sqlite/effect_tables.hpp"
#include "actors/stores/sqlite/entity_rows.hpp"
#include "actors/stores/sqlite/json_rows.hpp"
#include "caf_gossip/detail/batching_support.hpp"
#include "caf_gossip/entities/commit_group.hpp"
#include "caf_gossip/entities/store_records.hpp"

namespace caf_gossip::sqlite_impl {

/// All calls must be inside a write transaction. They set `outcome`, and return an error if the
/// transaction cannot continue.
class fenced_writer {
public:
  fenced_writer(connection& database, bool is_utf16, json_rows& json)
      : database_(database), is_utf16_(is_utf16), json_(json) {}

  result<void> write(const detail::typed_row<store_write>& write, write_result& outcome) {
    auto rows = rows_of(write.type);
    const auto current = rows.read(write.row->key, false);
    if (!current)
      return refuse_if_too_big(current.error(), outcome);
    if (const auto tag = current->written_tag(); !current->accepts(write.row->expected_tag)) {
      outcome = {tag == write.row->tag ? write_status::done : write_status::conflict};
      return {};
    }
    return apply(outcome, [&] {
      return rows.write(*write.row, *current).and_then([&] {
        return json_.write_rendered(write.type, *write.row);
      });
    });
  }

  result<void> write(const commit_group& group, write_result& outcome) {
    effect_tables effects{database_};
    bool has_conflict = false;
    for (const auto& change : group) {
      const auto current = rows_of(change.type).read(change.row.key, false);
      const auto holds =
          current.and_then([&](const auto&) { return effects.conditions_hold(change); });
      if (!holds)
        return refuse_if_too_big(holds.error(), outcome);
      if (current->written_tag() == change.row.tag) {
        outcome = {write_status::done};
        return {};
      }
      has_conflict = has_conflict || !*holds || !current->accepts(change.row.expected_tag);
    }
    if (has_conflict) {
      outcome = {write_status::conflict};
      return {};
    }
    return apply(outcome, [&]() -> result<void> {
      for (const auto& change : group) {
        // In a UTF-16 file, an earlier write of the group can take this row's place.
        auto rows = rows_of(change.type);
        auto done =
            rows.read(change.row.key, false)
                .and_then([&](const auto& current) { return rows.write(change.row, current); })
                .and_then([&] { return json_.write_rendered(change.type, change.row); })
                .and_then([&] { return effects.apply(change); });
        if (!done)
          return done;
      }
      return {};
    });
  }

  /// The tables were just read, so `SQLITE_ERROR` comes from an application's trigger or index.
  static bool is_caused_by_data(const failure& cause) {
    return cause.code == SQLITE_TOOBIG || cause.code == SQLITE_CONSTRAINT
           || cause.code == SQLITE_MISMATCH || cause.code == SQLITE_ERROR;
  }

private:
  static result<void> refuse_if_too_big(const failure& cause, write_result& outcome) {
    if (cause.code != SQLITE_TOOBIG)
      return tl::unexpected<failure>{cause};
    outcome = {write_status::refused, cause.message};
    return {};
  }

  template <class Body>
  result<void> apply(write_result& outcome, const Body& body) {
    outcome = {write_status::done};
    auto done = database_.execute("SAVEPOINT entity").and_then(body);
    if (!done && is_caused_by_data(done.error())) {
      outcome = {write_status::refused, done.error().message};
      if (database_.in_transaction())
        done = database_.execute("ROLLBACK TO entity");
    }
    return done.and_then([&] { return database_.execute("RELEASE entity"); });
  }

  entity_rows rows_of(std::string_view type) { return {database_, type, is_utf16_}; }

  connection& database_;
  bool is_utf16_;
  json_rows& json_;
};

} // namespace caf_gossip::sqlite_impl
