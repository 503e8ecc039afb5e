// What is remembered of host names, and frames to hosts whose names take long to look up.

#include "caf_gossip/net/asio/host_names.hpp"

#include <boost/test/unit_test.hpp>

#include <string>

#include "caf_gossip/net/asio_transport.hpp"
#include "tests/support/net/attacked_transport.hpp"
#include "tests/support/net/name_server.hpp"

using namespace caf_gossip;
using namespace std::chrono_literals;
using turn = net::name_memory::turn;
using namespace caf_gossip::test;

namespace {

using turn = net::name_memory::turn;

const net::addresses here{boost::asio::ip::make_address("127.0.0.1")};
const net::addresses there{boost::asio::ip::make_address("127.0.0.2")};

struct memory_fixture {
  net::name_memory sut{2};
  time_point now{1h};

  /// Looks a name up, successfully if it has addresses.
  void learn(const std::string& host, const net::addresses& found) {
    BOOST_REQUIRE((sut.needed(host, now) == turn::look_up));
    if (found.empty())
      sut.ended(host, fail(errc::network_error, "no answer"), now);
    else
      sut.ended(host, found, now);
  }

  [[nodiscard]] bool knows(const std::string& host, const net::addresses& expected) const {
    const auto* found = sut.find(host, now);
    return found != nullptr && *found == expected;
  }
};

struct fixture {
  fixture() {
    cfg.lookup_timeout = 1h;
    cfg.look_up = names.look_up();
  }

  name_server names;
  net::transport_config cfg = patient_config();
  net::asio_transport peer{patient_config()};
  std::uint16_t port = peer.start(any_port)->port;
  collector heard{peer};

  /// A transport that sends questions, each over a stream of its own.
  struct asker : asio_node {
    using asio_node::asio_node;

    bool ask(const authority& whom) {
      return transport.send(request_to(whom, frame_from(at, ping{}, ++number), channel::new_stream))
          .has_value();
    }

    /// Asks, and returns how this fails.
    error failure_of(const authority& whom) {
      const auto known = got.poll().failures.size();
      BOOST_REQUIRE(ask(whom));
      BOOST_REQUIRE(got.wait_for_failures(known + 1));
      return got.failures.back().reason;
    }

    std::uint64_t number = 0;
  };
};

} // namespace

BOOST_AUTO_TEST_SUITE(host_names)

// -- in virtual time ------------------------------------------------------------------------------

BOOST_FIXTURE_TEST_SUITE(memory, memory_fixture)

BOOST_AUTO_TEST_CASE(a_name_is_looked_up_once_for_all_who_need_it) {
  BOOST_TEST((sut.needed("a", now) == turn::look_up));
  BOOST_TEST((sut.needed("a", now) == turn::none));
  BOOST_TEST((sut.find("a", now) == nullptr));
  sut.ended("a", here, now);
  BOOST_TEST((sut.needed("a", now) == turn::none));
  BOOST_TEST(knows("a", here));
}

BOOST_AUTO_TEST_CASE(old_addresses_count_until_there_are_new_ones) {
  learn("a", here);
  now += net::name_memory::fresh;
  learn("a", {});
  BOOST_TEST(knows("a", here));
  now += net::name_memory::pause;
  learn("a", there);
  BOOST_TEST(knows("a", there));
}

BOOST_AUTO_TEST_CASE(very_old_addresses_count_no_more) {
  learn("a", here);
  now += net::name_memory::kept;
  BOOST_TEST((sut.find("a", now) == nullptr));
}

BOOST_AUTO_TEST_CASE(a_name_whose_addresses_do_not_answer_is_looked_up_soon) {
  learn("a", here);
  sut.doubt("a", now);
  BOOST_TEST((sut.needed("a", now) == turn::none));
  now += net::name_memory::pause;
  BOOST_TEST((sut.needed("a", now) == turn::look_up));
  BOOST_TEST(knows("a", here));
}

BOOST_AUTO_TEST_CASE(the_name_that_nobody_needs_makes_room) {
  learn("a", here);
  now += 1s;
  learn("b", here);
  now += 1s;
  (void)sut.needed("a", now);
  learn("c", here);
  BOOST_TEST(knows("a", here));
  BOOST_TEST((sut.find("b", now) == nullptr));
}

