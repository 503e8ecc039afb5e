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
#include "caf_gossip/tables/replica_context.hpp"

namespace caf_gossip::data {

enum class wait_goal : std::uint8_t {
  loaded,
  /// A number of members, which may include this node, have stored its writes.
  stored,
  /// Another replica has stored this node's writes, or there is no other replica.
  handed_over,
};

/// Each waiter completes exactly once. Replicas acknowledge only on request.
class waiters {
public:
  waiters(replica_context& context, const journal_queue& journal)
      : context_(context), journal_(journal) {}

  /// Errors: limit_reached.
  [[nodiscard]] expected<wait_id> add(wait_goal goal, std::size_t members,
                                      std::chrono::milliseconds timeout);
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
    time_point deadline;
  };
  struct open_request {
    dot through;
    std::uint64_t acknowledged = 0;
  };

  void send_acks();
  [[nodiscard]] std::uint64_t acked_by(const node_id& id) const;
  [[nodiscard]] std::optional<expected<void>>
  result_of(const waiter& call, const std::vector<std::uint64_t>& sorted_acks) const;

  replica_context& context_;
  const journal_queue& journal_;
  std::vector<waiter> waiters_;
  wait_id last_id_ = 0;
  bool has_new_waiter_ = false;
  /// For each peer, the own write up to which it has stored.
  std::map<node_id, dot> acks_;
  std::map<node_id, open_request> requests_;
};

} // namespace caf_gossip::data
