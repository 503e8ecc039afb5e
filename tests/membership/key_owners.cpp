#include "caf_gossip/membership/key_owners.hpp"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

namespace caf_gossip::test {

namespace {

using ids = std::vector<node_id>;

struct ten_members {
  static constexpr std::size_t keys = 10'000;

  ten_members() {
    for (int number = 0; number < 10; ++number)
      apply("n" + std::to_string(number));
  }

  void apply(const node_id& id, member_status status = member_status::up,
             const std::vector<std::string>& labels = {}, std::uint64_t incarnation = 1) {
    record member{id, {"host-" + std::to_string(incarnation), 7000}, incarnation, 1, status, {}};
    caf_gossip::detail::write_labels(member, labels);
    roster.apply({member, {}, {}});
  }

  /// By key. An empty id stands for no owner.
  [[nodiscard]] ids owners(const label_map& labels = {}) const {
    const caf_gossip::detail::key_owners sut{roster};
    ids result;
    for (std::size_t key = 0; key < keys; ++key) {
      const auto* owner = sut.owner_of("user-" + std::to_string(key), labels);
      result.push_back(owner != nullptr ? owner->id : "");
    }
    return result;
  }

  [[nodiscard]] ids distinct_owners(const label_map& labels = {}) const {
    const auto all = owners(labels);
    const std::set distinct(all.begin(), all.end());
    return {distinct.begin(), distinct.end()};
  }

  caf_gossip::detail::member_roster roster;
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(key_owners, ten_members)

// A share is binomially distributed, with a standard deviation of 30 keys.
BOOST_AUTO_TEST_CASE(each_member_owns_its_share) {
  const auto all = owners();
  for (const auto& [id, member] : roster.present()) {
    BOOST_TEST(std::ranges::count(all, id) > 850);
    BOOST_TEST(std::ranges::count(all, id) < 1150);
  }
}

BOOST_AUTO_TEST_CASE(only_the_keys_of_a_new_or_departed_member_move) {
  const auto before = owners();
  apply("new");
  const auto after = owners();
  for (std::size_t key = 0; key < keys; ++key)
    BOOST_REQUIRE(after[key] == before[key] || after[key] == "new");
  BOOST_TEST(std::ranges::count(after, "new") > 750);
  BOOST_TEST(std::ranges::count(after, "new") < 1070);
  apply("new", member_status::dead);
  BOOST_CHECK(owners() == before);
}

BOOST_AUTO_TEST_CASE(a_member_keeps_its_keys_after_a_restart_at_another_address) {
  const auto before = owners();
  apply("n3", member_status::up, {}, 2000);
  BOOST_CHECK(owners() == before);
}

BOOST_AUTO_TEST_CASE(only_up_and_suspect_members_own_keys) {
  for (const auto status : all_statuses) {
    apply("n3", status);
    const bool owns_keys = std::ranges::count(distinct_owners(), "n3") > 0;
    BOOST_TEST(owns_keys == (status == member_status::up || status == member_status::suspect),
               to_string(status));
  }
}

BOOST_AUTO_TEST_CASE(an_owner_has_all_labels) {
  apply("n1", member_status::up, {"cache=yes", "rack=1"});
  apply("n2", member_status::up, {"cache=yes", "rack=2"});
  apply("n3", member_status::up, {"cache=no", "rack=1"});
  BOOST_TEST(distinct_owners({{"cache", "yes"}}) == (ids{"n1", "n2"}));
  BOOST_TEST(distinct_owners({{"cache", "yes"}, {"rack", "1"}}) == ids{"n1"});
  BOOST_TEST(distinct_owners({{"cache", "no"}, {"rack", "2"}}) == ids{""});
  BOOST_TEST(distinct_owners({{"cache", "maybe"}}) == ids{""});
  const auto selected = owners({{"cache", "yes"}});
  roster.clear();
  BOOST_TEST(distinct_owners() == ids{""});
  apply("n1");
  apply("n2");
  BOOST_CHECK(owners() == selected);
}

// Other weights would give a key two owners during a rolling upgrade.
BOOST_AUTO_TEST_CASE(the_owners_are_the_same_in_each_release) {
  auto first = owners();
  first.resize(8);
  BOOST_TEST(first == (ids{"n8", "n0", "n3", "n4", "n3", "n6", "n9", "n1"}));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
