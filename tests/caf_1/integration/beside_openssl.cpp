// The legacy module caf::openssl, whose slot in the actor system the module takes.
#include <iostream>
#include <string>
#include <string_view>

#include <boost/test/unit_test.hpp>

#include "tests/integration/nodes.hpp"
#include "tests/support/paths.hpp"

namespace caf_gossip::test {

BOOST_AUTO_TEST_SUITE(beside_openssl)

BOOST_AUTO_TEST_CASE(the_node_refuses_to_start_in_either_order_of_loading) {
  if (CAF_GOSSIP_OPENSSL_NODE_PROGRAM.empty()) {
    std::cout << "skipped: CAF is installed without caf::openssl\n";
    return;
  }
  for (const auto* order : {"before", "after"}) {
    const node_process program{CAF_GOSSIP_OPENSSL_NODE_PROGRAM, {order}};
    BOOST_TEST((program.wait_for_exit(process_patience) == 1), order);
    for (const auto* text : {"caf::openssl::manager", "load only one of them", "not_started"})
      BOOST_TEST(program.errors().find(text) != std::string::npos,
                 order << ": " << program.errors());
  }
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
