// How a connection is opened to a host with several addresses, and what follows from their
// failures.

#include "caf_gossip/net/asio/connector.hpp"

#include <boost/test/unit_test.hpp>

#include <algorithm>
#include <chrono>
#include <deque>
#include <filesystem>
#include <functional>
#include <sstream>
#include <string>
#include <system_error>
#include <thread>
#include <utility>

#include "caf_gossip/net/asio/sockets.hpp"
#include "tests/support/net/no_descriptors.hpp"
#include "tests/support/net/raw_socket.hpp"
#include "tests/support/timing.hpp"

using namespace caf_gossip;
using namespace caf_gossip::test;
using namespace std::chrono_literals;

namespace {

/// Connects to a host with these addresses.
class caller {
public:
  explicit caller(const std::string& all, std::chrono::milliseconds limit = 200ms) : limit_(limit) {
    std::istringstream in{all};
    for (std::string next; in >> next;)
      addresses_.push_back(boost::asio::ip::make_address(next));
  }

  /// Called after everything that the caller does.
  std::function<void()> on_turn;

  /// Does something when so much time has passed, if there is no outcome yet.
  void after(std::chrono::milliseconds span, std::function<void()> what) {
    auto& timer = timers_.emplace_back(io_);
    timer.expires_after(span);
    timer.async_wait([what = std::move(what)](const auto& cancelled) {
      if (!cancelled)
        what();
    });
  }

  /// Returns the name of the code with which this fails, or "connected".
  std::string outcome(std::uint16_t port) {
    std::string result;
    net::connector::start(io_, addresses_, port, limit_, [&](const auto& connected) {
      result = connected ? "connected" : to_string(connected.error().code);
      timers_.clear();
    });
    io_.restart();
    while (io_.run_one() > 0)
      if (on_turn)
        on_turn();
    return result;
  }

private:
  boost::asio::io_context io_{1};
  std::deque<boost::asio::steady_timer> timers_;
  net::addresses addresses_;
  const std::chrono::milliseconds limit_;
};

std::size_t open_sockets() {
  const std::filesystem::directory_iterator all{"/proc/self/fd"};
  return static_cast<std::size_t>(std::count_if(begin(all), end(all), [](const auto& item) {
    std::error_code failure;
    return read_symlink(item.path(), failure).string().starts_with("socket:");
  }));
}

/// Returns how many calls were waiting at the same time, at most, until the attempt failed.
std::size_t calls_of(const std::string& addresses) {
  const full_listener full;
  caller host{addresses};
  const auto before = open_sockets();
  std::size_t most = before;
  host.on_turn = [&] { most = std::max(most, open_sockets()); };
  BOOST_TEST(host.outcome(full.bound().port) == "unreachable");
  return most - before;
}

} // namespace

BOOST_AUTO_TEST_SUITE(connector)

BOOST_AUTO_TEST_CASE(tries_all_addresses_of_a_name) {
  auto peer = raw_socket::listening();
  for (const auto& all : {"127.0.0.2 127.0.0.1", "127.0.0.1 127.0.0.2"}) {
    caller host{all};
    BOOST_TEST(host.outcome(peer.bound().port) == "connected", all);
  }
  caller host{"127.0.0.2 127.0.0.1 127.0.0.3"};
  BOOST_TEST(host.outcome(raw_socket::reserved_address().port) == "connection_refused");
}

// The peer may listen at the address that is silent. Each address gets its share of the time.
BOOST_AUTO_TEST_CASE(a_silent_address_counts_for_more_than_a_refusal) {
  const full_listener full;
  for (const auto& all : {"127.0.0.2 127.0.0.1", "127.0.0.1 127.0.0.2", "127.0.0.1 127.0.0.1"}) {
    caller host{all};
    BOOST_TEST(host.outcome(full.bound().port) == "unreachable", all);
  }
}

// Two lost packets make nobody look dead: there is room after half of the time only.
BOOST_AUTO_TEST_CASE(a_silent_address_is_called_three_times) {
  full_listener full;
  caller host{"127.0.0.1"};
  host.after(110ms, [&] { full.make_room(); });
  BOOST_TEST(host.outcome(full.bound().port) == "connected");
}

// What this side was too late for says nothing about the other (Lifeguard 3).
BOOST_AUTO_TEST_CASE(the_calls_are_made_also_when_this_thread_comes_back_late) {
  full_listener full;
  caller host{"127.0.0.1"};
  bool is_late = false;
  host.on_turn = [&] {
    if (std::exchange(is_late, true))
      return;
    std::this_thread::sleep_for(400ms); // twice the limit
    full.make_room();
  };
  BOOST_TEST(host.outcome(full.bound().port) == "connected");
}

BOOST_AUTO_TEST_CASE(a_refusal_is_no_reason_to_wait_before_the_next_address) {
  auto peer = raw_socket::listening();
  const auto port = peer.bound().port;
  caller host{"127.0.0.2 127.0.0.1", 1h};
  host.after(patience, [&] { peer.close(); });
  BOOST_TEST(host.outcome(port) == "connected");
}

// The answer may come later than the next call is due.
BOOST_AUTO_TEST_CASE(a_call_stays_open_while_later_ones_are_made) {
  BOOST_TEST(calls_of("127.0.0.1") == net::connector::rounds);
}

BOOST_AUTO_TEST_CASE(calls_that_wait_are_bounded) {
  std::string many;
  for (std::size_t i = 0; i < 2 * net::connector::calls_max; ++i)
    many += "127.0.0.1 ";
  BOOST_TEST(calls_of(many) == net::connector::calls_max);
}

BOOST_AUTO_TEST_CASE(what_only_concerns_this_side_says_nothing_about_the_peer) {
  const auto peer = raw_socket::listening();
  caller host{"127.0.0.1"};
  BOOST_TEST(host.outcome(peer.bound().port) == "connected");
  const no_descriptors lack;
  BOOST_TEST(host.outcome(peer.bound().port) == "limit_reached");
}

BOOST_AUTO_TEST_CASE(only_what_is_surely_of_this_host_is_its_own) {
  namespace error = boost::asio::error;
  for (const auto& lack :
       {error::no_buffer_space, error::no_memory, error::no_descriptors, error::address_in_use}) {
    BOOST_TEST(net::own_cause(lack) == errc::limit_reached);
    BOOST_TEST(net::code_of(lack) == errc::limit_reached);
  }
  for (const auto& ban : {error::no_permission, error::access_denied, error::network_down})
    BOOST_TEST(net::code_of(ban) == errc::network_error);
  for (const auto& other : {error::network_unreachable, error::host_unreachable,
                            error::connection_refused, error::connection_reset, error::timed_out}) {
    BOOST_TEST(net::own_cause(other) == errc::none);
    BOOST_TEST(net::code_of(other) == errc::send_failed);
  }
}

BOOST_AUTO_TEST_SUITE_END()
