/// Brings the sides of a partition together again, after they have declared each other dead
/// (docs/internals/decisions/0020-partition-healing.md).
///
/// Who declares a member dead, or learns of it, tells the member, which then joins again. If the
/// message does not arrive, all members together ping each dead member about once per
/// `reconnect-interval`, over TCP. Of two sides the smaller one gives way.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>

#include "caf_gossip/base/envelope.hpp"
#include "caf_gossip/membership/node/node_context.hpp"

namespace caf_gossip {

class partition_healing final : public protocol {
public:
  enum class reaction : std::uint8_t {
    /// The sender is a member here, or this side is the larger one.
    none,
    /// The sender's side is the larger one: this node is dead and joins it.
    give_way,
    /// The sender is unknown, but its cluster knew this node: ask it to let this node in.
    join_sender,
  };

  /// Pings in flight. Probes and joins need the transport's other dedicated connections.
  static constexpr std::size_t pings_max = 8;

  explicit partition_healing(node_context& node) : node_(node) {}

  void start() override { next_ = node_.now + node_.cfg.reconnect_interval; }
  void clear() override { next_ = never; }
  void settings_changed() override {
    if (next_ != never)
      start();
  }

  /// Tells a member that it was declared dead. About eight members do so.
  void tell(const member_entry& dead);

  /// Pings one of the dead members, if it is time.
  void tick();

  /// The sender says that this node, or an earlier run of it, is dead, or takes it for an earlier
  /// run. Only this much is believed of senders that are not members.
  [[nodiscard]] reaction reaction_to(const envelope& head, const record& own) const;

  /// A seed has refused this member as dead. If the seed is dead here, and its side the smaller
  /// one, tells it so and returns true. But only once: both sides may have grown meanwhile.
  [[nodiscard]] bool contradicts(const node_id& seed);

  /// Returns whether the failed request was a ping to a dead member, which is expected to fail.
  bool failed(std::uint64_t correlation) { return pings_.erase(correlation) > 0; }

  [[nodiscard]] time_point next_deadline() const override;

private:
  void ping_dead(const member_entry& dead);
  [[nodiscard]] double pings_per_interval(const member_entry& dead) const;
  [[nodiscard]] bool is_lost(const member_entry& entry) const;
  [[nodiscard]] bool is_larger_side() const;

  node_context& node_;
  time_point next_ = never;
  member_ref contradicted_;
  /// The correlation id of each ping, and the time at which it has surely ended.
  std::map<std::uint64_t, time_point> pings_;
};

} // namespace caf_gossip
