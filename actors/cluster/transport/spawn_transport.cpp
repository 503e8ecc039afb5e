// Transport actors that belong to no node.
#include <memory>
#include <utility>

#include <caf/actor_system.hpp>
#include <caf/event_based_actor.hpp>

#include "actors/cluster/transport/transport_actor.hpp"
#include "caf_gossip/net/asio_transport.hpp"
#include "caf_gossip/transport_actor.hpp"

namespace caf_gossip {

namespace {

/// Destroys a transport on a worker. The transport actor cannot, because its last handle may be
/// released by the I/O thread, which the destructor joins.
class transport_owner : public caf::event_based_actor {
public:
  transport_owner(caf::actor_config& cfg, std::shared_ptr<net::transport> network)
      : caf::event_based_actor(cfg), network_(std::move(network)) {}

  caf::behavior make_behavior() override {
    return {[this](const stop_transport&) {
      network_ = nullptr;
      quit();
    }};
  }

private:
  std::shared_ptr<net::transport> network_;
};

} // namespace

transport_handle spawn_transport(caf::actor_system& sys, net::transport_config cfg) {
  return spawn_transport_on(sys, std::make_shared<net::asio_transport>(std::move(cfg)));
}

transport_handle spawn_transport_on(caf::actor_system& sys,
                                    std::shared_ptr<net::transport> network) {
  if (!network)
    return {};
  auto owner = sys.spawn<transport_owner>(network);
  return sys.spawn<transport_actor>(std::move(network), std::shared_ptr<actor_thread>{},
                                    std::move(owner));
}

} // namespace caf_gossip
