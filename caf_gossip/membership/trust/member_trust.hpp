/// What members have to prove to each other, and what one of them may do alone.
///
/// Members can sign what they say of themselves (docs/operate/security.md). Then one that has the
/// keys of the cluster must not be able to end, replace or mislead another one. In the membership
/// only this class knows whether they sign. If they do not, its answers are those of members that
/// believe each other, so no protocol has to ask.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>

#include "caf_gossip/base/config/config.hpp"
#include "caf_gossip/base/envelope.hpp"
#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/base/rate_limit.hpp"
#include "caf_gossip/base/signatures/node_signatures.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/membership/members/member_table.hpp"
#include "caf_gossip/membership/message.hpp"

namespace caf_gossip {

/// Signs what a node says of itself. Only the member raises its version, moves to another address,
/// changes its attributes and leaves. Others may say that it is up, suspect or dead. So the
/// signature covers everything but the status, and of the status whether the member leaves.
void sign(record& own, const node_signatures& by);

class member_trust {
public:
  /// To check a signature takes as long as to read a hundred records. So after this number of
  /// forged ones, nothing that their sender brings is checked until the interval is over.
  static constexpr std::size_t forgeries_max = 64;
  static constexpr std::chrono::seconds forgery_interval{1};

  /// Without `signatures` the members do not sign. The others must outlive this.
  member_trust(const config& cfg, const member_table& table,
               std::shared_ptr<node_signatures> signatures)
      : cfg_(cfg), table_(table), signatures_(std::move(signatures)) {}

  // -- records ----------------------------------------------------------------------------------

  /// Signs a record of this node.
  void sign(record& own) const;
  /// Has the member itself said what is new in its record?
  [[nodiscard]] bool is_authentic(const record& what) const;
  /// The same of a record that somebody has sent. Returns errc::none, not_authentic, or
  /// limit_reached for one whose sender has forged too many.
  [[nodiscard]] errc flaw_of(const record& what, const envelope& sent, time_point now);

  /// The table keeps this record: from now on only the node that has signed it can say something
  /// in its name.
  void accepted(const record& what);
  /// Forgets the keys of nodes that the table does not know any more.
  void forget_keys(time_point now);
  /// The tombstones do not tell whose keys are still needed, for as long as one is kept.
  void keep_keys(time_point now) { keys_kept_until_ = now + cfg_.tombstone_ttl; }

  // -- what one member may do alone -------------------------------------------------------------

  /// Is it believed what so many members say of another one?
  [[nodiscard]] bool is_enough(std::size_t witnesses) const {
    return witnesses > 1 || !is_required();
  }
  /// Returns how long one member may make this node wait that wants it to wait for `wanted`.
  [[nodiscard]] duration wait_for_one(duration wanted) const {
    return is_required() ? duration{} : wanted;
  }
  /// Returns for how long a member that has just come back does not go again because of what
  /// others say. So a single one cannot keep it out.
  [[nodiscard]] duration rest_after_return() const {
    return is_required() ? duration{cfg_.suspicion_timeout} : duration{};
  }
  /// Must this node say so even if it hears nobody? Whoever answers a ping receives. Without its
  /// answers, members that ignore this node could let it fall silent and die.
  [[nodiscard]] bool is_owed(const membership_payload& answer) const {
    return is_required() && std::holds_alternative<ping_ack>(answer);
  }
  /// Returns a correlation id that does not follow from those before, so that an answer shows who
  /// has got the question. Nothing = it need not.
  [[nodiscard]] std::optional<std::uint64_t> secret_number() {
    return signatures_ ? std::optional{signatures_->secret_number(++numbers_)} : std::nullopt;
  }

private:
  [[nodiscard]] bool is_required() const { return signatures_ && signatures_->is_required(); }
  void forget_unknown();

  const config& cfg_;
  const member_table& table_;
  std::shared_ptr<node_signatures> signatures_;
  /// Those who have not proved who they are share the empty id.
  sender_limit forgeries_{{forgeries_max, forgery_interval}};
  std::uint64_t numbers_ = 0;
  time_point keys_kept_until_{};
};

} // namespace caf_gossip
