// The work of a lookup does not grow with the actors, nor that of a hop with the baggage entries.
#include <cstddef>
#include <string>

#include <boost/test/unit_test.hpp>

#include "actors/entities/tracing/trace_data.hpp"
#include "tests/actors/remoting/routing/job_nodes.hpp"
#include "tests/support/allocation_count.hpp"

namespace caf_gossip::test {

namespace {

std::size_t allocations_of_hop(int baggage_entries) {
  std::string baggage;
  for (int i = 0; i < baggage_entries; ++i)
    baggage.append("key").append(std::to_string(i)).append("=a-value-of-usual-size;property,");
  const auto encoded = detail::encode_context(
      {"00-0123456789abcdef0123456789abcdef-0123456789abcdef-01", "", baggage});
  trace_context decoded;
  const auto count = allocations_of([&] { decoded = detail::decode_context(encoded); });
  BOOST_TEST(decoded.baggage() + "," == baggage);
  return count;
}

} // namespace

BOOST_AUTO_TEST_SUITE(lookups_and_contexts)

BOOST_AUTO_TEST_CASE(decoding_a_context_allocates_nothing_for_each_baggage_entry) {
  BOOST_TEST(allocations_of_hop(100) == allocations_of_hop(1));
}

BOOST_FIXTURE_TEST_CASE(find_in_a_zone_copies_no_listing, job_nodes) {
  constexpr std::size_t count = 64;
  const auto zoned = nodes.size();
  add({{"actors-enabled", caf::config_value{true}}, {"zone", caf::config_value{"east"}}});
  BOOST_REQUIRE(world.advance_until([this] { return know_each_other(); }, 10s));
  for (std::size_t i = 0; i < count; ++i)
    hire(i % 2);
  const auto node = facade(zoned);
  BOOST_REQUIRE(node.find_all("worker").value().size() == count);
  const auto find = [&] { BOOST_REQUIRE(node.find("worker").has_value()); };
  BOOST_TEST(allocations_of(find, count * sizeof(void*)) == 0U);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
