/// An SQLite store that claims to have standby servers.
#pragma once

#include <chrono>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "caf_gossip/sqlite_store.hpp"

namespace caf_gossip::test {

class failover_store final : public transactional_store {
public:
  explicit failover_store(const std::string& path)
      : file_(std::dynamic_pointer_cast<transactional_store>(sqlite_store::open(path).value())) {}

  [[nodiscard]] bool has_failover() const override { return true; }

  [[nodiscard]] std::string identity() const override { return file_->identity(); }
  [[nodiscard]] std::string description() const override { return file_->description(); }
  expected<std::vector<stored_state>> load_rows(const std::string& type,
                                                std::span<const std::string> keys) override {
    return file_->load_rows(type, keys);
  }
  std::vector<write_result> write_rows(const std::string& type,
                                       std::span<const store_write> writes) override {
    return file_->write_rows(type, writes);
  }
  expected<std::vector<wakeup>> load_wakeups(const std::string& type,
                                             const wakeup_query& query) override {
    return file_->load_wakeups(type, query);
  }
  expected<std::vector<std::string>> list_keys(const std::string& type,
                                               const std::optional<std::string>& after,
                                               std::size_t limit) override {
    return file_->list_keys(type, after, limit);
  }
  expected<std::optional<std::string>> load_key_type(const std::string& type) override {
    return file_->load_key_type(type);
  }
  expected<std::string> record_key_type(const std::string& type,
                                        const std::string& key_type) override {
    return file_->record_key_type(type, key_type);
  }
  expected<std::optional<fencing_token>>
  acquire_lease(const std::string& name, const std::string& holder,
                std::chrono::milliseconds duration) override {
    return file_->acquire_lease(name, holder, duration);
  }
  expected<void> release_lease(const std::string& name, const std::string& holder) override {
    return file_->release_lease(name, holder);
  }
  expected<void> prepare_groups() override { return file_->prepare_groups(); }
  std::vector<write_result> commit(std::span<const commit_group> groups) override {
    return file_->commit(groups);
  }
  expected<std::vector<std::optional<stored_receipt>>>
  load_receipts(std::span<const receipt_key> keys) override {
    return file_->load_receipts(keys);
  }
  expected<std::size_t> delete_expired_receipts(std::size_t limit) override {
    return file_->delete_expired_receipts(limit);
  }
  expected<std::vector<std::vector<inbox_message>>>
  load_inboxes(std::span<const inbox_query> queries, inbox_limits limits) override {
    return file_->load_inboxes(queries, limits);
  }
  expected<std::vector<inbox_size>> count_messages(std::span<const row_id> receivers) override {
    return file_->count_messages(receivers);
  }
  expected<void> mark_messages(std::span<const mark_change> changes) override {
    return file_->mark_messages(changes);
  }
  expected<std::vector<std::vector<std::string>>>
  list_receivers(std::span<const receiver_query> queries) override {
    return file_->list_receivers(queries);
  }
  expected<std::vector<stored_entity>> load_entities(std::span<const row_id> entities) override {
    return file_->load_entities(entities);
  }

private:
  const std::shared_ptr<transactional_store> file_;
};

} // namespace caf_gossip::test
