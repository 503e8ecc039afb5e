#include "actors/stores/sqlite/session.hpp"

#include "actors/stores/sqlite/path_check.hpp"
#include "actors/stores/sqlite/schema.hpp"
#include "caf_gossip/entities/entity_record.hpp"
#include "caf_gossip/entities/shard.hpp"

namespace caf_gossip::sqlite_impl {

expected<void> session::connect() {
  database_.deadline(connection::clock::now() + open_timeout);
  return database_.open(path_)
      .and_then([&] { return checkpointer_.open(database_.file_name()); })
      .and_then([&] {
        database_.track_log();
        return migrate(database_);
      })
      .and_then([&](const std::string& id) {
        identity_ = "sqlite:" + id + ":" + file_location(database_.file_name());
        return database_.query("PRAGMA encoding");
      })
      .map([&](const row& encoding) { is_utf16_ = encoding.at(0).bytes != "UTF-8"; })
      .map_error(
          [&](const failure& cause) { return to_error(explain_open_failure(path_, cause)); });
}

expected<std::optional<std::string>>
session::query_value(const char* begin, const char* sql,
                     std::initializer_list<parameter> parameters) {
  std::optional<std::string> value;
  const auto read = [&] {
    return database_.query(sql, parameters).map([&](const row& found) {
      if (!found.empty())
        value = found[0].bytes;
    });
  };
  return transact(begin, read).map([&] { return std::move(value); });
}

expected<void> session::prepare_groups() {
  return read_flag([&] { return effects_.are_current(); }).and_then([&](bool has_tables) {
    return has_tables ? expected<void>{} : transact(begin_write, [&] { return effects_.create(); });
  });
}

result<void> session::overwrite(const std::string& type, const std::string& key,
                                const std::string& state) {
  auto rows = rows_of(type);
  return rows.read(key, false).and_then([&](const entity_rows::entry& current) {
    std::uniform_int_distribution<write_tag> tags{first_write_tag, detail::last_unordered_tag};
    const auto shard = static_cast<shard_id>(current.shard.value_or(shard_of(key, shard_count)));
    return rows.write({key, state, current.stored.tag,
                       current.shard || current.needs_fence ? tags(random_) : no_row, shard,
                       wake_times_of(state).stored()},
                      current);
  });
}

void session::checkpoint() {
  (void)database_.transact(begin_write,
                           [&] { return checkpointer_.execute("PRAGMA wal_checkpoint(PASSIVE)"); });
}

error session::to_error(const failure& cause) const {
  return {errc::invalid_state, description() + ": " + cause.message};
}

} // namespace caf_gossip::sqlite_impl
