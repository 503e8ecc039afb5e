/// Executes the requests of the store port on one store.
#pragma once

#include <memory>
#include <span>
#include <string>
#include <vector>

#include "actors/stores/store_monitor.hpp"
#include "caf_gossip/conditional_store.hpp"
#include "caf_gossip/detail/batching_store.hpp"
#include "caf_gossip/detail/json_store.hpp"
#include "caf_gossip/entities/store_port.hpp"
#include "caf_gossip/entity_store.hpp"
#include "caf_gossip/transactional_store.hpp"

namespace caf_gossip {

/// The interfaces of one store. Each is null if the store lacks it.
struct store_traits {
  /// `store` may be null.
  [[nodiscard]] static store_traits of(entity_store* store);

  conditional_store* conditional = nullptr;
  transactional_store* transactional = nullptr;
  /// Only the built-in stores have these two.
  detail::batching_store* batching = nullptr;
  detail::json_store* json = nullptr;
};

/// Returns null unless the store is conditional.
[[nodiscard]] std::shared_ptr<conditional_store>
conditional_store_of(const std::shared_ptr<entity_store>& store);

/// Returns the store's description, or a general one if that throws.
[[nodiscard]] std::string describe_store(const conditional_store& store);

/// One entity type's part of a call.
struct typed_request {
  const std::string& type;
  store_monitor& monitor;
  detail::store_request& request;
};

/// As thread-safe as its store.
class store_backend {
public:
  [[nodiscard]] static std::shared_ptr<store_backend> of(std::shared_ptr<entity_store> store);

  explicit store_backend(const store_traits& traits) : traits_(traits) {}
  virtual ~store_backend() = default;

  [[nodiscard]] const store_traits& traits() const { return traits_; }

  /// Blocks, and returns one reply for each part. Only a built-in store takes more than one part.
  /// An exception of the store, or a wrong number of results, becomes an error.
  [[nodiscard]] virtual std::vector<detail::store_reply>
  execute(detail::store_lane lane, std::span<const typed_request> parts) = 0;

private:
  const store_traits traits_;
};

} // namespace caf_gossip
