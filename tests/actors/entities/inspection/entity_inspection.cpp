/// Listing, describing and deleting entities, and their statistics, in virtual time.
#include "caf_gossip/entity_inspection.hpp"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "actors/cluster/state/library_state.hpp"
#include "actors/entities/hosts/published_stats.hpp"
#include "actors/entities/messages/entity_messages.hpp"
#include "actors/entities/messages/inspection_messages.hpp"
#include "actors/remoting/directory/published_actor.hpp"
#include "caf_gossip/entities.hpp"
#include "caf_gossip/reminders.hpp"
#include "caf_gossip/state/store/key.hpp"
#include "caf_gossip/topic.hpp"
#include "test_seam/types.hpp"
#include "tests/actors/started_nodes.hpp"
#include "tests/support/conditional_stores.hpp"
#include "tests/support/table_store.hpp"

namespace caf_gossip::test {

namespace {

using id_set = std::multiset<std::string>;

struct tally {
  int total = 0;
};

CAF_GOSSIP_TEST_FIELDS(tally, x.total)

caf::behavior make_tally(caf::stateful_actor<tally>* self, const std::string&) {
  return {[self](int amount) { return compat::state_of(self).total += amount; },
          [self](caf::tick_atom) {
            set_periodic_reminder(self, "rent", 10s, 100);
            return compat::state_of(self).total;
          },
          [self](caf::join_atom) {
            BOOST_REQUIRE(cluster::of(self->system()).topic("bonus").value().subscribe(self));
            return compat::state_of(self).total;
          }};
}

struct unlistable_store final : entity_store {
  expected<std::string> load(const std::string&, const std::string&) override { return ""; }
  expected<void> save(const std::string&, const std::string&, const std::string&) override {
    return {};
  }
  expected<void> remove(const std::string&, const std::string&) override { return {}; }
};

/// The last node never calls `entities`, and makes all requests.
struct inspected_nodes : reaching_nodes {
  inspected_nodes() : reaching_nodes(4) {}

  void host(std::size_t node, const entity_options& options = {}) {
    tallies = facade(node).entities<std::string>("tally", make_tally, options).value();
    sender = nodes[node];
  }

  void host_on_two(const entity_options& options = {}) {
    host(1, options);
    host(0, options);
    world.advance(1s);
  }

  template <class Response>
  answer<Response> await(answer<Response> response) {
    BOOST_REQUIRE(world.advance_until([&] { return response.arrived(); }, 9s));
    return response;
  }

  template <class Message>
  answer<int> send(const std::string& id, Message message) {
    return await(sender->ask<int>(tallies, id, message));
  }

  id_set create(int first, int count, const std::string& prefix = "") {
    id_set ids;
    for (int id = first; id < first + count; ++id)
      BOOST_REQUIRE(send(*ids.insert(prefix + std::to_string(id)), 1).value() > 0);
    return ids;
  }

  template <class Response, class Request>
  answer<Response> request(Request message) {
    return await(
        inspector->ask<Response>(inspector->facade().entity_inspector(), std::move(message)));
  }

  answer<entity_key_page> list(const std::string& cursor = "", std::uint32_t page_size = 1000) {
    return request<entity_key_page>(list_entities{"tally", "string", cursor, page_size});
  }

  id_set list_all(
      std::uint32_t page_size, const std::function<void()>& between_pages = [] {}) {
    id_set ids;
    entity_page<std::string> page;
    do {
      const auto response = list(page.next, page_size);
      BOOST_REQUIRE_MESSAGE(response.code() == errc::none, response.text());
      page = response.value().decode<std::string>();
      BOOST_TEST(page.ids.size() <= page_size);
      ids.insert(page.ids.begin(), page.ids.end());
      between_pages();
    } while (!page.next.empty());
    return ids;
  }

  answer<entity_info> describe(const std::string& id) {
    return request<entity_info>(describe_entity{select_entity<std::string>("tally", id)});
  }
  answer<void> erase(const std::string& id) {
    return request<void>(delete_entity{select_entity<std::string>("tally", id)});
  }

  std::uint64_t sum(std::uint64_t entity_census::*field) {
    std::uint64_t total = 0;
    for (const auto hosts = facade(3).entities_of("tally"); const auto& stats : hosts.value())
      total += stats.*field;
    return total;
  }

