/// The shop's HTTP API. README.md shows how to call it.
#pragma once

#include <memory>
#include <regex>
#include <stdexcept>
#include <string>

#include <caf_gossip/tracing.hpp>

#include "http_server.hpp"
#include "order_page.hpp"
#include "order_updates.hpp"
#include "shop.hpp"

namespace shop {

using caf_gossip::once, web::http::status, web::json;

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(cart, items)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(stock, available, price)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(order, status, user, items, total)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(sales, product, count)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(ranking, orders, products)

/// An HTTP request that awaits its response. Its span ends with the last copy.
struct exchange {
  web::connection* connection;
  caf_gossip::trace_span span;

  void respond(status code, const json& body) const {
    span.set_attribute("http.response.status_code", static_cast<std::int64_t>(code));
    if (code == status::service_unavailable)
      span.set_error(body.at("error"));
    connection->respond(code, body);
  }
};

/// Sends a request to an entity or a transaction, and its response to the HTTP client.
template <class Result>
void relay(const exchange& pending, const auto& receiver, const auto&... values) {
  const auto requester = [=](caf::event_based_actor* self, const exchange& client) {
    const auto on_error = [client](const caf::error& reason) {
      const auto failure = caf_gossip::from_caf(reason);
      const auto code = failure.code;
      client.respond(code == errc::application_error  ? status::conflict
                     : code == errc::state_not_found  ? status::not_found
                     : code == errc::invalid_argument ? status::unprocessable_entity
                                                      : status::service_unavailable,
                     {{"error", failure.text}});
    };
    caf_gossip::compat::mail(self, values...)
        .request(caf_gossip::traced(receiver, client.span.context()), std::chrono::seconds{40})
        .then([client](const Result& result) { client.respond(status::ok, result); }, on_error);
  };
  receiver.home_system().spawn(requester, pending);
}

inline std::int64_t number(const json& body, const std::string& name) {
  if (const auto& value = body.at(name); value.is_number_integer() && value > 0 && value <= 1e9)
    return value;
  throw std::invalid_argument{name + " must be an integer from 1 to 1000000000"};
}

struct routes {
  caf::actor_system& sys;
  std::shared_ptr<caf_gossip::entity_store> store;
  handles app;
  std::string ranking_name;

  void operator()(const web::request& request, web::connection& connection) const {
    static const std::regex path{
        R"((/(?:stock|carts|orders)/)([\w-]{1,64})(/payment|/live|/events)?|/best-sellers)"};
    const std::string target{request.target()};
    std::smatch parts;
    std::string call{request.method_string()};
    if (std::regex_match(target, parts, path))
      call += ' ' + (parts[1].matched ? parts.str(1) + "ID" + parts.str(3) : target);
    const caf_gossip::trace_context parent{web::header(request, "traceparent"),
                                           web::header(request, "tracestate"),
                                           web::header(request, "baggage")};
    const exchange client{&connection, {sys, call, parent}};
    try {
      dispatch(call, parts.str(2), request, client);
    } catch (const std::exception& malformed) {
      client.respond(status::bad_request, {{"error", malformed.what()}});
    }
  }

  void dispatch(const std::string& call, const std::string& id, const web::request& request,
                const exchange& client) const {
    const auto body = request.body().empty() ? json::object() : json::parse(request.body());
    const auto keyed = [&](const auto& receiver) { // A repetition gets the stored response.
      const auto key = request.find("Idempotency-Key");
      // Clients choose a new key for each request, so the keys must expire.
      return key == request.end() ? once(receiver)
                                  : once(receiver, web::unquote(std::string{key->value()}),
                                         {.key_lifetime = std::chrono::hours{24}});
    };
    if (call == "GET /stock/ID")
      relay<stock>(client, app.stocks, id, show{});
    else if (call == "GET /carts/ID")
      relay<cart>(client, app.carts, id, show{});
    else if (call == "GET /orders/ID")
      relay<order>(client, app.orders, id, show{});
    else if (call == "GET /orders/ID/live")
      client.connection->respond(status::ok, "text/html", order_page);
    else if (call == "GET /orders/ID/events")
      watch(client, id, web::header(request, "Last-Event-ID"));
    else if (call == "GET /best-sellers")
      relay<ranking>(client, app.rankings, ranking_name, show{});
    else if (call == "POST /stock/ID")
      relay<stock>(client, keyed(app.stocks), id,
                   restock{number(body, "count"), number(body, "price")});
    else if (call == "POST /carts/ID")
      relay<cart>(client, keyed(app.carts), id,
                  add_item{body.at("product"), number(body, "count")});
    else if (call == "POST /orders/ID")
      relay<order>(client, keyed(app.checkout), id, body.at("user").get<std::string>(),
                   body.at("products").get<std::vector<std::string>>());
    else if (call == "POST /orders/ID/payment")
      relay<order>(client, keyed(app.orders), id, pay{});
    else
      client.respond(status::not_found,
                     {{"error", "expected GET or POST on /stock/ID, /carts/ID or /orders/ID, POST "
                                "on /orders/ID/payment, or GET on /orders/ID/live, "
                                "/orders/ID/events or /best-sellers, where ID matches "
                                "[A-Za-z0-9_-]{1,64}"}});
  }

  void watch(const exchange& client, const std::string& id, const std::string& cursor) const {
    if (const auto stream = client.connection->open_stream())
      stream_updates(sys, store, id, cursor, stream);
    else
      client.respond(status::service_unavailable,
                     {{"error", "this node is stopping, or has too many event streams"}});
  }
};

} // namespace shop
