#include "caf_gossip/net/links/tls_channel.hpp"

#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/net/tls/certificates.hpp"
#include "tests/support/net/certificates.hpp"

namespace caf_gossip::test {

namespace {

constexpr std::size_t bytes_per_key = 1000;

struct channel_pair {
  channel_pair() {
    const certificate_authority ca;
    net::certificates files{ca.issue("node")};
    BOOST_REQUIRE(files.read().has_value());
    auto client = files.secure_in_memory(authority{"127.0.0.1", 1});
    auto server = files.secure_in_memory(std::nullopt);
    std::array<std::uint8_t, 1> unused{};
    net::tls_session::failure_code would_block;
    for (int flight = 0; flight < 2; ++flight) {
      client->read(unused, would_block);
      server->add_input(client->take_output());
      server->read(unused, would_block);
      client->add_input(server->take_output());
    }
    client->bytes_per_key(bytes_per_key);
    sender.emplace(std::move(client));
    receiver.emplace(std::move(server));
  }

  std::optional<net::tls_channel> sender;
  std::optional<net::tls_channel> receiver;
  const std::vector<std::uint8_t> text = std::vector<std::uint8_t>(bytes_per_key / 2, 'x');
  std::vector<std::uint8_t> buffer = std::vector<std::uint8_t>(bytes_per_key);
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(tls_channel, channel_pair)

BOOST_AUTO_TEST_CASE(sends_a_key_update_at_the_limit) {
  constexpr std::size_t record_overhead = 22;
  constexpr std::size_t key_update_bytes = record_overhead + 5;
  for (int i = 0; i < 6; ++i) {
    const auto sent = sender->encrypt({text}).value();
    const bool has_new_key = i == 2 || i == 4;
    BOOST_TEST(sent.size() == text.size() + record_overhead + (has_new_key ? key_update_bytes : 0));
    receiver->add_input(sent);
    BOOST_TEST(receiver->decrypt(buffer).value() == text.size());
  }
}

BOOST_AUTO_TEST_CASE(rejects_a_changed_record) {
  auto sent = sender->encrypt({text}).value();
  sent.at(100) ^= 1U;
  receiver->add_input(sent);
  BOOST_TEST(!receiver->decrypt(buffer).has_value());
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
