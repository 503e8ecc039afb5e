/// A member of peers_test.py. It responds to each line of its input, "COMMAND [PEER [ARGUMENT]]",
/// with one line. It publishes its actors under names that end in its node id.
///
/// scripts/check_released runs the previous release's build of this file with today's script, so
/// its commands and output must stay compatible.
#include <chrono>
#include <cstdint>
#include <iostream>
#include <map>
#include <sstream>
#include <stdexcept>
#include <string>
#include <type_traits>
#include <utility>
#include <vector>

#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/after.hpp>
#include <caf/event_based_actor.hpp>
#include <caf/scoped_actor.hpp>
#include <caf/typed_event_based_actor.hpp>

#include "caf_gossip/caf_error.hpp"
#include "caf_gossip/caf_version.hpp"
#include "caf_gossip/cluster.hpp"
#include "caf_gossip/leaving.hpp"
#include "seam/runtime.hpp"
#include "seam/sending.hpp"
#include "test_seam/types.hpp"

namespace {

namespace compat = caf_gossip::compat;
using namespace std::chrono_literals;

/// The test script limits each wait.
constexpr auto patience = 3600s;

struct order {
  std::string item;
  std::int32_t count = 0;
  std::vector<bool> gift_wrapped;
};
CAF_GOSSIP_TEST_FIELDS(order, x.item, x.count, x.gift_wrapped)
CAF_GOSSIP_TEST_TYPE("order", order)

struct receipt {
  order ordered;
  std::map<std::string, double> prices;
};
CAF_GOSSIP_TEST_FIELDS(receipt, x.ordered, x.prices)
CAF_GOSSIP_TEST_TYPE("receipt", receipt)

/// What a program uses instead of an atom.
struct spawn_child {};
CAF_GOSSIP_TEST_FIELDS(spawn_child)
CAF_GOSSIP_TEST_TYPE("spawn_child", spawn_child)

using shop_handle =
    caf::typed_actor<compat::signature<order, receipt>, compat::signature<std::string>>;
using other_handle = caf::typed_actor<compat::signature<order, std::string>>;

template <class T>
T checked(caf_gossip::expected<T> result) {
  if (!result)
    throw std::runtime_error{result.error().text};
  if constexpr (!std::is_void_v<T>)
    return std::move(*result);
}

/// The versions of CAF print errors differently, so the nodes compare them and print these names.
std::map<std::string, caf::error> named_errors() {
  return {{"normal", caf::error{}},
          {"kill", caf::exit_reason::kill},
          {"user_shutdown", caf::exit_reason::user_shutdown},
          {"unreachable", caf::exit_reason::unreachable},
          {"invalid_argument", caf::sec::invalid_argument},
          {"limit_reached", caf_gossip::to_caf({caf_gossip::errc::limit_reached, "sold out"})}};
}

std::string name_of(const caf::error& reason) {
  for (const auto& [name, known] : named_errors())
    if (known ? reason && reason.category() == known.category() && reason.code() == known.code()
              : !reason)
      return name;
  return "other";
}

std::string describe(const caf::error& reason) {
  return (caf_gossip::not_delivered(reason) ? "not_delivered " : "failed ") + name_of(reason) + ": "
         + caf_gossip::from_caf(reason).text;
}

/// An order of an item that has the name of an error fails with that error.
shop_handle::behavior_type make_shop(shop_handle::pointer, double price) {
  return {[price](const order& ordered) -> caf::result<receipt> {
            if (const auto errors = named_errors(); errors.contains(ordered.item))
              return errors.at(ordered.item);
            return receipt{ordered, {{ordered.item, price * ordered.count}}};
          },
          [](const std::string&) {}};
}

caf::behavior make_child(caf::event_based_actor* self, const std::string& node_id) {
  return {[node_id](std::int32_t) { return node_id; },
          [self](const std::string& reason) { self->quit(named_errors().at(reason)); }};
}

caf::behavior make_parent(caf::event_based_actor* self, const caf::actor& empty_router) {
  return {[self](spawn_child) { return self->spawn<caf::hidden>(make_child, std::string{}); },
          [self](const caf::actor& child, const std::string& reason) {
            compat::send(self, child, reason);
          },
          [self, empty_router](std::int32_t number) {
            return compat::delegate(self, empty_router, number);
          },
          [](caf::get_atom) { return std::string{"atom"}; }};
}

class peer_node {
public:
  explicit peer_node(caf::actor_system& sys) : node_(caf_gossip::cluster::of(sys)), self_(sys) {}

