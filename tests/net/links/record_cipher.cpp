#include "caf_gossip/net/links/record_cipher.hpp"

#include <array>
#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include <boost/test/unit_test.hpp>

namespace caf_gossip::test {

namespace {

constexpr net::link_key first_key{1, 2, 3};
constexpr std::size_t content_bytes = 36;
/// Three records.
constexpr std::uint64_t small_limit =
    3 * (content_bytes + net::record_cipher::record_overhead_bytes);
constexpr std::array<std::uint8_t, 2> header{4, 5};

using record = std::array<std::uint8_t, content_bytes + net::record_cipher::tag_bytes>;

bool seal(net::record_cipher& cipher, record& data) {
  return cipher.seal(header, std::span{data}.first(content_bytes), data);
}

bool open(net::record_cipher& cipher, record data) {
  const std::span all{data};
  return cipher.open(header, all.first(content_bytes), data.data(), all.subspan(content_bytes));
}

/// Returns how many of ten records arrive.
int transfer(std::uint64_t sender_limit, std::uint64_t receiver_limit) {
  net::record_cipher sender{first_key, true, sender_limit};
  net::record_cipher receiver{first_key, false, receiver_limit};
  int arrived = 0;
  for (int i = 0; i < 10; ++i)
    if (record data{}; seal(sender, data) && open(receiver, data))
      ++arrived;
  return arrived;
}

} // namespace

BOOST_AUTO_TEST_SUITE(record_cipher)

BOOST_AUTO_TEST_CASE(rotates_at_the_same_record_on_both_ends) {
  BOOST_TEST(transfer(small_limit, small_limit) == 10);
  BOOST_TEST(transfer(small_limit, net::default_bytes_per_key) == 3);
  BOOST_TEST(transfer(small_limit + 1, net::default_bytes_per_key) == 4);
}

BOOST_AUTO_TEST_CASE(derives_the_next_key_as_the_wire_format_says) {
  // hashlib.blake2b(b"caf_gossip rekey", key=first_key, digest_size=32) in Python
  constexpr net::link_key second_key{0xb5, 0x19, 0xf5, 0xb3, 0x28, 0x70, 0x2f, 0xa3,
                                     0x2a, 0x7f, 0xa6, 0x60, 0x58, 0xb5, 0x94, 0xb5,
                                     0x40, 0x6a, 0x51, 0x33, 0x39, 0x3f, 0xfd, 0xe5,
                                     0xff, 0x41, 0xb6, 0xbb, 0x9b, 0x13, 0x01, 0x12};
  net::record_cipher rotating{first_key, true, small_limit};
  net::record_cipher reference{second_key, true, net::default_bytes_per_key};
  std::vector<bool> is_equal;
  for (int i = 0; i < 7; ++i) {
    record actual{};
    record wanted{};
    BOOST_REQUIRE(seal(rotating, actual) && seal(reference, wanted));
    is_equal.push_back(actual == wanted);
  }
  BOOST_TEST((is_equal == std::vector{false, false, false, true, true, true, false}));
}

BOOST_AUTO_TEST_CASE(reports_a_failure_of_openssl) {
  net::record_cipher decryptor{first_key, false, net::default_bytes_per_key}; // has no tag to give
  record data{};
  BOOST_TEST(!seal(decryptor, data));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
