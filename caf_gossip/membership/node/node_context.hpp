/// What the protocols of one node have in common: settings, time, randomness, the node's own
/// identity and life, the members, the way out, and the functions by which protocol_set.hpp treats
/// them alike.
///
/// A protocol reaches nothing else. It changes members through `members` only and sends through
/// `out` only; it never reads the fields of another protocol.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <memory>
#include <utility>
#include <variant>
#include <vector>

#include "caf_gossip/base/config/config.hpp"
#include "caf_gossip/base/gossip/plane.hpp"
#include "caf_gossip/base/random.hpp"
#include "caf_gossip/base/signatures/node_signatures.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/membership/node/member_registry.hpp"
#include "caf_gossip/membership/node/message_sender.hpp"
#include "caf_gossip/membership/node/node_life.hpp"
#include "caf_gossip/membership/node/outcome.hpp"
#include "caf_gossip/membership/snapshot.hpp"
#include "caf_gossip/membership/trust/member_trust.hpp"

namespace caf_gossip {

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
  member_registry members;
  member_trust trust;
  message_sender out;

  template <class State>
  [[nodiscard]] bool is() const {
    return std::holds_alternative<State>(life);
  }

  /// Changes the life of this node as the diagram in node_life.hpp allows.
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
};

/// What protocol_set.hpp calls. Each protocol is a class in the folder of its name.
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
