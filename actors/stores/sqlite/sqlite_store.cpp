#include "caf_gossip/sqlite_store.hpp"

#include <utility>

#include "actors/stores/sql/inbox_paging.hpp"
#include "actors/stores/sqlite/connection.hpp"
#include "actors/stores/sqlite/entity_rows.hpp"
#include "actors/stores/sqlite/fenced_writer.hpp"
#include "actors/stores/sqlite/inbox_rows.hpp"
#include "actors/stores/sqlite/json_rows.hpp"
#include "actors/stores/sqlite/leases.hpp"
#include "actors/stores/sqlite/path_check.hpp"
#include "actors/stores/sqlite/session.hpp"
#include "caf_gossip/detail/batching_support.hpp"
#include "caf_gossip/detail/group_support.hpp"

namespace caf_gossip {

namespace {

using sqlite_impl::connection;
using sqlite_impl::effect_tables;

std::optional<std::string> first_value(const sqlite_impl::row& found) {
  return found.empty() ? std::nullopt : std::optional{found[0].bytes};
}

} // namespace

expected<std::shared_ptr<entity_store>> sqlite_store::open_file(const std::string& path,
                                                                const sqlite_options& options) {
  if (const auto* defect = sqlite_impl::find_path_defect(path))
    return fail(errc::invalid_state, defect);
  const std::shared_ptr<sqlite_store> store{new sqlite_store(path)};
  return store->session_->connect(options.allow_other_users).map([&] {
    return std::shared_ptr<entity_store>{store};
  });
}

sqlite_store::sqlite_store(std::string path)
    : session_(std::make_unique<sqlite_impl::session>(std::move(path))) {}

sqlite_store::~sqlite_store() = default;

std::string sqlite_store::identity() const {
  return session_->identity();
}

std::string sqlite_store::description() const {
  return session_->description();
}

expected<std::vector<stored_state>> sqlite_store::load_rows(const std::string& type,
                                                            std::span<const std::string> keys) {
  return detail::load_rows_of(*this, {type, keys});
}

expected<std::vector<write_tag>> sqlite_store::load_tags(const std::string& type,
                                                         std::span<const std::string> keys) {
  return detail::load_tags_of(*this, {type, keys});
}

std::vector<write_result> sqlite_store::write_rows(const std::string& type,
                                                   std::span<const store_write> writes) {
  return detail::write_rows_of(*this, {type, writes});
}

expected<std::vector<wakeup>> sqlite_store::load_wakeups(const std::string& type,
                                                         const wakeup_query& query) {
  return detail::load_wakeups_of(*this, {type, &query});
}

expected<std::vector<std::string>> sqlite_store::list_keys(const std::string& type,
                                                           const std::optional<std::string>& after,
                                                           std::size_t limit) {
  std::vector<std::string> keys;
  return session_
      ->read([&](connection& reader) {
        return session_->rows_of(reader, type).read_keys(after, limit, keys);
      })
      .map([&] { return std::move(keys); });
}

expected<std::optional<std::string>> sqlite_store::load_key_type(const std::string& type) {
  return session_->read_value<std::optional<std::string>>([&](connection& reader) {
    return reader.query("SELECT key_type FROM caf_gossip_key_types WHERE type = ?1", {type})
        .map(first_value);
  });
}

expected<std::string> sqlite_store::record_key_type(const std::string& type,
                                                    const std::string& key_type) {
  std::string recorded;
  const auto record = [&] {
    return session_->database()
        .query("INSERT INTO caf_gossip_key_types VALUES (?1, ?2) ON CONFLICT (type) DO "
               "UPDATE SET key_type = key_type RETURNING key_type",
               {type, key_type})
        .map([&](const sqlite_impl::row& found) { recorded = first_value(found).value_or(""); });
  };
  return session_->write(record).map([&] { return std::move(recorded); });
}

expected<std::optional<fencing_token>> sqlite_store::acquire_lease(const std::string& name,
                                                                   const std::string& holder,
                                                                   std::chrono::milliseconds term) {
  std::optional<fencing_token> token;
  const auto acquire = [&] {
    return sqlite_impl::leases{session_->database()}
        .acquire(name, holder, term)
        .map([&](const std::optional<fencing_token>& granted) { token = granted; });
  };
  return session_->write(acquire).map([&] { return token; });
}

expected<void> sqlite_store::release_lease(const std::string& name, const std::string& holder) {
  return session_->write(
      [&] { return sqlite_impl::leases{session_->database()}.release(name, holder); });
}

expected<void> sqlite_store::save(const std::string& type, const std::string& key,
                                  const std::string& state) {
  return session_->write([&] { return session_->overwrite(type, key, state); });
}

expected<void> sqlite_store::save_all(const std::string& type,
                                      const std::map<std::string, std::string>& states) {
  return session_->write_all(states, [&](const auto& entry) {
    return session_->overwrite(type, entry.first, entry.second);
  });
}

expected<void> sqlite_store::prepare_groups() {
  return session_->prepare_groups();
}

std::vector<write_result> sqlite_store::commit(std::span<const commit_group> groups) {
  return session_->write_each(groups, detail::validate_groups(groups),
                              [&] { return effect_tables{session_->database()}.create(); });
}

expected<std::vector<std::optional<stored_receipt>>>
sqlite_store::load_receipts(std::span<const receipt_key> keys) {
  return session_->read_effects<std::optional<stored_receipt>>(
      keys, [](connection& reader, const receipt_key& key, auto& receipt) {
        return effect_tables{reader}.read_receipt(key, receipt);
      });
}

expected<std::size_t> sqlite_store::delete_expired_receipts(std::size_t limit) {
  if (const auto found = session_->read_value<bool>(
          [](connection& reader) { return effect_tables{reader}.has_expired_receipts(); });
      !found.value_or(false))
    return found.map([](bool) { return std::size_t{0}; });
  std::size_t deleted = 0;
  const auto expire = [&] {
    return effect_tables{session_->database()}.delete_expired_receipts(limit, deleted);
  };
  return session_->write(expire).map([&] { return deleted; });
}

expected<std::vector<std::vector<inbox_message>>>
sqlite_store::load_inboxes(std::span<const inbox_query> queries, inbox_limits limits) {
  return detail::load_inboxes_of(*this, queries, limits);
}

expected<std::vector<inbox_size>> sqlite_store::count_messages(std::span<const row_id> receivers) {
  return detail::count_messages_of(*this, receivers);
}

expected<std::vector<std::vector<std::string>>>
sqlite_store::list_receivers(std::span<const receiver_query> queries) {
  return detail::list_receivers_of(*this, queries);
}

expected<std::vector<inbox_page>> sqlite_store::read_inboxes(std::span<const inbox_query> queries,
                                                             inbox_limits limits) {
  std::optional<sqlite_impl::inbox_rows> rows;
  return session_->read_effects<inbox_page>(
      queries, [&](connection& reader, const auto& query, auto& page) {
        return (rows ? *rows : rows.emplace(reader)).read(query, limits, page);
      });
}

expected<std::vector<inbox_count>>
sqlite_store::count_inboxes(std::span<const count_query> queries) {
  return session_->read_effects<inbox_count>(
      queries, [](connection& reader, const auto& query, auto& count) {
        return sqlite_impl::inbox_rows{reader}.count(query, count);
      });
}

expected<std::vector<receiver_page>>
sqlite_store::scan_receivers(std::span<const receiver_query> queries) {
  if (const auto found = session_->has_groups(); !found.value_or(false))
    return found.map([&](bool) { return std::vector<receiver_page>(queries.size()); });
  return session_->read_effects<receiver_page>(
      queries, [](connection& reader, const auto& query, auto& page) {
        return sqlite_impl::inbox_rows{reader}.scan(query, page);
      });
}

expected<void> sqlite_store::mark_messages(std::span<const mark_change> changes) {
  const auto mark = [&](const detail::ranged_mark& range) {
    return sqlite_impl::inbox_rows{session_->database()}.mark(range);
  };
  return detail::mark_in_pages(*this, changes, [&](std::span<const detail::ranged_mark> marks) {
    return prepare_groups().and_then([&] { return session_->write_all(marks, mark); });
  });
}

expected<std::vector<stored_entity>> sqlite_store::load_entities(std::span<const row_id> entities) {
  return session_->read_effects<stored_entity>(
      entities, [&](connection& reader, const row_id& id, stored_entity& entity) {
        return session_->rows_of(reader, id.type)
            .read(id.key, true)
            .and_then([&](sqlite_impl::entity_rows::entry&& current) {
              entity.row = std::move(current.stored);
              return effect_tables{reader}.read_items(id, entity.items);
            });
      });
}

std::size_t sqlite_store::concurrent_calls_max() const {
  // One write, one read, and the three lanes whose reads can need a write.
  return session_->has_own_reader() ? 5 : 1;
}

bool sqlite_store::has_one_writer() const {
  return true;
}

expected<std::vector<stored_state>>
sqlite_store::load_batch(std::span<const detail::typed_rows<std::string>> parts, bool with_states) {
  std::vector<stored_state> rows;
  const auto read = [&](connection& reader, const detail::typed_row<std::string>& key) {
    return session_->rows_of(reader, key.type)
        .read(*key.row, with_states)
        .map([&](sqlite_impl::entity_rows::entry&& current) {
          if (!with_states) // The tag of an unfenced row is computed from its state.
            current.stored.state = std::string{};
          rows.push_back(std::move(current.stored));
        });
  };
  return session_->read_all(detail::flatten(parts), read).map([&] { return std::move(rows); });
}

std::vector<write_result>
sqlite_store::write_batch(std::span<const detail::typed_rows<store_write>> parts) {
  const auto writes = detail::flatten(parts);
  return session_->write_each(writes, std::vector<write_result>(writes.size()),
                              [] { return sqlite_impl::result<void>{}; });
}

expected<std::vector<std::vector<wakeup>>>
sqlite_store::load_wakeup_pages(std::span<const detail::typed_query> queries) {
  std::vector<std::vector<wakeup>> pages;
  const auto read = [&](connection& reader, const detail::typed_query& query) {
    return session_->rows_of(reader, query.type).read_wakeups(*query.query, pages.emplace_back());
  };
  return session_->read_all(queries, read).map([&] { return std::move(pages); });
}

expected<std::vector<detail::type_claim>>
sqlite_store::claim_types(const std::string& cluster, std::span<const std::string> types,
                          std::chrono::milliseconds term) {
  std::vector<detail::type_claim> claims;
  const auto claim = [&](const std::string& type) {
    return sqlite_impl::leases{session_->database()}
        .claim(type, cluster, term)
        .map([&](detail::type_claim&& current) { claims.push_back(std::move(current)); });
  };
  return session_->write_all(types, claim).map([&] { return std::move(claims); });
}

expected<void> sqlite_store::prepare_json() {
  if (session_->is_utf16())
    return fail(errc::invalid_argument, description() + ": JSON needs a file in UTF-8");
  using sqlite_impl::json_rows;
  return session_->read_value<bool>([](connection& reader) { return json_rows{reader}.exist(); })
      .and_then([&](bool exists) {
        return exists ? expected<void>{}
                      : session_->write([&] { return json_rows{session_->database()}.create(); });
      });
}

detail::json_renderers& sqlite_store::renderers() {
  return session_->renderers();
}

expected<std::vector<detail::json_status>>
sqlite_store::list_json(const std::string& type, const std::optional<std::string>& after,
                        std::size_t limit) {
  std::vector<detail::json_status> page;
  const auto list = [&](connection& reader) {
    return sqlite_impl::json_rows{reader}.list(type, after, limit, page);
  };
  return session_->read(list).map([&] { return std::move(page); });
}

expected<void> sqlite_store::update_json(const std::string& type,
                                         std::span<const detail::json_update> updates) {
  bool is_rejected = false;
  auto done = session_->write_all(updates, [&](const detail::json_update& update) {
    auto written = sqlite_impl::json_rows{session_->database()}.update(type, update);
    is_rejected = !written && sqlite_impl::fenced_writer::is_caused_by_data(written.error());
    return written;
  });
  if (is_rejected)
    done.error().code = errc::invalid_argument;
  return done;
}

} // namespace caf_gossip
