#include "caf_gossip/net/asio/listener.hpp"

#include <boost/test/unit_test.hpp>

#include <optional>
#include <vector>

#include "tests/support/net/no_descriptors.hpp"
#include "tests/support/net/raw_socket.hpp"

namespace caf_gossip::test {

namespace {

/// Returns how often a listener wants room when the first guest has got the last descriptor.
int wishes_for_room(int guests) {
  using boost::asio::ip::tcp;
  boost::asio::io_context io;
  net::listener<tcp> sut{io};
  BOOST_REQUIRE(!sut.open({boost::asio::ip::address_v4::loopback(), 0}));
  std::vector<raw_socket> all;
  for (int i = 0; i < guests; ++i)
    all.push_back(raw_socket::connected_to({"127.0.0.1", sut.bound().port()}));
  std::optional<no_descriptors> lack;
  int result = 0;
  sut.start([&](tcp::socket) { lack.emplace(); }, [&] { ++result; });
  while (!lack)
    io.run_one();
  lack.reset(); // The next call of `accept` has failed by now.
  io.poll();
  return result;
}

} // namespace

BOOST_AUTO_TEST_SUITE(listener)

BOOST_AUTO_TEST_CASE(wants_room_only_for_somebody_who_waits) {
  BOOST_TEST(wishes_for_room(1) == 0);
  BOOST_TEST(wishes_for_room(2) == 1);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
