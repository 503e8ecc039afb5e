// Who runs what; whole clusters are in simulation/entity_moves.
#include "caf_gossip/entities/placement.hpp"

#include <string>
#include <variant>

#include <boost/test/unit_test.hpp>

namespace caf_gossip::test {

namespace {

using namespace std::chrono_literals;

/// Two members that run entities, with a copy of each state at the other one.
struct pair_of_members {
  pair_of_members() {
    const std::vector<placement_member> all{{{"a", 1, {}}, true}, {{"b", 1, {}}, true}};
    a.set_members(all, true, now);
    b.set_members(all, true, now);
    carry();
  }

  /// Brings all messages to the other member, but loses those of type `Lost`.
  template <class Lost = std::monostate>
  void carry() {
    for (bool goes_on = true; goes_on;) {
      goes_on = false;
      for (auto [from, to, id] : {std::tuple{&a, &b, "a"}, std::tuple{&b, &a, "b"}})
        for (auto& [whom, what] : from->take_outcome().messages) {
          goes_on = true;
          const bool is_lost = std::visit(
              [](const auto& one) { return std::is_same_v<std::decay_t<decltype(one)>, Lost>; },
              what);
          if (!is_lost)
            to->receive({id, 1, {}}, std::move(what), now);
        }
    }
  }

  [[nodiscard]] slot_id slot_of_a() const {
    for (slot_id slot = 0; slot < 16; ++slot)
      if (a.runs(slot))
        return slot;
    throw std::logic_error{"a runs nothing"};
  }

  time_point now{1h};
  placement a{"a", 1, 16};
  placement b{"b", 1, 16};
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(placement, pair_of_members)

BOOST_AUTO_TEST_CASE(gives_each_slot_to_one_member) {
  for (slot_id slot = 0; slot < 16; ++slot)
    BOOST_TEST(a.runs(slot) != b.runs(slot));
}

BOOST_AUTO_TEST_CASE(repeats_changes_that_a_connection_has_lost) {
  const auto slot = slot_of_a();
  a.change(slot, "anna", "1", now);
  carry<slot_change>();
  a.proceed(now); // Something else happens.
  BOOST_TEST(a.copied(slot) <= a.changes(slot));
  BOOST_REQUIRE((a.next_deadline() != never));
  now = a.next_deadline();
  a.tick(now);
  carry();
  BOOST_TEST(a.copied(slot) > a.changes(slot));
  BOOST_TEST(b.has_state(slot, "anna", "1"));
  BOOST_TEST((a.next_deadline() == never));
}

BOOST_AUTO_TEST_CASE(answers_claims_of_many_that_nobody_knows) {
  for (std::uint64_t i = 0; i < 1000; ++i)
    a.receive({"x" + std::to_string(i), 1, {}}, slot_claim{{{0, 1, 0, {}, false}}, {}}, now);
  BOOST_TEST(a.take_outcome().messages.empty());
  a.set_members({{{"a", 1, {}}, true}, {{"x999", 1, {}}, false}}, true, now);
  BOOST_TEST(!a.take_outcome().messages.empty());
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
