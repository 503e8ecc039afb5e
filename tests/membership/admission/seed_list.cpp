#include "caf_gossip/membership/admission/seed_list.hpp"

#include <boost/test/unit_test.hpp>

#include "simulator/printing.hpp"

namespace caf_gossip::test {

namespace {

using namespace std::chrono_literals;
using authorities = std::vector<authority>;
using kind = missing_seed::kind;

struct fixture {
  caf_gossip::seed_list sut;
  time_point now{1h};
  authority self{"10.0.0.1", 1};
  authority a{"10.0.0.2", 1};
  authority b{"10.0.0.3", 1};

  static missing_seed missing(kind what) {
    return {what, {"name", 1}, errc::network_error, "reason"};
  }
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(seed_list, fixture)

BOOST_AUTO_TEST_CASE(found_ones_come_first_and_known_members_last) {
  sut.start(self, {a, self});
  sut.add_member({"old", 1});
  sut.use({{b, a}, {}}, now);
  BOOST_TEST(sut.others() == (authorities{b, a, {"old", 1}}));
  sut.use({}, now);
  BOOST_TEST(sut.others() == (authorities{a, {"old", 1}}));
  BOOST_TEST(!sut.remove_member(a));
  BOOST_TEST(sut.remove_member({"old", 1}));
  BOOST_TEST(sut.others() == (authorities{a}));
}

BOOST_AUTO_TEST_CASE(a_node_is_its_own_first_seed_or_has_none) {
  sut.start(self, {});
  sut.add_member(a);
  BOOST_TEST(sut.is_first());
  sut.use({{a}, {}}, now);
  BOOST_TEST(!sut.is_first());
  sut.use({{self, a}, {}}, now);
  BOOST_TEST(sut.is_first());
  sut.start(self, {{"name-of-self", 1}, a});
  BOOST_TEST(!sut.is_first());
  BOOST_TEST((sut.first() == authority{"name-of-self", 1}));
}

BOOST_AUTO_TEST_CASE(with_two_families_the_first_seed_is_of_that_of_this_node) {
  const authority six{"fd00::1", 1};
  sut.start(six, {});
  sut.use({{a, six, {"fd00::2", 1}}, {}}, now);
  BOOST_TEST(sut.is_first());
  sut.use({{a, {"fd00::0", 1}, six}, {}}, now);
  BOOST_TEST(!sut.is_first());
}

BOOST_AUTO_TEST_CASE(an_address_of_the_other_family_counts_unless_a_lookup_has_both) {
  const authority six{"fd00::1", 1};
  sut.start(self, {six});
  sut.use({{a}, {}}, now);
  BOOST_TEST(!sut.is_other_family(six));
  sut.use({{six}, {}}, now);
  BOOST_TEST(!sut.is_other_family(six));
  sut.use({{six, a}, {}}, now);
  BOOST_TEST((sut.is_other_family(six) && !sut.is_other_family(a)));
}

BOOST_AUTO_TEST_CASE(a_loopback_address_behind_a_name_is_this_host) {
  sut.start(self, {});
  sut.use({{{"127.0.1.1", 1}, {"127.0.1.1", 2}}, {}}, now);
  BOOST_TEST(sut.others() == (authorities{{"127.0.1.1", 2}}));
  BOOST_TEST(sut.is_first());
}

BOOST_AUTO_TEST_CASE(no_cluster_may_be_formed_while_a_seed_is_unknown) {
  sut.start(self, {});
  for (const auto what : {kind::awaited, kind::unknown}) {
    sut.use({{}, {missing(kind::nobody), missing(what)}}, now);
    BOOST_TEST(sut.may_form_from(5s) == never);
  }
  BOOST_TEST(sut.why_missing() == "reason (and 1 more)");
  now += 1min;
  sut.use({{a}, {missing(kind::nobody)}}, now);
  sut.use({{b}, {missing(kind::nobody)}}, now + 3s);
  BOOST_TEST(sut.may_form_from(5s) == now + 5s);
  sut.use({{b}, {}}, now);
  BOOST_TEST(sut.may_form_from(5s) == time_point{});
  BOOST_TEST(sut.why_missing().empty());
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
