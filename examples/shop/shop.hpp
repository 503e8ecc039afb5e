/// The shop's entities, its checkout and its payments.
#pragma once

#include <chrono>
#include <functional>
#include <string>
#include <vector>

#include <caf_gossip/durable_requests.hpp>
#include <caf_gossip/entities.hpp>
#include <caf_gossip/feed.hpp>
#include <caf_gossip/reminders.hpp>
#include <caf_gossip/service.hpp>
#include <caf_gossip/transaction.hpp>

#include "best_sellers.hpp"
#include "messages.hpp"

namespace shop {

using cart_actor = caf::typed_actor<signature<add_item, cart>, signature<show, cart>>;
using stock_actor =
    caf::typed_actor<signature<restock, stock>, signature<release>, signature<show, stock>>;
using order_actor =
    caf::typed_actor<signature<placed>, signature<pay, order>,
                     signature_for<void, charged, receipt>, signature_for<void, charged, refused>,
                     signature<expire>, signature<show, order>>;
using stock_handle = caf_gossip::entities_handle<std::string, stock_actor>;
using order_handle = caf_gossip::entities_handle<std::string, order_actor>;
/// Takes the ids of an order, a user, and the products to buy from that user's cart.
using checkout_handle =
    caf_gossip::transaction_handle<order, std::string, std::string, std::vector<std::string>>;
using payment_handle = caf_gossip::service_handle<receipt, charge>;
using payment_result = caf_gossip::service_result<receipt>;
/// It may block, runs on several threads, and can get a key more than once.
using payment_provider = std::function<payment_result(const std::string& key, const charge&)>;
template <class State>
using participant = caf_gossip::participant<State, std::string>;

inline cart_actor::behavior_type make_cart(cart_actor::stateful_pointer<cart> self,
                                           const std::string& /*user*/) {
  auto& state = state_of(self);
  return {[&state](const add_item& item) -> caf::result<cart> {
            if (item.product.empty() || item.product.size() > 64)
              return to_caf({errc::invalid_argument, "a product id has 1 to 64 characters"});
            auto count = item.count;
            for (const auto& line : state.items)
              count += line.second;
            if (count > 1000)
              return to_caf({errc::application_error, "a cart holds at most 1000 items"});
            state.items[item.product] += item.count;
            return state;
          },
          [&state](show) { return state; }};
}

inline stock_actor::behavior_type make_stock(stock_actor::stateful_pointer<stock> self,
                                             const std::string& /*product*/) {
  auto& state = state_of(self);
  return {[&state](restock added) {
            return state = {state.available + added.count, added.price};
          },
          [&state](release unsold) { state.available += unsold.count; },
          [&state](show) { return state; }};
}

/// The event commits with the state. `source` is the order's actor, or its participant.
void set_status(const auto& source, order& state, const std::string& status) {
  state.status = status;
  caf_gossip::add_event(source, status_changed{status, state.total, state.items});
}

/// An order is "reserved", then "paying" and "paid", or else "expired". A declined payment makes it
/// "reserved" again. Its status is empty before the checkout.
inline auto order_factory(const stock_handle& stocks, const payment_handle& payments,
                          std::chrono::seconds reservation) {
  return [=](order_actor::stateful_pointer<order_state> self, const std::string& id) {
    auto& state = state_of(self);
    const auto current = [&state, id](show) -> caf::result<order> {
      if (state.status.empty())
        return to_caf({errc::state_not_found, "there is no order " + id});
      return order{state};
    };
    return order_actor::behavior_type{
        [=](placed) { caf_gossip::set_reminder(self, "reservation", reservation, expire{}); },
        [=, &state](pay) -> caf::result<order> {
          if (state.status == "expired")
            return to_caf({errc::application_error, "the reservation has expired"});
          if (state.status == "paying")
            return to_caf({errc::application_error, "another payment is in progress"});
          if (state.status != "reserved")
            return current(show{});
          set_status(self, state, "paying"); // It commits with the request and the token.
          caf_gossip::request_durable(self, payments, std::tuple{charged{}},
                                      charge{id, state.total});
          return state.payer.defer(self);
        },
        [=, &state](charged, const receipt& payment) {
          set_status(self, state, "paid");
          state.receipt_id = payment.id;
          state.payer.reply(self, order{state});
        },
        [=, &state](charged, const refused& reason) {
          set_status(self, state, "reserved");
          state.payer.reply(self, reason);
        },
        [=, &state](expire) {
          if (state.status == "paying") // The card may be charged already, so keep the products.
            caf_gossip::set_reminder(self, "reservation", reservation, expire{});
          if (state.status != "reserved")
            return;
          set_status(self, state, "expired"); // One commit holds this change and the messages.
          for (const auto& [product, count] : state.items)
            caf_gossip::send_durable(self, stocks, product, release{count});
        },
        current};
  };
}

/// Moves products from a cart and the stock into a new order. An error discards all changes.
inline auto checkout_function(const order_handle& orders) {
  return [=](const participant<order_state>& created, const participant<cart>& buyer,
             const std::vector<participant<stock>>& products) -> caf_gossip::expected<order> {
    if (!created->status.empty())
      return fail(errc::application_error, "order " + created.id() + " already exists");
    if (products.empty())
      return fail(errc::invalid_argument, "an order needs at least one product");
    created->user = buyer.id();
    for (const auto& product : products) {
      const auto line = buyer->items.extract(product.id());
      if (line.empty())
        return fail(errc::application_error, product.id() + " is not in the cart");
      if (product->available < line.mapped())
        return fail(errc::application_error, product.id() + " is out of stock");
      product->available -= line.mapped();
      created->items[product.id()] = line.mapped();
      created->total += line.mapped() * product->price;
    }
    set_status(created, *created, "reserved");
    caf_gossip::send_durable(created, orders, created.id(), placed{});
    return order{*created};
  };
}

struct handles {
  caf_gossip::entities_handle<std::string, cart_actor> carts;
  stock_handle stocks;
  order_handle orders;
  checkout_handle checkout;
  ranking_handle rankings;
};

/// Makes this node a host of the shop.
inline handles host(caf_gossip::cluster node, const caf_gossip::entity_options& options,
                    std::chrono::seconds reservation, const payment_provider& provider,
                    const std::string& ranking_name = "v1") {
  const auto carts = node.entities<std::string>("cart", make_cart, options).value();
  const auto stocks = node.entities<std::string>("stock", make_stock, options).value();
  const auto payments =
      caf_gossip::service<payment_handle>(node, "payment", provider, {.store = options.store})
          .value();
  const auto make_order = order_factory(stocks, payments, reservation);
  auto with_events = options;
  with_events.events = true;
  const auto orders = node.entities<std::string>("order", make_order, with_events).value();
  const auto checkout = caf_gossip::transaction<checkout_handle>(
      node, "checkout", checkout_function(orders), orders, carts, stocks);
  return {carts, stocks, orders, checkout.value(),
          host_best_sellers(node, options, orders, ranking_name)};
}

} // namespace shop
