// What everybody can read of a node without asking it.
#include "actors/cluster/membership/shared_view.hpp"

#include <thread>

#include <boost/test/unit_test.hpp>

#include "tests/support/shown_values.hpp"

namespace caf_gossip::test {

namespace {

membership_snapshot joined(std::uint64_t version) {
  membership_snapshot result;
  result.mode = node_mode::member;
  result.joined = true;
  result.version = version;
  return result;
}

member_view member(const node_id& id, member_status status = member_status::up) {
  return {{id, {"host", 1}, 1, 1, status, {}}, {}, {}};
}

} // namespace

BOOST_AUTO_TEST_SUITE(shared_view)

BOOST_AUTO_TEST_CASE(takes_in_what_has_changed) {
  caf_gossip::shared_view sut;
  sut.update(joined(2), {member("b"), member("a")});
  const auto first = sut.snapshot();
  BOOST_TEST(first->members == (std::vector<member_view>{member("a"), member("b")}));
  BOOST_TEST(sut.snapshot() == first, "nothing has changed, so nothing is copied");
  sut.update(joined(4), {member("a", member_status::dead), member("b", member_status::suspect)});
  BOOST_TEST(sut.snapshot()->members
             == (std::vector<member_view>{member("b", member_status::suspect)}));
  BOOST_TEST(sut.snapshot()->version == 4U);
  sut.update({}, {});
  BOOST_TEST(*sut.snapshot() == membership_snapshot{});
}

BOOST_AUTO_TEST_CASE(lets_others_wait_for_as_long_as_they_want) {
  caf_gossip::shared_view sut;
  std::jthread later{[&sut] { sut.update(joined(1), {}); }};
  BOOST_TEST(
      sut.wait([](const auto& now) { return now.joined; }, std::chrono::milliseconds::max()));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
