#include "caf_gossip/entities/placement/host_listing.hpp"

#include <cstdint>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

namespace caf_gossip::test {

namespace {

/// The listing of host "a". Each letter is a host.
struct listed_host {
  static member_ref host(char name) { return {{name}, 1, {{name}, 1}}; }

  void list(const std::string& present, const std::string& absent = {}) {
    auto& entry = seats.types["counter"] = {7, lineage};
    for (const char name : present)
      entry.holders.push_back({host(name)});
    for (const char name : absent)
      entry.holders.push_back({{{name}, 0, {}}});
    entry.has_absent_holder = !absent.empty();
  }

  bool update(const std::string& hosts) {
    std::vector<placement_member> living;
    for (const char name : hosts)
      living.push_back({host(name), true});
    return sut.update(&seats, "counter", host('a'), living);
  }

  detail::seat_view seats{.incarnation = 1, .is_current = true, .origin = 1};
  std::uint64_t lineage = 1;
  detail::host_listing sut;
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(host_listing, listed_host)

BOOST_AUTO_TEST_CASE(lets_a_new_type_own_shards_only_once_it_is_listed) {
  update("a");
  BOOST_TEST((!sut.gate().may_own && sut.wish() == detail::type_wish{}));
  list("a");
  update("a");
  BOOST_TEST((sut.gate() == detail::listing_gate{} && !sut.wish()));
}

BOOST_AUTO_TEST_CASE(confirms_nothing_while_a_listed_host_is_absent) {
  list("a", "b");
  update("a");
  BOOST_TEST((sut.gate().may_own && !sut.gate().may_confirm));
}

BOOST_AUTO_TEST_CASE(asks_to_be_listed_only_when_it_knows_all_owners) {
  list("b");
  update("ab");
  BOOST_TEST((sut.gate().may_own && !sut.wish()));
  sut.note_all_owners_known();
  update("ab");
  BOOST_TEST((sut.wish() == detail::type_wish{7}));
}

BOOST_AUTO_TEST_CASE(finds_a_gap_without_a_listed_host_until_an_operator_accepts_it) {
  list("", "b");
  update("ac");
  BOOST_TEST((sut.has_gap() && !sut.gate().may_own && !sut.wish()));
  sut.accept_gap();
  update("ac");
  BOOST_TEST((sut.wish() == detail::type_wish{7, true}));
}

BOOST_AUTO_TEST_CASE(forgets_its_states_if_the_type_has_started_over_during_a_pause) {
  list("ab");
  BOOST_TEST(!update("ab"));
  sut.pause();
  BOOST_TEST(!update("ab"));
  sut.pause();
  ++lineage;
  list("b");
  BOOST_TEST(update("ab"));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