BOOST_AUTO_TEST_CASE(there_is_no_room_while_all_names_are_looked_up) {
  (void)sut.needed("a", now);
  (void)sut.needed("b", now);
  BOOST_TEST((sut.needed("c", now) == turn::no_room));
  sut.ended("a", fail(errc::network_error, "unknown"), now);
  BOOST_TEST((sut.needed("c", now) == turn::look_up));
}

BOOST_AUTO_TEST_SUITE_END()

// -- with transports ------------------------------------------------------------------------------

BOOST_FIXTURE_TEST_SUITE(slow_names, fixture)

// The time to connect begins when the address is known.
BOOST_AUTO_TEST_CASE(a_slow_name_leaves_all_the_time_to_connect) {
  cfg.probe_timeout = 100ms;
  asker self{cfg};
  BOOST_REQUIRE(self.ask({"slow", port}));
  // It fails after the time for a connection, so that time is over for the other one too.
  const full_listener silent;
  BOOST_TEST((self.failure_of(silent.bound()).code == errc::unreachable));
  names.answer("slow", {"127.0.0.1"});
  BOOST_TEST(heard.wait_for_frames(1));
}

BOOST_AUTO_TEST_CASE(an_answer_that_comes_too_late_for_one_is_there_for_the_next) {
  cfg.lookup_timeout = 50ms;
  asker self{cfg};
  const authority slow{"slow", port};
  const auto why = self.failure_of(slow);
  BOOST_TEST((why.code == errc::unreachable));
  BOOST_TEST(why.text.find("'slow' is still being resolved after 50 ms") != std::string::npos,
             why.text);
  names.answer("slow", {"127.0.0.1"});
  BOOST_REQUIRE(eventually([&] { return names.answered("slow") == 1; }));
  // The transport takes the answer before it says that nobody listens here.
  BOOST_TEST((self.failure_of({"127.0.0.2", port}).code == errc::connection_refused));
  BOOST_TEST(eventually([&] {
    self.ask(slow);
    return !heard.poll().frames.empty();
  }));
  BOOST_TEST(names.asked("slow") == 1);
  BOOST_TEST(self.transport.stats().lookups == 1U);
}

BOOST_AUTO_TEST_CASE(all_frames_to_a_name_share_one_look_up) {
  asker self{cfg};
  const authority slow{"slow", port};
  for (int i = 0; i < 3; ++i)
    BOOST_REQUIRE(self.ask(slow));
  BOOST_REQUIRE(self.transport.send(to(slow, frame_from(self.at, heartbeat{1, {}}))));
  names.answer("slow", {"127.0.0.1"});
  BOOST_TEST(heard.wait_for_frames(4));
  BOOST_TEST(names.asked("slow") == 1);
}

BOOST_AUTO_TEST_CASE(names_that_are_looked_up_are_bounded_and_counted) {
  cfg.host_names_max = 1;
  asker self{cfg};
  BOOST_REQUIRE(self.ask({"slow", 1}));
  const auto why = self.failure_of({"other", 1});
  BOOST_TEST((why.code == errc::limit_reached));
  BOOST_TEST(why.text.find("'other'") != std::string::npos, why.text);
  BOOST_TEST(self.transport.stats().lookups_refused == 1U);
  BOOST_TEST(names.asked("other") == 0);
}

// A name may have moved to another host.
BOOST_AUTO_TEST_CASE(an_address_that_does_not_answer_is_looked_up_again) {
  asker self{cfg};
  names.answer("moved", {"127.0.0.2"});
  const authority moved{"moved", port};
  BOOST_TEST((self.failure_of(moved).code == errc::connection_refused));
  names.answer("moved", {"127.0.0.1"});
  BOOST_TEST(eventually([&] {
    self.ask(moved);
    return !heard.poll().frames.empty();
  }));
}

BOOST_AUTO_TEST_SUITE_END()

BOOST_AUTO_TEST_SUITE_END()
