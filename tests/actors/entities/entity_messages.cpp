#include "actors/entities/messages/entity_messages.hpp"

#include <cstdint>
#include <string>
#include <tuple>
#include <variant>
#include <vector>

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

BOOST_AUTO_TEST_CASE(extensions_travel_only_in_the_extended_message) {
  const state_lineage lineage{{5, 6}, {{2, 3}}, 4, 9, true, true};
  const entity_states states{{"anna", {{1, 2}, "state", lineage}}};
  const shard_content content{7, {1, 2}, {3, 4}, states, 9, {{5, 6}}};
  const std::vector<shard_message> messages{
      shard_claim{{{7, 1, {1, 2}, 3, {4, 5}, true, true, {{6, 7}}}}, {8}},
      shard_grant{{{7, 1, {1, 2}, true, true}}, {content}, {{7, states}}},
      shard_snapshots{1, {content}},
      shard_change{7, {1, 2}, "anna", "state", lineage},
      shard_change{7, {1, 2}, std::string(200, 'k'), {}},
      replica_ack{1, {{7, {1, 2}}}},
      shard_echo{1, true}};
  for (const auto& message : messages) {
    auto bytes = to_bytes(extended_shard_message{message}).value();
    BOOST_TEST((from_bytes<extended_shard_message>(bytes).value().message == message));
    bytes.front() = 6;
    BOOST_TEST(!from_bytes<extended_shard_message>(bytes).has_value());
  }
  // The fields of 7245f65.
  const std::tuple version{std::uint64_t{1}, std::uint64_t{2}};
  BOOST_TEST((to_bytes(states.at("anna")).value()
              == to_bytes(std::tuple{version, std::string{"state"}}).value()));
  BOOST_TEST((
      to_bytes(std::get<shard_change>(messages[3])).value()
      == to_bytes(std::tuple{shard_id{7}, version, std::string{"anna"}, true, std::string{"state"}})
             .value()));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
