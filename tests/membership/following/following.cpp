#include <memory>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/base/upstream_lag.hpp"
#include "tests/support/membership/coordinator_fixture.hpp"

namespace caf_gossip::test {

namespace {

/// A client that follows "a", which lists three members.
struct client_with_upstream : coordinator_fixture {
  client_with_upstream() {
    core = std::make_unique<membership_coordinator>(cfg, 7, clock);
    BOOST_REQUIRE(core->start_client(self, {a.address}, now));
    collect();
    BOOST_REQUIRE(receive(a, roster_response{}, outbounds.back().head.correlation));
    lists("a", {a, b, c});
    forget();
  }

  void lists(const node_id& upstream, const std::vector<member_ref>& members) {
    std::vector<record> records;
    records.reserve(members.size());
    for (const auto& one : members)
      records.push_back(record_of(one, member_status::up));
    BOOST_REQUIRE(core->follow(upstream, records, now));
    tick();
  }

  member_ref a = named("a");
  member_ref b = named("b");
  member_ref c = named("c");
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(following, client_with_upstream)

BOOST_AUTO_TEST_CASE(asks_for_the_roster_only_without_an_upstream) {
  round();
  BOOST_TEST(outbounds.empty());
  lists("", {});
  round();
  BOOST_TEST(outbounds.size() == 1U);
  BOOST_TEST(core->is_joined());
  pass(upstream_lag_max);
  round();
  BOOST_TEST(!core->is_joined());
}

BOOST_AUTO_TEST_CASE(ends_whom_the_upstream_lists_no_longer) {
  lists("a", {a, b});
  BOOST_TEST(status(c) == member_status::dead);
}

BOOST_AUTO_TEST_CASE(asks_whom_a_new_upstream_does_not_list) {
  lists("b", {b});
  fail_stream(a, errc::connection_refused);
  BOOST_REQUIRE(receive(c, roster_response{}, question_to(c)));
  round();
  BOOST_TEST(status(a) == member_status::dead);
  BOOST_TEST(status(c) == member_status::up);
  pass(upstream_lag_max);
  round();
  BOOST_TEST(status(c) == member_status::dead);
}

BOOST_AUTO_TEST_CASE(takes_a_death_back_unless_the_upstream_may_only_be_late) {
  lists("a", {a, b});
  lists("b", {a, b, c});
  BOOST_TEST(status(c) == member_status::dead);
  pass(upstream_lag_max);
  round();
  BOOST_TEST(status(c) == member_status::up);
}

BOOST_AUTO_TEST_CASE(suspects_only_whom_its_present_upstream_suspects) {
  const auto shown = [this] { return core->table().find(c.id)->status(); };
  const std::vector doubting{record_of(a, member_status::up), record_of(c, member_status::suspect)};
  BOOST_REQUIRE(core->follow("a", doubting, now));
  BOOST_TEST(shown() == member_status::suspect);
  lists("c", {a, c});
  BOOST_TEST(shown() == member_status::up);
  BOOST_REQUIRE(core->follow("a", doubting, now));
  BOOST_TEST(shown() == member_status::suspect);
}

BOOST_AUTO_TEST_CASE(can_neither_join_nor_declare_a_member_dead) {
  BOOST_TEST(core->join_through(b.address, now).error().code == errc::invalid_state);
  BOOST_TEST(core->down(b.address, now).error().code == errc::invalid_state);
}

BOOST_AUTO_TEST_CASE(leaves_out_itself_and_what_is_no_record) {
  lists("a", {a, b, c, self, member_ref{}});
  BOOST_TEST(core->snapshot().members.size() == 3U);
}

BOOST_AUTO_TEST_CASE(begins_with_seeds_that_are_looked_up_later) {
  BOOST_REQUIRE(core->shut_down(now));
  BOOST_REQUIRE(core->start_client(self, {}, now, {{}, {missing_seed{}}}));
  BOOST_REQUIRE(core->looked_up({{b.address}, {}}, now));
  pass(1min);
  round();
  BOOST_TEST(sent<roster_request>(b).size() == 1U);
  BOOST_TEST((core->next_deadline() > now));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
