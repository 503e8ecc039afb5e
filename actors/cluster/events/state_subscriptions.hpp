/// Who wants to hear of which keys of the cluster's state.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include <caf/actor_addr.hpp>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/start_with.hpp"
#include "caf_gossip/state/event.hpp"
#include "caf_gossip/typed_state.hpp"

namespace caf_gossip {

/// Errors: invalid_argument for a replay or a key that no member can have. An empty prefix means
/// all keys.
[[nodiscard]] expected<void> check_subscription(const std::string& key, bool is_prefix,
                                                start_with first);

class state_subscriptions {
public:
  /// Changes above the revision `since` concern this subscriber. Returns false when there is an
  /// identical subscription already. The caller holds a slot of `subscription_quota`.
  bool add(const caf::actor_addr& who, const std::string& key, bool is_prefix, std::uint64_t since,
           update_decoder decode = nullptr);
  /// Removes all of a subscriber. Returns whether there were any.
  bool remove(const caf::actor_addr& who);
  void remove(const caf::actor_addr& subscriber, const std::string& key, bool is_prefix);

  [[nodiscard]] bool contains(const caf::actor_addr& who) const;
  [[nodiscard]] std::size_t size() const { return by_key_.size() + by_prefix_.size(); }

  /// Somebody who gets an update, in the form that `decode` makes of it.
  struct receiver {
    caf::actor_addr who;
    update_decoder decode = nullptr;

    friend bool operator==(const receiver&, const receiver&) = default;
  };

  /// Whom an update concerns, sorted, each once for each form. `at_any_revision` includes the
  /// subscribers whose snapshot has the update.
  [[nodiscard]] std::vector<receiver> concerned(const gossip_update& what,
                                                bool at_any_revision = false) const;

private:
  struct subscription {
    receiver whom;
    std::uint64_t since = 0;
  };

  using table = std::multimap<std::string, subscription>;

  table by_key_;
  table by_prefix_;
};

} // namespace caf_gossip
