/// A node with an HTTP server of caf::net, which responds with the ids of the members. It leaves
/// after one line of input.
#include <cstdint>
#include <iostream>
#include <string>

#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/caf_main.hpp>
#include <caf/net/http/with.hpp>
#include <caf/net/middleman.hpp>

#include "caf_gossip/cluster.hpp"
#include "caf_gossip/leaving.hpp"

namespace {

namespace http = caf::net::http;

struct settings : caf::actor_system_config {
  settings() { opt_group{custom_options_, "global"}.add(http_port, "http-port", "on 127.0.0.1"); }

  std::uint16_t http_port = 0;
};

int caf_main(caf::actor_system& sys, const settings& cfg) {
  const caf_gossip::leave_on_return leaving{sys};
  auto node = caf_gossip::cluster::of(sys);
  if (const auto started = node.start(); !started) {
    std::cerr << started.error().text << '\n';
    return 1;
  }
  const auto list_members = [node](http::responder& response) {
    std::string ids;
    for (const auto& member : node.members())
      ids += member.id + ';';
    response.respond(http::status::ok, "text/plain", ids + '\n');
  };
  auto server = http::with(sys)
                    .accept(cfg.http_port, "127.0.0.1")
                    .route("/", http::method::get, list_members)
                    .start()
                    .value();
  std::cout << R"({"event":"started","address":")" << to_string(node.self().address) << R"("})"
            << std::endl;
  std::cin.get();
  server.dispose();
  return 0;
}

} // namespace

CAF_MAIN(caf::net::middleman, caf_gossip::node_module)
