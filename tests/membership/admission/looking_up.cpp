// A node whose seeds have to be looked up.
#include <boost/test/unit_test.hpp>

#include "tests/support/membership/coordinator_fixture.hpp"

namespace caf_gossip::test {

namespace {

using kind = missing_seed::kind;

struct fixture : two_peers_fixture {
  static missing_seed missing(kind what, const std::string& reason = "reason") {
    return {what, {"name", 1}, errc::network_error, reason};
  }

  void start_with(seed_answers answers) {
    core = std::make_unique<membership_coordinator>(cfg, 7, clock);
    (void)core->start_member(self, {}, now, {}, std::move(answers));
    collect();
  }

  void answer(seed_answers answers) {
    BOOST_TEST(call([&](auto& sut) { return sut.looked_up(std::move(answers), now); }).has_value());
    tick();
  }

  std::vector<authority> asked() {
    std::vector<authority> result;
    for (const auto& message : std::exchange(outbounds, {}))
      if (std::holds_alternative<join_request>(message.payload))
        result.push_back(message.target);
    return result;
  }
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(looking_up, fixture)

BOOST_AUTO_TEST_CASE(forms_no_cluster_while_it_does_not_know_its_seeds) {
  start_with({{}, {missing(kind::awaited, "no answer yet")}});
  BOOST_TEST(told<join_refused>().empty());
  now += 1h;
  tick();
  BOOST_TEST(!core->is_joined());
  BOOST_TEST(core->summary().seeds_missing == "no answer yet");
  for (int i = 0; i < 2; ++i)
    answer({{}, {missing(kind::unknown)}});
  BOOST_REQUIRE(told<join_refused>().size() == 1U);
  BOOST_TEST(told<join_refused>().front().reason == "reason");
  now += 1h;
  tick();
  BOOST_TEST(!core->is_joined());
  answer({{self.address}, {}});
  BOOST_TEST(core->is_joined());
  BOOST_TEST(core->summary().seeds_missing.empty());
}

BOOST_AUTO_TEST_CASE(waits_for_seeds_that_stand_for_nobody_yet) {
  start_with({{}, {missing(kind::nobody)}});
  BOOST_TEST(core->next_deadline() <= now + cfg.form_alone_after);
  now += cfg.form_alone_after - 1ms;
  tick();
  BOOST_TEST(!core->is_joined());
  now += 1ms;
  tick();
  BOOST_TEST(core->is_joined());
}

BOOST_AUTO_TEST_CASE(asks_new_seeds_at_once) {
  start_with({{}, {missing(kind::awaited)}});
  BOOST_TEST(asked().empty());
  answer({{a.address}, {}});
  BOOST_TEST(asked() == (std::vector{a.address}));
  answer({{a.address}, {}});
  BOOST_TEST(asked().empty());
  answer({{a.address, b.address}, {}});
  BOOST_TEST(asked() == (std::vector{b.address}));
}

BOOST_AUTO_TEST_CASE(finds_others_that_have_formed_a_cluster_too) {
  start_with({{self.address}, {}});
  BOOST_REQUIRE(core->is_joined());
  ask_to_join(b);
  (void)hear(b);
  (void)asked();
  answer({{a.address, b.address, self.address}, {}});
  BOOST_TEST(asked() == (std::vector{a.address}));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
