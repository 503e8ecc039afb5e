/// Entities of the type "order" send durable requests to the "desk" 1, which keeps their reply
/// tokens in a `stored_map`.
#pragma once

#include <chrono>
#include <cstddef>
#include <functional>
#include <memory>
#include <string>
#include <tuple>
#include <utility>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/durable_requests.hpp"
#include "caf_gossip/stored_map.hpp"
#include "caf_gossip/test_kit.hpp"

namespace caf_gossip::test {

struct desk_state {
  int note = 0;
  reply_token<int> held;
};

template <class Inspector>
detail::inspect_result<Inspector> inspect(Inspector& f, desk_state& x) {
  return compat::fields(f, x, "note", x.note, "held", x.held);
}

struct token_desk {
  using desk_actor = caf::stateful_actor<desk_state>;
  using order_actor = caf::stateful_actor<int>;
  using ticket_map = stored_map<int, reply_token<int>>;
  /// An order's state is the sum of its responses, and this for each refusal.
  static constexpr int refusal = -1;

  /// Without `database`, the types use the test kit's store.
  explicit token_desk(const std::shared_ptr<entity_store>& database = nullptr,
                      std::size_t hosts = 1)
      : nodes{[this, database](cluster& node, const std::shared_ptr<entity_store>& store) {
                host(node, database ? database : store);
              },
              {.hosts = hosts}} {}

  void host(cluster& node, const std::shared_ptr<entity_store>& store) {
    const auto make_desk = [this](desk_actor* self, int) {
      const ticket_map tickets{self, "tickets"};
      const auto defer = [self, tickets](int ticket) {
        reply_token<int> token;
        auto deferred = token.defer(self);
        (void)tickets.set(ticket, token);
        return deferred;
      };
      return caf::behavior{defer, [this, self, tickets](bool) { desk_script(self, tickets); }};
    };
    BOOST_REQUIRE(node.entities<int>("desk", make_desk, {.store = store}));
    host_orders(node, store);
    const auto note = [](participant<desk_state, int> desk, bool drops_token) {
      *desk = {desk->note + 1, drops_token ? reply_token<int>{} : desk->held};
    };
    BOOST_REQUIRE(transaction(node, "note", note, node.entities<int>("desk").value()));
  }

  void host_orders(cluster& node, const std::shared_ptr<entity_store>& store) {
    const auto make_order = [this](order_actor* self, int) {
      auto& sum = compat::state_of(self);
      return caf::behavior{[this, self, &sum](bool) {
                             order_script(self);
                             return sum;
                           },
                           [&sum](float, int value) { sum += value; },
                           [&sum](float, const refused&) { sum += refusal; }};
    };
    BOOST_REQUIRE(node.entities<int>("order", make_order, {.store = store}));
  }

  /// Returns the error of the turn.
  std::string in_desk(std::function<void(desk_actor*, const ticket_map&)> code) {
    desk_script = std::move(code);
    return nodes.request<void>(nodes.entities<int>("desk"), 1, true).error_text();
  }

  /// Returns the order's state.
  int in_order(int id, std::function<void(order_actor*)> code) {
    order_script = std::move(code);
    return nodes.call<int>(nodes.entities<int>("order"), id, true);
  }

  /// The order 1 asks for the next `count` tickets. The first ticket is 1.
  void open(int count) {
    in_order(1, [&](order_actor* self) {
      const auto desks = cluster::of(self->system()).entities<int>("desk").value();
      for (int index = 0; index < count; ++index)
        (void)request_durable(self, desks, std::tuple{0.5F}, 1, ++last_ticket);
    });
    nodes.advance(std::chrono::seconds{2});
  }

  /// Each response is its ticket.
  void reply(int first_ticket, int last) {
    const auto failure = in_desk([=](desk_actor* self, const ticket_map& tickets) {
      for (int ticket = first_ticket; ticket <= last; ++ticket) {
        BOOST_REQUIRE(tickets.get(ticket).value().reply(self, ticket));
        (void)tickets.erase(ticket);
      }
    });
    BOOST_TEST(failure == "");
    nodes.advance(std::chrono::seconds{2});
  }

  void change_note() {
    BOOST_TEST(in_desk([](desk_actor* self, const ticket_map&) { ++compat::state_of(self).note; })
               == "");
  }

  int received() {
    return in_order(1, [](order_actor*) {});
  }

  std::function<void(desk_actor*, const ticket_map&)> desk_script;
  std::function<void(order_actor*)> order_script;
  int last_ticket = 0;
  test_cluster nodes;
};

} // namespace caf_gossip::test
