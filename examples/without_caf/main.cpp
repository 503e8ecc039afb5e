/// Two nodes without CAF: they form a cluster, and one reads what the other one publishes.
///
/// Both run in this process, and a queue stands for the network. docs/internals/architecture.md
/// says what a program of your own does in its place.
///
/// It needs the installation of the preset core-only, which has the headers of the cores.
///
/// Usage: without_caf
/// Returns 0 when the value has arrived within 10 s.
#include <algorithm>
#include <chrono>
#include <cstdint>
#include <functional>
#include <iostream>
#include <map>
#include <string>
#include <thread>
#include <utility>
#include <variant>
#include <vector>

#include <caf_gossip/planes/node_core.hpp>

using namespace caf_gossip;

namespace {

time_point now() {
  return std::chrono::steady_clock::now();
}

unix_time today() {
  return std::chrono::floor<std::chrono::milliseconds>(std::chrono::system_clock::now());
}

/// Who is where, and what is under way between the nodes.
struct network {
  std::map<authority, node_core*> nodes;
  std::vector<std::function<void()>> messages;
};

void deliver(node_core& to, const membership_outbound& what) {
  (void)to.receive({what.head, what.payload}, now()); // the core counts what it refuses
}

void deliver(node_core& to, const outbound_state& what) {
  to.receive(what.head, what.payload, now());
}

/// The loop calls this when a message has arrived, after calls of the program, and at the time that
/// it has returned. All four steps of a shell are here.
time_point step(node_core& node, network& net) {
  node.tick(now());
  auto outcome = node.take_outcome(now());
  outcome.send_by([&](auto message) {
    net.messages.emplace_back([&net, &node, out = std::move(message)] {
      if (net.nodes.contains(out.target))
        return deliver(*net.nodes.at(out.target), out);
      node.delivery_failed(out.head.correlation, out.target, {errc::send_failed, "no such node"},
                           now());
    });
  });
  for (const auto& event : outcome.membership.events)
    if (const auto* changed = std::get_if<topology_updated>(&event))
      std::cout << node.membership().self().id << " sees " << changed->update.members.size()
                << " members\n";
  return node.next_deadline();
}

/// Runs all nodes until `done` holds, or 10 s have passed.
bool run_until(network& net, const std::function<bool()>& done) {
  const auto end = now() + std::chrono::seconds{10};
  while (!done() && now() < end) {
    for (const auto& arrive : std::exchange(net.messages, {}))
      arrive();
    auto next = end;
    for (const auto& [address, one] : net.nodes)
      next = std::min(next, step(*one, net));
    if (net.messages.empty())
      std::this_thread::sleep_until(next);
  }
  return done();
}

} // namespace

int main() {
  const authority first{"10.0.0.1", 4711};
  const authority second{"10.0.0.2", 4711};
  // An incarnation is the time of the start, in microseconds.
  const auto start = static_cast<std::uint64_t>(today().time_since_epoch().count()) * 1000;
  // The default settings, where the random numbers begin, and the time of day.
  node_core a{{}, 1, {now(), today()}};
  node_core b{{}, 2, {now(), today()}};
  network net{{{first, &a}, {second, &b}}, {}};
  const auto done = a.start({"a", start, first}, {}, now())
                        .and_then([&] {
                          return b.start({"b", start, second}, {first}, now());
                        })
                        .and_then([&] {
                          return a.state().set_state("colour", {'r', 'e', 'd'}, now());
                        });
  if (!done)
    return std::cerr << to_string(done.error()) << '\n', 1;

  const auto colour = [&] { return b.state().get_state("a", "colour"); };
  if (!run_until(net, [&] { return colour().has_value(); }))
    return std::cerr << to_string(colour().error()) << '\n', 1;
  const auto value = colour()->value;
  std::cout << "b reads " << std::string(value.begin(), value.end()) << '\n';
}