  std::string run(const std::string& line) {
    std::string command;
    std::string peer;
    std::string argument;
    std::istringstream{line} >> command >> peer >> argument;
    if (command == "start")
      return start();
    if (command == "leader")
      return ask(leader_, std::int32_t{0});
    if (command == "order")
      return place_order(checked(node_.await<shop_handle>("shop-" + peer, patience)), argument);
    if (command == "mistyped")
      return find_with_other_interface("shop-" + peer);
    if (command == "route")
      return ask(checked(node_.await("router-" + peer, patience)), std::int32_t{0});
    const auto parent = checked(node_.await("parent-" + peer, patience));
    if (command == "monitor")
      return monitor_child(parent, argument);
    if (command == "delegate")
      return ask(parent, std::int32_t{0});
    if (command == "atom")
      return ask(parent, caf::get_atom{});
    throw std::runtime_error{"unknown command: " + line};
  }

private:
  std::string start() {
    checked(node_.start());
    checked(node_.await_joined(patience));
    auto& sys = self_->system();
    const auto id = node_.self().id;
    const auto router = checked(node_.router("nobody", {}, {.wait = 10ms}));
    checked(node_.publish("shop-" + id, sys.spawn(make_shop, 1.25)));
    checked(node_.publish("parent-" + id, sys.spawn(make_parent, router)));
    checked(node_.publish("router-" + id, router));
    leader_ = checked(node_.singleton(
        "leader", [id](caf::actor_system& system) { return system.spawn(make_child, id); }));
    return to_string(node_.self().address);
  }

  template <class Value>
  std::string ask(const caf::actor& receiver, const Value& value) {
    std::string result;
    compat::request(self_, receiver, patience, value)
        .receive([&](const std::string& response) { result = response; },
                 [&](const caf::error& reason) { result = describe(reason); });
    return result;
  }

  std::string place_order(const shop_handle& shop, const std::string& item) {
    std::ostringstream result;
    compat::request(self_, shop, patience, order{item, 3, {true, false, true}})
        .receive(
            [&](const receipt& response) {
              result << response.ordered.count << ' ' << response.ordered.item << ' '
                     << response.prices.at(item) << ' ';
              for (const bool is_wrapped : response.ordered.gift_wrapped)
                result << is_wrapped;
            },
            [&](const caf::error& reason) { result << describe(reason); });
    return result.str();
  }

  std::string find_with_other_interface(const std::string& name) {
    const auto found = node_.find<other_handle>(name);
    return found ? "found" : std::string{to_string(found.error().code)};
  }

  /// Sends nothing to the child until it has terminated. Returns its exit reason, and the result of
  /// a request afterwards.
  std::string monitor_child(const caf::actor& parent, const std::string& reason) {
    caf::actor child;
    compat::request(self_, parent, patience, spawn_child{})
        .receive([&](const caf::actor& response) { child = response; },
                 [](const caf::error& failure) { throw std::runtime_error{describe(failure)}; });
    self_->monitor(child);
    compat::send(self_, parent, child, reason);
    std::string result = "timeout";
    self_->receive([&](const caf::down_msg& down) { result = name_of(down.reason); },
                   caf::after(patience) >> [] {});
    return result + ", then " + ask(child, std::int32_t{0});
  }

  caf_gossip::cluster node_;
  caf::scoped_actor self_;
  caf::actor leader_;
};

} // namespace

int main(int argc, char** argv) try {
  caf::actor_system_config cfg;
  compat::set_policy(cfg, "sharing");
  caf_gossip::test::add_type<order, receipt, spawn_child>(cfg);
  caf_gossip::load(cfg);
  checked(caf_gossip::parse(cfg, argc, argv));
  caf::actor_system sys{cfg};
  const caf_gossip::leave_on_return leaving{sys};
  peer_node node{sys};
  for (std::string line; std::getline(std::cin, line);)
    std::cout << node.run(line) << std::endl;
} catch (const std::exception& failure) {
  std::cerr << "peer_node: " << failure.what() << '\n';
  return 2;
}
