/// From "its probe has failed" to "it is dead" (SWIM 4.2, Lifeguard 4.2).
///
/// A member whose probe fails becomes suspect. Its observers send each other what their own probes
/// have shown. The downing policy turns this evidence into the moment at which the suspect is
/// declared dead, unless it refutes before.
#pragma once

#include <algorithm>
#include <cstdint>
#include <memory>
#include <vector>

#include "caf_gossip/membership/detection/heartbeats.hpp"
#include "caf_gossip/membership/node/node_context.hpp"
#include "caf_gossip/membership/probes/probing.hpp"
#include "caf_gossip/membership/self_check/self_check.hpp"
#include "caf_gossip/membership/suspicion/downing_policy.hpp"
#include "caf_gossip/membership/suspicion/flap_damping.hpp"
#include "caf_gossip/membership/suspicion/unconfirmed_deaths.hpp"

namespace caf_gossip {

class suspicion final : public protocol {
public:
  /// Of a record whose member has refuted nothing yet. Each refutation raises the version.
  static constexpr std::uint64_t first_version = 1;

  suspicion(node_context& node, const dissemination& updates, const heartbeats& watched,
            self_check& health);

  void clear() override;
  void settings_changed() override;
  /// Forgets the suspects, because this node was declared dead itself.
  void cancel();
  /// Forgets which members were flapping or removed.
  void forget_histories() { damping_.clear(); }

  // -- inputs ---------------------------------------------------------------------------------

  void changed(const member_change& what) override;

  /// A probe of this node has failed. Unless this node distrusts itself, it suspects the member and
  /// tells the other observers.
  void probe_failed(const probe& item);

  /// Another member reports that its own probe has failed. Returns the entry of the suspect if this
  /// node should probe it, too; null if it knew that, or the suspect has refuted. Errors:
  /// unknown_authority when the suspect is no member here.
  expected<const member_entry*> handle(const envelope& head, const suspicion_report& what);

  /// Keeps a record that would end a member, if this node has to probe that member before it can
  /// believe so (unconfirmed_deaths.hpp). Returns false if it can be believed.
  bool holds_back(const shared_record& said, const cause& why);
  /// Believes a death when a probe of that member has failed.
  void check(const shared_record& death, const cause& why) {
    unconfirmed_.add(death->id, death, why);
  }
  /// Returns the members that are to be probed for these.
  [[nodiscard]] std::vector<node_id> take_unconfirmed() { return unconfirmed_.take_due(); }

  /// This node has received a message from the member itself, so it is no suspect here any more.
  void heard(const member_entry& entry, bool was_reached);
  /// Forgets what this node, or one at this address, claims: it is kept out.
  void drop_claims_of(const node_id& id, const authority& where) {
    unconfirmed_.drop_claims_of(id, where);
  }
  /// Does another node claim the address of this member?
  [[nodiscard]] bool is_address_claimed(const node_id& who) const {
    return unconfirmed_.is_address_claimed(who);
  }

  /// This process was paused for so long: every suspect gets that much more time, as its refutation
  /// may not have been read yet.
  void grant(duration paused);

  /// Calculates all deadlines anew, because it may have changed who is believed.
  void reassess();

  /// Declares the suspects dead whose time is up.
  void tick();

  /// A member was declared dead. Returns how long it has to stay outside.
  time_outside removed(const record& dead) {
    return damping_.removed(ref_of(dead), dead.version <= first_version,
                            node_.members.table().active_count(), node_.now);
  }

  // -- queries --------------------------------------------------------------------------------

  [[nodiscard]] bool has_suspects() const { return !deadlines_.empty(); }
  void add_to(membership_metrics& result) const override {
    result.suspicion_reports_refused = evidence_.refused();
    result.flap_histories_dropped = damping_.dropped();
  }
  [[nodiscard]] time_point next_deadline() const override {
    return std::min(deadlines_.next(), unconfirmed_.next_deadline());
  }

private:
  void suspect(const member_entry& entry, evidence found);
  void report(const member_entry& entry, evidence found);
  void schedule(const member_entry& entry);
  void declare_dead(const node_id& who);

  /// Has a probe of this node failed, so that it needs nobody's word?
  [[nodiscard]] bool has_failed_here(const record& rec) const;
  [[nodiscard]] bool is_believed(const node_id& reporter) const;
  [[nodiscard]] evidence_summary evidence_about(const record& rec) const;
  [[nodiscard]] suspicion_context context_of(const node_id& subject) const;
  [[nodiscard]] bool is_shared(const member_entry& entry) const;
  [[nodiscard]] cause_kind cause_of_death(const member_entry& entry) const;

  node_context& node_;
  const dissemination& updates_;
  const heartbeats& watched_;
  self_check& health_;
  std::unique_ptr<downing_policy> policy_;
  evidence_table evidence_;
  flap_damping damping_;
  unconfirmed_deaths unconfirmed_;
  /// When each suspect is declared dead.
  named_deadlines deadlines_;
};

} // namespace caf_gossip
