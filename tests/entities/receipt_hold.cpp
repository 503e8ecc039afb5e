/// The expiry of the keyed calls that an entity makes.
#include "caf_gossip/entities/receipt_hold.hpp"

#include <chrono>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/entities/open_calls.hpp"

namespace caf_gossip::test {

namespace {

using hold = detail::receipt_hold;
constexpr wake_time day = 86'400'000;
constexpr wake_time now = 21'000 * day;

} // namespace

BOOST_AUTO_TEST_SUITE(receipt_hold)

BOOST_AUTO_TEST_CASE(passes_from_a_message_to_nested_calls) {
  const inbox_message message{{hold::position_mask + 8}, {}, {}};
  detail::key_facts key{std::chrono::days{36'525}, false, true, &message, nullptr, true};
  const detail::keyed_call outer{"d", 0, receipt_expiry(key, now).value()};
  BOOST_TEST((outer.expires_at & hold::position_mask) == 7);
  BOOST_TEST(outer.expires_at < detail::held_until_released);
  BOOST_TEST(hold::earliest_end(outer.expires_at) == now + 36'525 * day - hold::grace_ms);
  key = {std::chrono::days{1}, false, true, nullptr, &outer, true};
  BOOST_TEST(receipt_expiry(key, now).value() == outer.expires_at);
  key.can_hold = false;
  BOOST_TEST(receipt_expiry(key, now).value() == now + 30 * day);
}

BOOST_AUTO_TEST_CASE(is_not_due_when_it_is_made) {
  const inbox_message message{{1}, {}, {}, message_mark::none, now};
  const detail::key_facts key{std::chrono::minutes{1}, false, true, &message, nullptr, true};
  BOOST_TEST(receipt_expiry(key, now).value() >= hold::due_at(now));
}

BOOST_AUTO_TEST_CASE(is_replaced_by_an_error_if_another_database_may_have_forgotten) {
  const inbox_message message{{1}, {}, {}, message_mark::none, now};
  detail::key_facts key{std::chrono::days{1}, false, true, &message};
  BOOST_TEST(receipt_expiry(key, now + 29 * day).value() == now + 59 * day);
  BOOST_CHECK(!receipt_expiry(key, now + 30 * day));
  key.lifetime = std::chrono::days{40};
  BOOST_CHECK(receipt_expiry(key, now + 30 * day));
}

BOOST_AUTO_TEST_CASE(a_derived_key_ends_with_a_key_that_can_be_used_again) {
  detail::keyed_call outer{"kdaily", 0, now + day};
  const detail::key_facts key{std::chrono::days{40}, false, true, nullptr, &outer, true};
  BOOST_TEST(receipt_expiry(key, now).value() == now + day);
  outer.id = "g1";
  BOOST_TEST(receipt_expiry(key, now).value() == now + 40 * day);
}

BOOST_AUTO_TEST_CASE(a_chosen_key_and_the_keys_derived_from_it_last_until_a_purge) {
  const inbox_message message{{1}, {}, {}, message_mark::none, now};
  detail::key_facts key{std::chrono::days{1}, true, false, &message, nullptr, true, true};
  const detail::keyed_call outer{"ksalary", 0, receipt_expiry(key, now).value()};
  BOOST_TEST(outer.expires_at == detail::kept_until_purge + now + day);
  BOOST_TEST(outer.expires_at + day * 366 * 100 < hold::first, "no release takes it for a hold");
  key = {std::chrono::days{1}, false, true, nullptr, &outer, true, true};
  BOOST_TEST(receipt_expiry(key, now).value() == outer.expires_at);
  key.is_derived = false;
  BOOST_TEST(receipt_expiry(key, now).value() == now + day);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
