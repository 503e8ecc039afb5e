/// Connects the core of one entity type with the executor of its store.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "actors/entities/region/json_projection.hpp"
#include "actors/stores/store_client.hpp"
#include "actors/stores/store_executor.hpp"
#include "caf_gossip/entities/entity_action.hpp"
#include "caf_gossip/entities/storage/namesake_claim.hpp"
#include "caf_gossip/entities/storage/wakeup_claim.hpp"
#include "caf_gossip/membership/snapshot.hpp"

namespace caf_gossip {

class shard_region;

/// A part of its region. Thread-safe after `attach`; `mutex_` is a leaf.
class region_store final : public offering_client {
public:
  /// What the last probes have found.
  struct probe_status {
    /// Empty unless the last probe has failed.
    std::string failure;
    std::string rival_cluster;
  };

  region_store(shard_region& region, const std::shared_ptr<entity_store>& store,
               std::string cluster);

  void attach(std::shared_ptr<store_executor> executor);
  /// Must precede the start of the manager.
  void keep_json(std::shared_ptr<entity_store> store) { json_.emplace(region_, std::move(store)); }
  [[nodiscard]] std::optional<detail::json_projection>& json() { return json_; }
  /// `has_hosts`: this side of the cluster runs the type's entities.
  void set_members(const membership_snapshot& membership, bool has_hosts);

  void run(const entity_action::offer& action);
  void run(entity_action::write_finally& action);
  void run(const entity_action::poll& action);
  /// Runs a job that may block, and may call `adapter`.
  void submit(std::function<void()> job, detail::store_lane lane = detail::store_lane::job);

  [[nodiscard]] store_adapter& adapter() override { return adapter_; }
  [[nodiscard]] probe_status status() const;
  /// False before the first probe of a built-in store, and while another cluster has the claim.
  [[nodiscard]] bool may_wake() const;
  /// Returns the identity of the store in which the type's hosts read durable messages. It stays
  /// known while they are away. Errors: invalid_argument; invalid_state before the first host.
  [[nodiscard]] expected<std::string> inbox_database();

private:
  [[nodiscard]] detail::store_request take_request(detail::store_lane lane,
                                                   detail::batch_size room) override;
  void on_reply(detail::store_lane lane, detail::store_exchange& exchange) override;
  void probed(const expected<detail::cluster_claims>& claims);

  /// Passes the results for this many rows to the core.
  template <class Input>
  void finish(std::size_t rows, const Input& input);

  shard_region& region_;
  const std::string cluster_;
  store_adapter adapter_;
  std::shared_ptr<store_executor> executor_;
  detail::store_client_id id_ = 0;
  std::optional<detail::json_projection> json_;

  mutable std::mutex mutex_;
  std::string failure_;
  expected<std::string> inbox_database_;
  time_point inbox_database_until_ = time_point::min();
  detail::wakeup_claim claim_;
  detail::namesake_claim namesakes_;
  std::uint64_t roster_hash_ = 0;
  bool has_hosts_ = false;
};

} // namespace caf_gossip
