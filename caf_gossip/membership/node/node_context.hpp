/// What the protocols of the membership have in common: the node's own life, the members, the way
/// out, and the functions by which the coordinator treats them alike.
///
/// A protocol reaches nothing else. It changes members through `members` only and sends by `send`
/// only.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <utility>
#include <variant>
#include <vector>

#include "caf_gossip/base/authority.hpp"
#include "caf_gossip/base/config/config.hpp"
#include "caf_gossip/base/envelope.hpp"
#include "caf_gossip/base/gossip/plane.hpp"
#include "caf_gossip/base/member_ref.hpp"
#include "caf_gossip/base/random.hpp"
#include "caf_gossip/base/signatures/node_signatures.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/membership/event.hpp"
#include "caf_gossip/membership/members/member_table.hpp"
#include "caf_gossip/membership/members/saved_voters.hpp"
#include "caf_gossip/membership/message.hpp"
#include "caf_gossip/membership/node/leave_finished.hpp"
#include "caf_gossip/membership/node/member_registry.hpp"
#include "caf_gossip/membership/snapshot.hpp"
#include "caf_gossip/membership/trust/member_trust.hpp"

namespace caf_gossip {

/// What this node is at the moment. It is always exactly one of these, and each state carries the
/// data that exists only in it.
///
///     stopped -> client
///     stopped -> joining -> member <-> isolated, joining -> isolated
///     joining, member, isolated -> declared_dead -> joining (as a new incarnation)
///     joining, member, isolated -> joining (as a new incarnation)
///     all but stopped and client -> leaving
///     all -> stopped
namespace life {

struct stopped {};

/// Sees the cluster without being in it.
struct client {};

/// Asks seeds to be admitted. No other member has confirmed yet that it is up.
struct joining {};

struct member {};

/// A member that does not receive what others send. It sends only questions, so that the others
/// remove it if it stays like this.
struct isolated {};

/// Other members have declared this incarnation dead or replaced. It neither sends nor listens
/// until it joins again as a new incarnation.
struct declared_dead {
  /// `never` = it does not join again.
  time_point rejoin_at = never;
  /// The member that said so, which is asked first; empty when it is unknown.
  authority rejoin_through;
  /// The new incarnation has to be greater.
  std::uint64_t incarnation_to_exceed = 0;
};

/// Announces its leave until enough members have acknowledged it (leaving/leaving.hpp).
struct leaving {
  std::vector<member_ref> asked;
  std::set<authority> unreachable;
  std::set<node_id> acknowledged;
  /// Correlation id of the pings that carry the announcement.
  std::uint64_t correlation = 0;
  time_point deadline = never;
  time_point resend_at = never;
  /// The caller has its answer.
  bool is_finished = false;
  /// Others had declared it dead, so nobody listens to it.
  bool is_declared_dead = false;
};

} // namespace life

using node_life = std::variant<life::stopped, life::client, life::joining, life::member,
                               life::isolated, life::declared_dead, life::leaving>;

/// The effects of the inputs of the core, in the order in which they happened.
struct membership_outcome {
  std::vector<membership_outbound> outbounds;
  /// The members that have changed, each as it was after the change.
  std::vector<member_entry> changed;
  std::vector<membership_event> events;
  std::vector<leave_finished> replies;
  /// The peers whose streams are kept open from now on, and whose ends the core wants to know.
  std::optional<std::set<authority>> watched;
  /// Only after `persist_voters`. The shell saves them, and then calls `voters_saved`.
  std::optional<detail::saved_voters> voters_to_save{};

  [[nodiscard]] bool empty() const {
    return outbounds.empty() && changed.empty() && events.empty() && replies.empty() && !watched
           && !voters_to_save;
  }
};

struct node_context : plane_context<membership_outcome, membership_metrics> {
  /// `settings` must be valid. `listener` is told of every change of a member and must outlive
  /// this. Without `signatures` the members do not sign.
  node_context(config settings, std::uint64_t seed, unix_clock wall_clock,
               member_listener& listener, std::shared_ptr<node_signatures> signatures = nullptr);

  random_source random;
  /// The clock of the host as it is now. It may jump, so it is only compared with those of others.
  unix_clock host_clock;
  node_life life;
  /// Does this node know the whole cluster? If not, it admits nobody.
  bool has_roster = false;
  /// This node's record has `tables_attribute`.
  bool has_tables = false;
  member_registry members;
  member_trust trust;

  template <class State>
  [[nodiscard]] bool is() const {
    return std::holds_alternative<State>(life);
  }

  /// Changes the life of this node as the diagram above allows.
  void become(node_life next);

  /// Has somebody declared this incarnation dead? It may be leaving meanwhile.
  [[nodiscard]] bool is_declared_dead() const;

  /// Is this node known as a member to others? A node that is not has a roster that nobody keeps up
  /// to date, so it must not judge anybody.
  [[nodiscard]] bool is_admitted() const;

  /// Does this node pass on updates and compare its roster with others? Not as a client, and not
  /// while it is isolated or declared dead.
  [[nodiscard]] bool may_gossip() const {
    return !is<life::client>() && !is<life::isolated>() && !is_declared_dead();
  }

  /// With the detector swim nobody sends heartbeats: members probe each other in turn (SWIM 4.3).
  [[nodiscard]] bool probes_in_turn() const { return cfg.detector == "swim"; }

  /// Returns the version of this node's own record; 0 for a client, which has none.
  [[nodiscard]] std::uint64_t own_version() const;

  /// Returns the first record of this node's incarnation.
  [[nodiscard]] record new_record() const;

  /// Returns the number of a question, never 0. The answer has the same one.
  [[nodiscard]] std::uint64_t new_correlation() {
    const auto secret = trust.secret_number();
    return std::max<std::uint64_t>(secret ? *secret : random.bits(), 1);
  }

  /// Sends a message, unless gossip is disabled, the target is this node itself, or this node is
  /// isolated and the message is neither a question nor owed. `expects_reply`: the network reports
  /// a timeout when no message with the same correlation id comes back.
  void send(const member_ref& target, membership_payload payload, channel via = channel::datagram,
            std::uint64_t correlation = 0, bool expects_reply = false);
  /// The same for a node of which only the address is known.
  void send(const authority& target, membership_payload payload, channel via = channel::datagram,
            std::uint64_t correlation = 0, bool expects_reply = false);

  /// Answers the message with this envelope.
  void reply(const envelope& head, membership_payload payload, channel via = channel::datagram);

  /// Sends a peer the tombstone, or the newer record, of a member that it has an older record of.
  /// The same peer gets one every 200 ms at most; what is not sent is counted. With the
  /// `correlation` of a request, the record returns over the connection that brought the request.
  void send_newer(const member_ref& peer, const member_entry& newer, std::uint64_t correlation = 0);

  /// The node has stopped.
  void clear() {
    members.clear();
    last_newer_.clear();
  }

private:
  void inform_suspect(const authority& target, membership_payload& payload) const;

  /// When `send_newer` last sent something to whom.
  std::map<authority, time_point> last_newer_;
};

/// What the coordinator calls. Each protocol is a class in the folder of its name.
class protocol : public plane_protocol<member_change, membership_metrics> {
public:
  /// The node begins to run as a member.
  virtual void start() {}
  /// A setting of `live_settings` has changed. For protocols that keep a copy.
  virtual void settings_changed() {}

protected:
  ~protocol() = default;
};

} // namespace caf_gossip
