/// A node of the shop with its HTTP API. README.md shows how to run and call it.
#include "shop.hpp"

#include <iostream>
#include <stdexcept>

#include <caf_gossip/main.hpp>
#include <caf_gossip/sqlite_store.hpp>
#include <caf_gossip/tracing.hpp>
#ifdef WITH_POSTGRES
#  include <caf_gossip/postgres_store.hpp>
#endif

#include "fake_provider.hpp"
#include "routes.hpp"

using namespace std::chrono_literals;
using caf_gossip::or_throw;

struct config : caf::actor_system_config {
  std::string http_host = "127.0.0.1", postgres, ranking_name = "v1", next_ranking,
              span_ids = "omit";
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
        .add(ranking_name, "best-sellers", "name of the ranking; a new name rebuilds it")
        .add(next_ranking, "next-best-sellers", "name of a ranking to build without serving it")
        .add(span_ids, "span-ids", "omit or export the ids of users, products and orders in spans")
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
  if (cfg.span_ids == "export")
    caf_gossip::trace_entity_ids(node);
  else if (cfg.span_ids != "omit")
    throw std::invalid_argument{"--span-ids must be omit or export"};
  const auto store = or_throw(cfg.open_store());
  const auto app = shop::host(node, {.store = store, .request_age_max = 30s, .store_json = true},
                              cfg.reservation_seconds * 1s, shop::fake_provider, cfg.ranking_name);
  if (!cfg.next_ranking.empty())
    shop::follow_orders(node, app.orders, app.rankings, cfg.next_ranking);
  or_throw(node.start());
  or_throw(node.await_joined(60s));
  std::cout << "ready at " << to_string(node.self().address) << '\n';
  web::serve({web::asio::ip::make_address(cfg.http_host), cfg.http_port},
             shop::routes{sys, store, app, cfg.ranking_name});
  return 0;
}

CAF_GOSSIP_MAIN(caf::id_block::shop)
