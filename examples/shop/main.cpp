/// A node of the shop with its HTTP API. README.md shows how to run and call it.
#include "shop.hpp"

#include <iostream>
#include <regex>
#include <stdexcept>

#include <caf_gossip/main.hpp>
#include <caf_gossip/sqlite_store.hpp>
#ifdef WITH_POSTGRES
#  include <caf_gossip/postgres_store.hpp>
#endif

#include "fake_provider.hpp"
#include "http_server.hpp"

using namespace std::chrono_literals;
using caf_gossip::once, caf_gossip::or_throw, web::http::status, web::json;

namespace shop {

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(cart, items)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(stock, available, price)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(order, status, user, items, total)

/// Sends a request to an entity or a transaction, and its response to the HTTP client.
template <class Result>
void relay(const web::responder& client, const auto& receiver, const auto&... values) {
  const auto requester = [=](caf::event_based_actor* self, const web::responder& respond) {
    const auto on_error = [respond](const caf::error& reason) {
      const auto [code, text] = caf_gossip::from_caf(reason);
      respond(code == errc::application_error  ? status::conflict
              : code == errc::state_not_found  ? status::not_found
              : code == errc::invalid_argument ? status::unprocessable_entity
                                               : status::service_unavailable,
              {{"error", text}});
    };
    caf_gossip::compat::mail(self, values...)
        .request(receiver, 40s)
        .then([respond](const Result& result) { respond(status::ok, result); }, on_error);
  };
  receiver.home_system().spawn(requester, client);
}

std::int64_t number(const json& body, const std::string& name) {
  if (const auto& value = body.at(name); value.is_number_integer() && value > 0 && value <= 1e9)
    return value;
  throw std::invalid_argument{name + " must be an integer from 1 to 1000000000"};
}

void route(const handles& app, const web::request& request, const web::responder& respond) try {
  static const std::regex path{R"((/\w{1,16}/)([\w-]{1,64})(/payment)?)"};
  const std::string target{request.target()};
  std::smatch parts;
  std::regex_match(target, parts, path);
  const auto call = std::string{request.method_string()} + ' ' + parts.str(1) + "ID" + parts.str(3);
  const auto id = parts.str(2);
  const auto body = request.body().empty() ? json::object() : json::parse(request.body());
  const auto keyed = [&](const auto& receiver) { // A repetition gets the stored response.
    const auto key = request.find("Idempotency-Key");
    return key == request.end() ? once(receiver) : once(receiver, std::string{key->value()});
  };
  if (call == "GET /stock/ID")
    relay<stock>(respond, app.stocks, id, show{});
  else if (call == "GET /carts/ID")
    relay<cart>(respond, app.carts, id, show{});
  else if (call == "GET /orders/ID")
    relay<order>(respond, app.orders, id, show{});
  else if (call == "POST /stock/ID")
    relay<stock>(respond, keyed(app.stocks), id,
                 restock{number(body, "count"), number(body, "price")});
  else if (call == "POST /carts/ID")
    relay<cart>(respond, keyed(app.carts), id, add_item{body.at("product"), number(body, "count")});
  else if (call == "POST /orders/ID")
    relay<order>(respond, keyed(app.checkout), id, body.at("user").get<std::string>(),
                 body.at("products").get<std::vector<std::string>>());
  else if (call == "POST /orders/ID/payment")
    relay<order>(respond, keyed(app.orders), id, pay{});
  else
    respond(status::not_found, {{"error", "expected GET or POST on /stock/ID, /carts/ID or "
                                          "/orders/ID, where ID matches [A-Za-z0-9_-]{1,64}"}});
} catch (const std::exception& malformed) {
  respond(status::bad_request, {{"error", malformed.what()}});
}

} // namespace shop

struct config : caf::actor_system_config {
  std::string http_host = "127.0.0.1", postgres;
  std::uint16_t http_port = 8080;
  std::uint32_t reservation_seconds = 1800;

  config() {
    caf_gossip::compat::use_work_sharing(*this);
    opt_group{custom_options_, "global"}
#ifdef WITH_POSTGRES
        .add(postgres, "postgres", "connection string; the default is the SQLite file shop.db")
#endif
        .add(http_host, "http-host", "IP address of the HTTP API")
        .add(http_port, "http-port", "port of the HTTP API")
        .add(reservation_seconds, "reservation-seconds", "time until an unpaid order expires");
  }

  auto open_store() const {
#ifdef WITH_POSTGRES
    if (!postgres.empty())
      return caf_gossip::postgres_store::open(postgres);
#endif
    return caf_gossip::sqlite_store::open("shop.db");
  }
};

int caf_main(caf::actor_system& sys, const config& cfg) {
  auto node = caf_gossip::cluster::of(sys);
  const auto app = shop::host(
      node, {.store = or_throw(cfg.open_store()), .request_age_max = 30s, .store_json = true},
      cfg.reservation_seconds * 1s, shop::fake_provider);
  or_throw(node.start());
  or_throw(node.await_joined(60s));
  std::cout << "ready at " << to_string(node.self().address) << '\n';
  web::serve({web::asio::ip::make_address(cfg.http_host), cfg.http_port},
             std::bind_front(shop::route, app));
  return 0;
}

CAF_GOSSIP_MAIN(caf::id_block::shop)
