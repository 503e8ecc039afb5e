#include "actors/entities/messages/entity_messages.hpp"

#include <tuple>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/typed_state.hpp"

namespace caf_gossip::test {

BOOST_AUTO_TEST_SUITE(entity_messages)

BOOST_AUTO_TEST_CASE(a_head_has_the_bytes_of_its_fields) {
  const auto fields = [](const entity_header& of) {
    return std::tuple{of.key, of.origin, of.number, of.deadline, of.may_be_seen};
  };
  const entity_header head{"anna", 0x0102030405060708, 9, -10, true};
  auto bytes = to_bytes(head).value();
  BOOST_TEST((bytes == to_bytes(fields(head)).value()));
  BOOST_TEST((fields(from_bytes<entity_header>(bytes).value()) == fields(head)));
  bytes.pop_back();
  BOOST_TEST(!from_bytes<entity_header>(bytes).has_value());
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
