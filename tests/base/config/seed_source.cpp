// Seeds that stand for the addresses of several nodes.
#include "caf_gossip/base/config/settings.hpp"

#include <boost/test/unit_test.hpp>

namespace caf_gossip::test {

BOOST_AUTO_TEST_SUITE(seed_source)

BOOST_AUTO_TEST_CASE(there_are_three_kinds) {
  using source = caf_gossip::seed_source;
  BOOST_TEST((parse_seed_source("dns:nodes.example.org:7946")
              == source{source::kind::dns, "nodes.example.org", 7946}));
  BOOST_TEST((parse_seed_source("srv:_gossip._tcp.example.org")
              == source{source::kind::srv, "_gossip._tcp.example.org"}));
  BOOST_TEST((parse_seed_source("file:/etc/seeds") == source{source::kind::file, "/etc/seeds"}));
}

BOOST_AUTO_TEST_CASE(other_texts_are_none) {
  for (const auto* text : {"", "dns:", "dns:nodes", "dns:nodes:0", "dns:nodes:x", "srv:", "srv:a:1",
                           "file:", "http://a", "a:1", "10.0.0.1:4711", "[::1]:4711"})
    BOOST_TEST(!parse_seed_source(text).has_value(), text);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
