/// Three nodes in virtual time, and an entity type that counts.
#pragma once

#include <map>
#include <memory>
#include <stdexcept>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/entities.hpp"
#include "seam/sending.hpp"
#include "test_seam/types.hpp"
#include "tests/actors/started_nodes.hpp"

namespace caf_gossip::test {

struct tally {
  int total = 0;
};

CAF_GOSSIP_TEST_FIELDS(tally, x.total)

inline caf::behavior count_for(caf::stateful_actor<tally>* self, const std::string&) {
  return {
      [self](int more) { return compat::state_of(self).total += more; },
      [self](int more, const std::string&) { return compat::state_of(self).total += more; },
      [self](caf::delete_atom) { self->quit(); },
      [self](caf::put_atom) { compat::tell(self, 5); },
      [self](caf::forward_atom, const caf::actor& to) { return compat::delegate(self, to, 1); },
      [self](caf::flush_atom) {
        compat::state_of(self).total = -1;
        throw std::runtime_error{"broken"};
      },
      // Adds 1, and lets another entity answer.
      [self](caf::forward_atom, const std::string& to) {
        ++compat::state_of(self).total;
        return compat::delegate(
            self, cluster::of(self->system()).entities<std::string>("user").value(), to, 1);
      },
      // Adds what another actor answers.
      [self](const caf::actor& other) {
        auto promise = self->make_response_promise();
        compat::request(self, other, caf::infinite, "how much?").then([=](int more) mutable {
          promise.deliver(compat::state_of(self).total += more);
        });
        return promise;
      },
  };
}

struct entity_fixture : started_nodes {
  explicit entity_fixture(const char* in_partition = "auto")
      : started_nodes(3, {{"actors-enabled", caf::config_value{true}},
                          {"in-partition", caf::config_value{in_partition}}}) {}

  std::vector<caf::actor> users{3};

  void run_on(std::size_t node, const entity_options& how = {}) {
    users[node] = facade(node).entities<std::string>("user", count_for, how).value();
  }

  void run_on_all(const entity_options& how = {}) {
    for (std::size_t i = 0; i < 3; ++i)
      run_on(i, how);
    world.advance(1s);
  }

  /// Returns the error of a request, which may take some time.
  caf::error failure(std::size_t node, const caf::message& what, duration within = {}) {
    const auto result = std::make_shared<caf::error>();
    spawn_role(nodes[node]->sys(), [&](caf::event_based_actor* self) {
      compat::request(self, users[node], caf::infinite, what)
          .then([](int) {}, [=](const caf::error& why) { *result = why; });
    });
    world.settle();
    world.advance(within);
    BOOST_REQUIRE(static_cast<bool>(*result));
    return *result;
  }

  entity_census census() { return facade(2).entities_of("user").value().at(0); }

  int add(std::size_t node, const std::string& who, int more = 1) {
    const auto result = nodes[node]->ask<int>(users[node], who, more);
    BOOST_TEST(result.code() == errc::none, who << " on " << node << ": " << result.text());
    return result.code() == errc::none ? result.value() : -1;
  }

  std::map<std::string, node_id> owners(std::size_t node) {
    std::map<std::string, node_id> result;
    for (int i = 0; i < 60; ++i)
      result[name(i)] = facade(node).owner("user", name(i)).value();
    return result;
  }

  static std::string name(int i) { return "user " + std::to_string(i); }
};

/// Both sides of a partition keep running.
struct everybody_fixture : entity_fixture {
  everybody_fixture() : entity_fixture("everybody") {}
};

} // namespace caf_gossip::test
