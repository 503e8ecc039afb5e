/// The driver by hand, over transports that record and refuse.
#include "caf_gossip/net/driver.hpp"

#include <functional>
#include <string>
#include <type_traits>
#include <utility>
#include <variant>
#include <vector>

#include <boost/test/unit_test.hpp>

using namespace caf_gossip;
using namespace std::chrono_literals;
using boost::unit_test::description;

namespace {

/// Keeps what it is given, and reports each call.
class recording_transport : public net::transport {
public:
  std::function<void(const char*)> on_call;

  std::vector<net::outbound> sent;
  std::vector<net::inbound> arriving;
  /// Sends to this authority are refused.
  authority broken;

  expected<authority> start(const authority& where) override { return where; }
  expected<void> send(net::outbound what) override {
    on_call("send");
    if (what.target == broken)
      return fail(errc::send_failed, "broken");
    sent.push_back(std::move(what));
    return {};
  }
  std::vector<net::inbound> poll(net::inbox) override {
    on_call("poll");
    return std::exchange(arriving, {});
  }
  void stop() override {}
  [[nodiscard]] net::transport_stats stats() const override { return {}; }
  void on_arrival(net::inbox, std::function<void()>) override {}
};

struct fixture {
  std::vector<std::string> log;
  recording_transport network;
  config cfg;
  time_point now{1h};
  member_ref self{"self", 10, {"h", 1}};
  member_ref other{"other", 10, {"h", 2}};
  node_core node{cfg, 7};
  membership_coordinator& core = node.membership();
  net::driver sut{node, network};
  std::vector<membership_event> events;

  fixture() {
    network.on_call = [this](const char* what) { note(what); };
    sut.on_outcome = [this](const node_outcome& what) {
      const auto& told = what.membership.events;
      if (!told.empty())
        note("publish");
      events.insert(events.end(), told.begin(), told.end());
    };
    (void)sut.step(now, [&](auto& each) { BOOST_REQUIRE(each.start_member(self, {}, now)); });
    log.clear();
    events.clear();
  }

  /// Writes a step into the log, and before it the tick when the core has run its timers since the
  /// last step: a timer that was due is not due any more.
  void note(const char* what) {
    const bool is_due = core.next_deadline() <= now;
    if (was_due_ && !is_due)
      log.emplace_back("tick");
    was_due_ = is_due;
    if (log.empty() || log.back() != what) // several messages are one step
      log.emplace_back(what);
  }

  [[nodiscard]] wire::frame frame_from(const member_ref& who, membership_payload payload) const {
    return {{cfg.cluster_name, who, 0, 0, 0, 0}, std::move(payload)};
  }

  [[nodiscard]] static record joining(const member_ref& who) {
    return {who.id, who.address, who.incarnation, 1, member_status::joining, {}};
  }

