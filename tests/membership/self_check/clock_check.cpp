#include "caf_gossip/membership/self_check/clock_check.hpp"

#include <algorithm>
#include <variant>

#include <boost/test/unit_test.hpp>

#include "tests/support/membership/coordinator_fixture.hpp"

namespace caf_gossip::test {

namespace {

struct fixture : two_peers_fixture {
  fixture() { start_with_both(); }

  bool is_asked(const member_ref& who) const {
    return std::any_of(outbounds.begin(), outbounds.end(), [&](const auto& message) {
      return std::holds_alternative<ping>(message.payload) && message.target == who.address;
    });
  }

  /// The clock of `who` differs by so much when it is asked next.
  void answer(const member_ref& who, std::chrono::milliseconds ahead,
              std::chrono::milliseconds after = {}) {
    forget();
    for (int i = 0; i < 300 && !is_asked(who); ++i) {
      for (const auto& member : {a, b}) // or this node would take itself for cut off
        (void)hear(member);
      pass(1s);
    }
    const auto time = (clock.at(now).time_since_epoch() + ahead).count();
    now += after;
    (void)receive(who, ping_ack{1, {}, static_cast<std::uint64_t>(time)});
  }

  auto off() const { return core->summary().clocks_off; }
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(clock_check, fixture)

BOOST_AUTO_TEST_CASE(asks_one_member_after_the_other) {
  answer(a, -300s);
  answer(b, 2h);
  BOOST_TEST((off() == std::map<node_id, std::chrono::milliseconds>{{"a", -300s}, {"b", 2h}}));
  answer(a, 0s);
  BOOST_TEST(off().size() == 1U, "it is right again");
  down(b);
  BOOST_TEST(off().empty());
}

BOOST_AUTO_TEST_CASE(takes_no_late_answer_for_a_wrong_clock) {
  answer(a, 0s, 20s);
  BOOST_TEST(off().empty());
}

BOOST_AUTO_TEST_CASE(knows_when_its_own_host_was_corrected) {
  core->set_host_clock(unix_clock{time_point{}, unix_time{1000h + 300s}});
  answer(a, 300s);
  BOOST_TEST(off().empty());
  (void)receive(a, ping{}, 7);
  const auto told = sent<ping_ack>(a).back().host_time;
  BOOST_TEST(told == static_cast<std::uint64_t>((clock.at(now) + 300s).time_since_epoch().count()));
  (void)receive(a, ping{}, 8);
  BOOST_TEST(sent<ping_ack>(a).back().host_time == 0U, "it was said just now");
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
