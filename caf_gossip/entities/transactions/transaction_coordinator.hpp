/// Runs the transactions of one store. Rules: docs/internals/protocol/exactly-once.md.
///
///     waiting -> round (borrowing -> loading) -> open batch -> commit
///
/// While one batch commits, rounds fill the next. They take a row that is being written from
/// memory.
///
/// It keeps nothing durable, and several coordinators are safe. Invariants:
/// * A transaction succeeds only through its receipt: just committed, or found in the store.
/// * No batch is sent that builds on a failed group.
/// * A round waits at most `patience` for its loans. A transaction with a *late* participant then
///   waits outside the rounds, and holds only late participants, each for twice the delay of its
///   grant. A participant that no transaction names is held for at most `hold_max`.
/// * If its late participants have all come and others are late now, they are busy and not stuck.
///   The transaction then *reserves* all its participants, for twice as long as it has waited.
/// * A loan that is not reserved ends with its last transaction, and takes no new one after
///   `loan_commits_max` commits, so that ordinary requests get their turn.
/// * A function gets a participant without a state only after its factory, or with a report.
///
/// Not thread-safe. Call `proceed` after the inputs, and at `next_deadline`.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <list>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/base/random.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/entities/entity_notice.hpp"
#include "caf_gossip/entities/store_port.hpp"
#include "caf_gossip/entities/transactions/commit_pace.hpp"
#include "caf_gossip/entities/transactions/transaction_batch.hpp"

namespace caf_gossip::detail {

struct transaction_response {
  std::unique_ptr<transaction_call> call;
  expected<std::string> response;
  /// No retry can change it.
  bool is_final = false;
  /// A commit of this call may have landed, or may still land.
  bool is_in_doubt = false;
  /// The participant that was not lent in time.
  std::optional<row_id> late{};
};

struct coordinator_actions {
  /// By entity type, for `entity_core::notify_owners`.
  std::map<std::string, entity_notice> notices;
  /// For the store's scheduler, in the lanes of these names. Call `on_reply`.
  std::optional<round_request> round;
  std::optional<write_request> commit;
  /// By the type of the sender, for `entity_core::note_sent`.
  std::map<std::string, std::vector<row_id>> receivers;
  std::vector<transaction_response> responses;
  /// New participants that start from the default state, because their factory cannot run.
  std::vector<std::pair<row_id, factory_status>> uninitialized;
};

class transaction_coordinator {
public:
  static constexpr std::size_t waiting_max = 100'000;
  static constexpr std::size_t participants_max = 1024;
  /// A batch takes no further transaction beyond this many participants.
  static constexpr std::size_t batch_rows_max = 2048;
  /// The batches shrink while they load more.
  static constexpr std::size_t batch_bytes_max = std::size_t{16} << 20U;
  static constexpr unsigned loan_commits_max = 4;
  static constexpr std::chrono::milliseconds patience{20};
  static constexpr std::chrono::milliseconds hold_max{500};
  static constexpr std::chrono::milliseconds renewal_interval{100};
  /// After this many new participants of a type in a row, the next ones are presumed new. That
  /// saves a loan and a load for each, and a wrong guess costs an activation.
  static constexpr std::size_t new_streak_min = 128;
  /// A transaction that has waited this long fails, and its caller may retry. Its first
  /// reservation restarts this time.
  static constexpr std::chrono::seconds wait_max{5};

  /// No other coordinator has the same `seed`.
  transaction_coordinator(std::size_t shards, std::uint64_t seed)
      : shards_(shards), random_(seed), last_loan_(random_.bits()) {}

  /// Errors: invalid_argument, for too few or too many participants.
  [[nodiscard]] static expected<void> check_size(const transaction_call& call);
  void submit(std::unique_ptr<transaction_call> call, time_point now);
  void granted(const std::string& type, const std::vector<loan_ref>& loans, time_point now);
  /// A `round_reply` runs the functions.
  void on_reply(store_reply reply, time_point now);

  [[nodiscard]] coordinator_actions proceed(time_point now);
  [[nodiscard]] time_point next_deadline() const;

private:
  enum class round_phase : std::uint8_t { idle, borrowing, loading };

