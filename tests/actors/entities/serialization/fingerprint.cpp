// Fingerprints are stored, so the numbers in this file must never change.
#include "actors/cluster/serialization/fingerprint.hpp"

#include <array>
#include <chrono>
#include <cstdint>
#include <list>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <boost/test/unit_test.hpp>
#include <caf/config_value.hpp>
#include <caf/node_id.hpp>

#include "actors/cluster/serialization/content.hpp"
#include "actors/cluster/serialization/node_identity.hpp"
#include "caf_gossip/detail/std_optional.hpp"
#include "test_seam/inspection.hpp"

namespace caf_gossip::test {

namespace {

/// Also checks that the reader computes the same.
template <class... Values>
value_trace trace_for(Values... values) {
  std::vector<char> bytes;
  value_trace written;
  value_trace read;
  const auto apply = [&](auto& f) { return failure_in(f, inspect_values(f, values...)); };
  BOOST_REQUIRE(!save_value(apply, bytes, value_kind::entity_state, &written));
  BOOST_REQUIRE(load_value(apply, bytes, value_kind::entity_state, &read));
  BOOST_TEST(read.fingerprint.value() == written.fingerprint.value());
  BOOST_TEST(fingerprint_builder::is_known(written.fingerprint.value()));
  return read;
}

template <class... Values>
std::uint64_t fingerprint_for(Values... values) {
  return trace_for(values...).fingerprint.value();
}

} // namespace

BOOST_AUTO_TEST_SUITE(fingerprint)

BOOST_AUTO_TEST_CASE(is_stable) {
  const auto trace =
      trace_for(1, true, 'c', std::uint16_t{}, 1.0F, 1.0, 1.0L, std::string{}, std::u16string{},
                std::map<std::int64_t, std::vector<char>>{{1, {'a'}}}, std::vector<bool>{true},
                caf_variant<int, std::string>{1}, std::chrono::seconds{1});
  BOOST_TEST(trace.fingerprint.value() == 0x6670000245b3629aU);
  BOOST_TEST(!trace.contradicts(0x6670000188e05fcdU), "the result of the first algorithm");
  BOOST_TEST(trace.contradicts(0x6670000188e05fceU) == verifies_first_fingerprint_of_bytes);
}

BOOST_AUTO_TEST_CASE(sees_the_types_and_their_order) {
  const std::array all{fingerprint_for(1),
                       fingerprint_for(1U),
                       fingerprint_for(1.0F),
                       fingerprint_for(1, 1),
                       fingerprint_for(std::int64_t{1}),
                       fingerprint_for(1.0),
                       fingerprint_for(1, 1.0),
                       fingerprint_for(1.0, 1),
                       fingerprint_for(std::string{"a"}),
                       fingerprint_for(std::vector{'a'}),
                       fingerprint_for(std::vector{1}),
                       fingerprint_for(std::vector{1.0F}),
                       fingerprint_for(std::optional{1}),
                       fingerprint_for(std::optional{1.0F})};
  BOOST_TEST((std::set<std::uint64_t>{all.begin(), all.end()}.size()) == all.size());
}

BOOST_AUTO_TEST_CASE(ignores_values_nesting_and_the_kind_of_container) {
  BOOST_TEST(fingerprint_for(1, std::string{"a"}) == fingerprint_for(std::pair{2, std::string{}}));
  BOOST_TEST(fingerprint_for(std::vector{1, 2}) == fingerprint_for(std::list{3, 4}));
  BOOST_TEST(fingerprint_for(std::optional{1}) == fingerprint_for(caf_optional<int>{1}));
  BOOST_TEST(fingerprint_for(std::int8_t{}) == fingerprint_for(std::uint8_t{}));
}

BOOST_AUTO_TEST_CASE(is_the_same_when_the_types_of_caf_are_read) {
  (void)fingerprint_for(caf_node_of("a"), caf::node_id{}, caf::config_value{"text"},
                        std::vector<char>{}, std::vector<bool>{}, caf_optional<int>{});
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
