// How the transport is opened and closed.
#include "actors/cluster/transport/transport_actor.hpp"

#include <boost/test/unit_test.hpp>

#include "seam/sending.hpp"
#include "tests/support/actors/deterministic_actors.hpp"
#include "tests/support/net/frames.hpp"

namespace caf_gossip::test {

namespace {

/// A transport actor on a memory network.
struct endpoint {
  deterministic_actors& world;
  virtual_node& node;
  std::shared_ptr<recording_transport> network =
      std::make_shared<recording_transport>(world.network, net::transport_config{});
  transport_handle sut = node.sys().spawn<class transport_actor, caf::hidden>(network);

  ~endpoint() {
    compat::send_exit(sut, caf::exit_reason::kill);
    world.settle();
  }

  answer<authority> bind(authority to = any_port) {
    return node.ask<authority>(sut, bind_transport{std::move(to)});
  }
  answer<void> stop() { return node.ask<void>(sut, stop_transport{}); }
};

struct host {
  deterministic_actors world;
  virtual_node& node = world.add("host", {}, false);
  endpoint here{world, node};
};

} // namespace

BOOST_AUTO_TEST_SUITE(transport_actor)

BOOST_FIXTURE_TEST_CASE(binds_and_reports_an_address_in_use, host) {
  const auto where = here.bind().value();
  BOOST_TEST(where.port != 0);
  endpoint other{world, node};
  const auto failed = other.bind(where);
  BOOST_TEST(failed.code() == errc::network_error);
  BOOST_TEST(failed.text().find(to_string(where)) != std::string::npos);
  BOOST_TEST(here.bind().code() == errc::already_started);
}

BOOST_FIXTURE_TEST_CASE(can_be_stopped_again_and_started_again, host) {
  const auto where = here.bind().value();
  BOOST_TEST(here.stop().code() == errc::none);
  BOOST_TEST(!here.network->running);
  BOOST_TEST(here.stop().code() == errc::none);
  BOOST_TEST(here.bind(where).code() == errc::none);
}

BOOST_FIXTURE_TEST_CASE(closes_when_it_is_ended, host) {
  (void)here.bind();
  compat::send_exit(here.sut, caf::exit_reason::user_shutdown);
  world.settle();
  BOOST_TEST(!here.network->running);
}

BOOST_FIXTURE_TEST_CASE(fails_a_queued_frame_when_it_stops, host) {
  const auto target = here.bind().value();
  const auto sender = spawn_transport_on(
      node.sys(), std::make_shared<net::memory_transport>(world.network, net::transport_config{}));
  const auto address = node.ask<authority>(sender, bind_transport{any_port}).value();
  world.network.stall(target);
  const auto sent = node.ask<void>(sender, transmit_frame{target, frame_from(address)});
  BOOST_TEST(!sent.arrived());
  (void)node.ask<void>(sender, stop_transport{});
  BOOST_TEST(sent.code() == errc::send_failed);
}

BOOST_FIXTURE_TEST_CASE(of_a_node_sends_and_counts_but_keeps_its_frames, host) {
  auto& member = world.add("member");
  BOOST_REQUIRE(member.start().code() == errc::none);
  const auto transport = member.facade().transport();
  const transmit_frame request{here.bind().value(), frame_from(member.where())};
  BOOST_TEST(member.ask<void>(transport, request).code() == errc::none);
  BOOST_TEST(here.network->poll().size() == 1U);
  const auto counters = member.ask<transport_counters>(transport, get_transport_counters{});
  BOOST_TEST(counters.value().network.frames_sent == 1U);
  BOOST_TEST(member.ask<void>(transport, subscribe_frames{transport}).code()
             == errc::invalid_state);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
