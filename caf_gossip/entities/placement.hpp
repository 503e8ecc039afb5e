/// Decides which slots of one kind of entities this member runs, and keeps their states and copies.
///
/// All members calculate the same owner of a slot from the same view of the cluster. Views differ
/// for moments, so a new owner starts when every living member that it or they know has agreed.
/// Whoever runs a slot lets go of it only when its own view names the claimant. So two members that
/// have any living member in common never run the same slot. Rules: docs/protocol/entities.md.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "caf_gossip/base/member_ref.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/entities/census.hpp"
#include "caf_gossip/entities/outcome.hpp"
#include "caf_gossip/entities/slot.hpp"

namespace caf_gossip {

/// A living member as this one sees it, without its address. Suspects live.
struct placement_member {
  member_ref who;
  /// It may get slots. One that leaves does not.
  bool is_host = false;

  friend bool operator==(const placement_member&, const placement_member&) = default;
};

class placement {
public:
  /// Slots that move to one member at a time, so that most entities go on meanwhile.
  static constexpr std::size_t moving_max = 128;
  /// A message with states is sent when it has so many bytes. A slot is never cut.
  static constexpr std::size_t batch_bytes = std::size_t{1} << 20U;
  /// Messages of members that this one does not know yet. Older ones are dropped, and repeated.
  static constexpr std::size_t early_max = 64;

  /// `cfg` and `out` must live longer.
  placement(const entity_config& cfg, entity_outcome& out);

  /// Answers for a member that knows nothing of this kind. `members` are those that it knows.
  [[nodiscard]] static std::optional<slot_message>
  answer_without_slots(const member_ref& from, const slot_message& what,
                       const std::vector<placement_member>& members);

  // -- inputs; call `proceed` after them ----------------------------------------------------------

  /// All living members. This one is among them as `me` once it knows the others. `may_run` is
  /// false on a side of a partition that has to stop.
  void set_members(const std::vector<placement_member>& all, const std::optional<member_ref>& me,
                   bool may_run);
  void receive(const member_ref& from, slot_message what);
  /// Somebody waits for this slot, so it comes before the others.
  void urge(slot_id slot);
  /// An entity of a slot that runs or ends here has this state now, or none.
  void change(slot_id slot, const std::string& key, std::optional<std::string> state);
  /// All entities of a slot that is ending have ended.
  void ended(slot_id slot);
  void tick(time_point now);

  /// Sends what follows from the inputs. Returns the slots that have begun to run or to end, or
  /// whose copies have got further.
  [[nodiscard]] std::vector<slot_id> proceed(time_point now);
  [[nodiscard]] time_point next_deadline() const { return next_echo_; }

  // -- questions ----------------------------------------------------------------------------------

  /// Returns who should run the slot; nullptr if nobody can.
  [[nodiscard]] const member_ref* owner(slot_id slot) const;
  [[nodiscard]] bool runs_any() const { return in_.running.any(); }
  [[nodiscard]] bool has_hosts() const { return !view_.hosts.empty(); }
  [[nodiscard]] bool runs(slot_id slot) const { return in_.running[slot]; }
  [[nodiscard]] bool is_ending(slot_id slot) const { return in_.ending[slot]; }
  /// Its entities have not ended yet, and another member may run them already.
  [[nodiscard]] bool is_forfeit(slot_id slot) const { return in_.ending[slot] && !in_.owned[slot]; }
  [[nodiscard]] const slot_states& content(slot_id slot) const { return slots_[slot].content; }
  /// Do all copies of a slot have so many changes, and does everybody know where they are?
  [[nodiscard]] bool is_copied(slot_id slot, std::uint64_t changes) const;
  /// This member has no slots, nor states that others need.
  [[nodiscard]] bool is_empty() const;
  void add_to(entity_census& result) const;

private:
  struct copy {
    member_ref holder;
    /// The first change that it lacks; 0 = all.
    std::uint64_t next = 0;
  };

  /// Why a member has the states of a slot.
  enum class role : std::uint8_t {
    /// Somebody else is responsible for them.
    none,
    holder,
    /// It owns or owned the slot, and no successor is known to have begun with them.
    source,
    /// They are outdated by what the store has, and go when the entities have ended.
    outdated,
  };

  struct slot_data {
    slot_states content;
    role kept_as = role::none;
    /// The number of the open question to all members, and of that which made this one the owner.
    std::uint32_t claim = 0;
    std::uint32_t won_by = 0;
    /// The newest one that anybody has told of. Whoever begins with less has lost states.
    slot_version newest;
    /// The first one that only the present holders have got.
    slot_version copied_since;
    std::vector<copy> copies;
  };

