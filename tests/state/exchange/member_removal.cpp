/// A member with many entries is deleted in slices, which nobody notices but by the order of
/// events.
#include "caf_gossip/state/exchange/member_removal.hpp"

#include <map>
#include <string>

#include <boost/test/unit_test.hpp>

#include "tests/support/state/gossiper_fixture.hpp"
#include "tests/support/state/state_cluster.hpp"

namespace caf_gossip::test {

namespace {

using namespace std::chrono_literals;

constexpr std::size_t users = 3 * entries_per_slice;

std::string user_key(std::size_t user) {
  return map_entry_key("online", std::to_string(100'000 + user));
}

/// "b" has many entries and a tombstone.
struct large_member : one_gossiper {
  large_member() {
    join({node("b"), node("c")});
    gossip_member_state entries{{"plain", entry("v", users + 1)}, {"z", tombstone(users + 2)}};
    for (std::size_t user = 0; user < users; ++user)
      entries[user_key(user)] = entry("v", user + 1);
    receive(node("b"), std::move(entries));
    (void)take();
  }

  /// What a subscriber has after all events so far.
  std::map<std::string, byte_buffer> reported() {
    (void)take();
    std::map<std::string, byte_buffer> result;
    for (const auto& update : only<gossip_update>(events))
      if (update.removed)
        BOOST_REQUIRE(result.erase(stored_key_of(update)) == (update.was_absent ? 0U : 1U));
      else
        result[stored_key_of(update)] = update.value;
    return result;
  }
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(member_removal, large_member)

BOOST_AUTO_TEST_CASE(hides_all_entries_at_once_and_reports_them_in_slices) {
  one_gossiper without_b;
  without_b.join({node("c")});
  join({node("c")});
  BOOST_TEST(sut.get_merged_map("online").value().empty());
  BOOST_TEST(sut.state_hash() == without_b.sut.state_hash());
  BOOST_TEST(sut.metrics().bytes == without_b.sut.metrics().bytes);
  BOOST_TEST(sut.entries() == without_b.sut.entries());
  BOOST_TEST(!sut.store().has_delta_for({"c"}));
  for (std::size_t slices = 1; slices <= 3; ++slices, (void)run_for(slice_pause))
    BOOST_TEST(reported().size() == users + 1 - slices * entries_per_slice);
  BOOST_TEST(reported().empty());
  BOOST_TEST(sut.metrics().tombstones == 0U);
  BOOST_TEST((sut.next_deadline() > now + slice_pause));
}

BOOST_AUTO_TEST_CASE(removes_no_entry_of_the_next_incarnation) {
  join({node("b", 2), node("c")});
  const auto last = user_key(users - 1);
  const auto in_plain = map_entry_key("plain", "x");
  receive(node("b", 2), {{last, entry("new", 1)}, {in_plain, entry("new", 2)}});
  BOOST_TEST(!reported().contains("plain"));
  (void)run_for(100ms);
  const std::map<std::string, byte_buffer> expected{{last, bytes("new")}, {in_plain, bytes("new")}};
  BOOST_TEST((reported() == expected));
}

BOOST_AUTO_TEST_CASE(removes_two_incarnations_in_a_row) {
  join({node("b", 2), node("c")});
  receive(node("b", 2), {{"other", entry("v", 1)}});
  join({node("c")});
  BOOST_TEST(reported().empty());
}

BOOST_AUTO_TEST_CASE(names_each_entry_in_the_journal) {
  (void)sut.take_changes(true);
  join({node("c")});
  const auto revision = sut.revision();
  (void)run_for(100ms);
  BOOST_TEST(sut.revision() > revision);
  BOOST_TEST(sut.take_changes(true).names.size() == users + 1);
}

BOOST_AUTO_TEST_CASE(an_update_says_whether_a_subscriber_can_have_the_key) {
  const auto was_absent = [this](const std::string& key, gossip_key_value value) {
    receive(node("b"), {{key, std::move(value)}});
    (void)take();
    return only<gossip_update>(events).back().was_absent;
  };
  BOOST_TEST(was_absent("z", entry("v", users + 3)));
  BOOST_TEST(!was_absent("z", tombstone(users + 4)));
  sut.set_self(node("a", 2), now); // A rejoin reports no removals.
  BOOST_TEST(!was_absent("plain", entry("v", users + 1)));
  BOOST_TEST(!was_absent(user_key(0), entry("v", 1)));
  BOOST_TEST(!was_absent("online", tombstone(users + 5)));
}

BOOST_AUTO_TEST_CASE(a_rejoin_resumes_from_a_copy_of_several_slices) {
  state_cluster nodes{1};
  nodes.thorough = false;
  nodes.start_all(2);
  for (std::size_t user = 0; user < users; ++user)
    BOOST_REQUIRE(nodes.set_map(1, "online", std::to_string(user)));
  nodes.run_for(5s);
  BOOST_REQUIRE(nodes.call(1, [](gossiper& writer, time_point at) {
    return writer.remove_map_state("online", "999", at).has_value();
  }));
  std::size_t pages = 0;
  nodes.on_request = [&pages](const state_node&, const state_outbound& request) {
    pages += request.what.page_after ? 1 : 0;
  };
  nodes.renew(2);
  nodes.announce();
  nodes.run_for(5s);
  BOOST_TEST(nodes.at(2).core->is_whole());
  BOOST_TEST(nodes.contents(1) == nodes.contents(2));
  BOOST_TEST(pages < 7U, pages << " pages; the whole map takes more");
  BOOST_TEST(nodes.violations().empty());
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
