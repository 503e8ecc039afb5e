/// Decides which call a host makes next to one store, for all its *clients*: the entity types that
/// use the store, and their transaction coordinator.
///
/// A type *offers* a lane when it has work in it. The shell takes a ticket, fills it with the rows
/// of the types that it names, makes one call, and returns the ticket. Rows are taken as late as
/// possible, so a batch includes all changes that came during the previous one (group commit).
///
/// The rows of a failed batch come back in a retry lane, whose batches halve with each failure. So
/// a bad row ends up alone, and its backoff delays no other row.
///
/// A poll or query that fails for several types is repeated for each type alone, before a type
/// learns of the failure. A type whose own call fails is *isolated* in that lane until a call
/// succeeds: it has its calls to itself, beside those that the other types share.
///
/// Invariants:
/// * At most `calls_max` tickets are out: for each lane one shared and one isolated, and in all one
///   retry of rows.
/// * Scans, bulk writes, background jobs and isolated calls leave one call to the other lanes. If
///   there is only one, slow scans get at most half of the time.
/// * The lane `job` never overlaps with `write` and `write_retry`, and neither starves the other.
/// * The types of a lane take turns.
/// * If the store has one writer, the lanes that write take turns, and the calls that may write
///   leave one call to pure reads. So no read is queued behind a write that waits for its lock.
///   Such a store has no server to overload, so its retries and periodic calls may overlap.
/// * In a large cluster, polls, scans and probes take turns too, and pause after a slow one.
///   Otherwise these *periodic* calls of all hosts would keep a slow database overloaded.
///
/// Not thread-safe.
#pragma once

#include <algorithm>
#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "caf_gossip/base/random.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/entities/storage/batch_limit.hpp"
#include "caf_gossip/entities/storage/outage_backoff.hpp"
#include "caf_gossip/entities/store_batch.hpp"
#include "caf_gossip/entities/store_port.hpp"

namespace caf_gossip::detail {

/// The clients of a store count from 0.
using store_client_id = std::uint32_t;

/// One client's part of a call.
struct store_exchange {
  store_client_id client = 0;
  store_request request;
  store_reply reply{};
};

struct store_ticket {
  store_lane lane = store_lane::load;
  std::vector<store_client_id> clients;
  batch_size limit;
  time_point started{};
  /// `note_replies` adds the bytes that a load has returned.
  batch_size size{};
  /// The clients that `fill` has asked. The others keep their turn.
  std::size_t served = 0;
  /// The requests that clients have submitted in advance.
  std::map<store_client_id, store_request> submitted{};
  std::vector<store_exchange> exchanges{};
  bool is_isolated = false;

  /// Calls `take(client, room)`, which returns a `batch_size`, until the batch is full.
  template <class Take>
  void fill(const Take& take) {
    while (served < clients.size() && !size.reaches(limit)) {
      const auto work = limit.work - size.work;
      const batch_size room{std::min(limit.rows - size.rows, work), limit.bytes - size.bytes, work};
      const batch_size taken = take(clients[served++], room);
      size = {size.rows + taken.rows, size.bytes + taken.bytes, size.work + taken.work};
    }
  }

  /// Fills `exchanges`. `take(client, room)` returns the request of a client that has only offered.
  template <class Take>
  void take_requests(const Take& take) {
    fill([&](store_client_id client, batch_size room) {
      const auto given = submitted.extract(client);
      store_request request = given ? std::move(given.mapped()) : take(client, room);
      const auto taken = size_of(request);
      if (taken.rows > 0)
        exchanges.push_back({client, std::move(request)});
      return taken;
    });
  }
};

class store_scheduler {
public:
  /// The least pause after a failed batch.
  static constexpr std::chrono::milliseconds retry_min{100};
  /// The polls of all types are due at the same time. The first waits this long for the others.
  static constexpr std::chrono::milliseconds poll_gathering{50};
  /// Between probes while calls fail.
  static constexpr std::chrono::seconds probe_retry{1};
  /// A cluster with so many members is large. Its hosts probe half as often, and gather longer.
  static constexpr std::size_t many_members = 40;
  static constexpr std::chrono::milliseconds long_gathering{250};
  /// The pause after a periodic call is a multiple of its duration beyond `slow_call`.
  static constexpr std::chrono::milliseconds slow_call{100};
  static constexpr int pause_factor = 4;
  static constexpr std::chrono::seconds pause_max{3};

