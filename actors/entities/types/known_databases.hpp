/// Finds a copied database. It has the identity of its original, so transactions, durable messages
/// and events would go to the wrong one of the two.
#pragma once

#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/conditional_store.hpp"

namespace caf_gossip::detail {

/// The stores of a node's entity types. Thread-safe; `mutex_` is held during calls of the stores.
///
/// Invariant: no two listed stores are known to have the same identity and different data.
class known_databases {
public:
  /// Blocks if another store object has the same identity. Errors: invalid_argument if the two have
  /// different data; invalid_state if a store fails, so that they cannot be compared.
  [[nodiscard]] expected<void> add(const std::shared_ptr<conditional_store>& store);

private:
  std::mutex mutex_;
  /// By identity.
  std::map<std::string, std::vector<std::weak_ptr<conditional_store>>> stores_;
};

} // namespace caf_gossip::detail
