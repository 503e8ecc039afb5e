/// How a node that has just come gets the state of all members, and when it calls itself whole.
#include "caf_gossip/state/exchange/first_transfer.hpp"

#include <boost/test/unit_test.hpp>

#include "tests/support/state/gossiper_fixture.hpp"
#include "tests/support/state/state_cluster.hpp"

using boost::unit_test::description;
using namespace std::chrono_literals;

namespace caf_gossip::test {

namespace {

constexpr int newcomer = 9;

/// Nodes whose rounds are so rare that only questions and their answers carry anything.
struct cluster_without_rounds : state_cluster {
  explicit cluster_without_rounds(int members = 2, int keys_each = 700, std::uint32_t max_send = 50)
      : state_cluster(1) {
    cfg.gossip_max_send = max_send;
    thorough = false; // what `share_all` does was never said
    cfg.gossip_interval = 1h;
    cfg.heartbeat_expiration.reset();
    cfg.state_value_bytes_max = 4U << 10U;
    cfg.state_message_bytes_max = 32U << 10U;
    start_all(members);
    run_for(100ms);
    for (int number = 1; number <= members; ++number)
      for (int i = 0; i < keys_each; ++i)
        set(number, "k" + std::to_string(i));
    share_all();
    on_request = [this](const auto& from, const state_outbound& what) {
      if (from.number == newcomer && what.what.page_after)
        questions.push_back(what);
    };
  }

  std::vector<state_outbound> questions;

  bool is_whole(int number = newcomer) { return at(number).core->is_whole(); }

  void come(int number = newcomer) {
    start(number);
    announce();
  }

  /// Returns how many values of a member the newcomer has.
  std::size_t has_of(int owner) {
    std::size_t result = 0;
    for (const auto& one : at(newcomer).core->read_updates("k", true))
      result += one.member_id == id_of(owner) ? 1 : 0;
    return result;
  }
};

/// A member "a" that has just come, and whose peer is played by the test.
struct one_newcomer : one_gossiper {
  one_newcomer() : one_gossiper({}, false) { join({node("b")}); }

