/// The calls of one entity type to its store.
#pragma once

#include <cstddef>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "actors/stores/store_monitor.hpp"
#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/conditional_store.hpp"
#include "caf_gossip/entities/shard.hpp"
#include "caf_gossip/entities/store_batch.hpp"
#include "caf_gossip/entities/store_records.hpp"
#include "caf_gossip/entity_store.hpp"
#include "caf_gossip/transactional_store.hpp"

namespace caf_gossip {

/// Gives both kinds of store the form that the core expects: one result for each key, and no
/// exceptions. Only the workers of its `store_executor` call it.
class store_adapter {
public:
  /// An unconditional store counts as down when this many single writes fail before one succeeds.
  static constexpr std::size_t failures_until_down = 8;

  store_adapter(std::shared_ptr<entity_store> store, std::string type);

  [[nodiscard]] std::vector<expected<stored_state>> load(const std::vector<std::string>& keys);
  /// Reads the loaded rows that have items again, in one snapshot with these.
  [[nodiscard]] detail::loaded_items load_items(const detail::batch_part& part,
                                                std::span<expected<stored_state>> rows);
  [[nodiscard]] expected<std::vector<write_tag>> check(const std::vector<std::string>& keys);
  [[nodiscard]] std::vector<write_result> write(std::span<const store_write> writes);
  /// Writes in batches until all are done or the store fails.
  void write_finally(std::span<const store_write> writes);
  [[nodiscard]] expected<std::vector<wakeup>> poll(const wakeup_query& query);
  [[nodiscard]] expected<void> unfence(const std::vector<shard_id>& shards);

  /// These two need a conditional store.
  [[nodiscard]] expected<std::vector<std::string>>
  list_keys(const std::optional<std::string>& after, std::size_t limit);
  /// Returns those of the keys that have no stored state.
  [[nodiscard]] expected<std::vector<std::string>> unstored(const std::vector<std::string>& keys);

  /// For any thread. `transactional` returns nullptr for any other store.
  [[nodiscard]] transactional_store* transactional() const {
    return dynamic_cast<transactional_store*>(conditional_);
  }
  [[nodiscard]] store_monitor& monitor() { return monitor_; }
  [[nodiscard]] const std::string& type() const { return type_; }
  /// Of a transactional store; otherwise empty.
  [[nodiscard]] const std::string& identity() const { return identity_; }

  /// Drops the store. Only `monitor`, `type` and `identity` may be called from then on.
  void release() { store_.reset(); }

private:
  template <class Call>
  auto call_store(store_call kind, const Call& call);
  /// For a call that must return one result for each of `count` keys.
  template <class Result, class Call>
  expected<std::vector<Result>> call_store_for(store_call kind, std::size_t count,
                                               const Call& call);

  [[nodiscard]] expected<void> save_all(std::span<const store_write> writes);
  [[nodiscard]] std::vector<write_result> write_singly(std::span<const store_write> writes,
                                                       const error& batch_error);

  std::shared_ptr<entity_store> store_;
  /// The same store, or nullptr.
  conditional_store* const conditional_;
  const std::string type_;
  const std::string identity_;
  /// Where the next `write_singly` begins, so that refused rows cannot block the others for ever.
  std::size_t rotation_ = 0;
  store_monitor monitor_;
};

/// Returns the store's description, or a general one if that throws.
[[nodiscard]] std::string describe_store(const conditional_store& store);

} // namespace caf_gossip
