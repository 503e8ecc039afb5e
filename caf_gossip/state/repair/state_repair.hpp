/// Finds out where the stores of two members differ, and exchanges just that.
///
/// Deltas bring what is new. What was acknowledged and lost since shows by hashes that stay
/// different. This node then compares its store with that peer's in ranges, with one peer at a time
/// (docs/internals/decisions/0023-repair-of-state-by-ranges.md).
#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "caf_gossip/base/gossip/hash_ranges.hpp"
#include "caf_gossip/base/member_ref.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/state/exchange/delta_exchange.hpp"
#include "caf_gossip/state/message.hpp"
#include "caf_gossip/state/repair/state_ranges.hpp"
#include "caf_gossip/state/store/state_context.hpp"
#include "caf_gossip/state/store/state_store.hpp"

namespace caf_gossip {

/// When this node compares its store with that of a peer whose hash is different.
///
/// In a large and quiet cluster two nodes rarely hear from each other. So a node that hears nothing
/// but other hashes, from whomever, compares itself with the next one. Remembers only peers that
/// were different lately.
class repair_schedule {
public:
  /// A peer shows another hash. `has_acknowledged_all`: it has everything that this node has sent.
  /// Returns whether a comparison is due, because for `tolerance` either these two have been
  /// different nevertheless, or none of several peers has shown the hash of this node although its
  /// store did not change. Between comparisons there is a pause.
  bool is_different(const node_id& peer, bool has_acknowledged_all, duration tolerance,
                    time_point now);
  /// A peer has shown an equal hash.
  void is_equal(const node_id& peer, time_point now);

  /// The store of this node has changed, so peers may well be different for a while.
  void changed(time_point now);
  /// The peer compares its store with this one, and will find what is different: the next
  /// comparison waits for `tolerance` again.
  void compared_by(const node_id& peer, time_point now);
  /// A comparison has ended. The next one waits for 10 s. The pause doubles up to 10 min as long as
  /// the hashes do not become equal.
  void finished(const node_id& peer, time_point now);
  /// A comparison was interrupted. It may go on after `pause`.
  void failed(const node_id& peer, duration pause, time_point now);

  void remove(const node_id& peer) { peers_.erase(peer); }
  /// The hash of this node has changed for another reason than its entries.
  void restart();
  void clear();

private:
  struct timing {
    /// Since when the hashes are different; `never` = they are not known to be.
    time_point different_since = never;
    time_point next{};
    duration pause = std::chrono::seconds{10};

    [[nodiscard]] bool is_due(duration tolerance, time_point now) const {
      return different_since != never && now - different_since >= tolerance && now >= next;
    }
    void different(time_point now) { different_since = std::min(different_since, now); }
    void finished(time_point now);
  };

  std::map<node_id, timing> peers_;
  /// The hashes of all peers, as if one had shown them.
  timing anybody_;
};

/// One comparison of the stores of this node and a peer, from the first question to the last
/// answer.
///
///     this node                                      the peer
///       | -- sums of 16 ranges ---------------------> |
///       | <- the ranges that differ ----------------- |   (repeated with 16 parts of each)
///       | -- list of entries, for small ranges -----> |
///       | <- newer entries, and the wanted places --- |
///       | -- wanted entries, further sums ----------> |
class comparison {
public:
  /// Compares only `places`, which must not overlap.
  explicit comparison(member_ref with, std::vector<hash_range> places = {all_hashes})
      : with_(std::move(with)), pending_(std::move(places)) {}

  /// A range with at most so many entries of this node is listed, because a split takes more bytes.
  static constexpr std::size_t listed_max = 32;
  /// The maximum number of requests of one comparison. The next one finds what is left.
  static constexpr std::size_t steps_max = 256;

  struct step {
    gossip_state state;
    state_question question;
  };

  /// Returns the next step within `limits`. Returns nothing when all is compared, and after
  /// `steps_max`. Repeats a step that was not answered.
  [[nodiscard]] std::optional<step> next(const state_store& store, const delta_target& target,
                                         const delta_limits& limits);

  [[nodiscard]] const member_ref& with() const { return with_; }

  /// Takes the answer to the last step, after the entries in it (`came`) were merged. Returns
  /// false, and changes nothing, when it answers what was not asked.
  [[nodiscard]] bool take(const state_findings& what, const gossip_state& came,
                          const state_store& store);

private:
  state_question ask(const state_ranges& mine);

  member_ref with_;
  /// Ranges that differ, and are still to be split or listed.
  std::vector<hash_range> pending_;
  /// The ranges of the last question, sorted, and the number of entries that it listed.
  std::vector<hash_range> asked_;
  std::size_t listed_ = 0;
  /// Places of the entries that the peer wants, and of those that did not fit into the last
  /// request.
  std::vector<std::uint64_t> owed_;
  std::vector<std::uint64_t> left_;
  std::size_t steps_ = 0;
};

class state_repair final : public state_protocol {
public:
  state_repair(state_context& node, delta_exchange& exchange) : node_(node), exchange_(exchange) {}

  // -- notices ----------------------------------------------------------------------------------

  /// A peer has shown the hash of its store. `has_acknowledged_all`: it has everything that this
  /// node has sent. Begins a comparison when the hashes stay different nevertheless.
  void hash_received(const member_ref& peer, std::uint64_t state_hash, bool has_acknowledged_all);
  /// A peer compares its store with this one, so this node need not begin. Comes before the hash in
  /// the same message.
  void comparison_received(const node_id& peer);
  void changed(const peer_change& what) override;
  void restart() override;
  void clear() override;

  // -- requests ---------------------------------------------------------------------------------

  /// Takes the answer to a request of this node, after its entries were merged, and sends the next
  /// one.
  void answered(const peer_source& from, const gossip_response& what);
  /// The pending request was not answered, or was rejected. The comparison may go on later.
  void failed(const peer_source& to);

  /// Answers the request of a peer that compares, after its entries were merged.
  gossip_response answer(const peer_source& from, const gossip_request& what);

private:
  void begin(const peer_source& with);
  void send_next(const peer_source& to);
  void finish();

  state_context& node_;
  delta_exchange& exchange_;
  repair_schedule schedule_;
  /// The hash of the store when a peer last showed another one.
  std::uint64_t last_hash_ = 0;
  std::optional<comparison> comparison_;
  bool is_pending_ = false;
};

} // namespace caf_gossip
