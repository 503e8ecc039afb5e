/// One call of a transaction at its coordinator: decodes it, and runs its function on records.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include <caf/message.hpp>

#include "actors/entities/messages/call_messages.hpp"
#include "actors/entities/node/open_request.hpp"
#include "actors/entities/spans/entity_span.hpp"
#include "caf_gossip/detail/transaction_support.hpp"
#include "caf_gossip/entities/transactions/transaction_batch.hpp"

namespace caf_gossip {

class shard_region;

struct hosted_transaction {
  std::string name;
  detail::transaction_definition definition;
  /// One for each of the definition's types.
  std::vector<std::shared_ptr<shard_region>> regions;

  /// Rises when a release changes the format of a state or a message.
  [[nodiscard]] std::uint8_t generation() const;
};

class transaction_request final : public detail::transaction_call {
public:
  transaction_request(std::shared_ptr<const hosted_transaction> transaction,
                      std::shared_ptr<open_request> caller)
      : transaction_(std::move(transaction)), caller_(std::move(caller)) {}

  /// Before all other calls, if the request is traced.
  void start_span(const trace_context& parent);
  /// Sets the key and the participants. Errors: invalid_argument.
  [[nodiscard]] expected<void> decode(const keyed_request& request, bool is_durable);
  /// After `decode`. Returns false if it has refused the durable request.
  [[nodiscard]] bool accept_origin(const call_origin& origin, detail::execution_unit* ctx);
  [[nodiscard]] expected<detail::transaction_output>
  run(std::span<const std::optional<entity_record>> records) override;

  void respond(expected<std::string> response, detail::execution_unit* ctx);
  /// Also counts the failure for the first participant's type.
  void reject(const error& failure, bool is_in_doubt, detail::execution_unit* ctx);

private:
  [[nodiscard]] caf::actor_system& system() const;
  void finish_span(const error* failure) const;
  /// The monitor sees the call as a turn of the first participant. Errors: entity_failed.
  [[nodiscard]] expected<caf::message> call_function(std::vector<detail::participant_copy*>& bound,
                                                     std::size_t state_bytes);

  const std::shared_ptr<const hosted_transaction> transaction_;
  const std::shared_ptr<open_request> caller_;
  caf::message arguments_;
  /// Until the first run, which counts as the request.
  std::optional<time_point> arrival_;
  /// The error that the last run has returned.
  std::optional<std::string> refusal_;
  entity_span span_;
  /// When the last run has ended.
  time_point run_end_ = never;
  /// Of each participant.
  std::vector<shard_region*> regions_;
  /// The participant for each id of the call.
  std::vector<std::size_t> positions_;
};

} // namespace caf_gossip
