/// A transactional store in an SQLite file, which the nodes of one host share. Only programs that
/// include this header need SQLite: they link `SQLite::SQLite3`, or `-lsqlite3`. Docs: stores.md.
#pragma once

#include <algorithm>
#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <random>
#include <span>
#include <string>
#include <string_view>
#include <thread>
#include <utility>
#include <vector>

#include <sqlite3.h>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/batching_store.hpp"
#include "caf_gossip/batching_support.hpp"
#include "caf_gossip/conditional_store.hpp"
#include "caf_gossip/entities/commit_group.hpp"
#include "caf_gossip/entities/entity_record.hpp"
#include "caf_gossip/entities/shard.hpp"
#include "caf_gossip/entities/store_records.hpp"
#include "caf_gossip/entity_options.hpp"
#include "caf_gossip/group_support.hpp"
#include "caf_gossip/json_store.hpp"
#include "caf_gossip/sqlite/connection.hpp"
#include "caf_gossip/sqlite/effect_tables.hpp"
#include "caf_gossip/sqlite/entity_rows.hpp"
#include "caf_gossip/sqlite/fenced_writer.hpp"
#include "caf_gossip/sqlite/json_rows.hpp"
#include "caf_gossip/sqlite/leases.hpp"
#include "caf_gossip/sqlite/path_check.hpp"
#include "caf_gossip/sqlite/schema.hpp"
#include "caf_gossip/sqlite/tombstones.hpp"
#include "caf_gossip/transactional_store.hpp"

