/// Runs the transactions of one store in rounds. Rules: docs/protocol/exactly-once.md.
///
///     idle -> borrowing -> loading -> committing -> idle
///
/// It keeps nothing durable, and several coordinators are safe. Invariants:
/// * A transaction succeeds only through its receipt: just committed, or found in the store.
/// * A round waits at most `patience` for its loans. A transaction with a *late* participant then
///   waits outside the rounds, and holds only late participants, each for at most `hold_max`.
/// * A round releases its loans, so that ordinary requests get their turn. Only the oldest
///   transaction that waits for late participants keeps them, because it could starve otherwise.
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
#include "caf_gossip/entities/calls/transaction_batch.hpp"
#include "caf_gossip/entities/entity_notice.hpp"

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
  /// Unless empty, read these sorted rows and then the receipts, and call `loaded`.
  std::vector<row_id> rows;
  std::vector<receipt_key> receipts;
  /// Unless empty, call `committed`.
  std::vector<commit_group> groups;
  /// By the type of the sender, for `entity_core::note_sent`.
  std::map<std::string, std::vector<row_id>> receivers;
  std::vector<transaction_response> responses;
};

struct transaction_rows {
  std::vector<stored_state> rows;
  std::vector<std::optional<stored_receipt>> receipts;
};

class transaction_coordinator {
public:
  static constexpr std::size_t waiting_max = 100'000;
  static constexpr std::size_t participants_max = 1024;
  /// A round takes no further transaction beyond this many participants.
  static constexpr std::size_t round_rows_max = 2048;
  /// The rounds shrink while they load more.
  static constexpr std::size_t round_bytes_max = std::size_t{16} << 20U;
  static constexpr std::chrono::milliseconds patience{20};
  static constexpr std::chrono::milliseconds hold_max{500};
  static constexpr std::chrono::milliseconds renewal_interval{100};
  /// A transaction that has waited this long fails, and its caller may retry.
  static constexpr std::chrono::seconds wait_max{5};

  /// No other coordinator has the same `seed`.
  transaction_coordinator(std::size_t shards, std::uint64_t seed)
      : shards_(shards), random_(seed), last_loan_(random_.bits()) {}

  void submit(std::unique_ptr<transaction_call> call, time_point now);
  void granted(const std::string& type, const std::vector<loan_ref>& loans, time_point now);
  /// Runs the functions.
  void loaded(expected<transaction_rows> rows);
  /// With one result for each group.
  void committed(const std::vector<write_result>& results);

  [[nodiscard]] coordinator_actions proceed(time_point now);
  [[nodiscard]] time_point next_deadline() const;

private:
  enum class phase : std::uint8_t { idle, borrowing, loading, committing };

  struct transaction {
    std::unique_ptr<transaction_call> call;
    time_point deadline{};
    /// It is halved after a failure, so that a bad transaction ends up alone.
    std::size_t round_size_max = round_rows_max;
    bool is_in_doubt = false;
    std::string response{};
    std::size_t group = 0;
  };
  using transaction_list = std::list<transaction>;

  struct loan {
    std::uint64_t number = 0;
    time_point requested_at{};
    time_point granted_at = never;
    bool is_late = false;
    /// By the present round.
    bool is_used = false;
  };

  /// Returns a participant that was requested by `limit` and is not lent; otherwise nullptr.
  [[nodiscard]] const row_id* missing_loan(const transaction_call& call, time_point limit) const;
  void begin_round(time_point now);
  void begin_load();
  void end_round();
  void keep_late_loans();
  void requeue(transaction_list& list);
  template <class Predicate>
  void release_if(const Predicate& is_released);
  void renew_and_expire(time_point now);
  /// Returns the next transaction of the list.
  transaction_list::iterator respond(transaction_list& list, transaction_list::iterator target,
                                     expected<std::string> response, bool is_final);

  const std::size_t shards_;
  random_source random_;
  std::uint64_t last_loan_;
  phase phase_ = phase::idle;
  /// Both are ordered by deadline.
  transaction_list waiting_;
  transaction_list round_;
  /// The first participants and the keys of both lists.
  std::set<std::pair<row_id, std::string>> keys_;
  std::map<row_id, loan> loans_;
  /// Of the present round.
  std::size_t missing_ = 0;
  time_point borrowing_until_{};
  std::vector<row_id> loading_;
  /// By group: the type of each sender, and the receiver.
  std::vector<std::vector<std::pair<std::string, row_id>>> sent_;
  std::size_t rows_max_ = round_rows_max;
  time_point next_renewal_{};
  coordinator_actions actions_;
};

} // namespace caf_gossip::detail
