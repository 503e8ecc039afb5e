#include "actors/remoting/relay/relay_circuits.hpp"

#include <memory>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

namespace caf_gossip::test {

namespace {

/// Records the types of the frames that it takes.
struct recording_hop final : net::letter_stream {
  std::vector<relay_frame_type> frames;
  bool is_full = false;

  expected<bool> send(wire::letter msg, std::vector<char>&) override {
    if (is_full && !msg.is_notice)
      return fail(errc::limit_reached, "full");
    frames.push_back(relay_frame_of(msg).type);
    return false;
  }
  void flush() override {}
  void later(std::function<void()>) override {}
  void close(const std::string&) override {}
};

struct circuits_fixture {
  caf_gossip::relay_circuits sut;
  std::shared_ptr<recording_hop> origin = std::make_shared<recording_hop>();
  std::shared_ptr<recording_hop> target = std::make_shared<recording_hop>();
  std::vector<std::uint8_t> payload = std::vector<std::uint8_t>(relay_payload_bytes_min);

  circuits_fixture() { BOOST_REQUIRE(open(1)); }

  bool open(std::uint64_t number) {
    return sut.open({relay_frame_type::offer, number, payload.size()}, {}, origin, target);
  }
  void send_data() { BOOST_TEST(sut.forward({relay_frame_type::data, 1}, payload, origin.get())); }
  [[nodiscard]] bool is_closed_on_both_hops() const {
    return sut.stats().circuits == 0 && !origin->frames.empty()
           && origin->frames.back() == relay_frame_type::close
           && target->frames.back() == relay_frame_type::close;
  }
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(relay_circuits, circuits_fixture)

BOOST_AUTO_TEST_CASE(close_when_a_sender_exceeds_its_window) {
  for (std::size_t i = 0; i < relay_window_payloads; ++i)
    send_data();
  BOOST_TEST(sut.forward({relay_frame_type::credit, 1, payload.size()}, {}, target.get()));
  send_data();
  BOOST_TEST(sut.stats().unacknowledged_bytes == relay_window_payloads * payload.size());
  send_data();
  BOOST_TEST(is_closed_on_both_hops());
}

BOOST_AUTO_TEST_CASE(close_when_a_handshake_exceeds_its_limit) {
  for (std::size_t sent = 0; sent <= net::end_to_end_session::handshake_bytes_max;
       sent += payload.size()) {
    BOOST_REQUIRE(sut.stats().circuits == 1U);
    BOOST_TEST(sut.forward({relay_frame_type::handshake, 1}, payload, origin.get()));
  }
  BOOST_TEST(is_closed_on_both_hops());
}

BOOST_AUTO_TEST_CASE(close_when_a_control_frame_carries_data) {
  BOOST_TEST(sut.forward({relay_frame_type::heartbeat, 1}, payload, origin.get()));
  BOOST_TEST(is_closed_on_both_hops());
}

BOOST_AUTO_TEST_CASE(close_when_a_full_hop_refuses_data_but_still_forward_heartbeats) {
  target->is_full = true;
  BOOST_TEST(sut.forward({relay_frame_type::heartbeat, 1}, {}, origin.get()));
  BOOST_TEST((target->frames.back() == relay_frame_type::heartbeat));
  send_data();
  BOOST_TEST(is_closed_on_both_hops());
}

BOOST_AUTO_TEST_CASE(ignore_frames_from_other_connections) {
  const recording_hop other;
  BOOST_TEST(!sut.forward({relay_frame_type::close, 1}, {}, &other));
  sut.close_all(&other);
  BOOST_TEST(sut.stats().circuits == 1U);
}

BOOST_AUTO_TEST_CASE(are_limited_in_number) {
  BOOST_TEST(!open(1));
  for (std::uint64_t number = 2; number <= caf_gossip::relay_circuits::circuits_max; ++number)
    BOOST_REQUIRE(open(number));
  BOOST_TEST(!open(5000));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