  /// Answers all requests; those for a page with `what`.
  void answer(const gossip_response& what) {
    for (const auto& request : take())
      sut.answered(request.token, request.what.page_after ? what : gossip_response{}, now);
  }
  static gossip_response with(const std::string& key, std::uint64_t number,
                              std::optional<state_page> page) {
    gossip_response result;
    result.state.emplace().members["b"] = {1, {{key, entry("v", number)}}};
    result.page = std::move(page);
    return result;
  }
};

} // namespace

BOOST_AUTO_TEST_SUITE(first_transfer)

BOOST_AUTO_TEST_CASE(brings_everything_without_waiting_for_a_round) {
  cluster_without_rounds nodes;
  BOOST_TEST(nodes.is_whole(1), "it has formed the cluster");
  nodes.come();
  BOOST_TEST(!nodes.is_whole());
  nodes.run_for(500ms);
  BOOST_TEST(nodes.is_whole());
  BOOST_TEST(nodes.has_of(1) == 700U);
  BOOST_TEST(nodes.has_of(2) == 700U);
  BOOST_TEST(nodes.violations() == std::vector<std::string>{});
}

BOOST_AUTO_TEST_CASE(begins_again_for_another_incarnation) {
  one_newcomer a;
  a.answer(a.with("k", 1, state_page{{}, true, 1}));
  BOOST_TEST(a.sut.is_whole());
  a.sut.set_self(node("a", 2), a.now);
  BOOST_TEST(!a.sut.is_whole());
  a.answer(a.with("k", 1, state_page{{}, true, 1}));
  BOOST_TEST(a.sut.is_whole(), "its peers are still the same");
}

BOOST_AUTO_TEST_CASE(goes_on_asking_between_rounds_however_often_it_was_rejected) {
  one_newcomer a;
  int questions = 0;
  for (const auto end = a.now + 20 * a.cfg.gossip_interval; a.now < end;) {
    for (const auto& request : a.take()) {
      questions += request.what.page_after ? 1 : 0;
      a.sut.answered(request.token, {errc::unknown_authority, {}, {}, {}}, a.now);
    }
    a.now = std::max(a.now, a.sut.next_deadline());
    a.sut.tick(a.now);
  }
  BOOST_TEST(questions >= 20);
}

BOOST_AUTO_TEST_CASE(goes_on_asking_when_it_is_so_late_that_each_tick_has_a_round) {
  one_newcomer a;
  a.answer({errc::unknown_authority, {}, {}, {}});
  for (int i = 0; i < 10; ++i) {
    a.now += a.cfg.gossip_interval;
    a.sut.tick(a.now);
    a.answer(a.with("k", 1, state_page{{}, true, 1}));
  }
  BOOST_TEST(a.sut.is_whole());
}

BOOST_AUTO_TEST_CASE(needs_one_message_for_each_member_at_least, *description("S2.8.6")) {
  cluster_without_rounds nodes{6, 0, 1};
  for (int i = 0; i < 50; ++i) // one after the other, so that no two lie together by their age
    for (int number = 1; number <= 6; ++number)
      nodes.set(number, "k" + std::to_string(i));
  nodes.share_all();
  nodes.come();
  nodes.run_for(500ms);
  BOOST_TEST(nodes.is_whole());
  for (int number = 1; number <= 6; ++number)
    BOOST_TEST(nodes.has_of(number) == 50U);
  BOOST_TEST(nodes.questions.size() <= 12U);
}

BOOST_AUTO_TEST_CASE(goes_on_with_another_member_when_one_dies) {
  cluster_without_rounds nodes{3};
  nodes.come();
  for (int i = 0; nodes.questions.size() < 4 && i < 500; ++i)
    nodes.run_for(1ms);
  BOOST_REQUIRE(nodes.questions.size() >= 4U);
  const auto dying = nodes.questions.back().target;
  nodes.kill(std::stoi(dying.id.substr(1)));
  nodes.run_for(500ms);
  BOOST_TEST(nodes.is_whole());
  const auto first = std::find_if(nodes.questions.begin() + 4, nodes.questions.end(),
                                  [&](const auto& one) { return one.target != dying; });
  BOOST_REQUIRE((first != nodes.questions.end()));
  BOOST_TEST(!first->what.page_after->owner.empty(), "it does not begin again");
  for (const int number : {1, 2, 3})
    BOOST_TEST(nodes.has_of(number) == 700U);
}

BOOST_AUTO_TEST_CASE(leaves_out_a_member_that_hangs) {
  cluster_without_rounds nodes{1};
  nodes.start(2);
  nodes.make_black_hole(1);
  nodes.come();
  nodes.run_for(1s);
  BOOST_TEST(!nodes.is_whole(), "it may still answer");
  nodes.run_for(10s);
  BOOST_TEST(nodes.is_whole());
  BOOST_TEST(nodes.is_whole(2));
}

BOOST_AUTO_TEST_CASE(takes_the_parts_of_all_when_nobody_has_everything) {
  cluster_without_rounds nodes{1, 0};
  for (const int number : {2, 3, 4})
    nodes.start(number);
  nodes.kill(1);
  for (const int number : {2, 3, 4})
    nodes.set(number, "k0");
  nodes.come();
  nodes.run_for(500ms);
  for (const int number : {2, 3, 4}) {
    BOOST_TEST(nodes.is_whole(number));
    BOOST_TEST(nodes.has_of(number) == 1U);
  }
  BOOST_TEST(nodes.is_whole());
}

BOOST_AUTO_TEST_CASE(ends_while_everything_changes) {
  cluster_without_rounds nodes;
  nodes.come();
  for (int i = 0; !nodes.is_whole() && i < 500; ++i) {
    for (int key = 0; key < 20; ++key)
      nodes.set(1, "k" + std::to_string((20 * i + key) % 700));
    nodes.run_for(1ms);
  }
  BOOST_TEST(nodes.is_whole());
  BOOST_TEST(nodes.has_of(1) == 700U);
  BOOST_TEST(nodes.has_of(2) == 700U);
}

BOOST_AUTO_TEST_CASE(begins_again_with_a_new_incarnation) {
  cluster_without_rounds nodes;
  nodes.come();
  nodes.run_for(500ms);
  BOOST_TEST(nodes.is_whole());
  nodes.renew(newcomer);
  BOOST_TEST(!nodes.is_whole());
  nodes.announce();
  nodes.run_for(500ms);
  BOOST_TEST(nodes.is_whole());
  BOOST_TEST(nodes.has_of(1) == 700U);
}

BOOST_AUTO_TEST_CASE(calls_nothing_removed_while_it_may_still_come) {
  config patient;
  patient.heartbeat_expiration.reset();
  one_gossiper one{patient, false};
  one.join({node("b")});
  one.receive(node("b"), {{"x", entry("v", 1)}});
  one.sut.set_self(node("a", 2), one.now);
  one.join({node("b")});
  (void)one.take();
  one.events.clear();
  one.now += 11s;
  one.sut.tick(one.now);
  (void)one.take();
  BOOST_TEST(!one.sut.is_whole());
  BOOST_TEST(only<gossip_update>(one.events).empty());
}

BOOST_AUTO_TEST_CASE(tells_when_it_is_over) {
  one_newcomer one;
  BOOST_TEST(!one.sut.is_whole());
  one.answer(one_newcomer::with("x", 1, state_page{state_position{"b", "x"}, true, 7}));
  BOOST_TEST(!one.sut.is_whole());
  BOOST_TEST(one.sut.entries_expected() == 7U);
  one.now += 30ms;
  one.answer(one_newcomer::with("y", 2, state_page{{}, true, 7}));
  BOOST_TEST(one.sut.is_whole());
  (void)one.take();
  const auto told = only<state_received>(one.events);
  BOOST_REQUIRE(told.size() == 1U);
  BOOST_TEST(told[0].source == "b");
  BOOST_TEST(told[0].entries == one.sut.entries());
  BOOST_TEST((told[0].took == 30ms));
  BOOST_TEST(told[0].incarnation == 1U);
  BOOST_TEST(only<gossip_update>(one.events).size() == 2U);
}

BOOST_AUTO_TEST_CASE(asks_again_after_a_response_without_a_page) {
  one_newcomer one;
  one.answer({});
  BOOST_TEST(!one.sut.is_whole());
  one.now += 100ms;
  one.sut.tick(one.now);
  one.answer(one_newcomer::with("x", 1, state_page{{}, true, 1}));
  BOOST_TEST(one.sut.is_whole());
}

BOOST_AUTO_TEST_CASE(gives_up_a_member_whose_pages_do_not_go_on) {
  one_newcomer one;
  const state_page same{state_position{"b", "x"}, true, 7};
  for (std::uint64_t i = 1; i < 10 && !one.sut.is_whole(); ++i) {
    one.answer(one_newcomer::with("x", i, same));
    one.now += 100ms;
    one.sut.tick(one.now);
  }
  BOOST_TEST(one.sut.is_whole());
}

BOOST_AUTO_TEST_CASE(does_not_end_early_when_a_request_is_lost_after_a_long_time) {
  one_newcomer one;
  for (std::uint64_t i = 1; i <= 9; ++i) {
    const auto key = "k" + std::to_string(i);
    one.answer(one_newcomer::with(key, i, state_page{state_position{"b", key}, true, 99}));
    one.now += 1s;
  }
  for (const auto& request : one.take())
    one.sut.failed(request.token, {errc::timeout, "lost"}, one.now);
  one.now += 10ms;
  one.sut.tick(one.now);
  BOOST_TEST(!one.sut.is_whole());
}

BOOST_AUTO_TEST_CASE(is_no_news_for_others) {
  one_newcomer one;
  one.answer(one_newcomer::with("x", 1, state_page{{}, true, 1}));
  (void)one.run_for(100ms);
  BOOST_TEST(one.take_updates().empty());
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
