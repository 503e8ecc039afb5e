// Which lines of /proc/net/tcp and its siblings a query selects.
#include "caf_gossip/net/asio/socket_table.hpp"

#include <bit>
#include <cstdint>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

namespace caf_gossip::test {

namespace {

using user_list = std::vector<std::uint32_t>;

const std::string loopback = std::endian::native == std::endian::little ? "0100007F" : "7F000001";
const std::string any_v4(8, '0');
const std::string any_v6(32, '0');

std::string line(const std::string& local, const std::string& peer, int user, int inode = 1) {
  return "   0: " + local + " " + peer + " 01 00000000:00000000 00:00000000 00000000  "
         + std::to_string(user) + "        0 " + std::to_string(inode) + " 1 00000000 0\n";
}

/// For port 16.
user_list users(const std::string& table, const char* address, std::uint16_t peer_port = 0) {
  const auto parsed = boost::asio::ip::make_address(address);
  return net::find_socket_users(table, {true, parsed, 16, parsed, peer_port});
}

} // namespace

BOOST_AUTO_TEST_SUITE(socket_table)

BOOST_AUTO_TEST_CASE(a_listener_matches_by_its_address_or_a_wildcard_of_its_family) {
  const auto table =
      line(loopback + ":0010", any_v4 + ":0000", 1) + line(any_v4 + ":0010", any_v4 + ":0000", 2)
      + line(any_v6 + ":0010", any_v6 + ":0000", 3) + line(any_v4 + ":0011", any_v4 + ":0000", 4);
  BOOST_CHECK((users(table, "127.0.0.1") == user_list{1, 2, 3}));
  BOOST_CHECK((users(table, "127.0.0.2") == user_list{2, 3}));
  BOOST_CHECK((users(table, "::1") == user_list{3}));
  BOOST_CHECK(users(table, "127.0.0.1", 32).empty());
}

BOOST_AUTO_TEST_CASE(a_connection_matches_by_both_ends_while_it_is_open) {
  const auto table = line(loopback + ":0010", loopback + ":0020", 1)
                     + line(loopback + ":0010", loopback + ":0021", 0, 0);
  BOOST_CHECK((users(table, "127.0.0.1", 32) == user_list{1}));
  BOOST_CHECK(users(table, "127.0.0.1", 33).empty());
  BOOST_CHECK(users(table, "127.0.0.1").empty());
}

BOOST_AUTO_TEST_CASE(a_truncated_or_malformed_line_selects_nothing) {
  const auto whole = line(loopback + ":0010", any_v4 + ":0000", 1000, 7);
  for (std::size_t size = 0; size <= whole.find(" 7 "); ++size)
    BOOST_CHECK(users(whole.substr(0, size), "127.0.0.1").empty());
  for (const auto& local : {loopback + ":10010", loopback + "0:0010", loopback, std::string{":"}})
    BOOST_CHECK(users(line(local, any_v4 + ":0000", 0), "127.0.0.1").empty());
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
