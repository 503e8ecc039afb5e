/// A transactional store in an SQLite file, which the nodes of one host share. Only programs that
/// use it need SQLite: they link `SQLite::SQLite3`, or `-lsqlite3`. Docs: operate/stores.md.
#pragma once

#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include <sqlite3.h>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/conditional_store.hpp"
#include "caf_gossip/detail/batching_store.hpp"
#include "caf_gossip/detail/json_store.hpp"
#include "caf_gossip/entities/commit_group.hpp"
#include "caf_gossip/entities/store_records.hpp"
#include "caf_gossip/entity_store.hpp"
#include "caf_gossip/transactional_store.hpp"

namespace caf_gossip {

namespace detail {
class test_database;
} // namespace detail

namespace sqlite_impl {
class session;
} // namespace sqlite_impl

struct sqlite_options {
  /// Leaves the file's mode to the umask and to `chmod`. By default, `open` removes the permissions
  /// of all users but the owner and the group.
  bool allow_other_users = false;
};

/// Thread-safe. Each call is one transaction, and holds no lock afterwards. Reads have a
/// connection of their own, and do not wait for the file's write lock. Errors of SQLite are
/// `invalid_state`, with the file and SQLite's message.
class sqlite_store final : public transactional_store,
                           public detail::batching_store,
                           public detail::json_store {
public:
  /// Opens, creates or migrates the file. It may also contain the application's tables.
  [[nodiscard]] static expected<std::shared_ptr<entity_store>>
  open(const std::string& path, const sqlite_options& options = {}) {
    // This call from the program's own code makes the linker keep an SQLite that is named before
    // our libraries. If it fails, so does opening the file.
    sqlite3_initialize();
    return open_file(path, options);
  }

  ~sqlite_store() override;

  [[nodiscard]] std::string identity() const override;
  [[nodiscard]] std::string description() const override;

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

  /// A fenced key gets a new tag. Any other key stays unfenced: its state determines its tag.
  /// With erasure, each key gets a tag.
  expected<void> save(const std::string& type, const std::string& key,
                      const std::string& state) override;

  /// Like `save` for each state, in one transaction.
  expected<void> save_all(const std::string& type,
                          const std::map<std::string, std::string>& states) override;

  /// Checks the file each time, because a restore can remove the tables.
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

  [[nodiscard]] std::shared_ptr<detail::inbox_admin> inboxes() override;
  [[nodiscard]] std::shared_ptr<detail::feed_tables> feed() override;
  expected<purge_result> purge_until_cancelled(const std::string& type,
                                               std::chrono::milliseconds grace,
                                               const std::atomic<bool>& is_cancelled) override;
  expected<std::shared_ptr<detail::erasure_tables>>
  begin_purge(const std::string& type, std::chrono::milliseconds grace) override;
  [[nodiscard]] std::size_t concurrent_calls_max() const override;
  [[nodiscard]] bool has_one_writer() const override;
  expected<std::vector<stored_state>>
  load_batch(std::span<const detail::typed_rows<std::string>> parts, bool with_states) override;
  std::vector<write_result>
  write_batch(std::span<const detail::typed_rows<store_write>> parts) override;
  expected<std::vector<std::vector<wakeup>>>
  load_wakeup_pages(std::span<const detail::typed_query> queries) override;
  expected<std::vector<detail::type_claim>> claim_types(const std::string& cluster,
                                                        std::span<const std::string> types,
                                                        std::chrono::milliseconds term) override;

  // For `entity_options::store_json`; see `detail::json_store`.

  expected<void> prepare_json() override;
  [[nodiscard]] detail::json_renderers& renderers() override;
  expected<std::vector<detail::json_status>> list_json(const std::string& type,
                                                       const std::optional<std::string>& after,
                                                       std::size_t limit) override;
  expected<void> update_json(const std::string& type,
                             std::span<const detail::json_update> updates) override;

private:
  friend class detail::test_database;

  explicit sqlite_store(std::string path);
  static expected<std::shared_ptr<entity_store>> open_file(const std::string& path,
                                                           const sqlite_options& options);

  const std::unique_ptr<sqlite_impl::session> session_;
};

} // namespace caf_gossip
