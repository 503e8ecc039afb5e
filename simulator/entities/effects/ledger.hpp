/// The history of simulated accounts, and its checks.
///
/// Each run of a handler or transaction is an *execution*, with one *step* for each account. A
/// state is the number of its last step, and a response is the number of its execution's first
/// step. So each commit names its executions, and the ledger replays them serially in the order of
/// commits.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "simulator/entities/effects/effect_scenario.hpp"
#include "simulator/entities/effects/group_store.hpp"
#include "simulator/simulator.hpp"

namespace caf_gossip::test {

enum class operation_kind : std::uint8_t {
  read,
  deposit,
  /// A deposit that responds after its turn.
  promise,
  /// Sends money to the other accounts, or declines without a change.
  pay,
  erase,
  reminder,
  transaction,
  /// The remaining kinds are durable messages.
  credit,
  /// Its receiver returns it.
  refused_credit,
  crashing_credit,
};

/// Why each attempt of a durable message fails for a while.
enum class message_fault : std::uint8_t {
  none,
  throws,
  /// The receiver's release has no handler for it.
  unknown,
  /// Its handler's request times out.
  no_response,
};

struct account_operation {
  operation_kind kind = operation_kind::read;
  /// The first is the receiver. A durable message has its sender as the second.
  std::vector<row_id> accounts{};
  /// Of its idempotency key; 0 without a key.
  wake_time expires_at = 0;
  /// Its handler throws this many times.
  unsigned failures = 0;
  /// For `pay`: the operation that it sends first, or 0.
  std::size_t first_message = 0;
  /// For a durable message: its handler makes a request, whose response or timeout takes this long.
  duration service_time{};
  message_fault fault = message_fault::none;
  time_point fault_ends{};
  /// A durable message starts with its sender's commit, and ends with its receiver's.
  time_point started{};
  std::optional<duration> latency{};
  /// The execution that has taken effect, or 0.
  std::size_t outcome = 0;
  /// A receiver has begun to handle this message.
  bool was_tried = false;
  bool has_duplicate = false;
  /// A caller was told that its key has no effect.
  bool is_aborted = false;
};

struct account_step {
  std::size_t operation = 0;
  std::size_t execution = 0;
  row_id account{};
  /// The states that it has read and left; 0 for no state.
  std::size_t before = 0;
  std::size_t after = 0;
  std::int64_t balance = 0;
  detail::item_map items{};
  /// Durable messages, each worth one unit.
  std::vector<std::size_t> sent{};
  bool is_committed = false;
  time_point replaced_at = never;
};

class ledger {
public:
  static constexpr std::size_t shards = inbox_model::shards;

  ledger(simulator& world, group_store& store);

  [[nodiscard]] static std::size_t number_in(std::string_view text) {
    return text.empty() ? 0 : std::stoul(std::string{text});
  }
  [[nodiscard]] static std::size_t state_in(std::string_view record) {
    return number_in(decode_record(record).value().state);
  }

  std::size_t add(account_operation operation);
  /// Adds a durable message that was committed before the hosts started, so no hint announces it.
  std::size_t preload(account_operation message);
  /// The message, which is not sent yet, must take effect within `bound` after its sender's commit.
  void expect_delivery(std::size_t message, duration bound, std::string situation);
  /// Adds a step that only reads. It starts an execution unless one is given.
  account_step& read(std::size_t operation, const row_id& account, std::size_t state,
                     std::size_t execution = 0);
  /// These change the last step.
  void write(std::int64_t amount);
  [[nodiscard]] outbox_message send(std::size_t message);

  void acknowledged(std::size_t operation, std::size_t execution);
  void aborted(std::size_t operation);
  /// Names a durable message or a reminder that has not taken effect; empty if there is none.
  /// Messages to the `excused` accounts do not count.
  [[nodiscard]] std::string unfinished(const std::set<row_id>& excused = {}) const;
  [[nodiscard]] bool has_parked() const { return !parked_.empty(); }
  /// Requires that nothing is `unfinished`.
  void check_total();
  void report(std::size_t operation, const std::string& problem);

  /// Both count from 1.
  std::deque<account_operation> operations{1};
  std::deque<account_step> steps{1};
  /// The message that must be parked; or 0.
  std::size_t poison = 0;
  /// The schedule has killed the host during their last attempt, just as poison would. No other
  /// harmless message may be parked.
  std::set<std::size_t> killed_in_isolation;
  /// Once a message is parked.
  bool may_overtake_poison = true;
  effect_totals totals;

private:
  void committed(const commit_group& group);
  [[nodiscard]] std::set<std::size_t> executions_in(const commit_group& group) const;
  void decide(std::size_t execution);
  void replay(account_step& step);
  void note_sent(std::size_t message);
  [[nodiscard]] outbox_message envelope_of(std::size_t message) const;

  simulator& world_;
  group_store& store_;
  /// The results of the serial replay.
  std::map<row_id, std::size_t> states_;
  /// By receiver and sender.
  std::map<std::vector<row_id>, std::deque<std::size_t>> in_transit_;
  /// The arguments of `expect_delivery`.
  std::map<std::size_t, std::pair<duration, std::string>> delivery_bounds_;
  std::int64_t total_ = 0;
  std::set<std::size_t> parked_;
};

} // namespace caf_gossip::test
