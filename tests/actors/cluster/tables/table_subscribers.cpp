// The batches that subscribers of a replicated table get.
#include "actors/cluster/tables/table_subscribers.hpp"

#include <map>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "actors/cluster/threads/ending.hpp"
#include "seam/mailbox.hpp"
#include "tests/actors/cluster/tables/table_nodes.hpp"
#include "tests/actors/listener.hpp"

namespace caf_gossip::test {

namespace {

using flag_copy = std::map<std::string, std::string>;

void apply_batch(const rows_changed& batch, flag_copy& copy) {
  if (batch.starts_snapshot)
    copy.clear();
  for (const auto& row : batch.changed)
    copy[row.key] = row.value.as<std::string>().value();
  for (const auto& key : batch.removed)
    copy.erase(key);
}

} // namespace

BOOST_FIXTURE_TEST_SUITE(table_subscribers, three_table_nodes)

BOOST_AUTO_TEST_CASE(a_snapshot_comes_first_and_then_the_changes_of_all_members) {
  BOOST_REQUIRE(at(1).flags.put("old", "on"));
  world.advance(1s);
  listener<rows_changed> whole{at(0).node->sys()};
  listener<rows_changed> live{at(0).node->sys()};
  BOOST_REQUIRE(at(0).flags.subscribe(whole.handle, start_with::snapshot));
  BOOST_REQUIRE(at(0).flags.subscribe(whole.handle, start_with::snapshot));
  BOOST_REQUIRE(at(0).ask(subscribe_rows{"flags", live.pointer()}).code() == errc::none);
  const auto snapshot = whole.take();
  BOOST_REQUIRE(snapshot.size() == 1U);
  BOOST_TEST(
      (snapshot[0].table == "flags" && snapshot[0].starts_snapshot && snapshot[0].is_loaded));
  BOOST_TEST(live.take().empty());

  flag_copy copy;
  apply_batch(snapshot[0], copy);
  BOOST_TEST((copy == flag_copy{{"old", "on"}}));
  BOOST_REQUIRE(at(0).flags.put("own", "1"));
  BOOST_REQUIRE(at(1).flags.put("other", "2"));
  BOOST_REQUIRE(at(2).flags.erase("old"));
  world.advance(20ms);
  for (const auto& batch : whole.take())
    apply_batch(batch, copy);
  BOOST_TEST((copy == flag_copy{{"other", "2"}, {"own", "1"}}));
  BOOST_TEST(!live.take().empty());

  at(0).flags.unsubscribe(whole.handle);
  BOOST_REQUIRE(at(0).ask(unsubscribe_rows{"flags", live.pointer()}).code() == errc::none);
  BOOST_REQUIRE(at(0).flags.put("own", "2"));
  world.advance(1s);
  BOOST_TEST((whole.take().empty() && live.take().empty()));
}

BOOST_AUTO_TEST_CASE(a_subscriber_from_before_the_start_gets_the_loaded_table) {
  BOOST_REQUIRE(at(0).usage.add("acme", 5));
  world.advance(2s);
  const auto& newcomer = open(3);
  listener<rows_changed> subscriber{newcomer.node->sys()};
  BOOST_REQUIRE(newcomer.usage.subscribe(subscriber.handle));
  world.advance(5s);
  BOOST_TEST(subscriber.take().empty());
  BOOST_REQUIRE(newcomer.node->start().code() == errc::none);
  world.advance(1s);
  const auto batches = subscriber.take();
  BOOST_REQUIRE(batches.size() == 1U);
  BOOST_TEST((batches[0].is_loaded && batches[0].changed.at(0).total == 5U));
}

BOOST_AUTO_TEST_CASE(a_stuck_subscriber_has_few_batches_in_its_mailbox_and_catches_up) {
  // Keeping the messages looks like not reading them.
  std::vector<caf::message> unread;
  const auto stuck = spawn_role(at(0).node->sys(), [&](caf::event_based_actor* self) {
    return caf::behavior{[&unread, self](const rows_changed&) {
      unread.push_back(compat::copy_content(*self->current_mailbox_element()));
    }};
  });
  BOOST_REQUIRE(at(0).flags.subscribe(stuck));
  for (int version = 0; version < 100; ++version) {
    BOOST_REQUIRE(at(1).flags.put("beta", std::to_string(version)));
    world.advance(20ms);
  }
  BOOST_TEST(unread.size() == caf_gossip::table_subscribers::unread_batches_max);
  unread.clear();
  world.advance(20ms);
  BOOST_REQUIRE(unread.size() == 1U);
  BOOST_TEST(unread[0].get_as<rows_changed>(0).changed.at(0).value.as<std::string>().value()
             == "99");
  at(0).flags.unsubscribe(stuck);
}

BOOST_AUTO_TEST_CASE(subscriptions_are_limited_and_end_with_their_actors) {
  std::vector<listener<rows_changed>> subscribers;
  const auto subscribe = [&] {
    return code_of(at(0).flags.subscribe(subscribers.emplace_back(at(0).node->sys()).handle));
  };
  for (int count = 0; count < 256; ++count)
    BOOST_REQUIRE(subscribe() == errc::none);
  BOOST_TEST(subscribe() == errc::limit_reached);
  compat::send_exit(subscribers[0].handle, caf::exit_reason::kill);
  world.settle();
  BOOST_TEST(subscribe() == errc::none);
  BOOST_TEST(code_of(at(0).flags.subscribe(subscribers[1].handle, start_with::replay))
             == errc::invalid_argument);
  BOOST_TEST(at(0).ask(subscribe_rows{"flags", nullptr}).code() == errc::invalid_argument);
}

BOOST_AUTO_TEST_CASE(the_end_of_the_program_terminates_subscribers) {
  const listener<rows_changed> subscriber{at(0).node->sys()};
  BOOST_REQUIRE(at(0).flags.subscribe(subscriber.handle));
  at(0).node->owner().find<table_extension>()->stop(stop_phase::dismiss_users);
  world.settle();
  BOOST_TEST(has_ended(*subscriber.pointer()->get()));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
