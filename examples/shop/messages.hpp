/// The shop's states, messages and events. Prices are in cents.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include <caf_gossip/durable_requests.hpp>
#include <caf_gossip/entities.hpp>
#include <caf_gossip/portable.hpp>

namespace shop {

using caf_gossip::added_in, caf_gossip::errc, caf_gossip::fail, caf_gossip::refused;
using caf_gossip::compat::fields, caf_gossip::compat::signature, caf_gossip::compat::state_of;
using caf_gossip::compat::signature_for, caf_gossip::to_caf;
using quantities = std::map<std::string, std::int64_t>; // by product id

// clang-format off
// States
struct cart { quantities items; };
struct stock { std::int64_t available = 0, price = 0; };
struct order { std::string status, user; quantities items; std::int64_t total = 0; };
auto inspect(auto& f, cart& x) { return fields(f, x, "items", x.items); }
auto inspect(auto& f, stock& x) { return fields(f, x, "available", x.available, "price", x.price); }
auto inspect(auto& f, order& x) {
  return fields(f, x, "status", x.status, "user", x.user, "items", x.items, "total", x.total);
}
/// Responses contain only the `order`. With `added_in`, orders from before these fields still load.
struct order_state : order { std::string receipt_id; caf_gossip::reply_token<order> payer; };
auto inspect(auto& f, order_state& x) {
  return fields(f, x, "status", x.status, "user", x.user, "items", x.items, "total", x.total,
                added_in<1>("receipt_id", x.receipt_id, ""), added_in<1>("payer", x.payer, {}));
}

// Messages
struct add_item { std::string product; std::int64_t count = 0; };
struct restock { std::int64_t count = 0, price = 0; };
struct release { std::int64_t count = 0; };
struct show {};
struct placed {};
struct pay {};
struct expire {};
struct charge { std::string order_id; std::int64_t cents = 0; };
struct charged {};
struct receipt { std::string id; };
struct sales { std::string product; std::int64_t count = 0; };
struct ranking { std::int64_t orders = 0; std::vector<sales> products; };
auto inspect(auto& f, add_item& x) { return fields(f, x, "product", x.product, "count", x.count); }
auto inspect(auto& f, restock& x) { return fields(f, x, "count", x.count, "price", x.price); }
auto inspect(auto& f, release& x) { return fields(f, x, "count", x.count); }
auto inspect(auto& f, charge& x) { return fields(f, x, "order_id", x.order_id, "cents", x.cents); }
auto inspect(auto& f, receipt& x) { return fields(f, x, "id", x.id); }
auto inspect(auto& f, sales& x) { return fields(f, x, "product", x.product, "count", x.count); }
auto inspect(auto& f, ranking& x) {
  return fields(f, x, "orders", x.orders, "products", x.products);
}

// The event of an order. Other systems copy it, so it does not name the user.
struct status_changed { std::string status; std::int64_t total = 0; quantities items; };
auto inspect(auto& f, status_changed& x) {
  return fields(f, x, "status", x.status, "total", x.total, "items", x.items);
}
// clang-format on

} // namespace shop

CAF_BEGIN_TYPE_ID_BLOCK(shop, first_custom_type_id)
CAF_ADD_TYPE_ID(shop, (shop::cart))
CAF_ADD_TYPE_ID(shop, (shop::stock))
CAF_ADD_TYPE_ID(shop, (shop::order))
CAF_ADD_TYPE_ID(shop, (shop::add_item))
CAF_ADD_TYPE_ID(shop, (shop::restock))
CAF_ADD_TYPE_ID(shop, (shop::release))
CAF_ADD_TYPE_ID(shop, (shop::show))
CAF_ADD_TYPE_ID(shop, (shop::placed))
CAF_ADD_TYPE_ID(shop, (shop::pay))
CAF_ADD_TYPE_ID(shop, (shop::expire))
CAF_ADD_TYPE_ID(shop, (shop::charge))
CAF_ADD_TYPE_ID(shop, (shop::charged))
CAF_ADD_TYPE_ID(shop, (shop::receipt))
CAF_ADD_TYPE_ID(shop, (std::vector<std::string>))
CAF_ADD_TYPE_ID(shop, (shop::ranking))
CAF_ADD_TYPE_ID(shop, (shop::status_changed))
CAF_END_TYPE_ID_BLOCK(shop)
