/// How this node gets in, and how it gets the roster.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "caf_gossip/base/envelope.hpp"
#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/membership/admission/formation.hpp"
#include "caf_gossip/membership/admission/join_schedule.hpp"
#include "caf_gossip/membership/admission/seed_list.hpp"
#include "caf_gossip/membership/dissemination/dissemination.hpp"
#include "caf_gossip/membership/node/node_context.hpp"

namespace caf_gossip {

class joining final : public protocol {
public:
  /// A load balancer can lead a node to itself by chance. So after an echo the node asks that seed
  /// so often again, and takes the address for its own only if no other node responds.
  static constexpr int echo_checks = 32;

  joining(node_context& node, dissemination& updates)
      : node_(node),
        updates_(updates),
        schedule_(node.cfg.join_retry_min, node.cfg.join_retry_max) {}

  /// Sets the configured seeds, what is known of those that have to be looked up, and where members
  /// were when this node ran last. Whoever is at a seed may admit this node, but only the member
  /// itself where a member was.
  void use_seeds(std::vector<authority> seeds, seed_answers answers = {},
                 const std::vector<member_ref>& members = {});
  void clear() override;

  // -- inputs ---------------------------------------------------------------------------------

  /// Begins to ask the seeds in turn.
  void begin();
  /// Begins to ask `contacts` in turn. `is_first_seed`: this node is its own first seed, or has
  /// none (formation.hpp).
  void begin(std::vector<authority> contacts, bool is_first_seed);
  void stop();
  /// More is known of the seeds that have to be looked up. New ones are asked at once.
  void looked_up(seed_answers answers);
  /// Asks one more node, whoever is there. Without effect while this node is leaving or declared
  /// dead.
  void join_through(const authority& who);
  /// The same for an operator, who is told by `join_refused` when nobody is there. Errors:
  /// invalid_state (leaving or declared dead), limit_reached.
  expected<void> join_as_ordered(const authority& who);
  /// The same for a member of a cluster that this node should belong to, as a message has shown.
  void join_through(const member_ref& member);
  /// The same for the sender of a beacon, which is asked at once.
  void called_by(const member_ref& member);
  /// Only this member may admit this node at its address, unless that is a seed.
  void look_for(const member_ref& member);
  /// A member still takes this node for an earlier run. Whoever has admitted this one should have
  /// passed that on by now; if not, this node asks that member too.
  void is_unknown_to(const member_ref& member);
  /// An unknown member has probed this incarnation. So a seed has admitted this node, but its
  /// response was lost. That seed may be overloaded, and a node without members cannot refute.
  void probed_by(const member_ref& member);
  /// A member has sent something to this incarnation.
  void is_known_to(const node_id& member) {
    if (member != only_witness_)
      only_witness_.clear();
  }
  /// Goes on asking at this pace: the cluster that this node was cut off from may be there any
  /// time.
  void ask_every(duration pause) { schedule_.pause_at_most(pause); }

  /// Sends a join request or forms a cluster, if it is time.
  void tick();

  /// A join request of this node came back to it.
  void reached_itself(std::uint64_t correlation);
  /// This node was asked by one that is joining as well, or has formed a cluster meanwhile.
  void asked_by(const member_ref& joiner);

  /// Is the message an answer to an open join request? Errors: invalid_state.
  [[nodiscard]] expected<void> awaits(const envelope& head) const;
  /// A seed has admitted this node. The records of the page are applied by `received_page`.
  void admitted(const envelope& head);
  /// A seed refused. `by` is empty if it is unknown.
  void refused(std::uint64_t correlation, const authority& seed, const node_id& by,
               const refusal& why);
  /// A seed could not be reached.
  void failed(std::uint64_t correlation, const std::string& why);

  // -- the roster -------------------------------------------------------------------------------

