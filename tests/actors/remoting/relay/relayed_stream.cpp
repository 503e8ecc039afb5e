#include "actors/remoting/links/relayed_stream.hpp"

#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include <boost/test/unit_test.hpp>

namespace caf_gossip::test {

namespace {

/// Keeps the frames until the test passes them on.
struct queueing_hop final : net::letter_stream {
  std::deque<std::pair<relay_frame, wire::bytes>> frames;
  bool is_full = false;

  expected<bool> send(wire::letter msg, std::vector<char>& payload) override {
    if (is_full && !msg.is_notice)
      return fail(errc::limit_reached, "full");
    frames.emplace_back(relay_frame_of(msg), wire::bytes{payload.begin(), payload.end()});
    return false;
  }
  void flush() override {}
  void later(std::function<void()>) override {}
  void close(const std::string&) override {}
};

struct stream_end {
  std::shared_ptr<queueing_hop> hop = std::make_shared<queueing_hop>();
  caf_gossip::relayed_stream stream;
  std::vector<std::string> received;

  stream_end(const member_ref& self, const member_ref& peer, bool is_origin)
      : stream({1, is_origin, hop, {}, {}, relay_payload_bytes_min, 4096, 4096, nullptr, [] {}},
               net::make_end_to_end_session({"cluster", nullptr, nullptr}, self, peer, is_origin)) {
  }

  void send(const std::string& text) {
    std::vector<char> content{text.begin(), text.end()};
    BOOST_REQUIRE(stream.send(wire::letter{wire::letter_kind::message, 9}, content).has_value());
  }

  /// Returns the outcome of the last frame.
  auto receive_from(const stream_end& sender) {
    auto outcome = caf_gossip::relayed_stream::outcome::handled;
    for (const auto& [frame, payload] : std::exchange(sender.hop->frames, {}))
      outcome = stream.receive(frame, payload, [this](const wire::letter& msg) {
        received.emplace_back(msg.content.begin(), msg.content.end());
      });
    return outcome;
  }
};

struct stream_pair {
  using outcome = caf_gossip::relayed_stream::outcome;

  const member_ref first{"first", 1, {"10.0.0.1", 1}};
  const member_ref second{"second", 1, {"10.0.0.2", 1}};
  stream_end origin{first, second, true};
  stream_end target{second, first, false};

  stream_pair() {
    origin.stream.start_handshake();
    BOOST_REQUIRE(target.receive_from(origin) == outcome::needs_admission);
  }

  void activate() {
    target.stream.accept();
    origin.receive_from(target);
    const relay_frame commit{relay_frame_type::commit, 1};
    BOOST_REQUIRE(origin.stream.activate(&commit));
    BOOST_REQUIRE(target.receive_from(origin) == outcome::committed);
    BOOST_REQUIRE(target.stream.activate());
  }
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(relayed_stream, stream_pair)

BOOST_AUTO_TEST_CASE(reports_why_the_target_refuses) {
  target.stream.refuse(errc::already_stopped);
  origin.receive_from(target);
  BOOST_TEST((origin.stream.refusal() == errc::already_stopped));
}

BOOST_AUTO_TEST_CASE(keeps_its_sequence_when_a_heartbeat_follows_refused_data) {
  activate();
  origin.hop->is_full = true;
  origin.send("first");
  origin.send("second");
  origin.stream.send_heartbeat();
  origin.hop->is_full = false;
  origin.send("third");
  BOOST_TEST((target.receive_from(origin) == outcome::handled));
  BOOST_TEST((target.received == std::vector<std::string>{"first", "second", "third"}));
}

BOOST_AUTO_TEST_CASE(passes_the_close_handshake_to_a_full_hop) {
  activate();
  origin.hop->is_full = true;
  origin.send("refused");
  BOOST_TEST(send_frame(origin.stream, {relay_frame_type::close_accept}));
  origin.stream.close("idle");
  target.receive_from(origin);
  BOOST_TEST((target.received == std::vector<std::string>{"refused", ""}));
}

BOOST_AUTO_TEST_CASE(notices_dropped_data_at_the_next_heartbeat) {
  activate();
  origin.send("dropped");
  origin.hop->frames.clear();
  origin.stream.send_heartbeat();
  BOOST_TEST((target.receive_from(origin) == outcome::rejected));
}

BOOST_AUTO_TEST_CASE(rejects_a_changed_header) {
  activate();
  origin.stream.send_heartbeat();
  origin.hop->frames.at(0).first.type = relay_frame_type::drain;
  BOOST_TEST((target.receive_from(origin) == outcome::rejected));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
