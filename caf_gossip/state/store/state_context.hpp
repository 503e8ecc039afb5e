/// What the protocols of the key/value plane have in common: the store, and where their effects go.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "caf_gossip/base/envelope.hpp"
#include "caf_gossip/base/gossip/plane.hpp"
#include "caf_gossip/base/member_ref.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/state/event.hpp"
#include "caf_gossip/state/message.hpp"
#include "caf_gossip/state/metrics.hpp"
#include "caf_gossip/state/store/state_store.hpp"

namespace caf_gossip {

/// Work on all entries of a member proceeds in slices of some milliseconds, with this pause.
inline constexpr std::size_t entries_per_slice = 4096;
inline constexpr duration slice_pause = std::chrono::milliseconds{1};

/// A request to send. The shell reports the answer, or the failure, with its token.
struct state_outbound {
  member_ref target;
  /// Never 0, never repeated.
  std::uint64_t token = 0;
  envelope head;
  gossip_request what;
};

/// Changed entries to send in one datagram. It has no correlation id, so nobody answers it.
struct state_broadcast {
  member_ref target;
  envelope head;
  gossip_request what;
};

struct gossiper_outcome {
  /// Membership rounds to run now: 0 or 1, because missed ticks are coalesced.
  std::uint32_t rounds = 0;
  std::vector<state_outbound> requests;
  std::vector<state_broadcast> broadcasts;
  std::vector<state_event> events;

  [[nodiscard]] bool empty() const {
    return rounds == 0 && requests.empty() && broadcasts.empty() && events.empty();
  }
};

struct state_context : plane_context<gossiper_outcome, state_metrics> {
  /// Without `signatures` the members do not sign.
  state_context(const config& settings, unix_clock wall_clock,
                std::shared_ptr<const node_signatures> signatures = nullptr)
      : plane_context(settings, wall_clock),
        store(store_limits(settings), wall_clock, std::move(signatures)) {}

  state_store store;
  /// The *remote* members, which are those in another zone than this node, with their zones.
  std::map<node_id, std::string> remote_zones;

  /// The initial transfer expects all members' entries in pages.
  bool is_paging = false;
  /// Retained entries are being brought up to date (state_resume.hpp).
  bool is_resuming = false;
};

/// What has changed about one peer. An incarnation is removed before the next one is added.
struct peer_change {
  enum kind : std::uint8_t { added, moved, removed };

  kind how = added;
  member_ref who;

  friend bool operator==(const peer_change&, const peer_change&) = default;
};

/// Is told of changes while they happen, after the events about them were published.
class peer_listener {
public:
  virtual void changed(const peer_change& what) = 0;

protected:
  ~peer_listener() = default;
};

/// What the gossiper calls. All that a protocol gets in its constructor must outlive it.
class state_protocol : public plane_protocol<peer_change, state_metrics> {
public:
  /// This node is a new incarnation: no peer has its entries, it has to get theirs again, and
  /// answers to the old one do not count.
  virtual void restart() {}

protected:
  ~state_protocol() = default;
};

} // namespace caf_gossip
