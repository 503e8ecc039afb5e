/// From "its probe has failed" to "it is dead" (SWIM 4.2, Lifeguard 4.2).
///
/// A member whose probe fails becomes suspect. Its observers send each other what their own probes
/// have shown. The downing policy turns this evidence into the moment at which the suspect is
/// declared dead, unless it refutes before. This node does so here when it is the suspect.
///
/// Where members sign their records, nobody believes a single one of them: one that has the keys of
/// the cluster must not be able to declare a healthy member dead, or to take its address. What it
/// says is a claim, until this node has probed that member itself.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <vector>

#include "caf_gossip/membership/detection/heartbeats.hpp"
#include "caf_gossip/membership/node/node_context.hpp"
#include "caf_gossip/membership/probes/probing.hpp"
#include "caf_gossip/membership/self_check/self_check.hpp"
#include "caf_gossip/membership/suspicion/downing_policy.hpp"
#include "caf_gossip/membership/suspicion/flap_damping.hpp"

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
  /// node should probe it, too; null if it knew that, or the suspect has refuted, as this node does
  /// at once. Errors: unknown_authority when the suspect is no member here, invalid_argument for a
  /// version that this node has never had.
  expected<const member_entry*> handle(const envelope& head, const suspicion_report& what);

  /// Another member has sent a record of this node. Refutes it by a higher version unless it is old
  /// or right. Returns false if it is about another process, or about the end of this one.
  bool answers(const record& said, const node_id& informant);

  /// Keeps a record that would end a member, if this node has to probe that member before it can
  /// believe so. Returns false if it can be believed.
  bool holds_back(const shared_record& said, const cause& why);
  /// Keeps the record until the member's probe has an outcome. This node knows that it is alive
  /// itself, so it refuses at once what would end it.
  void check(const node_id& who, const shared_record& said, const cause& why);
  /// Returns the members that are to be probed now. Each is returned again if its probe brings no
  /// outcome.
  [[nodiscard]] std::vector<node_id> take_unconfirmed();

  /// This node has received a message from the member itself, so it is no suspect here any more.
  void heard(const member_entry& entry, bool was_reached);
  /// Forgets what this node, or one at this address, claims: it is kept out.
  void drop_claims_of(const node_id& id, const authority& where);
  /// Does another node claim the address of this member?
  [[nodiscard]] bool is_address_claimed(const node_id& who) const;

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
    return std::min(deadlines_.next(), earliest(claims_, &claim::next_probe));
  }

private:
  /// A liar that goes on for ever costs each node one probe of the member in this time.
  static constexpr std::chrono::minutes claim_pause_max{1};

  struct claim {
    /// Nothing = the member has answered, and is left in peace until `next_probe`.
    std::optional<shared_record> said;
    cause why;
    time_point next_probe;
    /// Until the next probe; twice as long after each one.
    duration pause;
  };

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

  /// Returns the active member that the record would end although that member has not said so
  /// itself; null if there is none, or if this node believes every member.
  [[nodiscard]] const member_entry* ended_by(const shared_record& said) const;
  /// A probe of the member has failed: applies the record. Returns false when there is none, or
  /// when it does not count any more.
  bool confirm_claim(const node_id& who);
  /// A message of the member has arrived: refuses the record, and reports who has sent it. If
  /// another one claims its address, only an answer from there counts (`was_reached`).
  void refuse_claim(const member_entry& entry, bool was_reached);

  node_context& node_;
  const dissemination& updates_;
  const heartbeats& watched_;
  self_check& health_;
  std::unique_ptr<downing_policy> policy_;
  evidence_table evidence_;
  flap_damping damping_;
  /// By the member that they would end, so there is one for each active member at most.
  std::map<node_id, claim> claims_;
  /// When each suspect is declared dead.
  named_deadlines deadlines_;
};

} // namespace caf_gossip
