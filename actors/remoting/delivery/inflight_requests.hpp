/// The requests to actors of other nodes that were not answered yet, so that each can be failed
/// when its answer cannot come any more. CAF itself lets them wait for their timeout.
///
/// A request leaves with a number of this table instead of its own. So an answer finds its asker
/// from whichever node it comes, and nobody can make one up.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <mutex>
#include <optional>
#include <unordered_map>
#include <utility>
#include <vector>

#include <caf/actor_control_block.hpp>
#include <caf/mailbox_element.hpp>
#include <caf/message_id.hpp>

#include "caf_gossip/base/time.hpp"
#include "caf_gossip/net/secret_numbers.hpp"
#include "seam/mailbox.hpp"

namespace caf_gossip {

class peer_connection;

/// Thread-safe. Its mutex is a leaf.
///
/// Invariant: each occupied place is in the list of its target, so the exit of an actor costs time
/// in proportion to the requests to that actor.
class inflight_requests {
public:
  static constexpr std::size_t size_max = std::size_t{1} << 20U;
  /// Returned requests that are remembered. A further copy of an older one gets no response.
  static constexpr std::size_t returned_max = 4096;

  struct request {
    /// Often nothing else keeps an actor alive that waits for its answer.
    caf::strong_actor_ptr asker;
    caf::message_id id;
    compat::stage_list stages;
    std::shared_ptr<peer_connection> over;
    std::uint64_t target = 0;
    /// Whatever becomes of it there (passed_message.hpp).
    bool may_be_seen = false;
    /// A node that leaves waits for it. Two farewells would wait for each other.
    bool holds_up = true;
    time_point sent_at{};
  };

  /// Returns the number of a request; nothing if there is no place.
  std::optional<caf::message_id> add(request what);
  /// Ends a request. Nothing if there is none with this number.
  std::optional<request> take(caf::message_id number);
  /// Ends the requests over a link, or those to one actor there, or only those of one asker.
  std::vector<request> take_all(const peer_connection* over,
                                std::optional<std::uint64_t> target = std::nullopt,
                                const caf::actor_control_block* asker = nullptr);
  /// Ends the requests of actors that do not wait for their answers any more.
  std::vector<request> take_of_ended(const peer_connection* over);
  /// Ends those that have waited for a minute: CAF does not tell when a request has timed out. That
  /// looks at all places, so it does nothing for a second afterwards.
  std::vector<request> take_stale(time_point now);

  /// A request has come back to an actor of this node. After a broadcast further copies and
  /// responses follow, and the first response counts.
  void add_returned(caf::message_id number, const request& returned);
  /// The result has no peer, because it does not count as in flight.
  [[nodiscard]] std::optional<request> find_returned(caf::message_id number);

private:
  static constexpr std::uint32_t no_place = UINT32_MAX;

  struct place {
    std::uint64_t number = 0;
    request what;
    /// Among the requests to the same target.
    std::uint32_t previous = no_place;
    std::uint32_t next = no_place;
  };

  using target_key = std::pair<const peer_connection*, std::uint64_t>;
  struct target_hash {
    std::size_t operator()(const target_key& key) const noexcept;
  };

  /// The caller holds the lock.
  request vacate(std::uint32_t index);
  template <class Predicate>
  std::vector<request> take_if(const Predicate& is_meant);

  std::mutex mutex_;
  net::secret_numbers numbers_;
  std::vector<place> places_;
  std::vector<std::uint32_t> free_;
  std::unordered_map<target_key, std::uint32_t, target_hash> newest_by_target_;
  std::unordered_map<std::uint64_t, std::pair<caf::weak_actor_ptr, caf::message_id>> returned_;
  /// The oldest first.
  std::deque<std::uint64_t> returned_order_;
  time_point next_sweep_{};
};

} // namespace caf_gossip
