#include "actors/entities/transactions/transaction_table.hpp"

#include <utility>

#include "actors/entities/node/entity_services.hpp"
#include "actors/entities/region/shard_region.hpp"
#include "actors/entities/transactions/coordinator_actor.hpp"
#include "actors/remoting/directory/actor_directory.hpp"
#include "actors/remoting/directory/published_actor.hpp"
#include "caf_gossip/base/text/printable.hpp"

namespace caf_gossip {

expected<void>
transaction_table::add(caf::actor_system& sys,
                       const std::shared_ptr<const hosted_transaction>& transaction) {
  auto& region = *transaction->regions.front();
  auto& module = region.services();
  const auto& name = transaction->name;
  std::unique_lock guard{mutex_};
  if (is_cleared_)
    return fail(errc::already_stopped, "this node is terminating");
  if (transactions_.contains(name))
    return fail(errc::already_started, "this node already has the transaction " + in_quotes(name));
  auto& [coordinator, number] = databases_[region.store().identity()];
  if (!coordinator) {
    number = databases_.size();
    coordinator = sys.spawn<coordinator_actor, caf::hidden>();
    module.add(coordinator);
  }
  for (const auto& participant : transaction->regions)
    service_actor::post<coordinator_actor>(
        coordinator, [participant, executor = executor_of_(*participant)](auto& actor) {
          actor.add_type(participant, executor);
        });
  transactions_[name] = transaction;
  const auto entry = coordinator_actor::make_entry(coordinator, transaction);
  transaction_marks marks{.database_number = number};
  guard.unlock();
  marks.generation = transaction->generation();
  auto published = module.directory()->publish(transaction_name(name), entry,
                                               transaction->definition.interface, marks);
  guard.lock();
  if (!published)
    transactions_.erase(name);
  return published;
}

std::string transaction_table::database_of(const std::string& transaction) {
  const std::lock_guard guard{mutex_};
  const auto found = transactions_.find(transaction);
  return found == transactions_.end() ? "" : found->second->regions.front()->store().identity();
}

std::optional<error> transaction_table::refusal_of(const std::string& transaction) {
  const std::lock_guard guard{mutex_};
  if (const auto found = transactions_.find(transaction); found != transactions_.end())
    for (const auto& region : found->second->regions)
      if (auto status = region->verdict().get(); status.refusal)
        return std::move(status.refusal);
  return std::nullopt;
}

void transaction_table::granted(const std::string& type,
                                const std::vector<detail::loan_ref>& loans) {
  if (loans.empty())
    return;
  std::unique_lock guard{mutex_};
  const auto databases = databases_;
  guard.unlock();
  for (const auto& [identity, known] : databases)
    service_actor::post<coordinator_actor>(known.coordinator,
                                           [=](auto& actor) { actor.granted(type, loans); });
}

void transaction_table::clear() {
  std::unique_lock guard{mutex_};
  is_cleared_ = true;
  const auto databases = std::exchange(databases_, {});
  const auto transactions = std::exchange(transactions_, {});
  guard.unlock();
  for (const auto& [identity, known] : databases)
    compat::send_exit(known.coordinator);
}

} // namespace caf_gossip
