#include "caf_gossip/membership/members/seat_claim.hpp"

#include <optional>
#include <string>

#include <boost/test/unit_test.hpp>

namespace caf_gossip::test {

namespace {

std::optional<detail::seat_claim> claim_in(const std::string& text) {
  record member;
  member.attrs[detail::seat_attribute] = text;
  return detail::seat_claim_of(member);
}

} // namespace

BOOST_AUTO_TEST_SUITE(seat_claim)

BOOST_AUTO_TEST_CASE(keeps_its_text_and_ignores_further_fields) {
  const detail::seat_claim claim{~0ULL, 2, 3, 0, 26, true, false, true, false, true};
  BOOST_TEST(seat_text(claim) == "ffffffffffffffff 2 3 0 1a 15");
  BOOST_TEST((claim_in(seat_text(claim)) == claim));
  BOOST_TEST((claim_in(seat_text(claim) + " 7 later") == claim));
}

BOOST_AUTO_TEST_CASE(is_absent_if_it_is_malformed) {
  BOOST_TEST(!detail::seat_claim_of({}).has_value());
  for (const auto* text : {"", "1 2 3 4 5", "0 2 3 4 5 0", "1 2 3 4 5 x", "1,2,3,4,5,0",
                           "1ffffffffffffffff 2 3 4 5 0"})
    BOOST_TEST(!claim_in(text).has_value(), text);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
