// Control messages travel in bundles.
#include <cstdint>
#include <string>
#include <utility>

#include <boost/test/unit_test.hpp>

#include "actors/entities/hosts/control_channel.hpp"
#include "actors/entities/messages/type_ids.hpp"
#include "actors/remoting/directory/actor_directory.hpp"
#include "actors/remoting/directory/published_actor.hpp"
#include "tests/actors/entities/entity_fixture.hpp"

namespace caf_gossip::test {

namespace {

struct gate_of_a_peer : entity_fixture {
  gate_of_a_peer() {
    world.advance(1s);
    for (const auto gates = nodes[0]->services().directory()->index().find(gate_name);
         const auto& listed : *gates)
      if (listed->member.id == nodes[1]->id())
        gate = listed;
  }

  void send(const std::string& type, shard_message message) {
    (void)channel.send(gate, type, {{"unknown", 1, {}}, gate->member, std::move(message)}, nullptr);
  }
  /// Since the last call.
  std::uint64_t received() {
    world.settle();
    const std::uint64_t total = nodes[1]
                                    ->services()
                                    .directory()
                                    ->wire()
                                    ->peer_of(nodes[0]->sys().node())
                                    ->counters()
                                    .messages_received;
    return total - std::exchange(received_before, total);
  }

  listed_actor_ptr gate;
  detail::control_channel channel;
  std::uint64_t received_before = 0;
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(control_formats, gate_of_a_peer)

BOOST_AUTO_TEST_CASE(the_claims_of_all_types_share_one_message) {
  received();
  for (const auto* type : {"cart", "stock", "order"})
    send(type, shard_claim{});
  BOOST_TEST(received() == 0U);
  channel.flush(nullptr);
  BOOST_TEST(received() == 1U);
  BOOST_TEST(facade(1).actor_metrics().messages_refused == 0U);
}

BOOST_AUTO_TEST_CASE(unreadable_bundles_are_counted_and_harm_no_entity) {
  compat::tell(gate->handle(), caf::make_message(std::uint8_t{1}, std::string{"\x7f"}));
  compat::tell(gate->handle(), caf::make_message(std::uint8_t{2}, std::string{"\1a\1"}));
  world.settle();
  BOOST_TEST(facade(1).actor_metrics().messages_refused == 2U);
  run_on_all();
  BOOST_TEST(add(1, "anna") == 1);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
