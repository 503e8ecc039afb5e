/// The calls that wait for the table to load or for writes to be stored, and the acknowledgements
/// that such calls need from other replicas.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "caf_gossip/tables/journal_queue.hpp"
#include "caf_gossip/tables/page_server.hpp"
#include "caf_gossip/tables/replica_context.hpp"

namespace caf_gossip::data {

enum class wait_goal : std::uint8_t {
  loaded,
  /// A number of members, which may include this node, have stored its writes.
  stored,
  /// The replicas that stay have the table, and need this node no longer.
  handed_over,
};

/// Each waiter completes exactly once. Replicas acknowledge only on request.
class waiters {
public:
  waiters(replica_context& context, const journal_queue& journal, const page_server& pages)
      : context_(context), journal_(journal), pages_(pages) {}

  /// The call also ends when this replica has served no page for `stall`. Errors: limit_reached.
  [[nodiscard]] expected<wait_id> add(wait_goal goal, std::size_t members,
                                      std::chrono::milliseconds timeout,
                                      std::chrono::milliseconds stall);
  /// Asks for the acknowledgements of new waiters, or with `repeats` for all that are missing.
  void request_acks(bool repeats);
  void on_request(const peer& sender, const store_request& request);
  void on_ack(const peer& sender, const store_ack& ack);
  void forget(const node_id& id);
  /// Sends the due acknowledgements, and completes waiters. Returns when to call it again.
  [[nodiscard]] time_point run();

  [[nodiscard]] std::size_t size() const { return waiters_.size(); }

private:
  struct waiter {
    wait_id id;
    wait_goal goal;
    std::size_t members;
    dot through;
    time_point begun;
    std::chrono::milliseconds timeout;
    std::chrono::milliseconds stall;
    std::uint64_t rows_dropped;
  };
  struct acknowledgement {
    dot through;
    /// The version of the table's entry that the peer knew.
    std::uint64_t version = 0;
  };
  struct open_request {
    dot through;
    std::uint64_t acknowledged = 0;
  };

  void send_acks();
  [[nodiscard]] std::uint64_t acked_by(const node_id& id) const;
  [[nodiscard]] time_point deadline_of(const waiter& call) const;
  [[nodiscard]] bool is_stored_here(dot through) const;
  [[nodiscard]] std::size_t count_acks(dot through) const;
  [[nodiscard]] bool is_confirmed(dot through) const;
  /// Each returns nothing while the call waits.
  [[nodiscard]] std::optional<expected<void>> result_of(const waiter& call) const;
  [[nodiscard]] std::optional<expected<void>> result_of_hand_over(const waiter& call,
                                                                  bool is_late) const;

  replica_context& context_;
  const journal_queue& journal_;
  const page_server& pages_;
  std::vector<waiter> waiters_;
  wait_id last_id_ = 0;
  bool has_new_waiter_ = false;
  /// For each peer, the own write up to which it has stored.
  std::map<node_id, acknowledgement> acks_;
  std::map<node_id, open_request> requests_;
};

} // namespace caf_gossip::data
