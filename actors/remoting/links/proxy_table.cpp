#include "actors/remoting/links/proxy_table.hpp"

#include <utility>

namespace caf_gossip {

namespace {

/// CAF keeps an empty entry for each of them, which cannot be erased under its lock.
thread_local std::vector<std::pair<caf::node_id, caf::actor_id>> refused_proxies;

} // namespace

proxy_table::proxy_table(caf::actor_system& sys, factory make_proxy)
    : make_proxy_(std::move(make_proxy)), registry_(sys, *this) {}

caf::strong_actor_ptr proxy_table::find_or_create(const caf::node_id& node, std::uint64_t number) {
  auto proxy = registry_.get_or_put(node, number);
  if (!proxy)
    (void)erase_refused();
  return proxy;
}

std::vector<caf::strong_actor_ptr> proxy_table::all_of(const caf::node_id& node) const {
  auto proxies = registry_.get_all(node);
  std::erase(proxies, nullptr); // Another thread is about to erase these.
  return proxies;
}

caf::strong_actor_ptr proxy_table::make_proxy(caf::node_id node, caf::actor_id number) {
  if (!node && number == 0) // an empty handle
    return nullptr;
  auto proxy = make_proxy_(node, number);
  if (!proxy)
    refused_proxies.emplace_back(std::move(node), number);
  return proxy;
}

bool proxy_table::erase_refused() {
  if (refused_proxies.empty())
    return false;
  const auto refused = std::exchange(refused_proxies, {});
  for (const auto& [node, number] : refused)
    registry_.erase(node, number);
  return true;
}

} // namespace caf_gossip
