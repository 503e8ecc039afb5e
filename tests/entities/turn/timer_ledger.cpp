#include "caf_gossip/entities/turn/timer_ledger.hpp"

#include <array>
#include <memory>

#include <boost/test/unit_test.hpp>

namespace caf_gossip::test {

BOOST_AUTO_TEST_SUITE(timer_ledger)

BOOST_AUTO_TEST_CASE(revoked_timers_do_not_accumulate) {
  struct revoked_timer final : detail::revocable_timer {
    bool revoke() override { return true; }
    [[nodiscard]] bool is_revoked() const override { return true; }
  };
  detail::timer_ledger ledger;
  const std::array<char, 10> pending{};
  const std::array<char, 100> revoked{};
  ledger.begin_generation();
  for (const auto& message : pending)
    ledger.add(&message, {});
  for (const auto& message : revoked) {
    ledger.add(&message, {.hash = 1, .handle = std::make_shared<revoked_timer>()});
    BOOST_TEST(!ledger.find(&message));
    BOOST_TEST(ledger.size() <= 2 * pending.size() + 1);
  }
  ledger.begin_generation();
  BOOST_TEST(!ledger.adopt({.hash = 1}));
  ledger.sweep();
  BOOST_TEST(ledger.size() == pending.size());
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
