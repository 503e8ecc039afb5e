/// Brings a node that has just come the state of all members, before it calls itself joined.
///
/// The node asks one member at a time, and for the next page as soon as the last one is there. A
/// member that has everything sends everything, and one that has just come too sends what it has
/// published itself. So the node has everything when one of the first kind has sent its last page,
/// or when all members have sent their own entries.
///
/// A page also says up to which sequence number its sender holds each owner in it. After the last
/// page of an owner, this node holds the least of these numbers, so no peer sends those writes
/// again.
///
/// A node that has refused entries is not whole until the refusal ends, and passes on only its own.
///
/// A node that comes back as a new incarnation receives everything again. What does not come was
/// removed meanwhile. Nobody will say so, because the others may have forgotten the tombstones.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "caf_gossip/base/member_ref.hpp"
#include "caf_gossip/base/random.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/state/event.hpp"
#include "caf_gossip/state/exchange/delta_exchange.hpp"
#include "caf_gossip/state/message.hpp"
#include "caf_gossip/state/store/state_context.hpp"
#include "caf_gossip/state/store/state_store.hpp"

namespace caf_gossip {

class first_transfer final : public state_protocol {
public:
  first_transfer(state_context& node, delta_exchange& exchange, std::uint64_t seed)
      : node_(node), exchange_(exchange), random_(seed) {}

  // -- notices ----------------------------------------------------------------------------------

  /// This node has formed its cluster (true), or has joined one since. Whoever forms a cluster
  /// lacks nothing. If it joins another cluster later, it stays whole, and asks nevertheless.
  void formed_cluster(bool is_founder);
  /// The peers are those of the whole cluster now.
  void members_known();
  void changed(const peer_change& what) override;
  /// The incarnation before had received this, as `state_store::sweep` has returned it. After 10
  /// s, and not while the transfer runs, the part of it that has not come again is reported as
  /// removed.
  void await_again(std::vector<gossip_update> had);
  /// An entry was accepted. Returns whether it was awaited again.
  [[nodiscard]] bool entry_accepted(const node_id& owner, const std::string& stored_key) {
    return !had_.empty() && had_.erase({owner, stored_key}) > 0;
  }
  void restart() override;
  void clear() override;

  /// Requests have gone to as many members as a round may ask. That postpones the next question,
  /// but only once: a node that is late has a round in each of its ticks.
  void round_sent();

  // -- time and answers -------------------------------------------------------------------------

  /// Asks the next member, if it is time and none is asked.
  void tick();
  /// Takes the answer to a question of this node, after the entries in it were merged.
  void answered(const peer_source& from, const gossip_response& what);
  /// A question was not answered, or it was rejected.
  void failed(const node_id& whom);

  /// Answers the question of a peer, whose store has this hash.
  gossip_response answer(const peer_source& from, const gossip_request& request,
                         std::uint64_t state_hash);

  // -- queries ----------------------------------------------------------------------------------

  /// Has this node had the state of all members since it came?
  [[nodiscard]] bool is_whole() const { return is_whole_; }
  /// Returns how many entries a member that has everything has; 0 = none has said so yet.
  [[nodiscard]] std::uint64_t expected() const { return expected_; }
  [[nodiscard]] time_point next_deadline() const override { return std::min(next_, missing_at_); }

private:
  /// What became of the questions to a member.
  struct asked_member {
    /// When it was asked first, or has sent its last page.
    time_point silent_since{};
    std::uint32_t pages = 0;
    bool has_answered = false;
    bool has_given_its_own = false;
  };

  [[nodiscard]] bool is_running() const { return begun_ != never; }
  void note_held(const gossip_response& response);
  void report_missing();
  [[nodiscard]] bool is_there_again(const gossip_update& what) const;
  void begin();
  void stop();
  void finish(const node_id& source);
  [[nodiscard]] bool is_over(const asked_member& who) const;
  void all_were_asked();
  void ask(const node_id& whom, state_position after);

  state_context& node_;
  delta_exchange& exchange_;
  random_source random_;
  std::map<node_id, asked_member> asked_;
  /// Where the state of all members goes on, whoever sends it.
  state_position position_;
  /// Where the pending question starts.
  state_position asked_after_;
  /// The owner whose entries end at `partial_end_` so far, with the least prefix of their pages.
  held_writes partial_;
  state_position partial_end_;
  /// The member that is asked now; empty = nobody.
  node_id source_;
  bool is_founder_ = false;
  bool is_whole_ = false;
  /// The transfer has ended, but this node has refused entries.
  bool awaits_room_ = false;
  bool is_postponed_ = false;
  duration pause_{};
  time_point next_ = never;
  /// Since when questions are being asked; `never` = none are, or will be.
  time_point begun_ = never;
  std::uint64_t expected_ = 0;
  /// What the incarnation before had received, by member and stored key, and when the missing part
  /// of it is reported.
  std::map<std::pair<node_id, std::string>, gossip_update> had_;
  time_point missing_at_ = never;
};

} // namespace caf_gossip
