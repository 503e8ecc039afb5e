// How the transport is opened and closed.
#include "actors/transport/transport_actor.hpp"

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

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
