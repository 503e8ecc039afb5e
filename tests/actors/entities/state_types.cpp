/// Entities whose state type changes, is transient, or is a plain container.
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/entities.hpp"
#include "seam/sending.hpp"
#include "test_seam/inspection.hpp"
#include "test_seam/types.hpp"
#include "tests/actors/started_nodes.hpp"
#include "tests/support/conditional_stores.hpp"
#include "tests/support/table_store.hpp"

namespace caf_gossip::test {

namespace {

template <class Number>
caf::behavior make_sum(caf::stateful_actor<Number>* self, const std::string&) {
  return {
      [self](int amount) { return static_cast<int>(compat::state_of(self) += Number(amount)); }};
}

struct forgetful {
  int visits = 0;
  int total = 0;
};

CAF_GOSSIP_TEST_FIELDS(forgetful, x.visits)

struct partly_stored {
  int visits = 0;
  int total = 0;
};

auto inspect(auto& f, partly_stored& x) {
  return compat::fields(f, x, "visits", x.visits, not_stored(x.total));
}

struct cache : transient_state {
  int total = 0;
};

struct outcome {
  caf::error failure;
  caf::message pending;
};

CAF_GOSSIP_TEST_FIELDS(outcome, x.failure, x.pending)

/// It has no default constructor.
struct attached {
  explicit attached(caf::event_based_actor*) {}
  int total = 0;
};

CAF_GOSSIP_TEST_FIELDS(attached, x.total)

struct balance {
  int total = 0;
};

template <class Inspector>
auto inspect(Inspector& f, std::optional<balance>& x) {
  return inspect_values(f, (x ? *x : x.emplace()).total);
}

// Hosts of 7245f65 keep the first of these two, and drop the second.
static_assert(support_of_state<std::optional<balance>>() == state_support::inspected);
static_assert(support_of_state<std::optional<int>>() == state_support::plain);

template <class State>
caf::behavior make_total(caf::stateful_actor<State>* self, const std::string&) {
  return {[self](int amount) { return compat::state_of(self).total += amount; }};
}

struct state_nodes : reaching_nodes {
  /// Returns the total after an addition of 5, a passivation, and an addition of 1.
  template <class Make>
  int total_after_passivation(const std::string& type, Make make, entity_options options = {}) {
    options.idle = 1s;
    const caf::actor all = facade(0).entities<std::string>(type, make, options).value();
    world.advance(1s);
    BOOST_TEST(add(0, all, 5).value() == 5);
    world.advance(5s);
    BOOST_TEST(facade(0).entities_of(type).value().at(0).running == 0U);
    return add(0, all, 1).value();
  }

  answer<int> add(std::size_t node, const caf::actor& all, int amount) {
    return nodes[node]->ask<int>(all, std::string{"anna"}, amount);
  }

  /// The next node takes over from the previous one, as the next release of a program.
  template <class Number>
  caf::actor release(std::size_t node, entity_options options) {
    if (node > 0)
      (void)nodes[node - 1]->stop();
    world.advance(5s);
    options.store = store;
    auto all = facade(node).entities<std::string>("sum", make_sum<Number>, options).value();
    world.advance(2s);
    return all;
  }

