// Replicas get only the changed parts of a large state.
#include <cstddef>
#include <random>
#include <string>
#include <variant>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/entities/control/state_delta.hpp"
#include "tests/support/entities/core_cluster.hpp"

namespace caf_gossip::test {

namespace {

using detail::apply_state_delta;
using detail::make_state_delta;

std::string letters(std::size_t size, unsigned seed) {
  std::mt19937 random{seed};
  std::string bytes(size, ' ');
  for (auto& letter : bytes)
    letter = static_cast<char>('a' + random() % 26);
  return bytes;
}

struct replicated_document : core_cluster {
  /// Returns the size of the replicated change.
  std::size_t append_and_fail_over(bool damages_change = false) {
    cfg.replicas = 1;
    show("ab");
    const auto document = letters(100'000, 1);
    send('a', "k", document);
    std::size_t bytes = 0;
    intercept = [&](char, char, shard_message& message) {
      if (auto* change = std::get_if<shard_change>(&message); change && change->state) {
        bytes += change->state->size();
        if (damages_change)
          change->state->at(change->state->find("12345678")) = '0';
      }
      return true;
    };
    send('a', "k", "12345678");
    BOOST_TEST(response.empty() == damages_change);
    pass(100ms);
    intercept = nullptr;
    const std::string survivor = core('a').owner("k")->id == "a" ? "b" : "a";
    show(survivor);
    send(survivor[0], "k", "");
    BOOST_TEST((response == document + "12345678"));
    return bytes;
  }
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(state_deltas, replicated_document)

BOOST_AUTO_TEST_CASE(scattered_overwrites_insertions_and_removals_stay_small) {
  const auto base = letters(100'000, 1);
  std::mt19937 random{2};
  for (unsigned round = 0; round < 200; ++round) {
    auto target = base;
    for (unsigned edit = 0; edit <= round % 5; ++edit) {
      const auto position = random() % target.size();
      const auto removed = random() % 3 * 8;
      target.replace(position, removed, letters(random() % 3 * 8, round));
    }
    const auto delta = make_state_delta(base, target).value();
    BOOST_TEST(delta.size() < 1000U);
    BOOST_TEST((apply_state_delta(base, delta) == target));
  }
}

BOOST_AUTO_TEST_CASE(small_and_unrelated_states_travel_whole) {
  BOOST_TEST(!make_state_delta(letters(255, 1), letters(255, 1)));
  BOOST_TEST(make_state_delta(letters(256, 1), letters(256, 1)).has_value());
  BOOST_TEST(!make_state_delta(letters(10'000, 1), letters(10'000, 2)));
  BOOST_TEST(!make_state_delta("", letters(10'000, 2)));
}

BOOST_AUTO_TEST_CASE(another_base_and_a_truncated_delta_are_refused) {
  auto base = letters(1000, 1);
  const auto delta = make_state_delta(base, base + "more").value();
  for (std::size_t size = 0; size < delta.size(); ++size)
    BOOST_TEST(!apply_state_delta(base, delta.substr(0, size)));
  base[500] = '0';
  BOOST_TEST(!apply_state_delta(base, delta));
}

BOOST_AUTO_TEST_CASE(a_replica_applies_a_delta) {
  BOOST_TEST(append_and_fail_over() < 200U);
}

BOOST_AUTO_TEST_CASE(a_delta_that_does_not_fit_is_followed_by_a_snapshot) {
  BOOST_TEST(append_and_fail_over(true) < 200U);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