  /// For clients without an upstream: asks a random member or seed for the roster, unless it is
  /// being sent.
  void poll_roster();
  /// Is the page awaited? Ends the request. Errors: invalid_state.
  expected<void> take_page(const envelope& head);
  /// The records of a page were applied: asks for the next one, or the roster is complete.
  void received_page(const envelope& head, const roster_page& page);

  // -- queries --------------------------------------------------------------------------------

  [[nodiscard]] const std::vector<authority>& seeds() const { return seeds_.others(); }
  [[nodiscard]] bool is_other_family(const authority& seed) const {
    return seeds_.is_other_family(seed);
  }
  [[nodiscard]] bool has_seeds() const { return !seeds_.empty(); }
  /// Returns the seeds without those that have led only to this node.
  [[nodiscard]] std::vector<authority> foreign_seeds() const;
  /// Returns the configured seeds that are not the address of a member that is up.
  [[nodiscard]] std::vector<authority> absent_seeds() const;
  /// Returns why seeds are missing, for people; empty if none are.
  [[nodiscard]] std::string why_seeds_missing() const { return seeds_.why_missing(); }
  /// Has this incarnation formed the cluster, and was it let into no other one since?
  [[nodiscard]] bool has_formed() const { return has_formed_; }
  /// Has this node sent a join request that was not answered yet?
  [[nodiscard]] bool is_asking() const { return schedule_.has_open(); }
  /// May a member that this node has asked change its incarnation? One may for each request, so
  /// that nobody keeps this node out by changing it without end. None may while a cluster
  /// learns of this node, because it would ignore the new incarnation.
  [[nodiscard]] bool take_turn_to_renumber() {
    return std::exchange(may_be_renumbered_, false) && confirmed_by_ == never;
  }
  [[nodiscard]] bool is_open(std::uint64_t correlation) const {
    return schedule_.is_open(correlation);
  }
  [[nodiscard]] time_point next_deadline() const override;

private:
  struct roster_fetch {
    /// Correlation id of the request for the next page; 0 = none.
    std::uint64_t request = 0;
    /// No page is asked for later: the member that sends the roster may go on for ever.
    time_point until{};
    /// This node brings nobody to the cluster that it joins, so only its own record is an update.
    bool comes_alone = false;
  };

  void take(seed_answers answers);
  bool add_contact(const authority& who);
  void request_page(const authority& from, const node_id& after);
  void ask(const authority& seed, std::uint64_t correlation);
  void ask_now(const authority& seed);
  bool check_echo(const authority& seed);
  [[nodiscard]] bool is_own_address(const authority& seed) const;
  void form_cluster();
  void give_up(const authority& where);
  void tell_if_ordered(const authority& where, const std::string& why);
  void ask_missing_seed();
  void ask_again_if_unknown();
  [[nodiscard]] bool is_missing(const authority& seed) const;

  node_context& node_;
  dissemination& updates_;
  join_schedule schedule_;
  formation formation_;
  seed_list seeds_;
  /// The members that were found at the seeds, whose names need not be those that members use.
  std::map<authority, node_id> found_at_;
  /// How often each seed was asked since it led to this node, and has led to no other one.
  std::map<authority, int> echoes_;
  /// Who is looked for at addresses that nobody has configured.
  std::map<authority, node_id> looked_for_;
  /// How often nobody has answered where an operator has sent this node.
  std::map<authority, int> ordered_;
  /// Those that are asked only because this node waits for them to form the cluster.
  std::set<authority> waited_for_;
  /// When a seed that is no member is asked again.
  time_point next_missing_ = never;
  /// When the next sender of a beacon may be asked out of turn.
  time_point next_called_back_{};
  bool has_formed_ = false;
  /// When a seed has admitted this run, or when it formed a cluster.
  time_point admitted_at_ = never;
  /// A member should have called this node up by then.
  time_point confirmed_by_ = never;
  /// The member that has admitted this node, until another one is heard.
  node_id only_witness_;
  roster_fetch fetch_;
  bool may_be_renumbered_ = false;
};

} // namespace caf_gossip
