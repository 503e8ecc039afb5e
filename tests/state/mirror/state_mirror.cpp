#include "caf_gossip/state/mirror/state_mirror.hpp"

#include <chrono>
#include <cstddef>
#include <string>
#include <variant>

#include <boost/test/unit_test.hpp>

namespace caf_gossip::test {

namespace {

using namespace std::chrono_literals;

struct mirrored_node : state_context {
  explicit mirrored_node(const node_id& id) : state_context({}, {time_point{}, unix_time{1000h}}) {
    now = time_point{1h};
    store.open(id);
    store.set_incarnation(1);
  }

  caf_gossip::state_mirror mirror{*this};
};

struct mirror_fixture {
  mirror_fixture() {
    client.mirror.set_members({{"upstream", 1, {}}});
    client.mirror.follow("upstream");
    write("kept");
    write("removed");
  }

  void write(const std::string& key, std::size_t bytes = 1) {
    BOOST_REQUIRE(upstream.store.set_own(key, byte_buffer(bytes), now));
  }

  mirror_page read_page() {
    auto page =
        upstream.mirror.page_after(client.mirror.position().watermark, client.store.wire_hash());
    client.mirror.take(page);
    return page;
  }

  /// Returns how often the client has read everything again.
  int pass(duration span) {
    int result = 0;
    for (const auto end = now + span; client.mirror.compare_at() <= end;) {
      now = client.mirror.compare_at();
      if (client.mirror.tick()) {
        ++result;
        read_page();
      }
    }
    return result;
  }

  mirrored_node upstream{"upstream"};
  mirrored_node client{"client"};
  time_point& now = client.now;
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(state_mirror, mirror_fixture)

BOOST_AUTO_TEST_CASE(is_whole_after_the_last_page_and_gets_only_changes_then) {
  for (int i = 0; i < 10; ++i)
    write(std::to_string(i), 60'000);
  for (int i = 0; i < 3; ++i) {
    BOOST_TEST(!client.mirror.is_whole());
    read_page();
  }
  BOOST_TEST(client.mirror.is_whole());
  write("new");
  BOOST_TEST(read_page().state.members.at("upstream").entries.size() == 1U);
  BOOST_TEST(client.store.hash() == upstream.store.hash());
  BOOST_TEST(pass(1h) == 0);
}

BOOST_AUTO_TEST_CASE(gets_nothing_from_a_new_upstream_that_has_the_same) {
  read_page();
  client.mirror.follow("next");
  BOOST_TEST(read_page().state.members.empty());
  BOOST_TEST(pass(1h) == 0);
  BOOST_TEST(client.store.entries() == 2U);
}

BOOST_AUTO_TEST_CASE(drops_an_entry_whose_tombstone_it_has_missed) {
  read_page();
  client.outcome = {};
  upstream.store.remove_own("removed", now);
  now += 1min;
  upstream.store.collect(upstream.store.revision(), now);
  read_page();
  BOOST_TEST(pass(upstream_lag_max) == 1);
  BOOST_TEST(client.store.entries() == 2U, "the upstream may only be late");
  BOOST_TEST(pass(upstream_lag_max) == 0);
  BOOST_TEST(client.store.hash() == upstream.store.hash());
  const auto& events = client.outcome.events;
  BOOST_REQUIRE(events.size() == 1U);
  const auto& told = std::get<gossip_update>(events[0]);
  BOOST_TEST((told.key == "removed" && told.removed));
}

BOOST_AUTO_TEST_CASE(reads_ever_more_rarely_what_it_cannot_keep) {
  client.mirror.set_members({{"upstream", 2, {}}});
  read_page();
  BOOST_TEST(pass(1min) == 4);
  BOOST_TEST(client.store.entries() == 0U);
  client.mirror.set_members({{"upstream", 1, {}}});
  BOOST_TEST(pass(1h) == 1);
  BOOST_TEST(client.store.entries() == 2U);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