  template <class Event>
  [[nodiscard]] std::size_t told() const {
    return static_cast<std::size_t>(
        std::count_if(events.begin(), events.end(),
                      [](const auto& event) { return std::holds_alternative<Event>(event); }));
  }

private:
  bool was_due_ = false;
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(driver, fixture)

BOOST_AUTO_TEST_CASE(drains_processes_ticks_sends_and_publishes_in_this_order,
                     *description("S1.2.3 S4.3 S4.18")) {
  now = core.next_deadline();
  BOOST_REQUIRE((now != never));
  (void)core.join(joining(other), now);
  network.arriving.push_back(frame_from(other, heartbeat{1, {}}));
  bool heard_before_input = false;
  BOOST_TEST(sut.step(now,
                      [&](auto& each) {
                        note("input");
                        heard_before_input =
                            each.table().find(other.id)->status() == member_status::up;
                      })
                 .has_value());
  BOOST_TEST(heard_before_input);
  BOOST_TEST(log == (std::vector<std::string>{"poll", "input", "tick", "send", "publish"}));
}

// The acknowledgements show which deltas the core got, how often, and from whom.
BOOST_AUTO_TEST_CASE(hands_each_payload_to_the_core_once_and_with_its_sender,
                     *description("S2.3.1 S2.3.3")) {
  const member_ref third{"third", 10, {"h", 3}};
  for (const auto& who : {other, third})
    (void)core.join(joining(who), now);
  (void)sut.step(now);
  network.sent.clear();
  std::vector<std::pair<authority, std::uint64_t>> sent;
  for (std::uint64_t i = 1; i <= 6; ++i) {
    const auto& from = i % 3 == 0 ? third : other;
    auto newcomer = joining({"new-" + std::to_string(i), 10, {"n", std::uint16_t(i)}});
    newcomer.status = member_status::up;
    network.arriving.push_back(frame_from(from, delta{i, {newcomer}}));
    sent.emplace_back(from.address, i);
  }
  BOOST_TEST(sut.step(now).has_value());
  std::vector<std::pair<authority, std::uint64_t>> acknowledged;
  for (const auto& out : network.sent)
    if (const auto* found = std::get_if<ack>(&std::get<membership_payload>(out.message.body));
        found != nullptr && found->to != 0) // the others open streams
      acknowledged.emplace_back(out.target, found->to);
  BOOST_TEST(acknowledged == sent);
  static_assert(std::is_same_v<decltype(core.table()), const member_table&>);
  for (std::uint64_t i = 1; i <= 6; ++i) {
    const auto* entry = core.table().find("new-" + std::to_string(i));
    BOOST_REQUIRE(entry != nullptr);
    BOOST_TEST(entry->how->learned_from == (i % 3 == 0 ? third : other).id);
  }
}

BOOST_AUTO_TEST_CASE(lets_processed_gossip_change_the_core, *description("S1.3.1 S1.3.3")) {
  const member_ref third{"third", 10, {"h", 3}};
  auto up = joining(third);
  up.status = member_status::up;
  (void)core.join(joining(other), now);
  network.arriving.push_back(frame_from(other, delta{5, {up}}));
  BOOST_TEST(sut.step(now).has_value());
  BOOST_TEST(core.table().find(third.id)->status() == member_status::up);
  for (const auto& out : network.sent)
    BOOST_TEST(out.target != self.address);
  (void)sut.step(now + cfg.topology_emit_interval);
  BOOST_TEST(told<topology_updated>() == 1U, "S1.3.2: all changes of a window are one update");
}

BOOST_AUTO_TEST_CASE(reports_a_failed_send_after_everything_else_was_done, *description("S1.3.4")) {
  const member_ref third{"third", 10, {"h", 3}};
  for (const auto& who : {other, third}) {
    (void)core.join(joining(who), now);
    network.arriving.push_back(frame_from(who, heartbeat{1, {}}));
  }
  (void)sut.step(now);
  network.sent.clear();
  events.clear();
  network.broken = other.address;
  for (const auto& who : {other, third})
    network.arriving.push_back(frame_from(who, delta{5, {}}));
  (void)core.quarantine_authority({"h", 4}, "test", 1s, now);
  const auto result = sut.step(now);
  BOOST_REQUIRE(!result);
  BOOST_TEST(result.error() == (error{errc::send_failed, "broken"}));
  BOOST_TEST_REQUIRE(network.sent.size() == 1U, "the message behind the failed one went out");
  BOOST_TEST(network.sent[0].target == third.address);
  BOOST_TEST(told<member_quarantined>() == 1U, "and the events were published");
  BOOST_TEST(told<gossip_send_failed>() == 1U);
  network.broken = {};
  core.disseminate(now + 500ms);
  BOOST_TEST(sut.step(now + 500ms).has_value(), "the next round goes on");
  BOOST_TEST(network.sent.size() > 2U);
}

BOOST_AUTO_TEST_CASE(tells_the_core_what_became_of_its_messages, *description("S1.1.2")) {
  network.arriving.emplace_back(
      net::delivery_failed{{"h", 9}, 0, {errc::send_failed, "connection refused"}});
  BOOST_TEST(sut.step(now).has_value());
  BOOST_TEST(told<gossip_send_failed>() == 1U);
  BOOST_TEST(core.metrics()->send_failures == 1U);
}

BOOST_AUTO_TEST_CASE(tells_the_core_that_frames_were_dropped) {
  network.arriving.emplace_back(net::frames_dropped{7});
  BOOST_TEST(sut.step(now).has_value());
  BOOST_TEST(core.metrics()->local_health == 1U);
}

BOOST_AUTO_TEST_CASE(counts_messages_of_a_plane_that_is_not_there) {
  wire::frame frame;
  frame.head = {cfg.cluster_name, other, 0, 0, 0, 0};
  frame.body = state_payload{gossip_request{other.id, {}}};
  network.arriving.emplace_back(frame);
  BOOST_TEST(sut.step(now).has_value());
  BOOST_TEST(core.metrics()->messages_refused[static_cast<std::size_t>(errc::disabled)] == 1U);
}

BOOST_AUTO_TEST_SUITE_END()
