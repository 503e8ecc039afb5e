/// A projection of the feed: an entity that follows all orders, and counts the paid products.
#pragma once

#include <algorithm>
#include <cstdint>
#include <string>
#include <tuple>
#include <vector>

#include <caf_gossip/entities.hpp>
#include <caf_gossip/feed.hpp>
#include <caf_gossip/main.hpp>
#include <caf_gossip/stored_map.hpp>

#include "messages.hpp"

namespace shop {

using ranking_actor = caf::typed_actor<signature_for<void, std::string, status_changed>,
                                       signature_for<void, std::string, caf_gossip::entity_deleted>,
                                       signature<show, ranking>>;
using ranking_handle = caf_gossip::entities_handle<std::string, ranking_actor>;

/// The state is the number of paid orders.
inline ranking_actor::behavior_type make_ranking(ranking_actor::stateful_pointer<std::int64_t> self,
                                                 const std::string& /*name*/) {
  const caf_gossip::stored_map<std::string, std::int64_t> sold{self, "sold"};
  return {[=](const std::string& /*order_id*/, const status_changed& event) {
            if (event.status != "paid")
              return;
            ++state_of(self);
            for (const auto& [product, count] : event.items)
              sold.set(product, sold.get(product).value_or(0) + count);
          },
          [](const std::string& /*order_id*/, caf_gossip::entity_deleted) {}, // It stays a sale.
          [=](show) {
            std::vector<sales> top;
            sold.for_each([&](const std::string& product, std::int64_t count) {
              top.push_back({product, count});
            });
            std::sort(top.begin(), top.end(), [](const sales& left, const sales& right) {
              return std::tie(right.count, left.product) < std::tie(left.count, right.product);
            });
            top.resize(std::min<std::size_t>(top.size(), 10));
            return ranking{state_of(self), top};
          }};
}

/// `name` is the id of the entity. So a further name rebuilds the ranking from the first event,
/// while the old ranking keeps serving. Each host must make this call.
inline void follow_orders(const caf_gossip::cluster& node, const caf_gossip::any_actor& orders,
                          const ranking_handle& rankings, const std::string& name) {
  caf_gossip::or_throw(caf_gossip::follow(node, "best-sellers-" + name, orders, rankings, name));
}

inline ranking_handle host_best_sellers(caf_gossip::cluster node,
                                        const caf_gossip::entity_options& options,
                                        const caf_gossip::any_actor& orders,
                                        const std::string& name) {
  auto rankings = node.entities<std::string>("best_sellers", make_ranking, options).value();
  follow_orders(node, orders, rankings, name);
  return rankings;
}

} // namespace shop
