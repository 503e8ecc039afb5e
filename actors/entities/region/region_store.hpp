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

#include "actors/entities/json/json_projection.hpp"
#include "actors/stores/store_client.hpp"
#include "actors/stores/store_executor.hpp"
#include "caf_gossip/entities/entity_action.hpp"
#include "caf_gossip/entities/storage/namesake_claim.hpp"
#include "caf_gossip/entities/storage/wakeup_claim.hpp"
#include "caf_gossip/membership/snapshot.hpp"

namespace caf_gossip {

class shard_region;

/// A part of its region. Thread-safe after `attach`; `mutex_` is a leaf.
class region_store final : public store_client {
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
  void run(entity_action::unfence& action);
  /// Runs a job that may block, and may call `adapter`.
  void submit(std::function<void()> job);

  [[nodiscard]] store_adapter& adapter() override { return adapter_; }
  [[nodiscard]] probe_status status() const;
  /// False before the first probe of a built-in store, and while another cluster has the claim.
  [[nodiscard]] bool may_wake() const;
  /// Returns the identity of the store in which the type's hosts read durable messages. It stays
  /// known while they are away. Errors: invalid_argument; invalid_state before the first host.
  [[nodiscard]] expected<std::string> inbox_database();

private:
  [[nodiscard]] detail::batch_part take_rows(detail::store_lane lane,
                                             detail::batch_size room) override;
  void loaded(detail::store_lane lane, std::vector<expected<stored_state>> rows,
              detail::loaded_items items) override;
  [[nodiscard]] detail::effect_query take_effect_query(detail::store_lane lane) override;
  void queried(detail::store_lane lane, expected<detail::effect_rows> rows) override;
  void checked(detail::store_lane lane, const expected<std::vector<write_tag>>& tags) override;
  void written(detail::store_lane lane, const std::vector<write_result>& results) override;
  [[nodiscard]] std::shared_ptr<const wakeup_query> take_query() override;
  void polled(const expected<std::vector<wakeup>>& rows) override;
  [[nodiscard]] std::string claimant() const override;
  void probed(const expected<cluster_claims>& claims) override;

  /// Passes the results for this many rows to the core.
  template <class Input>
  void finish(std::size_t rows, const Input& input);

  shard_region& region_;
  store_adapter adapter_;
  std::shared_ptr<store_executor> executor_;
  detail::store_client_id id_ = 0;
  std::optional<detail::json_projection> json_;

  mutable std::mutex mutex_;
  std::shared_ptr<const wakeup_query> query_;
  std::string failure_;
  expected<std::string> inbox_database_;
  time_point inbox_database_until_ = time_point::min();
  detail::wakeup_claim claim_;
  detail::namesake_claim namesakes_;
  std::uint64_t roster_hash_ = 0;
  bool has_hosts_ = false;
};

} // namespace caf_gossip
