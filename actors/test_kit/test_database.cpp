#include "actors/test_kit/test_database.hpp"

#include <atomic>
#include <cstddef>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "actors/stores/inbox_admin.hpp"
#include "actors/stores/sql/feed_tables.hpp"
#include "actors/stores/sqlite/connection.hpp"
#include "actors/stores/sqlite/session.hpp"
#include "caf_gossip/detail/batching_store.hpp"
#include "caf_gossip/detail/batching_support.hpp"
#include "caf_gossip/detail/json_store.hpp"
#include "caf_gossip/entities/services/start_permit.hpp"
#include "caf_gossip/sqlite_store.hpp"
#include "caf_gossip/test_kit.hpp"
#include "caf_gossip/transactional_store.hpp"

namespace caf_gossip::detail {

namespace {

class faulty_connection final : public transactional_store,
                                public batching_store,
                                public json_store,
                                private inbox_admin,
                                private feed_tables {
public:
  faulty_connection(std::shared_ptr<sqlite_store> store, connection_hooks hooks)
      : store_(std::move(store)), hooks_(std::move(hooks)) {}

  [[nodiscard]] std::string identity() const override { return store_->identity(); }
  [[nodiscard]] std::string description() const override { return "the test store"; }
  [[nodiscard]] std::size_t concurrent_calls_max() const override { return 1; }

  expected<std::vector<stored_state>> load_rows(const std::string& type,
                                                std::span<const std::string> keys) override {
    return is_down() ? outage() : store_->load_rows(type, keys);
  }
  std::vector<write_result> write_rows(const std::string& type,
                                       std::span<const store_write> writes) override {
    return write(writes.size(), [&] { return store_->write_rows(type, writes); });
  }
  std::vector<write_result> write_batch(std::span<const typed_rows<store_write>> parts) override {
    return write(flatten(parts).size(), [&] { return store_->write_batch(parts); });
  }
  std::vector<write_result> commit(std::span<const commit_group> groups) override {
    return write(groups.size(), [&] { return store_->commit(groups); });
  }
  expected<std::vector<wakeup>> load_wakeups(const std::string& type,
                                             const wakeup_query& query) override {
    return is_down() ? outage() : store_->load_wakeups(type, query);
  }
  expected<std::vector<std::string>> list_keys(const std::string& type,
                                               const std::optional<std::string>& after,
                                               std::size_t limit) override {
    return is_down() ? outage() : store_->list_keys(type, after, limit);
  }
  expected<std::optional<std::string>> load_key_type(const std::string& type) override {
    return is_down() ? outage() : store_->load_key_type(type);
  }
  expected<std::string> record_key_type(const std::string& type,
                                        const std::string& key_type) override {
    return is_down() ? outage() : store_->record_key_type(type, key_type);
  }
  expected<std::optional<fencing_token>> acquire_lease(const std::string& name,
                                                       const std::string& holder,
                                                       std::chrono::milliseconds term) override {
    // A jump of the clock ends only the leases that their holders have to renew.
    if (!name.starts_with(pause_lease_prefix) && !name.starts_with(rate_lease_prefix))
      hooks_.on_lease(term);
    return is_down() ? outage() : store_->acquire_lease(name, holder, term);
  }
  expected<void> release_lease(const std::string& name, const std::string& holder) override {
    return is_down() ? outage() : store_->release_lease(name, holder);
  }
  expected<void> prepare_groups() override {
    return is_down() ? outage() : store_->prepare_groups();
  }
  expected<std::vector<std::optional<stored_receipt>>>
  load_receipts(std::span<const receipt_key> keys) override {
    return is_down() ? outage() : store_->load_receipts(keys);
  }
  expected<std::size_t> delete_expired_receipts(std::size_t limit) override {
    return is_down() ? outage() : store_->delete_expired_receipts(limit);
  }
  expected<std::vector<std::vector<inbox_message>>>
  load_inboxes(std::span<const inbox_query> queries, inbox_limits limits) override {
    return is_down() ? outage() : store_->load_inboxes(queries, limits);
  }
  expected<std::vector<inbox_size>> count_messages(std::span<const row_id> receivers) override {
    return is_down() ? outage() : store_->count_messages(receivers);
  }
  expected<std::vector<inbox_page>> read_inboxes(std::span<const inbox_query> queries,
                                                 inbox_limits limits) override {
    return is_down() ? outage() : store_->read_inboxes(queries, limits);
  }
  expected<std::vector<inbox_count>> count_inboxes(std::span<const count_query> queries) override {
    return is_down() ? outage() : store_->count_inboxes(queries);
  }
  expected<std::vector<receiver_page>>
  scan_receivers(std::span<const receiver_query> queries) override {
    return is_down() ? outage() : store_->scan_receivers(queries);
  }
  expected<void> mark_messages(std::span<const mark_change> changes) override {
    return is_down() ? outage() : store_->mark_messages(changes);
  }
  expected<std::vector<std::vector<std::string>>>
  list_receivers(std::span<const receiver_query> queries) override {
    return is_down() ? outage() : store_->list_receivers(queries);
  }
  expected<std::vector<stored_entity>> load_entities(std::span<const row_id> entities) override {
    return is_down() ? outage() : store_->load_entities(entities);
  }
  expected<void> enable_erasure(const std::string& type) override {
    return is_down() ? outage() : store_->enable_erasure(type);
  }
  expected<purge_result> purge_tombstones(const std::string& type,
                                          std::chrono::milliseconds grace) override {
    return is_down() ? outage() : store_->purge_tombstones(type, grace);
  }
  [[nodiscard]] std::shared_ptr<inbox_admin> inboxes() override {
    return {store_, static_cast<inbox_admin*>(this)};
  }
  expected<std::vector<std::string>> list_types(const std::set<std::string>& excluded,
                                                std::size_t limit) override {
    return is_down() ? outage() : store_->inboxes()->list_types(excluded, limit);
  }
  expected<std::vector<std::string>> list_entity_types() override {
    return is_down() ? outage() : store_->inboxes()->list_entity_types();
  }
  expected<inbox_rows> read(const inbox_range& range) override {
    return is_down() ? outage() : store_->inboxes()->read(range);
  }
  expected<std::vector<bool>> edit(const std::string& type,
                                   std::span<const inbox_edit> edits) override {
    return is_down() ? outage() : store_->inboxes()->edit(type, edits);
  }
  expected<void> add_marker(const row_id& entity) override {
    return is_down() ? outage() : store_->inboxes()->add_marker(entity);
  }
  expected<std::vector<deletion_marker>> list_markers(const std::string& type,
                                                      const deletion_marker& after) override {
    return is_down() ? outage() : store_->inboxes()->list_markers(type, after);
  }
  expected<void> remove_markers(const std::string& type,
                                std::span<const deletion_marker> markers) override {
    return is_down() ? outage() : store_->inboxes()->remove_markers(type, markers);
  }
  [[nodiscard]] std::shared_ptr<feed_tables> feed() override {
    return {store_, static_cast<feed_tables*>(this)};
  }
  expected<void> prepare_feed() override { return store_->feed()->prepare_feed(); }
  expected<feed_progress> number_events(std::size_t pending) override {
    return write_feed([&] { return store_->feed()->number_events(pending); });
  }
  expected<feed_result> execute(const feed_statement& request) override {
    const auto run = [&] { return is_down() ? outage() : store_->feed()->execute(request); };
    return access_of(request.query) == feed_access::read ? run() : write_feed(run);
  }
  expected<purge_result> purge_until_cancelled(const std::string& type,
                                               std::chrono::milliseconds grace,
                                               const std::atomic<bool>& is_cancelled) override {
    return is_down() ? outage() : store_->purge_until_cancelled(type, grace, is_cancelled);
  }
  expected<std::shared_ptr<erasure_tables>> begin_purge(const std::string& type,
                                                        std::chrono::milliseconds grace) override {
    return is_down() ? outage() : store_->begin_purge(type, grace);
  }
  expected<std::vector<stored_state>> load_batch(std::span<const typed_rows<std::string>> parts,
                                                 bool with_states) override {
    return is_down() ? outage() : store_->load_batch(parts, with_states);
  }
  expected<std::vector<std::vector<wakeup>>>
  load_wakeup_pages(std::span<const typed_query> queries) override {
    return is_down() ? outage() : store_->load_wakeup_pages(queries);
  }
  expected<std::vector<type_claim>> claim_types(const std::string& cluster_name,
                                                std::span<const std::string> types,
                                                std::chrono::milliseconds term) override {
    return is_down() ? outage() : store_->claim_types(cluster_name, types, term);
  }
  /// Succeeds during an outage too, so that a test can start a host then.
  expected<void> prepare_json() override { return store_->prepare_json(); }
  [[nodiscard]] json_renderers& renderers() override { return renderers_; }
  expected<std::vector<json_status>> list_json(const std::string& type,
                                               const std::optional<std::string>& after,
                                               std::size_t limit) override {
    return is_down() ? outage() : store_->list_json(type, after, limit);
  }
  expected<void> update_json(const std::string& type,
                             std::span<const json_update> updates) override {
    return is_down() ? outage() : store_->update_json(type, updates);
  }

private:
  static constexpr const char* outage_text = "the test has called fail_store";

  [[nodiscard]] bool is_down() const { return hooks_.fault() == store_fault::unavailable; }
  static tl::unexpected<error> outage() { return fail(errc::invalid_state, outage_text); }

  template <class Write>
  std::vector<write_result> write(std::size_t count, const Write& apply) {
    // All hosts share the store, but each renders the JSON of its writes with its own code.
    renderers_.swap(store_->renderers());
    auto results = is_down() ? std::vector<write_result>{} : apply();
    renderers_.swap(store_->renderers());
    if (!is_down())
      hooks_.on_write();
    if (hooks_.fault())
      results.assign(count, {write_status::unknown, outage_text});
    return results;
  }

  template <class Write>
  auto write_feed(const Write& apply) -> decltype(apply()) {
    auto outcome = is_down() ? outage() : apply();
    return hooks_.fault() ? outage() : std::move(outcome);
  }

  const std::shared_ptr<sqlite_store> store_;
  const connection_hooks hooks_;
  json_renderers renderers_;
};

} // namespace

test_database::test_database(std::function<std::chrono::system_clock::time_point()> time_of_day)
    : store_(std::static_pointer_cast<sqlite_store>(
        value_or_test_failure(sqlite_store::open(":memory:")))) {
  store_->session_->database().time_of_day = std::move(time_of_day);
}

std::shared_ptr<entity_store> test_database::store() const {
  return store_;
}

std::shared_ptr<entity_store> test_database::connect(connection_hooks hooks) const {
  return std::make_shared<faulty_connection>(store_, std::move(hooks));
}

std::vector<std::vector<std::string>> test_database::query(const std::string& sql) {
  // As a subquery, a write or a second statement is a syntax error.
  const auto select = sql.substr(0, sql.find_last_not_of("; \t\r\n") + 1);
  const auto& statement = *queries_.insert("SELECT * FROM (" + select + "\n)").first;
  std::vector<std::vector<std::string>> rows;
  const auto scanned =
      store_->session_->database().scan(statement.c_str(), {}, [&](sqlite_impl::row&& row) {
        auto& values = rows.emplace_back();
        for (auto& column : row)
          values.push_back(std::move(column.bytes));
        return true;
      });
  if (!scanned)
    throw test_failure{scanned.error().message + "; expected one valid SELECT, got: " + sql};
  return rows;
}

std::vector<parked_row> test_database::parked_messages() {
  std::vector<parked_row> messages;
  if (query("SELECT 1 FROM sqlite_master WHERE name = 'caf_gossip_inbox'").empty())
    return messages;
  for (const auto& row : query(
           "SELECT position, type, key, last_error, payload FROM caf_gossip_inbox WHERE mark = 3"))
    messages.push_back({std::stoll(row[0]), row[1], row[2], row[3], row[4]});
  return messages;
}

} // namespace caf_gossip::detail
