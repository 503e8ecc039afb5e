/// The requests to actors of other nodes that were not answered yet, so that each can be failed
/// when its answer cannot come any more. CAF itself lets them wait for their timeout.
///
/// A request leaves with a number of this table instead of its own. So an answer finds its asker
/// from whichever node it comes, and nobody can make one up.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <mutex>
#include <optional>
#include <vector>

#include <caf/actor_control_block.hpp>
#include <caf/mailbox_element.hpp>
#include <caf/message_id.hpp>

#include "caf_gossip/base/time.hpp"
#include "caf_gossip/net/secret_numbers.hpp"

namespace caf_gossip {

class member_link;

/// Thread-safe.
class open_requests {
public:
  static constexpr std::size_t size_max = std::size_t{1} << 20U;

  struct request {
    /// Often nothing else keeps an actor alive that waits for its answer.
    caf::strong_actor_ptr asker;
    caf::message_id id;
    caf::mailbox_element::forwarding_stack stages;
    std::shared_ptr<member_link> over;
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
  std::vector<request> take_all(const member_link* over,
                                std::optional<std::uint64_t> target = std::nullopt,
                                const caf::actor_control_block* asker = nullptr);
  /// Ends the requests of actors that do not wait for their answers any more.
  std::vector<request> take_of_ended(const member_link* over);
  /// Ends those that have waited for a minute: CAF does not tell when a request has timed out. That
  /// looks at all places, so it does nothing for a second afterwards.
  std::vector<request> take_stale(time_point now);

private:
  struct place {
    std::uint64_t number = 0;
    request what;
  };

  template <class Predicate>
  std::vector<request> take_if(const Predicate& is_meant);

  std::mutex mutex_;
  net::secret_numbers numbers_;
  std::vector<place> places_;
  std::vector<std::uint32_t> free_;
  time_point next_sweep_{};
};

} // namespace caf_gossip