  struct loan {
    std::uint64_t number = 0;
    time_point requested_at{};
    time_point granted_at = never;
    bool is_late = false;
    /// It is in `finished_`.
    bool is_finished = false;
    /// The transactions that have this participant, and are not waiting.
    std::size_t users = 0;
    unsigned commits = 0;
    /// As it was loaded, or as the last commit has written it.
    std::optional<stored_state> row{};
    /// The waiting transactions that have reserved it.
    std::size_t reservations = 0;
    bool wants_factory = false;
    /// It asks for the factory before its row is known.
    bool is_presumed_new = false;
    /// Of the grant.
    factory_status factory = factory_status::unknown;
    std::string problem{};
  };
  using loan_map = std::map<row_id, loan>;

  struct type_history {
    /// Whether a first turn has stored a state; unset until the factory has run for a loan.
    std::optional<bool> initializes;
    /// How many participants in a row have needed their factory, and got no state from it.
    std::size_t new_streak = 0;
  };

  struct transaction {
    std::unique_ptr<transaction_call> call;
    time_point deadline{};
    /// It is halved after a failure, so that a bad transaction ends up alone.
    std::size_t batch_size_max = batch_rows_max;
    bool is_in_doubt = false;
    /// It has waited for a loan or after a failure, so its age says nothing about the load.
    bool is_postponed = false;
    /// Empty while it waits.
    std::vector<loan_map::iterator> loans{};
    std::string response{};
    std::size_t group = 0;
    /// It waits for the loans that were requested by this time.
    time_point blocked_since = never;
    /// Empty, or all its loans while it waits. They end at `blocked_since + reservation_time`.
    std::vector<loan_map::iterator> reserved{};
    duration reservation_time{};

    [[nodiscard]] bool has_rows() const;
  };
  using transaction_list = std::list<transaction>;

  /// Returns a participant that was requested by `limit` and is not lent; otherwise nullptr.
  [[nodiscard]] const row_id* missing_loan(const transaction_call& call, time_point limit) const;
  [[nodiscard]] bool has_exhausted_loan(const transaction_call& call) const;
  /// Returns the number of new loans.
  std::size_t use_loans(transaction& entry, time_point now);
  void leave_loans(transaction& entry);
  /// The row of a call queue is granted at once.
  void borrow(const row_id& entity, loan& held);
  /// The transaction has a missing loan. Moves it to the end of `list` if that gives it more time.
  void note_blocked(transaction_list& list, transaction_list::iterator target, time_point now);
  static void end_reservation(transaction& entry);
  /// Borrows the new participants of the round again, now after their factories.
  void request_factories(const std::vector<loan_map::iterator>& loans, time_point now);
  /// Errors: a new participant cannot start.
  [[nodiscard]] expected<void> check_new_participants(const transaction& entry);
  void release_finished();
  loan_map::iterator release(loan_map::iterator held);
  void expire_waiting(time_point now);
  void renew_and_expire(time_point now);

  void begin_round(time_point now);
  void postpone_late(time_point now);
  void begin_load(time_point now);
  void loaded(expected<transaction_rows> rows, time_point now);
  void run_round(std::vector<std::optional<stored_receipt>> receipts, time_point now);
  /// Returns the next transaction of the round.
  transaction_list::iterator run(transaction_list::iterator target);
  void begin_commit(time_point now);
  void committed(const std::vector<write_result>& results, time_point now);
  /// Forgets the rows of failed groups, and the open batch if it builds on them.
  void discard_failed_rows(const std::vector<write_result>& results);
  void requeue(transaction_list& list);
  /// Returns the next transaction of the list.
  transaction_list::iterator respond(transaction_list& list, transaction_list::iterator target,
                                     expected<std::string> response, bool is_final);

  const std::size_t shards_;
  random_source random_;
  std::uint64_t last_loan_;
  /// Ordered by deadline.
  transaction_list waiting_;
  transaction_list round_;
  transaction_list batched_;
  transaction_list committing_;
  /// The first participants and the keys of all lists.
  std::set<std::pair<row_id, std::string>> keys_;
  loan_map loans_;
  /// The loans that have just lost their last user.
  std::vector<loan_map::iterator> finished_;
  /// Of the present round.
  round_phase phase_ = round_phase::idle;
  std::size_t missing_ = 0;
  time_point borrowing_until_{};
  std::vector<loan_map::iterator> loading_;
  transaction_batch batch_;
  std::map<std::string, type_history> histories_;
  commit_pace pace_;
  /// The moving average of the time from a request to its grant.
  duration grant_delay_{};
  /// By group: the type of each sender, and the receiver.
  std::vector<std::vector<std::pair<std::string, row_id>>> sent_;
  std::size_t rows_max_ = batch_rows_max;
  time_point next_renewal_{};
  coordinator_actions actions_;
};

} // namespace caf_gossip::detail
