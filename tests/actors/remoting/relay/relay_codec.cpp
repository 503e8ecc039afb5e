#include "actors/remoting/relay/relay_codec.hpp"

#include <array>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

namespace caf_gossip::test {

namespace {

struct codec_fixture {
  relay_decoder decoder{1000};
  /// Each message as "target sender_node_bytes bytes content".
  std::vector<std::string> delivered;

  bool read(const std::vector<char>& payload) {
    return decoder.read({reinterpret_cast<const std::uint8_t*>(payload.data()), payload.size()},
                        [this](const wire::letter& msg) {
                          delivered.push_back(
                              std::to_string(msg.target) + " "
                              + std::to_string(msg.sender_node.size()) + " "
                              + std::to_string(msg.bytes) + " "
                              + std::string(msg.content.begin(), msg.content.end()));
                        });
  }

  void transfer(const std::vector<std::string>& texts, std::size_t payload_bytes) {
    const std::array<std::uint8_t, 32> node{};
    std::vector<char> payload;
    for (std::size_t i = 0; i < texts.size(); ++i) {
      wire::letter envelope{wire::letter_kind::message, i};
      envelope.sender_node = node;
      std::vector<char> content(texts[i].begin(), texts[i].end());
      for (relay_message msg{envelope, content}; !msg.is_written();) {
        msg.write_to(payload, payload_bytes);
        BOOST_REQUIRE(payload.size() <= payload_bytes);
        if (payload.size() == payload_bytes)
          BOOST_REQUIRE(read(std::exchange(payload, {})));
      }
    }
    BOOST_REQUIRE(read(payload));
  }
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(relay_codec, codec_fixture)

BOOST_AUTO_TEST_CASE(restores_messages_wherever_frames_split_them) {
  const std::vector<std::string> expected{"0 32 5 first", "1 32 0 ", "2 32 1 x", "3 32 0 "};
  for (std::size_t size = 1; size < 500; ++size) {
    delivered.clear();
    transfer({"first", "", "x", ""}, size);
    BOOST_REQUIRE(delivered == expected);
    BOOST_REQUIRE(decoder.is_between_messages());
  }
}

BOOST_AUTO_TEST_CASE(skips_a_content_that_is_too_long_and_continues) {
  const std::string longest(1000, 'a');
  transfer({longest + "a", longest}, 300);
  BOOST_TEST((delivered == std::vector<std::string>{"0 32 1001 ", "1 32 1000 " + longest}));
}

BOOST_AUTO_TEST_CASE(refuses_a_header_that_is_too_long) {
  BOOST_TEST(!read({0, 0, 1, 0}));
}

BOOST_AUTO_TEST_CASE(refuses_a_header_that_is_no_envelope) {
  BOOST_TEST(!read({4, 0, 0, 0, 99, 99, 99, 99}));
  BOOST_TEST(delivered.empty());
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
