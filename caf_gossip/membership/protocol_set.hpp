/// The protocols of one node, and the order in which they run.
///
/// docs/protocol.md names them; each is a class in the folder of its name. They share `node` and
/// never read each other's fields. This class tells all of them of changed members, lets time pass
/// for them, and switches them off together.
#pragma once

#include <array>
#include <cstdint>
#include <memory>
#include <optional>

#include "caf_gossip/membership/admission/admission.hpp"
#include "caf_gossip/membership/admission/joining.hpp"
#include "caf_gossip/membership/detection/heartbeats.hpp"
#include "caf_gossip/membership/detection/process_watch.hpp"
#include "caf_gossip/membership/dissemination/dissemination.hpp"
#include "caf_gossip/membership/following/following.hpp"
#include "caf_gossip/membership/healing/partition_healing.hpp"
#include "caf_gossip/membership/healing/rejoin.hpp"
#include "caf_gossip/membership/leaving/leaving.hpp"
#include "caf_gossip/membership/node/node_context.hpp"
#include "caf_gossip/membership/probes/probe_relay.hpp"
#include "caf_gossip/membership/probes/probing.hpp"
#include "caf_gossip/membership/reconciliation/reconciliation.hpp"
#include "caf_gossip/membership/self_check/clock_check.hpp"
#include "caf_gossip/membership/self_check/self_check.hpp"
#include "caf_gossip/membership/suspicion/suspicion.hpp"
#include "caf_gossip/membership/topology/topology_window.hpp"

namespace caf_gossip {

class protocol_set final : private member_listener {
public:
  protocol_set(config cfg, std::uint64_t seed, unix_clock clock,
               std::shared_ptr<node_signatures> signatures);

  void start();
  void clear();
  /// Goes on with other settings, which differ in `live_settings` only.
  void use(const config& changed);

  /// Moves the clock of the node on. It never goes back.
  void advance(time_point now);
  /// Runs everything that is due.
  void tick();
  /// Runs one gossip round.
  void round();
  [[nodiscard]] time_point next_deadline() const;

  /// There is a sign of life from an active member.
  void heard_from(const member_entry& entry, bool was_reached);
  /// The stream to a watched peer has ended.
  void stream_ended(const authority& where) { look_at(process_watch.ended(where)); }
  /// Probes a member whose process may have died.
  void look_at(const std::optional<node_id>& who);
  /// This node begins to leave.
  void leave();
  /// Others have declared this incarnation dead; see rejoin::fall_silent.
  void declared_dead(const node_id& informant, std::uint64_t exceed, bool may_rejoin);
  /// This node becomes a new incarnation above `exceed`, and joins through `contact` first.
  void begin_incarnation(std::uint64_t exceed, const authority& contact);

  /// Publishes whether all peers have caught up.
  void publish_progress() { dissemination.publish_progress(reconciliation.is_active()); }
  [[nodiscard]] gossip_phase phase() const {
    return node.is<life::client>() ? gossip_phase::confirmed
                                   : dissemination.phase(reconciliation.is_active());
  }
  [[nodiscard]] membership_metrics metrics() const;

  node_context node;
  caf_gossip::dissemination dissemination;
  caf_gossip::reconciliation reconciliation;
  caf_gossip::self_check self_check;
  caf_gossip::clock_check clock_check;
  caf_gossip::heartbeats heartbeats;
  caf_gossip::probing probing;
  caf_gossip::probe_relay probe_relay;
  caf_gossip::process_watch process_watch;
  caf_gossip::suspicion suspicion;
  caf_gossip::admission admission;
  caf_gossip::joining joining;
  caf_gossip::leaving leaving;
  caf_gossip::partition_healing partition_healing;
  caf_gossip::rejoin rejoin;
  caf_gossip::following following;
  caf_gossip::topology_window topology_window;

private:
  void changed(const member_change& what) override;
  void received_again(member_slot what) override { dissemination.received_again(what); }
  void conflicting(const node_id& informant) override;
  void self_displaced(const node_id& informant) override { declared_dead(informant, 0, false); }

  /// Has this node received the roster, or formed a cluster? Clients know what they have polled.
  [[nodiscard]] bool knows_cluster() const { return node.is<life::client>() || node.has_roster; }
  void publish_topology();
  void tick_member();
  void tick_probes();
  void poll();

  /// In the order in which they learn of changes, because the same seed has to give the same
  /// outcome.
  const std::array<protocol*, 15> all_{
      &heartbeats, &reconciliation, &probing,       &dissemination, &suspicion,
      &self_check, &leaving,        &admission,     &joining,       &partition_healing,
      &rejoin,     &probe_relay,    &process_watch, &clock_check,   &following};
};

} // namespace caf_gossip
