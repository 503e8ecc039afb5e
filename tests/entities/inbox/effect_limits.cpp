/// The limits of loans and of uncommitted effects, and what a leave waits for.
#include <cstddef>
#include <memory>
#include <optional>
#include <string>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/entities/transactions/entity_loan.hpp"
#include "caf_gossip/entities/turn/item_table.hpp"
#include "caf_gossip/entities/turn_effects.hpp"
#include "tests/support/entities/transactional_host.hpp"

namespace caf_gossip::test {

namespace {

constexpr auto turn_bytes_max = detail::turn_effects::bytes_max;

struct host_with_effects : transactional_host {
  /// The effects only claim their size.
  void add_effects(const std::string& key, std::size_t bytes) {
    turn_result result;
    result.record = record_change::replaced{"x"};
    result.effects = std::make_unique<detail::turn_effects>();
    result.effects->bytes = bytes;
    core('a').commit(key, result, now);
  }

  bool admits(const std::string& key) { return core('a').admit_durable(key, {}).has_value(); }
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(effect_limits, host_with_effects)

BOOST_AUTO_TEST_CASE(at_the_limit_loans_are_renewed_but_not_added) {
  detail::entity_notice notice;
  for (std::size_t key = 0; key <= detail::entity_loan::count_max; ++key)
    notice.borrowed.push_back({std::to_string(key), key + 1});
  BOOST_TEST(grants_for(notice) == detail::entity_loan::count_max);
  BOOST_TEST(grants_for({.borrowed = {notice.borrowed.front()}}) == 1U);
  BOOST_TEST(grants_for({{}, {notice.borrowed.front()}, {notice.borrowed.back()}}) == 1U);
}

BOOST_AUTO_TEST_CASE(uncommitted_effects_are_limited_for_a_row_and_for_a_type) {
  send('a', "anna", "");
  add_effects("anna", turn_bytes_max - 1);
  BOOST_TEST(admits("anna"));
  add_effects("anna", 1);
  BOOST_TEST(!admits("anna"));
  add_effects("anna", 7 * turn_bytes_max - 1);
  BOOST_TEST(admits("bob"));
  add_effects("anna", 1);
  BOOST_TEST(!admits("bob"));
  pass(1s);
  BOOST_TEST((admits("anna") && admits("bob")));
}

BOOST_AUTO_TEST_CASE(the_messages_of_a_turn_may_fill_its_limit) {
  caf_gossip::entity_turn turn{cfg, ""};
  turn.start(std::nullopt);
  const std::string payload(turn_bytes_max - detail::turn_effects::overhead, 'x');
  BOOST_TEST(turn.send({{}, 0, payload}).has_value());
  BOOST_TEST(!turn.send({}));
}

BOOST_AUTO_TEST_CASE(only_present_items_count_towards_their_limit) {
  detail::item_table items{detail::item_map{{"a", "12"}}};
  items.set("a", "1234");
  BOOST_TEST(items.bytes() == detail::turn_effects::overhead + 5);
  items.set("a", std::nullopt);
  BOOST_TEST(items.bytes() == 0U);
  items.roll_back();
  BOOST_TEST(items.bytes() == detail::turn_effects::overhead + 3);
}

BOOST_AUTO_TEST_CASE(a_leave_waits_for_the_removal_of_marks_until_the_store_fails) {
  core('a').receive(member_named('a'), detail::entity_notice{.hinted = {"anna"}}, now);
  run();
  slow_stores = {'a'};
  show("ab", "ab", "b");
  pass(1s);
  BOOST_TEST(!core('a').is_empty());
  is_store_down = true;
  release_call('a');
  BOOST_TEST(core('a').is_empty());
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