namespace caf_gossip {

namespace detail {
class test_database;
} // namespace detail

/// Thread-safe. Each call is one transaction, which takes `mutex_` and then the file's lock. Both
/// are free between calls. Errors of SQLite are `invalid_state`, with the file and SQLite's
/// message.
class sqlite_store final : public transactional_store,
                           public detail::batching_store,
                           public detail::json_store {
public:
  /// Opens, creates or migrates the file. It may also contain the application's tables.
  [[nodiscard]] static expected<std::shared_ptr<entity_store>> open(const std::string& path) {
    if (const auto* defect = sqlite_impl::find_path_defect(path))
      return fail(errc::invalid_state, defect);
    const std::shared_ptr<sqlite_store> store{new sqlite_store(path)};
    return store->connect().map([&] { return std::shared_ptr<entity_store>{store}; });
  }

  [[nodiscard]] std::string identity() const override { return identity_; }

  [[nodiscard]] std::string description() const override { return "SQLite file " + path_; }

  expected<std::vector<stored_state>> load_rows(const std::string& type,
                                                std::span<const std::string> keys) override {
    return detail::load_rows_of(*this, {type, keys});
  }

  expected<std::vector<write_tag>> load_tags(const std::string& type,
                                             std::span<const std::string> keys) override {
    return detail::load_tags_of(*this, {type, keys});
  }

  std::vector<write_result> write_rows(const std::string& type,
                                       std::span<const store_write> writes) override {
    return detail::write_rows_of(*this, {type, writes});
  }

  expected<std::vector<wakeup>> load_wakeups(const std::string& type,
                                             const wakeup_query& query) override {
    return detail::load_wakeups_of(*this, {type, &query});
  }

  expected<std::vector<std::string>> list_keys(const std::string& type,
                                               const std::optional<std::string>& after,
                                               std::size_t limit) override {
    std::vector<std::string> keys;
    return transact(begin_read, [&] { return rows_of(type).read_keys(after, limit, keys); })
        .map([&] { return std::move(keys); });
  }

  expected<std::optional<std::string>> load_key_type(const std::string& type) override {
    return query_value(begin_read, "SELECT key_type FROM caf_gossip_key_types WHERE type = ?1",
                       {type});
  }

  expected<std::string> record_key_type(const std::string& type,
                                        const std::string& key_type) override {
    return query_value(begin_write,
                       "INSERT INTO caf_gossip_key_types VALUES (?1, ?2) ON CONFLICT (type) DO "
                       "UPDATE SET key_type = key_type RETURNING key_type",
                       {type, key_type})
        .map([](const std::optional<std::string>& recorded) { return recorded.value_or(""); });
  }

  expected<std::optional<fencing_token>> acquire_lease(const std::string& name,
                                                       const std::string& holder,
                                                       std::chrono::milliseconds term) override {
    std::optional<fencing_token> token;
    const auto acquire = [&] {
      return sqlite_impl::leases{database_}
          .acquire(name, holder, term)
          .map([&](const std::optional<fencing_token>& granted) { token = granted; });
    };
    return transact(begin_write, acquire).map([&] { return token; });
  }

  expected<void> release_lease(const std::string& name, const std::string& holder) override {
    return transact(begin_write,
                    [&] { return sqlite_impl::leases{database_}.release(name, holder); });
  }

  /// Deletes the tags, plain headers and tombstones of these shards. States and wake times stay.
  expected<void> unfence(const std::string& type, std::span<const std::uint16_t> shards) override {
    return transact_each(begin_write, shards,
                         [&](std::uint16_t shard) { return rows_of(type).unfence(shard); });
  }

  /// A fenced key gets a new tag. Any other key stays unfenced, so older nodes can still write it.
  /// With erasure, each key gets a tag.
  expected<void> save(const std::string& type, const std::string& key,
                      const std::string& state) override {
    return transact(begin_write, [&] { return overwrite(type, key, state); });
  }

  /// Like `save` for each state, in one transaction.
  expected<void> save_all(const std::string& type,
                          const std::map<std::string, std::string>& states) override {
    return transact_each(begin_write, states, [&](const auto& entry) {
      return overwrite(type, entry.first, entry.second);
    });
  }

  /// Checks the file each time, because a restore can remove the tables.
  expected<void> prepare_groups() override {
    return read_flag([&] { return effects_.are_current(); }).and_then([&](bool has_tables) {
      return has_tables ? expected<void>{}
                        : transact(begin_write, [&] { return effects_.create(); });
    });
  }

  std::vector<write_result> commit(std::span<const commit_group> groups) override {
    return write_each(groups, detail::validate_groups(groups), [&] { return effects_.create(); });
  }

  expected<std::vector<std::optional<stored_receipt>>>
  load_receipts(std::span<const receipt_key> keys) override {
    return read_effects<std::optional<stored_receipt>>(
        keys,
        [&](const receipt_key& key, auto& receipt) { return effects_.read_receipt(key, receipt); });
  }

  expected<std::size_t> delete_expired_receipts(std::size_t limit) override {
    if (const auto found = read_flag([&] { return effects_.has_expired_receipts(); });
        !found.value_or(false))
      return found.map([](bool) { return std::size_t{0}; });
    std::size_t deleted = 0;
    const auto expire = [&] { return effects_.delete_expired_receipts(limit, deleted); };
    return transact(begin_write, expire).map([&] { return deleted; });
  }

  expected<std::vector<std::vector<inbox_message>>>
  load_inboxes(std::span<const inbox_query> queries, inbox_limits limits) override {
    const auto read = [&](const inbox_query& query, auto& inbox) {
      return effects_.read_inbox(query, limits, inbox);
    };
    return read_effects<std::vector<inbox_message>>(queries, read);
  }

  expected<std::vector<inbox_size>> count_messages(std::span<const row_id> receivers) override {
    return read_effects<inbox_size>(receivers, [&](const row_id& receiver, inbox_size& size) {
      return effects_.count_messages(receiver, size);
    });
  }

  expected<void> mark_messages(std::span<const mark_change> changes) override {
    if (changes.empty())
      return {};
    // A change without an id must not select a message that this call parks.
    std::vector<mark_change> ordered{changes.begin(), changes.end()};
    std::partition(ordered.begin(), ordered.end(), [](const auto& change) { return !change.id; });
    const auto mark = [&](const mark_change& change) { return effects_.mark_messages(change); };
    return prepare_groups().and_then([&] { return transact_each(begin_write, ordered, mark); });
  }

  expected<std::vector<std::vector<std::string>>>
  list_receivers(std::span<const receiver_query> queries) override {
    std::vector<std::vector<std::string>> pages(queries.size());
    auto page = pages.begin();
    const auto read = [&](const receiver_query& query) {
      return effects_.read_receivers(query, *page++);
    };
    return read_flag([&] { return effects_.exist(); })
        .and_then([&](bool has_tables) {
          return has_tables ? transact_each(begin_read, queries, read) : expected<void>{};
        })
        .map([&] { return std::move(pages); });
  }

  expected<std::vector<stored_entity>> load_entities(std::span<const row_id> entities) override {
    return read_effects<stored_entity>(entities, [&](const row_id& id, stored_entity& entity) {
      return rows_of(id.type)
          .read(id.key, true)
          .and_then([&](sqlite_impl::entity_rows::entry&& current) {
            entity.row = std::move(current.stored);
            return effects_.read_items(id, entity.items);
          });
    });
  }

  expected<void> enable_erasure(const std::string& type) override {
    if (is_utf16_) // Types share rows there, and `caf_gossip_utf16_owners` must keep their keys.
      return fail(errc::invalid_argument, description() + ": erasure needs a file in UTF-8");
    return transact(begin_write, [&] { return sqlite_impl::tombstones{database_, type}.enable(); });
  }

  expected<purge_result> purge_tombstones(const std::string& type,
                                          std::chrono::milliseconds grace) override {
    return purge_until_cancelled(type, grace, std::atomic<bool>{false});
  }

  // For the library's scheduler; see `detail::batching_store`.

  expected<purge_result> purge_until_cancelled(const std::string& type,
                                               std::chrono::milliseconds grace,
                                               const std::atomic<bool>& is_cancelled) override {
    sqlite_impl::tombstones rows{database_, type};
    purge_result outcome;
    auto done = read_flag([&] {
                  return rows.is_enabled();
                }).and_then([&](bool is_enabled) -> expected<void> {
      if (!is_enabled)
        return fail(errc::invalid_argument, detail::erasure_disabled_error(type));
      return transact(begin_write, [&] { return rows.advance_epoch(grace, outcome.has_run); });
    });
    sqlite_impl::connection::clock::duration page_time{};
    for (sqlite_impl::tombstones::cursor position;
         done && outcome.has_run && !position.is_done && !is_cancelled;) {
      std::this_thread::sleep_for(purge_pause + page_time); // Entities get half of the time.
      const auto begun = sqlite_impl::connection::clock::now();
      done = transact(begin_write, [&] { return rows.purge_page(position); });
      page_time = sqlite_impl::connection::clock::now() - begun;
      outcome.deleted = position.deleted;
    }
    return done.map([&] { return outcome; });
  }

  [[nodiscard]] std::size_t concurrent_calls_max() const override { return 1; }

  expected<std::vector<stored_state>>
  load_batch(std::span<const detail::typed_rows<std::string>> parts, bool with_states) override {
    std::vector<stored_state> rows;
    const auto read = [&](const detail::typed_row<std::string>& key) {
      return rows_of(key.type)
          .read(*key.row, with_states)
          .map([&](sqlite_impl::entity_rows::entry&& current) {
            if (!with_states) // The tag of an unfenced row is computed from its state.
              current.stored.state = std::string{};
            rows.push_back(std::move(current.stored));
          });
    };
    return transact_each(begin_read, detail::flatten(parts), read).map([&] {
      return std::move(rows);
    });
  }

  std::vector<write_result>
  write_batch(std::span<const detail::typed_rows<store_write>> parts) override {
    const auto writes = detail::flatten(parts);
    return write_each(writes, std::vector<write_result>(writes.size()),
                      [] { return sqlite_impl::result<void>{}; });
  }

  expected<std::vector<std::vector<wakeup>>>
  load_wakeup_pages(std::span<const detail::typed_query> queries) override {
    std::vector<std::vector<wakeup>> pages;
    const auto read = [&](const detail::typed_query& query) {
      return rows_of(query.type).read_wakeups(*query.query, pages.emplace_back());
    };
    return transact_each(begin_read, queries, read).map([&] { return std::move(pages); });
  }

  expected<std::vector<detail::type_claim>> claim_types(const std::string& cluster,
                                                        std::span<const std::string> types,
                                                        std::chrono::milliseconds term) override {
    std::vector<detail::type_claim> claims;
    const auto claim = [&](const std::string& type) {
      return sqlite_impl::leases{database_}
          .claim(type, cluster, term)
          .map([&](detail::type_claim&& current) { claims.push_back(std::move(current)); });
    };
    return transact_each(begin_write, types, claim).map([&] { return std::move(claims); });
  }

  // For `entity_options::store_json`; see `detail::json_store`.

  expected<void> prepare_json() override {
    if (is_utf16_)
      return fail(errc::invalid_argument, description() + ": JSON needs a file in UTF-8");
    sqlite_impl::json_rows json_table{database_};
    return read_flag([&] { return json_table.exist(); }).and_then([&](bool exists) {
      return exists ? expected<void>{} : transact(begin_write, [&] { return json_table.create(); });
    });
  }

  [[nodiscard]] detail::json_renderers& renderers() override { return renderers_; }

  expected<std::vector<detail::json_status>> list_json(const std::string& type,
                                                       const std::optional<std::string>& after,
                                                       std::size_t limit) override {
    std::vector<detail::json_status> page;
    sqlite_impl::json_rows json_table{database_};
    return transact(begin_read, [&] { return json_table.list(type, after, limit, page); }).map([&] {
      return std::move(page);
    });
  }

  expected<void> update_json(const std::string& type,
                             std::span<const detail::json_update> updates) override {
    bool is_rejected = false;
    auto done = transact_each(begin_write, updates, [&](const detail::json_update& update) {
      auto written = sqlite_impl::json_rows{database_}.update(type, update);
      is_rejected = !written && sqlite_impl::fenced_writer::is_caused_by_data(written.error());
      return written;
    });
    if (is_rejected)
      done.error().code = errc::invalid_argument;
    return done;
  }

private:
  friend class detail::test_database;

  static constexpr const char* begin_read = "BEGIN";
  static constexpr const char* begin_write = "BEGIN IMMEDIATE";
  /// How long a call waits for other writers: hundreds of commits.
  static constexpr std::chrono::seconds lock_timeout{2};
  /// Longer, because no caller retries `open`.
  static constexpr std::chrono::seconds open_timeout{10};
  /// Between the pages of a purge. Waiting writers poll the lock several times meanwhile.
  static constexpr std::chrono::milliseconds purge_pause{2};
  /// SQLite's default.
  static constexpr int checkpoint_pages = 1000;

  explicit sqlite_store(std::string path) : path_(std::move(path)) {}

  expected<void> connect() {
    database_.deadline(sqlite_impl::connection::clock::now() + open_timeout);
    return database_.open(path_)
        .and_then([&] { return checkpointer_.open(database_.file_name()); })
        .and_then([&] {
          database_.track_log();
          return sqlite_impl::migrate(database_);
        })
        .and_then([&](const std::string& id) {
          identity_ = "sqlite:" + id + ":" + sqlite_impl::file_location(database_.file_name());
          return database_.query("PRAGMA encoding");
        })
        .map([&](const sqlite_impl::row& encoding) { is_utf16_ = encoding.at(0).bytes != "UTF-8"; })
        .map_error([&](const sqlite_impl::failure& cause) {
          return to_error(sqlite_impl::explain_open_failure(path_, cause));
        });
  }

  template <class Body>
  expected<void> transact(const char* begin, const Body& body) {
    // The time spent waiting for other threads counts, so their timeouts do not add up.
    const auto deadline = sqlite_impl::connection::clock::now() + lock_timeout;
    const std::lock_guard guard{mutex_};
    database_.deadline(deadline);
    if (const auto done = database_.transact(begin, body); !done)
      return tl::unexpected<error>{to_error(done.error())};
    if (database_.take_log_pages() >= checkpoint_pages)
      checkpoint();
    return {};
  }

  /// Holds the write lock meanwhile. Beside other writers, a checkpoint never reaches the end of
  /// the log, and up to SQLite 3.51.2 it can lose commits (sqlite.org/wal.html#walresetbug).
  /// SQLite's blocking modes go on without that lock when they time out. The next commit repeats a
  /// failure.
  void checkpoint() {
    (void)database_.transact(
        begin_write, [&] { return checkpointer_.execute("PRAGMA wal_checkpoint(PASSIVE)"); });
  }

  /// Evaluates `predicate` without the write lock.
  template <class Predicate>
  expected<bool> read_flag(const Predicate& predicate) {
    bool holds = false;
    const auto read = [&] { return predicate().map([&](bool value) { holds = value; }); };
    return transact(begin_read, read).map([&] { return holds; });
  }

  /// Returns the first column of the first row.
  expected<std::optional<std::string>>
  query_value(const char* begin, const char* sql,
              std::initializer_list<sqlite_impl::parameter> parameters) {
    std::optional<std::string> value;
    const auto read = [&] {
      return database_.query(sql, parameters).map([&](const sqlite_impl::row& found) {
        if (!found.empty())
          value = found[0].bytes;
      });
    };
    return transact(begin, read).map([&] { return std::move(value); });
  }

  /// One transaction, which ends at the first step that fails.
  template <class Items, class Step>
  expected<void> transact_each(const char* begin, const Items& items, const Step& step) {
    return transact(begin, [&]() -> sqlite_impl::result<void> {
      for (const auto& item : items)
        if (auto done = step(item); !done)
          return done;
      return {};
    });
  }

  /// Commits the writes or groups that are not refused yet, in one transaction after `prepare`.
  template <class Units, class Prepare>
  std::vector<write_result> write_each(const Units& units, std::vector<write_result> results,
                                       const Prepare& prepare) {
    sqlite_impl::json_rows json_table{database_};
    for (const auto& unit : units)
      json_table.render(renderers_, unit);
    expected<void> committed;
    // A trigger can roll back the whole transaction. Each repetition has one unit less.
    for (bool repeat = !units.empty(); repeat;) {
      repeat = false;
      committed = transact(begin_write, [&] {
        auto done = prepare().and_then([&] { return json_table.prepare_rendered(); });
        for (std::size_t i = 0; done && i < units.size(); ++i) {
          if (results[i].status == write_status::refused)
            continue;
          done = sqlite_impl::fenced_writer{database_, is_utf16_, json_table}.write(units[i],
                                                                                    results[i]);
          repeat = !done && results[i].status == write_status::refused;
        }
        return done;
      });
    }
    for (auto& result : results)
      if (result.status == write_status::refused)
        result.reason.insert(0, description() + ": ");
      else if (!committed)
        result = {write_status::unknown, committed.error().text};
    return results;
  }

  /// Fills one value for each key by `read(key, value)`, in one snapshot.
  template <class Value, class Key, class Read>
  expected<std::vector<Value>> read_effects(std::span<const Key> keys, const Read& read) {
    std::vector<Value> values;
    const auto append = [&](const Key& key) { return read(key, values.emplace_back()); };
    return prepare_groups()
        .and_then([&] { return transact_each(begin_read, keys, append); })
        .map([&] { return std::move(values); });
  }

  sqlite_impl::result<void> overwrite(const std::string& type, const std::string& key,
                                      const std::string& state) {
    auto rows = rows_of(type);
    return rows.read(key, false).and_then([&](const sqlite_impl::entity_rows::entry& current) {
      std::uniform_int_distribution<write_tag> tags{first_write_tag, detail::last_unordered_tag};
      const auto shard = static_cast<shard_id>(current.shard.value_or(shard_of(key, shard_count)));
      return rows.write({key, state, current.stored.tag,
                         current.shard || current.needs_fence ? tags(random_) : no_row, shard,
                         wake_times_of(state).stored()},
                        current);
    });
  }

  sqlite_impl::entity_rows rows_of(std::string_view type) { return {database_, type, is_utf16_}; }

  [[nodiscard]] error to_error(const sqlite_impl::failure& cause) const {
    return {errc::invalid_state, description() + ": " + cause.message};
  }

  // Constant after `open`.
  const std::string path_;
  std::string identity_;
  bool is_utf16_ = false;

  detail::json_renderers renderers_;

  std::mutex mutex_;
  sqlite_impl::connection database_;
  /// A connection cannot run a checkpoint within its own transaction.
  sqlite_impl::connection checkpointer_;
  sqlite_impl::effect_tables effects_{database_};
  std::random_device random_;
};

} // namespace caf_gossip
