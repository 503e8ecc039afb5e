#include "actors/stores/sqlite/session.hpp"

#include "actors/stores/sqlite/file_mode.hpp"
#include "actors/stores/sqlite/path_check.hpp"
#include "actors/stores/sqlite/schema.hpp"
#include "caf_gossip/entities/entity_record.hpp"
#include "caf_gossip/entities/shard.hpp"

namespace caf_gossip::sqlite_impl {

expected<void> session::connect(bool allow_other_users) {
  if (!allow_other_users)
    create_private_file(path_);
  database().deadline(connection::clock::now() + open_timeout);
  return database()
      .open(path_)
      .and_then([&] { return checkpointer_.open(database().file_name()); })
      .and_then([&] {
        database().track_log();
        return migrate(database());
      })
      .and_then([&](const std::string& id) {
        identity_ = "sqlite:" + id + ":" + file_location(database().file_name());
        return database().query("PRAGMA encoding");
      })
      .map([&](const row& encoding) { is_utf16_ = encoding.at(0).bytes != "UTF-8"; })
      // Only now, so that a wrong path does not change the mode of a file that is no database.
      .and_then([&] {
        return allow_other_users ? result<void>{} : exclude_other_users(database().file_name());
      })
      .and_then([&] { return open_reader(); })
      .map_error(
          [&](const failure& cause) { return to_error(explain_open_failure(path_, cause)); });
}

result<void> session::open_reader() {
  return database().query("PRAGMA journal_mode").and_then([&](const row& mode) -> result<void> {
    if (mode.at(0).bytes != "wal")
      return {};
    reader_ = &own_reader_;
    auto& reader = own_reader_.database;
    reader.deadline(connection::clock::now() + open_timeout);
    // The first read opens the log, whose name may later belong to another file.
    return reader.open(database().file_name()).and_then([&] {
      return reader.execute_script("PRAGMA query_only = ON; SELECT 1 FROM caf_gossip_meta");
    });
  });
}

expected<void> session::prepare_groups() {
  return read_value<bool>([](connection& reader) { return effect_tables{reader}.are_current(); })
      .and_then([&](bool has_tables) {
        return has_tables ? expected<void>{}
                          : write([&] { return effect_tables{database()}.create(); });
      });
}

result<void> session::overwrite(const std::string& type, const std::string& key,
                                const std::string& state) {
  auto rows = rows_of(database(), type);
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
  (void)database().transact(begin_write, [&] {
    const std::lock_guard stops_new_reads{own_reader_.turnstile};
    // Beside a slow read the log stays, and the next commit tries again. ThreadSanitizer
    // knows only the timed lock of the system clock.
    const std::unique_lock guard{own_reader_.mutex,
                                 std::chrono::system_clock::now() + reader_timeout};
    return checkpointer_.execute("PRAGMA wal_checkpoint(PASSIVE)");
  });
}

error session::to_error(const failure& cause) const {
  return {errc::invalid_state, description() + ": " + cause.message};
}

} // namespace caf_gossip::sqlite_impl
