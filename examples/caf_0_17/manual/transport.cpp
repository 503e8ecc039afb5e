// The program of docs/reference/transport-actor.md for CAF 0.17.6.
#include <chrono>
#include <iostream>

#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/scoped_actor.hpp>
#include <caf_gossip/transport_actor.hpp>

using namespace caf_gossip;
using namespace std::literals;

int main() {
  caf::actor_system_config cfg;
  caf::actor_system sys{cfg};
  caf::scoped_actor self{sys};
  caf::error failure;
  const auto failed = [&](const caf::error& reason) { failure = reason; };
  const auto a = spawn_transport(sys);
  const auto b = spawn_transport(sys);
  authority from;
  authority to;
  self->request(a, 10s, bind_transport{{"127.0.0.1", 0}})
      .receive([&](const authority& bound) { from = bound; }, failed);
  self->request(b, 10s, bind_transport{{"127.0.0.1", 0}})
      .receive([&](const authority& bound) { to = bound; }, failed);
  self->send(b, subscribe_frames{self});

  delta update;
  update.records.push_back(record{"a", from, 1, 1, member_status::up, {}});
  const wire::frame frame{{.cluster = "caf-gossip", .sender = {"a", 1, from}}, update};
  if (!failure)
    self->request(a, 10s, transmit_frame{to, frame}).receive([] {}, failed);
  if (failure)
    return std::cerr << from_caf(failure).text << '\n', 1;
  self->receive(
      [](const frame_received& in) { std::cout << "from " << in.frame.head.sender.id << '\n'; });
}
