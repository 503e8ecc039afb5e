/// What the handles of `once` and `transaction` stand for.
#pragma once

#include <chrono>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include <caf/actor_control_block.hpp>

#include "caf_gossip/actor_directory.hpp"
#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/once.hpp"
#include "seam/actors.hpp"

namespace caf_gossip {

class shard_region;

struct keyed_target {
  /// One of these two is set, unless `once` has got another handle.
  std::shared_ptr<shard_region> region{};
  std::string transaction{};
  actor_interface interface {};
  std::optional<std::string> key{};
  once_options options{};

  /// The minimum; see `receipt_expiry`.
  [[nodiscard]] std::chrono::milliseconds key_lifetime(bool is_from_entity = false) const;
  [[nodiscard]] expected<void> check() const;
};

/// The base of those handles.
class keyed_target_holder : public compat::mailboxless_actor {
public:
  keyed_target_holder(caf::actor_config& cfg, keyed_target target)
      : compat::mailboxless_actor(cfg), target_(std::move(target)) {}

  [[nodiscard]] const keyed_target& target() const { return target_; }
  [[nodiscard]] std::set<std::string> message_types() const override;

private:
  const keyed_target target_;
};

/// Returns nothing unless `transaction` has returned the handle, and for a handle with a chosen
/// key.
[[nodiscard]] std::optional<std::string> transaction_behind(const caf::strong_actor_ptr& handle);

} // namespace caf_gossip
