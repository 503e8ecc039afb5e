/// The one proxy of each remote actor that this node knows.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <vector>

#include <caf/actor_control_block.hpp>
#include <caf/fwd.hpp>
#include <caf/node_id.hpp>
#include <caf/proxy_registry.hpp>

namespace caf_gossip {

/// Thread-safe. Its lock is that of CAF's registry; it is held while `make_proxy` runs, and never
/// while a proxy terminates.
///
/// Invariant: between calls, the table has no entry for a refused proxy.
class proxy_table final : caf::proxy_registry::backend {
public:
  /// Returns null to refuse the proxy.
  using factory = std::function<caf::strong_actor_ptr(const caf::node_id&, std::uint64_t number)>;

  proxy_table(caf::actor_system& sys, factory make_proxy);

  /// Returns null if the proxy is refused.
  [[nodiscard]] caf::strong_actor_ptr find_or_create(const caf::node_id& node,
                                                     std::uint64_t number);
  [[nodiscard]] caf::strong_actor_ptr find(const caf::node_id& node, std::uint64_t number) const {
    return registry_.get(node, number);
  }
  [[nodiscard]] std::vector<caf::strong_actor_ptr> all_of(const caf::node_id& node) const;
  [[nodiscard]] std::size_t count(const caf::node_id& node) const {
    return registry_.count_proxies(node);
  }

  /// A proxy that is still alive terminates with `remote_link_unreachable`.
  void erase(const caf::node_id& node, std::uint64_t number) { registry_.erase(node, number); }
  void erase(const caf::node_id& node) { registry_.erase(node); }
  void clear() { registry_.clear(); }

  /// Returns the result of `load`, in which CAF creates the proxies for the handles in a message.
  /// If a proxy was refused, which has left an empty handle, `on_refusal` gets that result first.
  template <class Load, class OnRefusal>
  [[nodiscard]] auto resolve_handles(const Load& load, const OnRefusal& on_refusal) {
    auto result = load(registry_);
    if (erase_refused())
      on_refusal(result);
    return result;
  }

private:
  caf::strong_actor_ptr make_proxy(caf::node_id node, caf::actor_id number) override;
  void set_last_hop(caf::node_id*) override {}

  /// Returns whether this thread was refused a proxy since the last call.
  bool erase_refused();

  const factory make_proxy_;
  caf::proxy_registry registry_;
};

} // namespace caf_gossip
