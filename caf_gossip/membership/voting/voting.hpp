/// Feeds a `voter_set` from the member table, and publishes this node's vote in its record.
///
/// It sends nothing until `in-partition=majority`, `enable` or the vote of another member turns it
/// on. Docs: protocol/voting.md.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>

#include "caf_gossip/membership/node/node_context.hpp"
#include "caf_gossip/membership/voting/voter_set.hpp"

namespace caf_gossip {

class voting final : public protocol {
public:
  /// Connections at once that check whether a dead voter has crashed. A voter that is not checked
  /// keeps its seat, unless another member has seen the crash.
  static constexpr std::size_t checks_max = 64;

  explicit voting(node_context& node);

  /// Holds for all later runs of this node, too.
  void enable();
  void clear() override;
  void changed(const member_change& change) override;
  void tick();
  [[nodiscard]] time_point next_deadline() const override { return due_; }

  /// A message was not delivered. Returns whether the message belongs to this protocol.
  bool failed(std::uint64_t correlation, errc reason);
  /// As `voter_set::write_off`.
  expected<void> write_off(const authority& address);

private:
  struct crash_check {
    authority address;
    time_point expires;
  };

  void schedule();
  void check_for_crash(const member_entry& dead);

  node_context& node_;
  bool is_enabled_;
  voter_set voters_;
  /// By correlation id.
  std::map<std::uint64_t, crash_check> checks_;
  time_point due_ = never;
};

} // namespace caf_gossip
