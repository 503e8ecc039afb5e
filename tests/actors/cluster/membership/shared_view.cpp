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

BOOST_AUTO_TEST_CASE(names_an_owner_while_another_thread_changes_the_members) {
  caf_gossip::shared_view sut;
  BOOST_TEST(!sut.owner_of("key", {}));
  sut.update(joined(1), {member("a")});
  std::jthread writer{[&sut] {
    for (std::uint64_t version = 2; version <= 1001; ++version)
      sut.update(joined(version),
                 {member("b", version % 2 == 0 ? member_status::up : member_status::dead)});
  }};
  int owned = 0;
  for (int key = 0; key < 1000; ++key)
    owned += sut.owner_of(std::to_string(key), {}).has_value() ? 1 : 0;
  writer.join();
  BOOST_TEST(owned == 1000);
  for (int key = 0; key < 20; ++key)
    BOOST_TEST(sut.owner_of(std::to_string(key), {}).value().id == "a");
  sut.update({}, {});
  BOOST_TEST(!sut.owner_of("key", {}));
}

BOOST_AUTO_TEST_CASE(lets_others_wait_for_as_long_as_they_want) {
  caf_gossip::shared_view sut;
  std::jthread later{[&sut] { sut.update(joined(1), {}); }};
  BOOST_TEST(
      sut.wait([](const auto& now) { return now.joined; }, std::chrono::milliseconds::max()));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
