/// Checks that a response which was stored in time wins: its entity handles the response before any
/// deadline that was due later.
///
/// Each trip sets a deadline, whose handler only writes its due time into the journal.
#pragma once

#include <cstddef>
#include <cstdint>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "simulator/entities/actor/model_context.hpp"
#include "simulator/entities/effects/group_store.hpp"
#include "simulator/entities/sagas/saga_history.hpp"

namespace caf_gossip::test {

class deadline_check {
public:
  /// Both must outlive this object. The history has set its hooks in the store.
  deadline_check(saga_history& history, group_store& store);

  /// The handler of a deadline.
  void on_deadline(model_context& self, const saga_job& job, wake_time due);
  /// At the end. Returns how often a deadline had to wait for a response.
  std::uint64_t check();

private:
  struct stored_response {
    row_id receiver;
    row_id sender;
    /// A `saga_job::label`.
    std::string step;
    wake_time stored_at = 0;
    /// Of the commit that has consumed it.
    wake_time handled_at = no_wake;
  };

  void note_commit(const entity_change& change);
  [[nodiscard]] std::string journal_entry(const stored_response& response) const;

  saga_history& history_;
  group_store& store_;
  std::vector<stored_response> responses_;
  /// By the number of the job: the times of its deadline. Those of undone turns are in no journal.
  std::set<std::pair<std::size_t, wake_time>> deadlines_;
  /// Receivers with the senders whose messages have failed. Such a message delays no reminder.
  std::set<std::pair<row_id, row_id>> failing_;
};

} // namespace caf_gossip::test
