/// The shell of a `transaction_coordinator`. It runs the functions; its workers call the store.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "actors/entities/calls/service_actor.hpp"
#include "actors/entities/calls/transaction_request.hpp"
#include "caf_gossip/entities/calls/transaction_coordinator.hpp"

namespace caf_gossip {

class coordinator_actor final : public service_actor {
public:
  /// Both workers are from `spawn_storage_worker`.
  coordinator_actor(caf::actor_config& cfg, caf::actor reader, caf::actor writer);

  /// Returns the actor that takes the `keyed_request`s of one transaction.
  [[nodiscard]] static caf::strong_actor_ptr
  make_entry(const caf::actor& coordinator, std::weak_ptr<const hosted_transaction> transaction);

  void granted(const std::string& type, const std::vector<detail::loan_ref>& loans) {
    core_->granted(type, loans, clock().now());
  }

  void on_exit() override;
  [[nodiscard]] const char* name() const override { return "caf_gossip.transaction_coordinator"; }

private:
  time_point proceed(time_point now) override;
  void submit(const std::shared_ptr<const hosted_transaction>& transaction,
              std::shared_ptr<open_request> caller, const keyed_request& request);
  void load(std::vector<row_id> entities, std::vector<receipt_key> receipts);
  void commit(std::vector<commit_group> groups);
  void complete(detail::transaction_response& outcome);

  caf::actor reader_;
  caf::actor writer_;
  /// Null after `on_exit`.
  std::unique_ptr<detail::transaction_coordinator> core_;
  std::map<std::string, std::shared_ptr<shard_region>> regions_;
};

} // namespace caf_gossip
