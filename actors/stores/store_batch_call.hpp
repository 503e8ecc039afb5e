/// One call of a store for the entity types that a ticket names.
#pragma once

#include <chrono>
#include <cstddef>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "actors/stores/store_client.hpp"
#include "caf_gossip/batching_store.hpp"
#include "caf_gossip/entities/storage/store_scheduler.hpp"
#include "caf_gossip/entity_store.hpp"

namespace caf_gossip {

class store_batch_call {
public:
  /// How long a cluster keeps the reminders of a type after its last claim.
  static constexpr std::chrono::seconds claim_term{30};

  /// Gets the number of rows that have failed, before the types get the results.
  using outcome_handler = std::function<void(std::size_t failures)>;

  /// `clients` are those of the ticket, or all for a probe; a type that is gone is null. Several
  /// need a `batching_store`. The references must outlive this object.
  store_batch_call(entity_store& store, detail::store_ticket& ticket,
                   std::vector<std::shared_ptr<store_client>> clients, outcome_handler on_outcome);

  /// Both block. `run` is for rows, polls and queries.
  void run();
  void probe(const std::string& cluster);

private:
  struct part {
    store_client* client = nullptr;
    detail::batch_part rows;
  };

  void load();
  void check();
  void write();
  /// Both return the results of all parts.
  [[nodiscard]] std::vector<write_result> write_plain();
  [[nodiscard]] std::vector<write_result> commit_groups();
  void poll();
  void query();
  /// Adds the claims among namesakes to the claims of all parts.
  [[nodiscard]] expected<std::vector<cluster_claims>>
  claim_by_member(const std::string& cluster, const std::vector<detail::type_claim>& by_name);
  [[nodiscard]] expected<std::vector<stored_state>> load_all(bool with_states);
  [[nodiscard]] std::vector<store_monitor*> monitors() const;
  template <class Row>
  [[nodiscard]] std::vector<detail::typed_rows<Row>>
  typed(std::vector<Row> detail::batch_part::*rows) const;
  /// Calls `deliver(client, results)` with each part's share of `results`.
  template <class Result, class Deliver>
  void distribute(std::vector<Result> results, const Deliver& deliver) const;

  entity_store& store_;
  /// The same store, or nullptr.
  detail::batching_store* const batching_;
  detail::store_ticket& ticket_;
  const std::vector<std::shared_ptr<store_client>> clients_;
  const outcome_handler on_outcome_;
  std::vector<part> parts_;
};

} // namespace caf_gossip
