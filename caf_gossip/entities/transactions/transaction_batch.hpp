/// Runs transactions one after the other on copies of their rows, and forms the groups to commit.
///
/// Invariants:
/// * Transactions that share an entity share a group, so a hot row is written once.
/// * Every participant gets a new tag, also if it was only read. That prevents write skew.
#pragma once

#include <cstddef>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/base/random.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/entities/commit_group.hpp"
#include "caf_gossip/entities/keyed_call.hpp"
#include "caf_gossip/entities/turn/entity_turn.hpp"

namespace caf_gossip::detail {

struct participant_change {
  /// Nothing keeps the record.
  std::optional<typed_bytes> state{};
  std::vector<outbox_message> sent{};
};

struct transaction_output {
  std::string response;
  /// One for each participant, or none.
  std::vector<participant_change> changes{};
};

/// One call of a transaction. The shell derives from it.
class transaction_call {
public:
  virtual ~transaction_call() = default;

  /// Gets the record of each participant; nothing for a new entity. It may be called repeatedly.
  /// After an error nothing is stored.
  [[nodiscard]] virtual expected<transaction_output>
  run(std::span<const std::optional<entity_record>> records) = 0;

  /// For a durable request, once `participants` is complete. The transaction's group then consumes
  /// the request and inserts its response, so it commits once even after its receipt has expired.
  /// The queue becomes the last participant, but needs no loan, and `run` does not see it.
  void respond_in_group(row_id queue, inbox_message request) {
    participants.push_back(std::move(queue));
    queued = std::make_unique<inbox_message>(std::move(request));
  }
  [[nodiscard]] std::size_t entity_count() const { return participants.size() - (queued ? 1 : 0); }

  keyed_call key;
  /// Distinct, and not empty. The first one has the receipt.
  std::vector<row_id> participants;
  /// The least `request_age_max` of its entity types.
  std::optional<duration> age_max;
  std::unique_ptr<const inbox_message> queued;
};

class transaction_batch {
public:
  /// Does nothing if the batch has that row.
  void add_row(const row_id& entity, const stored_state& stored);
  /// Does nothing if a transaction has succeeded on that row.
  void remove_row(const row_id& entity);
  [[nodiscard]] std::size_t size() const { return rows_.size(); }

  /// Returns the response, which counts once the call's group is committed.
  [[nodiscard]] expected<std::string> run(transaction_call& call);
  /// After the last `run`.
  [[nodiscard]] std::vector<commit_group> take_groups(std::size_t shards, random_source& random);
  /// After `take_groups`, for a call that has run.
  [[nodiscard]] std::size_t group_of(const transaction_call& call);

private:
  struct row {
    entity_change change;
    /// In a union-find forest of the groups; null until a transaction has used the row.
    row* parent = nullptr;
    std::optional<std::size_t> group{};
  };

  [[nodiscard]] static row& root_of(row& member);

  std::map<row_id, row> rows_;
};

} // namespace caf_gossip::detail
