#include "caf_gossip/wire/compact_envelope.hpp"

#include <algorithm>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/base/random.hpp"

namespace caf_gossip::test {

namespace {

wire::bytes content_with(const std::string& types, std::size_t value_bytes) {
  wire::bytes content{0, 0, static_cast<std::uint8_t>(types.size())};
  if (types.size() >= 0x80) {
    content.back() |= 0x80U;
    content.push_back(static_cast<std::uint8_t>(types.size() >> 7U));
  }
  for (const char character : types + std::string(value_bytes, 'x'))
    content.push_back(static_cast<std::uint8_t>(character));
  return content;
}

struct codec_pair {
  wire::detail::compact_encoder encoder;
  wire::detail::compact_decoder decoder;

  /// Returns the bytes on the wire.
  wire::bytes round_trip(wire::letter sent, const wire::bytes& content) {
    sent.content = content;
    sent.bytes = content.size();
    wire::bytes encoded;
    encoder.append(sent, encoded);
    BOOST_REQUIRE(encoded.size() <= wire::detail::compact_encoder::size_max(sent));
    std::span<const std::uint8_t> input{encoded};
    const auto received = decoder.take(input);
    BOOST_REQUIRE(received.has_value() && input.empty());
    const auto packed = wire::pack(sent);
    const wire::bytes all_fields{packed.begin(), packed.end()};
    BOOST_REQUIRE(std::ranges::equal(all_fields, wire::pack(*received)));
    return encoded;
  }

  [[nodiscard]] bool refuses(const wire::bytes& encoded, wire::decode_error reason) const {
    std::span<const std::uint8_t> input{encoded};
    auto copy = decoder;
    const auto result = copy.take(input);
    return !result && result.error() == reason;
  }
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(compact_envelope, codec_pair)

BOOST_AUTO_TEST_CASE(has_the_documented_bytes) {
  const wire::bytes node{0xaa, 0xbb};
  wire::letter envelope{wire::letter_kind::ended, 0x101};
  envelope.sender = 0x202;
  envelope.message_id = 0x303;
  envelope.category = 0x404;
  envelope.reason = 5;
  envelope.sender_node = node;
  const wire::bytes first{0x7a, 0x81, 1, 1, 0, 0, 0,    0, 0, 0,    0x82, 2,    2, 0, 0,   0,
                          0,    0,    0, 3, 3, 0, 0,    0, 0, 0,    0,    0x84, 4, 4, 0,   0,
                          0,    0,    0, 0, 5, 2, 0x80, 4, 5, 0xaa, 0xbb, 0,    0, 1, 'T', 'x'};
  BOOST_TEST(round_trip(envelope, content_with("T", 1)) == first);
  for (auto cut = first; !cut.empty();) {
    cut.pop_back();
    BOOST_TEST(refuses(cut, wire::decode_error::truncated));
  }
  wire::letter one_way{wire::letter_kind::message, 0x101};
  one_way.sender = 0x202;
  one_way.message_id = std::uint64_t{1} << 60U;
  BOOST_TEST(round_trip(one_way, content_with("T", 1))
             == (wire::bytes{0x20, 1, 2, 0x10, 0, 1, 'x'}));
}

BOOST_AUTO_TEST_CASE(replaces_the_oldest_types_when_the_table_is_full) {
  const auto size_with = [&](std::size_t type) {
    return round_trip({}, content_with("@<>+type" + std::to_string(type), 100)).size();
  };
  constexpr auto slots = wire::detail::envelope_tables::slots;
  for (std::size_t type = 0; type <= slots; ++type)
    BOOST_TEST(size_with(type) > 106U);
  for (std::size_t type = 1; type <= slots; ++type)
    BOOST_TEST(size_with(type) == 106U);
  BOOST_TEST(size_with(0) > 106U);
}

BOOST_AUTO_TEST_CASE(keeps_all_fields_with_more_values_than_slots) {
  random_source random{1};
  const auto number = [&] {
    return random.below(3) == 0 ? 0 : random.below(640) * 0x123456789abcdU;
  };
  for (int round = 0; round < 10'000; ++round) {
    wire::letter envelope{static_cast<wire::letter_kind>(random.below(wire::letter_kind_count)),
                          number()};
    envelope.sender = number();
    envelope.category = number();
    envelope.message_id = number() | random.below(256) << 56U;
    envelope.reason = static_cast<std::uint8_t>(number());
    const wire::bytes node(32 * random.below(2), 'n');
    envelope.sender_node = node;
    auto content = content_with(std::string(random.below(300), 't'), random.below(200));
    if (round % 10 == 0)
      content.resize(std::vector<std::size_t>{0, 3, 4, 4096, 4097, 65'536}[random.below(6)]);
    round_trip(envelope, content);
  }
}

BOOST_AUTO_TEST_CASE(refuses_invalid_fields) {
  round_trip({}, content_with("T", 0));
  wire::bytes too_long_with_prefix{0x20, 0, 0, 0, 0, 0xfd, 0x1f};
  too_long_with_prefix.resize(7 + 4093);
  for (const auto& encoded :
       std::vector<wire::bytes>{{0x80, 0, 0, 0, 0}, // the reserved flag
                                {0x05, 0, 0, 0, 0}, // an unknown kind
                                {0, 64, 0, 0, 0},   // a slot beyond the table
                                {0x20, 0, 0, 0, 64, 0},
                                {0x20, 0, 0, 0, 1, 0},             // an undefined prefix
                                {0x20, 0, 0, 0, 0x81, 2, 1, 0},    // a prefix beyond its content
                                {0, 0, 0, 0, 0x80, 0x80, 0x80, 0}, // a length of four bytes
                                too_long_with_prefix})
    BOOST_TEST(refuses(encoded, wire::decode_error::invalid));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
