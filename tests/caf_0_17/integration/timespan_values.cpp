// This program loads libcaf_io first, whose box for a timespan serializes nothing.
#include <vector>

#include <boost/test/unit_test.hpp>

#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/timespan.hpp>

#include "actors/cluster/serialization/content.hpp"
#include "actors/remoting/delivery/exposed_actors.hpp"
#include "seam/messages.hpp"

namespace caf_gossip::test {

BOOST_AUTO_TEST_SUITE(timespan_values)

BOOST_AUTO_TEST_CASE(are_serialized_beside_libcaf_io) {
  caf::actor_system_config cfg;
  caf::actor_system sys{cfg};
  caf_gossip::exposed_actors own{sys};
  auto values = compat::default_value_named(sys, "@timespan");
  values.get_mutable_as<caf::timespan>(0) = caf::timespan{1500};
  for (int hop = 0; hop < 2; ++hop) {
    std::vector<char> bytes;
    BOOST_REQUIRE(!save_content(sys, own, values, bytes));
    const auto loaded = load_content(sys, nullptr, own, bytes);
    BOOST_REQUIRE(static_cast<bool>(loaded));
    BOOST_TEST(loaded->get_as<caf::timespan>(0).count() == 1500);
    values = caf::message::copy(*loaded);
  }
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