  struct options {
    std::size_t calls_max = 1;
    /// Otherwise a failure says nothing about the other rows, and the types pace their own retries.
    bool is_conditional = true;
    /// Nothing: the store is only probed after a failure.
    std::optional<duration> probe_interval{};
    bool has_one_writer = false;
  };

  store_scheduler(options settings, std::uint64_t seed);

  /// Adds an entity type.
  [[nodiscard]] store_client_id add_client();
  /// Adds a client that uses only the lanes of transactions.
  [[nodiscard]] store_client_id add_coordinator() { return clients_++; }
  void set_member_count(std::size_t members) { is_large_ = members >= many_members; }
  /// Once until a ticket has served the client. In a lane with jobs, once for each job.
  void offer(store_client_id client, store_lane lane, time_point now);
  /// Like `offer`, for a request that is already complete.
  void submit(store_client_id client, store_lane lane, store_request request, time_point now);
  /// Returns the next call, if one may start. A probe names no clients.
  [[nodiscard]] std::optional<store_ticket> start(time_point now);
  /// Before the clients get the replies of `ticket.exchanges`, from which their next offers follow.
  /// Removes the exchanges that will be repeated.
  void note_replies(store_ticket& ticket, time_point now);
  /// The same for a ticket without exchanges. `failures` counts rows, as `size_of` does.
  void note_outcome(const store_ticket& ticket, std::size_t failures, time_point now);
  /// After the clients have got the replies.
  void finish(const store_ticket& ticket);
  /// When `start` returns a ticket, unless another call of this class comes first.
  [[nodiscard]] time_point next_deadline() const;

private:
  /// The shared calls of a lane, or its isolated calls.
  struct lane_state {
    store_lane lane = store_lane::load;
    bool is_isolated = false;
    std::deque<store_client_id> clients;
    std::map<store_client_id, store_request> submitted;
    time_point first_offer{};
    time_point last_start{};
    batch_limit limit;
    outage_backoff backoff;
    bool is_in_flight = false;

    [[nodiscard]] bool may_take_long() const {
      return is_isolated || lane == store_lane::scan || lane == store_lane::bulk
             || lane == store_lane::background_job;
    }
  };

  [[nodiscard]] lane_state& state_of(store_lane lane, bool is_isolated = false) {
    return lanes_[index_of(lane) + (is_isolated ? store_lane_count : 0)];
  }
  [[nodiscard]] lane_state& state_for(store_client_id client, store_lane lane) {
    return state_of(lane, isolated_[index_of(lane)].contains(client));
  }
  [[nodiscard]] const lane_state& state_of(store_lane lane) const { return lanes_[index_of(lane)]; }
  [[nodiscard]] time_point due(const lane_state& source) const;
  [[nodiscard]] time_point periodic_due(const lane_state& source) const;
  /// Is another lane due that competes for the same limit, and has waited longer?
  [[nodiscard]] bool must_yield(const lane_state& source, time_point now) const;
  [[nodiscard]] bool is_writing() const;
  [[nodiscard]] bool is_retrying() const;
  [[nodiscard]] bool waits_for_writer(store_lane lane) const;
  [[nodiscard]] bool rations_periodic_calls() const {
    return is_large_ && !options_.has_one_writer;
  }
  void isolate_failures(store_ticket& ticket, time_point now);
  void adapt(const store_ticket& ticket, std::size_t failures, time_point now);

  const options options_;
  std::array<lane_state, 2 * store_lane_count> lanes_;
  /// By lane.
  std::array<std::set<store_client_id>, store_lane_count> isolated_;
  store_client_id clients_ = 0;
  std::size_t types_ = 0;
  std::size_t calls_ = 0;
  std::size_t long_calls_ = 0;
  time_point scan_pause_end_{};
  /// The lane that was served last.
  std::size_t turn_ = 0;
  /// A waiting job keeps further writes from starting.
  bool is_turn_of_jobs_ = true;
  time_point next_probe_ = never;
  time_point last_probe_{};
  bool is_large_ = false;
  time_point periodic_pause_end_{};
  random_source random_;
};

} // namespace caf_gossip::detail
