/// The shell of a `transaction_coordinator`. It runs the functions, and is a client of the store's
/// executor.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "actors/entities/node/service_actor.hpp"
#include "actors/entities/transactions/transaction_request.hpp"
#include "actors/stores/store_executor.hpp"
#include "caf_gossip/entities/transactions/transaction_coordinator.hpp"

namespace caf_gossip {

class actor_directory;

class coordinator_actor final : public service_actor {
public:
  explicit coordinator_actor(caf::actor_config& cfg);

  /// Returns the actor that takes the `keyed_request`s of one transaction.
  [[nodiscard]] static caf::strong_actor_ptr
  make_entry(const caf::actor& coordinator, std::weak_ptr<const hosted_transaction> transaction);

  /// Precedes the calls with participants of this type.
  void add_type(const std::shared_ptr<shard_region>& region,
                const std::shared_ptr<store_executor>& executor);
  void granted(const std::string& type, const std::vector<detail::loan_ref>& loans) {
    core_->granted(type, loans, clock().now());
  }

  void on_exit() override;
  [[nodiscard]] const char* name() const override { return "caf_gossip.transaction_coordinator"; }

private:
  class reply_port;
  struct call_layout;

  struct hosted_type {
    std::shared_ptr<shard_region> region;
    std::shared_ptr<store_executor> executor;
    detail::store_client_id client = 0;
    time_point next_warning{};
  };

  time_point proceed(time_point now) override;
  void submit(const std::shared_ptr<const hosted_transaction>& transaction,
              std::shared_ptr<open_request> caller, const caf::message& request,
              call_layout layout);
  /// A request uses the store and the monitor of its first entity.
  void call_store(detail::coordinator_actions& actions);
  void warn_uninitialized(const row_id& entity, detail::factory_status status, time_point now);
  void complete(detail::transaction_response& outcome);

  /// Null after `on_exit`.
  std::unique_ptr<detail::transaction_coordinator> core_;
  std::map<std::string, hosted_type> types_;
};

} // namespace caf_gossip
