/// How members leave: this node, and the others.
///
/// This node announces its leave to `2 * fan-out` random members and repeats that until `fan-out`
/// of them have acknowledged it. Another member that leaves is removed after `leaving-timeout`.
#pragma once

#include <vector>

#include "caf_gossip/membership/dissemination/dissemination.hpp"
#include "caf_gossip/membership/node/node_context.hpp"

namespace caf_gossip {

class leaving final : public protocol {
public:
  leaving(node_context& node, const dissemination& updates) : node_(node), updates_(updates) {}

  void clear() override { deadlines_.clear(); }

  // -- this node --------------------------------------------------------------------------------

  /// Begins to leave. `seeds` are told if no member is known: one of them may have admitted this
  /// node although its answer has not arrived. A further call only repeats the answer.
  void begin(const std::vector<authority>& seeds, const std::vector<member_ref>& observers = {});
  /// A member has answered a ping.
  void acknowledged(const envelope& head);
  /// A member cannot be reached.
  void unreachable(const authority& who);
  /// Repeats the announcement, and answers the caller when it is over.
  void tick();

  // -- others -----------------------------------------------------------------------------------

  void changed(const member_change& what) override;
  /// Removes the members whose time is up.
  void remove_due();

  [[nodiscard]] time_point next_deadline() const override;

private:
  void answer(life::leaving& state);

  node_context& node_;
  const dissemination& updates_;
  /// When each leaving member is removed.
  named_deadlines deadlines_;
};

} // namespace caf_gossip
