/// Lends entities to transactions (`entity_loan`), and gathers the notices for each member.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <unordered_map>
#include <vector>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/entities/activation/activation_table.hpp"
#include "caf_gossip/entities/activation/wakeup_driver.hpp"
#include "caf_gossip/entities/entity_action.hpp"
#include "caf_gossip/entities/entity_config.hpp"
#include "caf_gossip/entities/entity_notice.hpp"
#include "caf_gossip/entities/inbox/inbox_table.hpp"
#include "caf_gossip/entities/placement/shard_placement.hpp"
#include "caf_gossip/entities/storage/storage_queue.hpp"
#include "caf_gossip/entities/transactions/entity_loan.hpp"

namespace caf_gossip::detail {

class loan_table {
public:
  /// All references must outlive this object.
  loan_table(const entity_config& config, shard_placement& placement, storage_queue& storage,
             entity_actions& actions, activation_table& table, wakeup_driver& wakeups,
             const inbox_table& inboxes)
      : config_(config),
        placement_(placement),
        storage_(storage),
        actions_(actions),
        table_(table),
        wakeups_(wakeups),
        inboxes_(inboxes) {}

  void notify_owners(entity_notice notice);
  void receive(const member_ref& from, const entity_notice& notice, time_point now);
  [[nodiscard]] bool suspended(const std::string& key, time_point now);
  void resume_after_loan(const std::string& key, std::optional<std::string> record, time_point now);
  /// The activation has terminated, so no grant has to wait for its suspension.
  void deactivating(activation& target);
  /// The activation has no first turn. `status` is `declined` or `failed`; the first call counts.
  void failed_to_start(const std::string& key, factory_status status, const std::string& problem);
  /// A deletion or a failed write has undone the factory's changes.
  void forget_factory(const std::string& key);
  void advance_loans(time_point now);
  void advance_loan(const std::string& key, time_point now);
  void release(shard_id shard);
  /// After each input: sends the notices.
  void dispatch(time_point now);

  [[nodiscard]] time_point next_deadline() const;

private:
  using phase = activation_phase;

  /// A draining shard lends while it waits for an activation, which may wait for a transaction.
  [[nodiscard]] bool lends_while_draining(shard_id shard) const;
  /// Passes the loans of claimed shards on to their previous owners.
  void relay_loans(const member_ref& borrower, const entity_notice& notice);
  void borrow(const member_ref& borrower, const loan_ref& wanted, time_point now);
  void release_loan(const loan_ref& released, time_point now);
  /// Retries the loan after the store's next result, and when it no longer yields to other work.
  void block(const std::string& key, duration waited, time_point now);
  void try_grant(const std::string& key, entity_loan& loan, activation* target, time_point now);
  void activate(const std::string& key, entity_loan& loan, time_point now);
  void request_suspension(activation& target, const entity_loan& loan, time_point now);

  const entity_config& config_;
  shard_placement& placement_;
  storage_queue& storage_;
  entity_actions& actions_;
  activation_table& table_;
  wakeup_driver& wakeups_;
  const inbox_table& inboxes_;
  std::unordered_map<std::string, entity_loan> loans_;
  /// Their grants wait for the store, or for other work of the entity.
  std::set<std::string> blocked_loans_;
  /// While there are any, the grants wait until `grants_due_`.
  std::size_t fresh_suspensions_ = 0;
  time_point grants_due_{};
  std::map<member_ref, std::vector<loan_ref>> grants_;
  /// No loan expires, and no blocked loan stops yielding, before these times.
  time_point next_expiry_ = never;
  time_point next_blocked_ = never;
  std::map<member_ref, entity_notice> notices_;
};

} // namespace caf_gossip::detail
