#include "actors/remoting/delivery/inflight_requests.hpp"

#include <cstdint>
#include <vector>

#include <boost/test/unit_test.hpp>
#include <caf/scoped_actor.hpp>

#include "tests/actors/started_nodes.hpp"

namespace caf_gossip::test {

using table = caf_gossip::inflight_requests;

BOOST_AUTO_TEST_SUITE(inflight_requests)

BOOST_AUTO_TEST_CASE(are_found_once_and_by_their_numbers_only) {
  table sut;
  const auto asked = caf::message_id{7}.with_category(1);
  const auto number = sut.add({nullptr, asked, {}, nullptr, 5}).value();
  BOOST_TEST(number.category() == asked.category());
  BOOST_TEST(!sut.take(caf::message_id{7}).has_value());
  BOOST_TEST(sut.take(number).value().target == 5U);
  BOOST_TEST(!sut.take(number).has_value());
}

BOOST_AUTO_TEST_CASE(are_refused_when_there_are_too_many) {
  table sut;
  caf::message_id last;
  for (std::size_t i = 0; i < table::size_max; ++i)
    last = sut.add({nullptr, {}, {}, nullptr, i}).value();
  BOOST_TEST(!sut.add({nullptr, {}, {}, nullptr, 0}).has_value());
  BOOST_TEST(sut.take(last).value().target == table::size_max - 1);
  BOOST_TEST(sut.add({nullptr, {}, {}, nullptr, 0}).has_value(), "there is room again");
  BOOST_TEST(sut.take_all(nullptr).size() == table::size_max);
}

// A search of the whole table for each target would not end within the time limit of the test.
BOOST_AUTO_TEST_CASE(are_taken_by_target_in_their_order_without_a_search) {
  table sut;
  constexpr std::uint64_t targets = table::size_max / 4;
  std::vector<caf::message_id> numbers;
  for (std::uint64_t id = 0; id < 4 * targets; ++id)
    numbers.push_back(sut.add({nullptr, caf::message_id{id}, {}, nullptr, id % targets}).value());
  std::uint64_t wrong = 0;
  for (std::uint64_t target = 0; target < targets; ++target) {
    const auto completed = target % 4; // the oldest, the newest, or one in between
    (void)sut.take(numbers[completed * targets + target]);
    const auto rest = sut.take_all(nullptr, target);
    wrong += rest.size() == 3 ? 0U : 1U;
    for (std::uint64_t index = 0; index < rest.size(); ++index)
      if (rest[index].id.integer_value()
          != (index < completed ? index : index + 1) * targets + target)
        ++wrong;
  }
  BOOST_TEST(wrong == 0U);
  BOOST_TEST(sut.take_all(nullptr).empty());
}

BOOST_FIXTURE_TEST_CASE(that_have_returned_are_remembered_up_to_a_limit, reaching_nodes) {
  table sut;
  const caf::scoped_actor requester{nodes[0]->sys(), true};
  for (std::uint64_t number = 1; number <= table::returned_max + 1; ++number)
    sut.add_returned(caf::message_id{number}, {requester->ctrl(), caf::message_id{7}, {}, nullptr});
  BOOST_TEST(!sut.find_returned(caf::message_id{1}).has_value());
  BOOST_TEST(sut.find_returned(caf::message_id{2}).value().id.integer_value() == 7U);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