  std::shared_ptr<table_store> store = std::make_shared<table_store>();
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(state_types, state_nodes)

BOOST_AUTO_TEST_CASE(a_changed_type_is_kept_and_reported_until_an_upgrade_fits) {
  BOOST_TEST(add(0, release<std::int32_t>(0, {}), 5).value() == 5);
  const auto events = nodes[1]->subscribed();
  const auto refused = add(1, release<float>(1, {}), 1);
  BOOST_TEST(mentions(refused.text(), "sum: the entity \"anna\""), refused.text());
  BOOST_TEST(mentions(refused.text(), "version 0 cannot read it: its fingerprint"), refused.text());
  const auto unreadable = events.told<entity_state_unreadable>();
  BOOST_REQUIRE(unreadable.size() == 1U);
  BOOST_TEST(unreadable[0].kind == "sum");
  BOOST_TEST(mentions(unreadable[0].id, "anna"));
  const auto doubled = upgrade(0, 1, [](std::int32_t sum) { return 2.0 * sum; });
  BOOST_TEST(add(2, release<double>(2, {.state_version = 1, .upgrades = {doubled}}), 1).value()
             == 11);
}

BOOST_AUTO_TEST_CASE(an_old_host_keeps_a_newer_state) {
  BOOST_TEST(add(0, release<int>(0, {.state_version = 2}), 5).value() == 5);
  const auto events = nodes[1]->subscribed();
  BOOST_TEST(mentions(add(1, release<int>(1, {.state_version = 1}), 1).text(), "a newer program"));
  const auto unreadable = events.told<entity_state_unreadable>().at(0);
  BOOST_TEST(unreadable.stored_version == 2U);
  BOOST_TEST(unreadable.host_version == 1U);
  BOOST_TEST(add(2, release<int>(2, {.state_version = 2}), 1).value() == 6);
}

BOOST_AUTO_TEST_CASE(all_that_caf_serializes_is_kept) {
  using table = std::map<std::string, int>;
  const auto in_map = [](caf::stateful_actor<table>* self, const std::string&) -> caf::behavior {
    return {[self](int amount) { return compat::state_of(self)["apples"] += amount; }};
  };
  const auto in_optional = [](caf::stateful_actor<std::optional<int>>* self, const std::string&) {
    return caf::behavior{[self](int amount) {
      return *(compat::state_of(self) = compat::state_of(self).value_or(0) + amount);
    }};
  };
  BOOST_TEST(total_after_passivation("map", in_map) == 6);
  BOOST_TEST(total_after_passivation("stored map", in_map, {.store = store}) == 6);
  BOOST_TEST(total_after_passivation("optional", in_optional) == 6);
  BOOST_TEST(total_after_passivation("number", make_sum<int>) == 6);
  BOOST_TEST(total_after_passivation("attached", make_total<attached>) == 6);
}

BOOST_AUTO_TEST_CASE(a_last_message_still_replaces_a_plain_state) {
  const auto make = [](caf::stateful_actor<int>* self, const std::string&) -> caf::behavior {
    return {
        [self](int amount) { return compat::state_of(self) += amount; },
        [self](entity_ends) { return caf::make_message(caf::put_atom{}, compat::state_of(self)); },
        [self](caf::put_atom, int total) { compat::state_of(self) += 10 * total; }};
  };
  BOOST_TEST(total_after_passivation("number", make, {.copies = 0}) == 51);
  BOOST_TEST(total_after_passivation("replicated", make) == 6);
}

BOOST_AUTO_TEST_CASE(a_dropped_state_is_logged_unless_it_is_transient) {
  const auto with_handles = [](caf::stateful_actor<std::vector<caf::actor>>* self,
                               const std::string&) {
    return caf::behavior{[self](int amount) {
      compat::state_of(self).push_back(self);
      return amount;
    }};
  };
  const auto events = nodes[0]->subscribed();
  BOOST_TEST(total_after_passivation("cache", make_total<cache>) == 1);
  BOOST_TEST(total_after_passivation("handles", with_handles, {.copies = 0}) == 1);
  const auto warnings = events.told<gossip_input_refused>();
  BOOST_REQUIRE(warnings.size() == 1U);
  BOOST_TEST(
      (warnings[0].what == "handles" && mentions(warnings[0].reason, "holds actor handles")));
  const auto replicated = facade(0).entities<std::string>("replicated", with_handles).value();
  world.advance(1s);
  BOOST_TEST(mentions(add(0, replicated, 1).text(), "actor handle"));
}

BOOST_AUTO_TEST_CASE(an_omitted_member_is_refused_unless_it_is_marked) {
  const auto refusal = error_text(facade(0).entities<std::string>("a", make_total<forgetful>));
  BOOST_TEST(mentions(refusal, "entity type 'a': `inspect` omits member 2 of"), refusal);
  BOOST_TEST(total_after_passivation("marked", make_total<partly_stored>) == 1);
}

BOOST_AUTO_TEST_CASE(a_message_that_caf_would_drop_fails_its_request) {
  const auto make = [](caf::stateful_actor<outcome>* self, const std::string&) -> caf::behavior {
    return {[&state = compat::state_of(self)](int amount) {
      state.failure = amount == 1 ? caf::make_error(caf::sec::runtime_error, "text")
                                  : caf::error{caf::sec::runtime_error};
      state.pending = amount == 2 ? caf::make_message(amount) : caf::message{};
      return amount;
    }};
  };
  const auto all = facade(0).entities<std::string>("outcome", make).value();
  world.advance(1s);
  BOOST_TEST(mentions(add(0, all, 1).text(), "holds a caf::message"));
  BOOST_TEST(mentions(add(0, all, 2).text(), "holds a caf::message"));
  BOOST_TEST(add(0, all, 3).value() == 3);
}

BOOST_AUTO_TEST_CASE(versions_that_cannot_work_are_refused) {
  const auto refusal = [&](auto make, const entity_options& options) {
    const auto all = facade(0).entities<std::string>("sum", make, options);
    return all ? "" : all.error().text;
  };
  BOOST_TEST(mentions(refusal(make_total<cache>, {.state_version = 1}), "need a state that has"));
  BOOST_TEST(
      mentions(refusal(make_sum<int>, {.upgrades = {upgrade(0, 1, [](int x) { return x; })}}),
               "must raise the version"));
}

BOOST_AUTO_TEST_CASE(an_entity_gets_the_handle_of_its_type) {
  using counter = caf::typed_actor<compat::signature<int, int>>;
  const auto typed = [](counter::stateful_pointer<int> self, const std::string& id) {
    if (id == "anna")
      compat::request(self, entities_handle_of<std::string>(self), caf::infinite,
                      std::string{"bob"}, 7)
          .await([self](int total) { compat::state_of(self) = total; });
    return counter::behavior_type{[self](int amount) { return compat::state_of(self) += amount; }};
  };
  const auto dynamic = [](caf::stateful_actor<int>* self, const std::string&) {
    return caf::behavior{[self](int) { return entities_handle_of(self); }};
  };
  const auto counters = facade(0).entities<std::string>("typed", typed).value();
  const auto others = facade(0).entities<std::string>("dynamic", dynamic).value();
  world.advance(1s);
  BOOST_TEST(nodes[0]->ask<int>(counters, std::string{"anna"}, 1).value() == 8);
  BOOST_TEST((nodes[0]->ask<caf::actor>(others, std::string{"anna"}, 1).value() == others));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