  /// States that the newest owner did not begin with, and the claim that they were sent for.
  struct remains {
    entity_states states;
    member_ref sent_to;
    std::uint32_t claim = 0;
  };

  struct member {
    member_ref who;
    /// What it was asked for, and what it has agreed to.
    slot_set asked;
    slot_set granted;
    /// Its copies that lack something, and those of them that have to be sent whole.
    slot_set lacking;
    slot_set to_copy;
    /// The contents and the echo that it has not answered; 0 = none.
    std::uint32_t contents = 0;
    std::uint32_t echo = 0;
    /// Questions and copies that have not got further since that echo was sent first.
    slot_set unanswered;
    slot_set stalled;
    /// What it has asked for and not got yet, and whom it knows.
    std::map<slot_id, claimed_slot> waiting;
    std::vector<std::uint64_t> knows;
  };

  struct view {
    std::optional<member_ref> me;
    bool may_run = false;
    /// Of all members, sorted.
    std::vector<std::uint64_t> hashes;
    /// With the hashes of their ids.
    std::vector<std::pair<member_ref, std::uint64_t>> hosts;
    /// Who should run each slot, as places in `hosts`.
    std::vector<std::uint32_t> owners;
  };

  /// A slot is wanted, then claimed, then owned. An owned one is uncopied, then unconfirmed, then
  /// it runs, and at last it is ending. New holders make it uncopied and unconfirmed again.
  struct phases {
    slot_set wanted;
    slot_set urged;
    slot_set claimed;
    slot_set owned;
    slot_set uncopied;
    slot_set unconfirmed;
    slot_set running;
    slot_set ending;
  };

  void choose_owners();
  [[nodiscard]] member* find(const member_ref& who);
  void tell(const member& whom, slot_message what);

  void claim_more();
  void give_up(slot_id slot);
  void ask_anew(slot_id slot);
  [[nodiscard]] slot_set open_at(const member& whom) const;
  void ask(member& whom);
  /// Returns those of some slots to which all members have agreed.
  [[nodiscard]] slot_set granted(slot_set which) const;
  void begin(const slot_set& which);
  void run(slot_id slot);

  void end(slot_id slot);
  void forfeit(slot_id slot);
  void disown(slot_id slot);
  void forget(slot_id slot);
  /// A newer owner has begun with `base`. Keeps what only this member has.
  void supersede(slot_id slot, slot_version base);
  void add_remains(slot_id slot, entity_states states);
  /// Of two states of an entity the later one stays.
  void merge(slot_id slot, entity_states& into, entity_states from);
  void take(slot_states&& what);

  /// Returns the members that should keep copies of a slot: those that run it next if others go.
  [[nodiscard]] std::vector<member_ref> holders(slot_id slot) const;
  [[nodiscard]] copy* copy_at(const member& holder, slot_id slot);
  void renew_copies(slot_id slot);
  void look_whether_copied(slot_id slot);
  void send_copies(member& to);
  [[nodiscard]] copied_slot copy_of(slot_id slot) const;

  void on(member& from, slot_claim& what);
  void on(member& from, slot_grant& what);
  void on(member& from, slot_contents& what);
  void on(member& from, slot_change& what);
  void on(member& from, const slots_copied& what);
  void on(member& from, const slot_echo& what);
  void answer(member& to);
  /// Both return whether this member agrees now: to a claimant, and to an owner.
  bool let_go(const member& to, slot_id slot);
  [[nodiscard]] bool is_large(slot_id slot) const;
  bool confirm(const member& to, const claimed_slot& what);
  /// Adds what this member has of a slot. Returns about how many bytes that is.
  std::size_t hand_out(const member& to, const claimed_slot& what, slot_grant& grant);

  const entity_config& cfg_;
  entity_outcome& out_;
  view view_;
  phases in_;
  std::vector<slot_data> slots_;
  std::map<slot_id, remains> remains_;
  /// Slots of which a merge has dropped states, until that is told.
  slot_set forked_;
  std::map<node_id, member> others_;
  std::deque<std::pair<member_ref, slot_message>> early_;
  /// What `proceed` returns next.
  std::vector<slot_id> stirred_;
  /// Something has happened besides changes and their copies, which take a short way.
  bool has_news_ = false;
  /// Something was sent that needs an answer.
  bool has_sent_ = false;
  /// Of claims, contents and echoes.
  std::uint32_t last_number_ = 0;
  time_point next_echo_ = never;
};

} // namespace caf_gossip
