/// One entity type's view of its store.
#pragma once

#include <cstddef>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "actors/stores/store_backend.hpp"
#include "actors/stores/store_monitor.hpp"
#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/entities/shard.hpp"
#include "caf_gossip/entities/store_records.hpp"
#include "caf_gossip/entity_store.hpp"
#include "caf_gossip/transactional_store.hpp"

namespace caf_gossip {

/// The calls block and do not throw. They are for the jobs of the type's `store_executor`.
class store_adapter {
public:
  /// `store` may be null.
  store_adapter(std::shared_ptr<entity_store> store, std::string type);

  /// Writes in batches until all are done or the store fails.
  void write_finally(std::span<const store_write> writes);

  /// These two need a conditional store.
  [[nodiscard]] expected<std::vector<std::string>>
  list_keys(const std::optional<std::string>& after, std::size_t limit);
  /// Returns those of the keys that have no stored state.
  [[nodiscard]] expected<std::vector<std::string>> unstored(const std::vector<std::string>& keys);

  /// For any thread. `transactional` returns nullptr for any other store.
  [[nodiscard]] transactional_store* transactional() const { return traits().transactional; }
  [[nodiscard]] const store_traits& traits() const { return traits_; }
  [[nodiscard]] const std::shared_ptr<store_backend>& backend() const { return backend_; }
  [[nodiscard]] store_monitor& monitor() { return monitor_; }
  [[nodiscard]] const std::string& type() const { return type_; }
  /// Of a transactional store; otherwise empty.
  [[nodiscard]] const std::string& identity() const { return identity_; }

  /// Drops the store. Only `monitor`, `type` and `identity` may be called from then on.
  void release() { backend_.reset(); }

private:
  template <class Call>
  auto call_store(store_call kind, const Call& call);

  std::shared_ptr<store_backend> backend_;
  const store_traits traits_;
  const std::string type_;
  const std::string identity_;
  store_monitor monitor_;
};

} // namespace caf_gossip
