// A projection through rollouts, rollbacks, deletion and retention, as a program sees it.
#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <stdexcept>
#include <string>

#include <boost/test/unit_test.hpp>

#include "actors/entities/admin/entity_metrics.hpp"
#include "actors/entities/feed/feed_commands.hpp"
#include "actors/entities/feed/stopped_followers.hpp"
#include "actors/entities/hosts/published_stats.hpp"
#include "actors/entities/node/entity_services.hpp"
#include "actors/entities/node/entity_types.hpp"
#include "actors/stores/feed/follower_table.hpp"
#include "caf_gossip/feed.hpp"
#include "caf_gossip/test_kit.hpp"
#include "tests/support/captured_stderr.hpp"

namespace caf_gossip::test {

using namespace std::chrono_literals;

namespace {

using store_ptr = std::shared_ptr<entity_store>;
/// The id of each follower, by its name.
using follows = std::map<std::string, std::string>;

struct projection_fixture {
  /// A release of the program. Its totals add each payment `factor` times.
  host_setup release(follows followers, int factor = 1, follow_options options = {}) {
    return [=, this](cluster& node, const store_ptr& store) -> expected<void> {
      const auto accounts =
          node.entities<int>("account", make_account, {.store = store, .events = true});
      (void)node.entities<int>("coupon", make_account, {.store = store, .events = true}).value();
      const auto make_total = [this, factor](caf::stateful_actor<int>* self, const std::string&) {
        return caf::behavior{[this, self, factor](int, int cents) {
                               if (is_broken && cents == 13)
                                 throw std::runtime_error{"unlucky"};
                               compat::state_of(self) += factor * cents;
                             },
                             [self](bool) { return compat::state_of(self); }};
      };
      const auto totals = node.entities<std::string>(
          "total", make_total, {.store = store, .inbox_max = 160, .message_attempts = 1});
      for (const auto& [name, id] : followers)
        if (auto added = follow(node, name, accounts.value(), totals.value(), id, options); !added)
          return added;
      return {};
    };
  }

  static caf::behavior make_account(caf::stateful_actor<int>* self, int) {
    return {[self](int count, int cents) {
      for (int index = 0; index < count; ++index)
        add_event(self, cents);
    }};
  }

  static void configure(caf::actor_system_config& cfg) {
    caf::put(cfg.content, "gossip.feed-retention", caf::timespan{1h});
  }

  void roll_out(const host_setup& setup) {
    for (const auto& host : nodes.hosts()) {
      nodes.stop(host);
      nodes.restart(host, setup);
    }
  }
  void pay(int account, int count, int cents = 1, const std::string& type = "account") {
    nodes.call<void>(nodes.entities<int>(type), account, count, cents);
  }
  int total(const std::string& id = "all") {
    nodes.advance(5s);
    return nodes.call<int>(nodes.entities<std::string>("total"), id, true);
  }
  std::string findings() {
    nodes.advance(5s);
    std::string text;
    for (const auto& found : published_entity_findings(nodes.node()))
      text += found.what + "; " + found.advice + '\n';
    return text;
  }
  bool has_finding(const std::string& part) { return findings().find(part) != std::string::npos; }
  detail::follower_table table() {
    return detail::follower_table{detail::feed_store::of(nodes.store().get()).value()};
  }
  void delete_total() { BOOST_REQUIRE(nodes.node().delete_entity<std::string>("total", "all")); }

