/// Brings a node that has just come the state of all members, before it calls itself joined.
///
/// The node asks one member at a time, and for the next page as soon as the last one is there. A
/// member that has everything sends everything, and one that has just come too sends what it has
/// published itself. So the node has everything when one of the first kind has sent its last page,
/// or when all members have sent their own entries.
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

#include "caf_gossip/base/config/config.hpp"
#include "caf_gossip/base/member_ref.hpp"
#include "caf_gossip/base/random.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/state/event.hpp"
#include "caf_gossip/state/exchange/delta_exchange.hpp"
#include "caf_gossip/state/message.hpp"
#include "caf_gossip/state/outcome.hpp"
#include "caf_gossip/state/store/state_store.hpp"

namespace caf_gossip {

class first_transfer {
public:
  /// Asks for the entries that `store` lacks through `exchange`. All must outlive this object.
  first_transfer(const config& cfg, std::uint64_t seed, const state_store& store,
                 delta_exchange& exchange, outcome_sink& sink);

  // -- notices ----------------------------------------------------------------------------------

  /// This node has formed its cluster (true), or has joined one since. Whoever forms a cluster
  /// lacks nothing. If it joins another cluster later, it stays whole, and asks nevertheless.
  void formed_cluster(bool is_founder, time_point now);
  /// The peers are those of the whole cluster now.
  void members_known(time_point now);
  void peer_removed(const node_id& id, time_point now);
  /// This node is a new incarnation, and has to get everything again. `had` is what
  /// `state_store::forget` has returned. After 10 s the part of it that has not come is reported as
  /// removed.
  void restart(std::vector<gossip_update> had, time_point now);
  void clear();

  /// Requests have gone to as many members as a round may ask.
  void round_sent(time_point now) { next_ = std::max(next_, now + pause_); }

  // -- time and answers -------------------------------------------------------------------------

  /// Asks the next member, if it is time and none is asked.
  void tick(time_point now);
  /// Takes the answer to a question of this node, after the entries in it were merged.
  void answered(const peer_source& from, const gossip_response& what, time_point now);
  /// A question was not answered, or it was rejected.
  void failed(const node_id& whom, time_point now);

  /// Answers the question of a peer, whose store has this hash.
  gossip_response answer(const peer_source& from, state_position after, std::uint64_t state_hash);

  // -- queries ----------------------------------------------------------------------------------

  /// Has this node had the state of all members since it came?
  [[nodiscard]] bool is_whole() const { return is_whole_; }
  /// Returns how many entries a member that has everything has; 0 = none has said so yet.
  [[nodiscard]] std::uint64_t expected() const { return expected_; }
  [[nodiscard]] time_point next_deadline() const { return std::min(next_, missing_at_); }

private:
  /// What became of the questions to a member.
  struct asked_member {
    /// When it was asked first, or has sent its last page.
    time_point silent_since{};
    time_point next{};
    std::uint32_t pages = 0;
    bool has_answered = false;
    bool has_given_its_own = false;
  };

  void report_missing(time_point now);
  [[nodiscard]] bool is_there_again(const gossip_update& what) const;
  void begin(time_point now);
  void stop();
  void finish(const node_id& source, time_point now);
  [[nodiscard]] bool is_over(const asked_member& who, time_point now) const;
  void all_were_asked(time_point now);
  void ask(const node_id& whom, state_position after);

  duration interval_;
  duration patience_;
  delta_limits limits_;
  random_source random_;
  const state_store& store_;
  delta_exchange& exchange_;
  outcome_sink& sink_;
  std::map<node_id, asked_member> asked_;
  /// Where the state of all members goes on, whoever sends it.
  state_position position_;
  /// The member that is asked now; empty = nobody.
  node_id source_;
  bool is_founder_ = false;
  bool is_whole_ = false;
  /// Questions are being asked, or will be.
  bool is_running_ = false;
  duration pause_;
  time_point next_ = never;
  time_point begun_{};
  std::uint64_t expected_ = 0;
  /// What the incarnation before had received, by member and stored key, and when the missing part
  /// of it is reported.
  std::map<std::pair<node_id, std::string>, gossip_update> had_;
  time_point missing_at_ = never;
};

} // namespace caf_gossip
