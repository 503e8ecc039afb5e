/// What this node does when others say that its run is over: it accepts that it was declared dead
/// or replaced, and joins again as a new incarnation.
#pragma once

#include <cstdint>
#include <optional>
#include <variant>

#include "caf_gossip/membership/admission/joining.hpp"
#include "caf_gossip/membership/dissemination/dissemination.hpp"
#include "caf_gossip/membership/node/node_context.hpp"

namespace caf_gossip {

class rejoin final : public protocol {
public:
  /// What follows from a record of this node that another member sent.
  enum class reaction : std::uint8_t {
    /// It does not end this run.
    none,
    /// Somebody asked this node to leave.
    leave,
    /// This incarnation was declared dead. It may join again.
    declared_dead,
    /// Another node uses this name and wins. It must not join again.
    replaced,
  };

  rejoin(node_context& node, dissemination& updates, joining& joins)
      : node_(node), updates_(updates), joins_(joins) {}

  void clear() override {
    name_is_lost_ = name_loss_is_told_ = was_up_ = false;
    rests_until_ = {};
  }

  [[nodiscard]] reaction reaction_to(const record& claim) const;

  /// Has this member come back so lately that it stays whatever others say?
  [[nodiscard]] bool has_just_come_back() const { return node_.now < rests_until_; }

  /// Others have declared this incarnation dead. It joins again at once if it
  /// may and `rejoin-when-declared-dead` is set, as an incarnation greater than `exceed`. Who
  /// refuses it says how long it has to wait. If another process has taken its name, it asks every
  /// `join-retry-max` whether that one is gone.
  void fall_silent(const node_id& informant, std::uint64_t exceed, bool may_rejoin);

  /// Another process uses the name of this node. Reports it once until this node is up again.
  void lost_name_to(const authority& other);
  void is_up() {
    name_is_lost_ = name_loss_is_told_ = false;
    was_up_ = true;
  }

  /// Returns what `fall_silent` has noted, if it is time to join again.
  [[nodiscard]] std::optional<life::declared_dead> due() const {
    if (node_.now < next_deadline())
      return std::nullopt;
    return std::get<life::declared_dead>(node_.life);
  }

  /// A member that is asked to admit this node tells the highest incarnation of all members. A node
  /// that belongs to no other cluster takes a higher one: it comes last.
  void come_after(std::uint64_t newest);

  /// Becomes a new incarnation above `exceed`, and joins: first through `contact`, if it is known.
  void begin_incarnation(std::uint64_t exceed, const authority& contact);

  [[nodiscard]] time_point next_deadline() const override;

private:
  [[nodiscard]] std::uint64_t next_incarnation(std::uint64_t exceed) const;

  node_context& node_;
  dissemination& updates_;
  joining& joins_;
  time_point rests_until_{};
  /// Others may know this process already.
  bool was_up_ = false;
  bool name_is_lost_ = false;
  bool name_loss_is_told_ = false;
};

} // namespace caf_gossip