  const captured_stderr output;
  bool is_broken = false;
  const follows first{{"v1", "all"}};
  test_cluster nodes{release(first), {.configure = configure}};
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(follower_life, projection_fixture)

BOOST_AUTO_TEST_CASE(a_rebuild_waits_for_an_owner_that_follows) {
  roll_out(release(first, 2));
  pay(1, 10);
  nodes.restart("host-1", release(first));
  std::string id = "v2";
  while (nodes.owner(nodes.entities<std::string>("total"), id) == "host-1")
    id += '+';
  const auto second = release({{"v1", "all"}, {"v2", id}});
  nodes.restart("host-1", second);
  BOOST_REQUIRE(nodes.owner(nodes.entities<std::string>("total"), id) != "host-1");
  BOOST_TEST((total(id) == 0 && nodes.query("SELECT 1 FROM caf_gossip_inbox").empty()));
  roll_out(second);
  BOOST_TEST(total(id) == 10);
}

BOOST_AUTO_TEST_CASE(a_rename_and_its_rollback_repeat_no_event) {
  pay(1, 10);
  nodes.restart("host-1", release({{"revenue", "all"}}));
  pay(1, 5);
  BOOST_TEST(total() == 15);
  roll_out(release({{"revenue", "all"}}));
  roll_out(release(first));
  pay(2, 1);
  BOOST_TEST((total() == 16 && findings().empty()));
  BOOST_CHECK_EXCEPTION(nodes.restart("host-1", release({{"v1", "all"}, {"v2", "all"}})),
                        test_failure, [](const auto& failure) {
                          return std::string{failure.what()}.find("another entity id")
                                 != std::string::npos;
                        });
}

BOOST_AUTO_TEST_CASE(a_rollback_resumes_a_dropped_follower_or_rebuilds_a_deleted_one) {
  int paid = 0;
  for (const bool deletes : {false, true}) {
    pay(1, 10);
    BOOST_TEST(total() == (paid += 10));
    roll_out(release({}));
    BOOST_REQUIRE(table().drop("v1"));
    if (deletes)
      delete_total();
    pay(2, 5);
    roll_out(release(first));
    BOOST_TEST((total() == (paid += 5) && findings().empty()));
  }
}

BOOST_AUTO_TEST_CASE(a_rollback_starts_although_the_follower_cannot_resume) {
  pay(1, 10);
  BOOST_TEST(total() == 10);
  BOOST_REQUIRE(table().drop("v1"));
  BOOST_TEST(has_finding("run `gossipctl feed move v1 resume`"));
  roll_out(release({}));
  BOOST_TEST(findings() == "");
  pay(1, 5);
  nodes.advance(2h);
  roll_out(release(first));
  BOOST_TEST((total() == 10 && has_finding("its next events have expired; it cannot be rebuilt")));
  BOOST_TEST(!table().move("v1", detail::feed_store::at_resume));
  const auto& types = entity_services::of(nodes.system("host-1"))->entities();
  BOOST_TEST(entity_metrics_text(nodes.node("host-1"), types)
                 .find("caf_gossip_feed_stopped_followers{type=\"total\"} 1\n")
             != std::string::npos);
  BOOST_REQUIRE(table().move("v1", detail::feed_store::at_head));
  BOOST_TEST(findings() == "");
}

BOOST_AUTO_TEST_CASE(deleting_its_entity_stops_a_follower_until_it_is_rebuilt) {
  pay(1, 50);
  delete_total(); // With copies in its inbox.
  pay(1, 5);
  BOOST_TEST((total() == 0 && has_finding("'v1' gets no events, because its entity was deleted")));
  BOOST_TEST(output.text().find("its entity was deleted") != std::string::npos);
  const auto stopped = [this] {
    const auto database = detail::published_feeds(nodes.node()).at(0).second.database;
    return detail::published_stopped_followers(nodes.node(), database);
  };
  BOOST_REQUIRE_EQUAL(stopped().size(), 1U);
  BOOST_TEST((stopped().front().name == "v1" && stopped().front().target_type == "total"));
  roll_out(release(first));
  BOOST_TEST(total() == 0);
  for (const bool is_dropped : {false, false, true}) { // A repeated command changes nothing.
    BOOST_REQUIRE(!is_dropped || table().drop("v1"));
    BOOST_REQUIRE(table().move("v1", detail::feed_store::at_resume));
    BOOST_TEST((total() == 55 && findings().empty() && stopped().empty()));
  }
}

BOOST_AUTO_TEST_CASE(a_move_back_repeats_events_only_with_the_flag) {
  pay(1, 10);
  BOOST_TEST(total() == 10);
  for (const bool is_dropped : {false, true}) {
    BOOST_REQUIRE(!is_dropped || table().drop("v1"));
    for (const std::int64_t position : {detail::feed_store::at_start, 0L, 9L}) {
      const auto moved = table().move("v1", position);
      BOOST_TEST((!moved && moved.error().text.find("--repeat") != std::string::npos), position);
    }
    BOOST_REQUIRE(table().move("v1", 10));
    BOOST_TEST(total() == 10);
  }
  BOOST_REQUIRE(table().move("v1", 7, true));
  BOOST_TEST(total() == 13);
  delete_total();
  BOOST_REQUIRE(table().move("v1", detail::feed_store::at_start));
  BOOST_TEST(total() == 10, "a deleted entity gets no event twice");
}

BOOST_AUTO_TEST_CASE(a_follower_of_new_events_goes_on_after_a_deletion) {
  roll_out(release(first, 1, {.only_new_events = true}));
  pay(1, 10);
  BOOST_TEST(total() == 10);
  delete_total();
  pay(1, 5);
  BOOST_TEST((total() == 5 && findings().empty()));
}

BOOST_AUTO_TEST_CASE(a_new_follower_is_told_that_its_history_has_expired) {
  pay(1, 10);
  nodes.advance(2h);
  const follows second{{"v1", "all"}, {"v2", "new"}};
  BOOST_CHECK_EXCEPTION(nodes.restart("host-1", release(second)), test_failure,
                        [](const auto& failure) {
                          return std::string{failure.what()}.find("cannot get the whole history")
                                 != std::string::npos;
                        });
  nodes.restart("host-1", release(first));
  roll_out(release(second, 1, {.accept_partial_history = true}));
  BOOST_TEST(total("new") == 1);
}

BOOST_AUTO_TEST_CASE(events_of_other_types_neither_move_nor_wait_for_a_follower) {
  const auto rows = [this] {
    return nodes.query("SELECT position FROM caf_gossip_followers WHERE name = 'v1'");
  };
  pay(1, 1);
  BOOST_TEST(total() == 1);
  const auto before = rows();
  pay(1, 10, 1, "coupon");
  nodes.advance(5s);
  BOOST_CHECK(rows() == before);
  roll_out(release({}));
  pay(1, 10, 1, "coupon");
  nodes.advance(2h);
  BOOST_TEST(nodes.events().size() == 1U);
  pay(1, 2);
  roll_out(release(first));
  BOOST_TEST(total() == 3);
}

BOOST_AUTO_TEST_CASE(a_held_source_delays_no_other_source) {
  is_broken = true;
  for (const int account : {1, 2, 3}) {
    pay(account, 1, 13);
    for (int turn = 0; turn < 5; ++turn) {
      pay(account, 40); // The inbox takes 160.
      nodes.advance(1s);
    }
  }
  for (int account = 4; account < 24; ++account)
    pay(account, 3, 1000);
  nodes.advance(20s);
  BOOST_TEST(total() == 60'000);
  BOOST_TEST(nodes.query("SELECT 1 FROM caf_gossip_inbox").size() < 20U);
  nodes.crash_all();
  nodes.restart_all();
  is_broken = false;
  BOOST_REQUIRE(nodes.node().retry_messages({"total"}));
  BOOST_TEST(nodes.advance_until([&] { return total() == 60'000 + 3 * 213; }, 5min));
  BOOST_TEST(total() == 60'000 + 3 * 213);
}

BOOST_AUTO_TEST_CASE(a_failing_expiry_is_a_finding) {
  nodes.fail_store();
  nodes.advance(15s);
  BOOST_TEST(has_finding("old events do not expire"));
  nodes.heal_store();
  nodes.advance(5s);
  BOOST_TEST(!has_finding("old events do not expire"));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
