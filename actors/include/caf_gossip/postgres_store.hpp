/// A transactional store in PostgreSQL. Programs that use it link `caf_gossip::postgres`.
/// Docs: operate/postgresql.md.
#pragma once

#include <atomic>
#include <chrono>
#include <cstddef>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/conditional_store.hpp"
#include "caf_gossip/detail/batching_store.hpp"
#include "caf_gossip/detail/json_store.hpp"
#include "caf_gossip/entities/commit_group.hpp"
#include "caf_gossip/entities/store_records.hpp"
#include "caf_gossip/entity_store.hpp"
#include "caf_gossip/transactional_store.hpp"

namespace caf_gossip {

namespace postgres {
class pool;
} // namespace postgres

struct postgres_options {
  /// The deadline of each call, including any reconnect. It grows by 1 s for each 4 MiB that the
  /// call transfers. Must be between 1 ms and 1 h.
  std::chrono::milliseconds timeout{3000};
  /// Connections are opened on demand, and closed down to one when idle. The last is reserved for
  /// leases. Must be at least 2.
  std::size_t connections_max = 4;
  /// Uses prepared statements on direct connections, and behind poolers that keep them. Both are
  /// detected; turn this off for a proxy that shares sessions but reports the server's process id.
  bool prepare_statements = true;
  /// `open` waits `timeout` for a server that is down or starting. Until this time has passed, it
  /// retries every failure to connect, but not a rejected login, a missing privilege or tables of
  /// an unknown format. Must be between 0 and 24 h.
  std::chrono::milliseconds wait_for_database{0};
};

/// Thread-safe; all mutable state is in the connection pool. Each call is one statement in its own
/// transaction. It changes no setting of a pooler's session. No error contains the password.
class postgres_store final : public transactional_store,
                             public detail::batching_store,
                             public detail::json_store {
public:
  /// Connects, and creates or migrates the tables. `connection_string` is in either of
  /// libpq's formats: "host=db1,db2 dbname=shop user=app" or "postgresql://app@db1,db2/shop".
  /// Fails with `invalid_argument` for a malformed string or option, else with `invalid_state`.
  [[nodiscard]] static expected<std::shared_ptr<entity_store>>
  open(const std::string& connection_string, const postgres_options& options = {});

  ~postgres_store() override;

  [[nodiscard]] std::string identity() const override;
  [[nodiscard]] std::string description() const override;
  /// True if the connection string names several servers.
  [[nodiscard]] bool has_failover() const override;

  expected<std::vector<stored_state>> load_rows(const std::string& type,
                                                std::span<const std::string> keys) override;
  expected<std::vector<write_tag>> load_tags(const std::string& type,
                                             std::span<const std::string> keys) override;
  std::vector<write_result> write_rows(const std::string& type,
                                       std::span<const store_write> writes) override;
  expected<std::vector<wakeup>> load_wakeups(const std::string& type,
                                             const wakeup_query& query) override;
  expected<std::vector<std::string>> list_keys(const std::string& type,
                                               const std::optional<std::string>& after,
                                               std::size_t limit) override;

  expected<std::optional<std::string>> load_key_type(const std::string& type) override;
  expected<std::string> record_key_type(const std::string& type,
                                        const std::string& key_type) override;

  expected<std::optional<fencing_token>> acquire_lease(const std::string& name,
                                                       const std::string& holder,
                                                       std::chrono::milliseconds term) override;
  expected<void> release_lease(const std::string& name, const std::string& holder) override;

  expected<void> prepare_groups() override;
  std::vector<write_result> commit(std::span<const commit_group> groups) override;
  expected<std::vector<std::optional<stored_receipt>>>
  load_receipts(std::span<const receipt_key> keys) override;
  expected<std::size_t> delete_expired_receipts(std::size_t limit) override;
  expected<std::vector<std::vector<inbox_message>>>
  load_inboxes(std::span<const inbox_query> queries, inbox_limits limits) override;
  expected<std::vector<inbox_size>> count_messages(std::span<const row_id> receivers) override;
  expected<void> mark_messages(std::span<const mark_change> changes) override;
  expected<std::vector<std::vector<std::string>>>
  list_receivers(std::span<const receiver_query> queries) override;
  expected<std::vector<inbox_page>> read_inboxes(std::span<const inbox_query> queries,
                                                 inbox_limits limits) override;
  expected<std::vector<inbox_count>> count_inboxes(std::span<const count_query> queries) override;
  expected<std::vector<receiver_page>>
  scan_receivers(std::span<const receiver_query> queries) override;
  expected<std::vector<stored_entity>> load_entities(std::span<const row_id> entities) override;
  expected<void> enable_erasure(const std::string& type) override;
  expected<purge_result> purge_tombstones(const std::string& type,
                                          std::chrono::milliseconds grace) override;

  // For the library's scheduler; see `detail::batching_store`.

  [[nodiscard]] std::size_t concurrent_calls_max() const override;
  expected<std::vector<stored_state>>
  load_batch(std::span<const detail::typed_rows<std::string>> parts, bool with_states) override;
  std::vector<write_result>
  write_batch(std::span<const detail::typed_rows<store_write>> parts) override;
  expected<std::vector<std::vector<wakeup>>>
  load_wakeup_pages(std::span<const detail::typed_query> queries) override;
  expected<std::vector<detail::type_claim>> claim_types(const std::string& cluster,
                                                        std::span<const std::string> types,
                                                        std::chrono::milliseconds term) override;
  [[nodiscard]] std::shared_ptr<detail::inbox_admin> inboxes() override;
  [[nodiscard]] std::shared_ptr<detail::feed_tables> feed() override;
  [[nodiscard]] std::vector<std::string> take_warnings() override;
  expected<purge_result> purge_until_cancelled(const std::string& type,
                                               std::chrono::milliseconds grace,
                                               const std::atomic<bool>& is_cancelled) override;
  expected<std::shared_ptr<detail::erasure_tables>>
  begin_purge(const std::string& type, std::chrono::milliseconds grace) override;

  // For `entity_options::store_json`; see `detail::json_store`.

  expected<void> prepare_json() override;
  [[nodiscard]] detail::json_renderers& renderers() override;
  expected<std::vector<detail::json_status>> list_json(const std::string& type,
                                                       const std::optional<std::string>& after,
                                                       std::size_t limit) override;
  expected<void> update_json(const std::string& type,
                             std::span<const detail::json_update> updates) override;

private:
  explicit postgres_store(std::unique_ptr<postgres::pool> pool);

  const std::unique_ptr<postgres::pool> pool_;
};

} // namespace caf_gossip