  static std::string key_of(const std::string& id) {
    return select_entity<std::string>("", id).id.value();
  }

  std::shared_ptr<table_store> store = std::make_shared<table_store>();
  virtual_node* inspector = nodes[3];
  virtual_node* sender = nullptr;
  caf::actor tallies;
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(entity_inspection, inspected_nodes)

BOOST_AUTO_TEST_CASE(lists_active_and_passivated_entities_on_members_and_clients) {
  host_on_two({.idle = 10s});
  BOOST_TEST(list_all(10).empty());
  auto ids = create(0, 40);
  world.advance(11s);
  ids.merge(create(40, 40));
  for (const std::uint32_t page_size : {1U, 7U, 80U, 1000U})
    BOOST_TEST((list_all(page_size) == ids), page_size);
  inspector = nodes[0];
  BOOST_TEST((list_all(7) == ids));
  inspector = &world.add("client", {{"actors-enabled", caf::config_value{true}},
                                    {"mode", caf::config_value{std::string{"client"}}},
                                    deterministic_actors::through_first()});
  BOOST_REQUIRE(inspector->start().code() == errc::none);
  world.advance(1s);
  BOOST_TEST((list_all(7) == ids));
  BOOST_TEST(erase("7").code() == errc::none);
  BOOST_TEST(list_all(7).count("7") == 0U);
}

BOOST_AUTO_TEST_CASE(lists_stored_and_unsaved_entities_once_each) {
  host_on_two({.idle = 10s, .store = store, .save_after = 5s});
  auto ids = create(0, 30);
  world.advance(11s);
  create(0, 10); // These are in both places.
  ids.merge(create(30, 10));
  BOOST_TEST(store->rows.size() == 30U);
  for (const std::uint32_t page_size : {3U, 1000U})
    BOOST_TEST((list_all(page_size) == ids), page_size);
  world.advance(1s);
  BOOST_TEST(sum(&entity_census::unsaved) == 20U);
  const auto while_saved = list_all(3, [&] { world.advance(2s); });
  BOOST_TEST(
      (std::set(while_saved.begin(), while_saved.end()) == std::set(ids.begin(), ids.end())));
}

BOOST_AUTO_TEST_CASE(misses_no_id_while_hosts_join_and_leave) {
  host_on_two();
  const auto ids = create(0, 100);
  int pages = 0;
  const auto listed = list_all(5, [&] {
    if (++pages == 4)
      host(2);
    if (pages == 10)
      (void)nodes[1]->stop();
    world.advance(2ms);
  });
  BOOST_TEST((listed == ids));
}

BOOST_AUTO_TEST_CASE(splits_batches_of_long_ids) {
  host_on_two({.store = store, .save_after = 1min});
  const auto ids = create(0, 9, std::string(key_batch::key_bytes_max / 2, 'x'));
  BOOST_TEST((list_all(1000) == ids));
  world.advance(3min);
  BOOST_TEST((list_all(1000) == ids));
}

BOOST_AUTO_TEST_CASE(says_why_a_list_would_be_incomplete) {
  BOOST_TEST(list().code() == errc::actor_not_found);
  host_on_two({.store = store});
  create(0, 10);
  const auto mistyped = request<entity_key_page>(list_entities{"tally", key_type_of<int>()});
  BOOST_TEST(mentions(mistyped.text(), "the key type is string, not int32"), mistyped.text());
  store->is_down = true;
  BOOST_TEST(mentions(list().text(), "table 1 has failed: no route"));
  store->is_down = false;
  world.wires->stalled.insert(nodes[1]->sys().node());
  BOOST_TEST(list().text()
             == "cannot list the entities of type 'tally': host 'b' did not respond in time");
  world.wires->go_on();
  BOOST_TEST(list_all(1000).size() == 10U);
  store->rows["\xff"] = {"state", first_write_tag};
  const auto page = list().value().decode<std::string>();
  BOOST_TEST((page.ids.size() == 10U && page.foreign_keys == std::vector<std::string>{"\xff"}));
}

BOOST_AUTO_TEST_CASE(waits_while_this_node_becomes_the_first_host) {
  store->is_down = true;
  host(3, {.store = store});
  const auto handle = inspector->facade().entity_inspector();
  const auto page = inspector->ask<entity_key_page>(handle, list_entities{"tally", "string"});
  const auto info = inspector->ask<entity_info>(
      handle, describe_entity{select_entity<std::string>("tally", "0")});
  world.advance(200ms);
  store->is_down = false;
  BOOST_TEST(await(page).code() == errc::none, page.text());
  BOOST_TEST(await(info).code() == errc::none, info.text());
}

BOOST_AUTO_TEST_CASE(describes_without_passivating_an_entity_or_keeping_it_active) {
  host(0, {.idle = 3s, .running_max = 1, .states_max = 1});
  world.advance(1s);
  create(0, 1);
  world.advance(1s);
  BOOST_TEST(!describe("other").value().exists);
  BOOST_TEST(erase("other").code() == errc::none);
  BOOST_TEST(describe("0").value().is_active);
  world.advance(2500ms);
  BOOST_TEST(!describe("0").value().is_active);
}

BOOST_AUTO_TEST_CASE(does_not_skip_shards_that_no_host_runs) {
  world.wires->stalled.insert(nodes[2]->sys().node()); // It grants no claim.
  host(0);
  world.advance(1s);
  const auto response = list();
  BOOST_TEST(mentions(response.text(), "no host runs shard 0"), response.text());
  BOOST_TEST(sum(&entity_census::stalled_shards) > 0U);
  world.wires->go_on();
  BOOST_TEST(world.advance_until([&] { return sum(&entity_census::stalled_shards) == 0; }));
  BOOST_TEST(list_all(10).empty());
}

BOOST_AUTO_TEST_CASE(does_not_list_with_a_store_that_cannot) {
  host_on_two({.store = std::make_shared<unlistable_store>(), .save_after = 1s});
  BOOST_TEST(mentions(list().text(), "cannot list keys"));
  BOOST_TEST(erase("anna").code() == errc::none);
}

BOOST_AUTO_TEST_CASE(describes_an_entity_without_activating_it) {
  host_on_two({.idle = 2s, .store = store});
  BOOST_TEST(!describe("anna").value().exists);
  send("anna", 5);
  send("anna", caf::tick_atom{});
  auto info = describe("anna").value();
  BOOST_TEST(info.owner == facade(0).owner("tally", std::string{"anna"}).value());
  BOOST_TEST((info.exists && info.is_active && info.bytes == 4));
  BOOST_REQUIRE(info.reminders.size() == 1U);
  BOOST_TEST((info.reminders[0].name == "rent" && info.reminders[0].period_ms == 10'000));
  world.advance(3s);
  info.is_active = false;
  BOOST_TEST((describe("anna").value() == info));
  BOOST_TEST((describe("anna").value() == info));
  BOOST_TEST(request<entity_info>(describe_entity{select_entity<int>("tally", 1)}).code()
             == errc::wrong_interface);
}

BOOST_AUTO_TEST_CASE(deletes_durably_with_the_reminders) {
  host_on_two({.store = store, .save_after = 1s});
  send("anna", 5);
  send("anna", caf::tick_atom{});
  world.advance(2s);
  BOOST_TEST(erase("anna").code() == errc::none);
  BOOST_TEST(store->rows.at(key_of("anna")).state.empty(), "also with write-behind");
  world.advance(30s);
  BOOST_TEST(list_all(10).empty());
  BOOST_TEST(send("anna", 1).value() == 1);
  world.advance(2s);
  store->is_down = true;
  const auto failed = erase("anna");
  BOOST_TEST(mentions(failed.text(), "table 1"), failed.text());
  store->is_down = false;
}

BOOST_AUTO_TEST_CASE(ends_the_subscriptions_of_active_and_passivated_entities) {
  host_on_two({.idle = 2s});
  send("anna", caf::join_atom{});
  world.advance(3s);
  send("bert", caf::join_atom{});
  for (const auto* id : {"anna", "bert"}) {
    BOOST_TEST(describe(id).value().topics == std::vector<std::string>{"bonus"});
    BOOST_TEST(erase(id).code() == errc::none);
  }
  facade(0).topic("bonus").value().publish(7);
  world.advance(1s);
  BOOST_TEST(list_all(10).empty());
}

BOOST_AUTO_TEST_CASE(does_not_bring_deleted_entities_back_after_a_crash) {
  host_on_two({.copies = 1, .remember = true});
  const auto kept = create(0, 10);
  for (const auto& id : create(10, 10))
    BOOST_TEST(erase(id).code() == errc::none);
  BOOST_TEST(!describe("nobody").value().exists);
  cut_off(1);
  world.wires->silent.insert(nodes[1]->sys().node());
  BOOST_REQUIRE(world.advance_until([&] { return facade(3).members().size() == 3; }));
  BOOST_TEST((list_all(4) == kept));
}

BOOST_AUTO_TEST_CASE(reports_reminders_that_wait_for_the_store) {
  host_on_two({.idle = 1s, .store = store});
  send("anna", caf::tick_atom{});
  world.advance(9900ms);
  store->is_down = true;
  BOOST_TEST(world.advance_until([&] { return sum(&entity_census::overdue_reminders) == 1; }, 20s));
  store->is_down = false;
  BOOST_TEST(world.advance_until([&] { return sum(&entity_census::overdue_reminders) == 0; }));
}

BOOST_AUTO_TEST_CASE(reports_and_deletes_an_unreadable_state) {
  store->rows[key_of("anna")] = {"no tally", first_write_tag};
  host_on_two({.store = store});
  BOOST_TEST(send("anna", 1).code() != errc::none);
  world.advance(1s);
  BOOST_TEST(sum(&entity_census::unreadable) == 1U);
  BOOST_TEST(!describe("anna").value().problem.empty());
  BOOST_TEST(erase("anna").code() == errc::none);
  BOOST_TEST(send("anna", 1).value() == 1);
  world.advance(1s);
  BOOST_TEST(sum(&entity_census::unreadable) == 0U);
}

BOOST_AUTO_TEST_CASE(counts_conflicts_and_failures_but_gossips_nothing_while_idle) {
  host_on_two({.idle = 5s, .store = store});
  send("anna", 1);
  store->rows.at(key_of("anna")).tag ^= 1U;
  BOOST_TEST(send("anna", 1).code() != errc::none);
  store->is_down = true;
  world.advance(3s);
  BOOST_TEST(mentions(facade(3).entities_of().value().at(0).problem, "no route"),
             "without requests");
  store->is_down = false;
  world.advance(30s);
  BOOST_TEST(sum(&entity_census::store_conflicts) == 1U);
  BOOST_TEST(sum(&entity_census::store_failures) > 0U);
  BOOST_TEST(facade(3).entities_of().value().at(0).problem == "");
  const auto entries = [&] {
    std::vector<std::uint64_t> sequences;
    for (const auto key : {entity_stats_key, entity_health_key})
      for (const auto& entry : nodes[3]->owner().state()->read(
               [&](const gossiper& core) { return core.read_updates(std::string{key}, false); }))
        sequences.push_back(entry.sequence_number);
    return sequences;
  };
  const auto before = entries();
  world.advance(30s);
  BOOST_TEST((before.size() == 4U && entries() == before));
}

BOOST_AUTO_TEST_CASE(keeps_the_census_format_of_the_previous_release) {
  const auto old_value =
      to_bytes(std::tuple{std::string{"old"}, std::string{"a"}, std::uint64_t{1}, std::uint64_t{2},
                          std::uint64_t{3}, std::vector<shard_id>{4}, std::vector<shard_id>{5},
                          std::uint64_t{6}, std::uint64_t{7}, std::string{"problem"}, true})
          .value();
  auto publisher = facade(0);
  BOOST_REQUIRE(detail::library_state{publisher}.set_map_state(entity_stats_key, "old", old_value));
  world.advance(1s);
  entity_census stats{"old", "a", 1, 2, 3, {4}, {5}, 6, 7, "problem", true};
  BOOST_TEST((facade(3).entities_of().value() == std::vector{stats}));
  std::uint64_t number = 10;
  for (const auto& field : health_fields)
    stats.*field.value = ++number;
  publish_entity_stats(publisher, stats);
  world.advance(1s);
  BOOST_TEST((publisher.get_map_state(entity_stats_key, "old").value() == old_value));
  BOOST_TEST((facade(3).entities_of().value() == std::vector{stats}));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
