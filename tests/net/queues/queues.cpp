// What waits between the cores and the sockets: its bounds, its order, and who gets it.

#include "caf_gossip/net/queues/outbox.hpp"

#include <boost/test/unit_test.hpp>

#include <algorithm>
#include <memory>
#include <string>
#include <vector>

#include "caf_gossip/net/asio_transport.hpp"
#include "caf_gossip/net/memory_transport.hpp"
#include "caf_gossip/net/queues/inbound_queue.hpp"
#include "tests/support/net/eventually.hpp"
#include "tests/support/net/frames.hpp"
#include "tests/support/net/raw_socket.hpp"
#include "tests/support/net/worlds.hpp"

using namespace caf_gossip;
using namespace caf_gossip::test;
using namespace std::chrono_literals;

namespace {

const authority alice{"alice", 1};
const authority bob{"bob", 2};

net::queued_frame queued(const authority& target, bool expects_reply = false) {
  return {target, {1, 2, 3}, expects_reply ? 1U : 0U, channel::stream, expects_reply};
}

net::queued_frame queued(net::plane from, std::uint64_t number, bool expects_reply = false) {
  return {alice, {1, 2, 3}, number, channel::stream, expects_reply, from};
}

net::queued_frame of_bytes(net::plane from, std::size_t bytes, const authority& target = alice) {
  return {target, wire::bytes(bytes), 0, channel::stream, false, from};
}

/// An outbox whose frames are taken by hand. Its counters are a base, as they must be there first.
class open_outbox : private net::counters, public net::outbox {
public:
  explicit open_outbox(const net::transport_config& cfg)
      : net::outbox(cfg, static_cast<net::counters&>(*this)) {
    open([] {});
  }
};

/// A reason of limit_reached, and its text.
void check_refused(const expected<void>& sent, const std::string& text) {
  BOOST_REQUIRE(!sent);
  BOOST_TEST(sent.error().code == errc::limit_reached);
  BOOST_TEST(sent.error().text == text);
}

wire::frame heartbeat_of(std::uint64_t number) {
  return frame_from(alice, heartbeat{number, {}});
}

wire::frame state_of(std::size_t bytes = 10) {
  return large_frame_from(alice, bytes);
}

/// The numbers of heartbeats, and 0 for state.
std::vector<std::uint64_t> numbers_in(const std::vector<net::inbound>& items) {
  std::vector<std::uint64_t> result;
  for (const auto& item : items)
    result.push_back(number_in(std::get<wire::frame>(item)));
  return result;
}

/// Fills the places that the state may have of those of one peer.
template <class Transport>
std::size_t fill_with_state(Transport& sut, const authority& target, std::size_t bytes) {
  for (std::size_t accepted = 0;; ++accepted)
    if (const auto sent = sut.send(to(target, state_of(bytes))); !sent) {
      BOOST_TEST(sent.error().code == errc::limit_reached);
      return accepted;
    }
}

wire::frame state_frame_from(const authority& sender, std::uint64_t correlation = 0) {
  auto result = frame_from(sender, heartbeat{1, {}}, correlation);
  result.body = state_payload{gossip_request{member_at(sender).id, {}}};
  return result;
}

/// Reads one inbox until it has brought so many items.
template <class World>
std::vector<net::inbound> items_of(World& world, net::transport& from, net::inbox whose,
                                   std::size_t count) {
  std::vector<net::inbound> result;
  BOOST_TEST(world.until([&] {
    for (auto& item : from.poll(whose))
      result.push_back(std::move(item));
    return result.size() >= count;
  }));
  return result;
}

template <class World>
struct two_nodes {
  World world;
  std::unique_ptr<net::transport> here;
  std::unique_ptr<net::transport> there = world.make();
  authority at_here;
  authority at_there;

  /// Without `has_readers`, only the membership reads.
  explicit two_nodes(bool has_readers = true,
                     std::chrono::milliseconds request_timeout = patience) {
    auto cfg = patient_config();
    cfg.request_timeout = request_timeout;
    here = world.make(cfg);
    if (has_readers)
      for (const auto whose : {net::inbox::state, net::inbox::requests})
        here->on_arrival(whose, [] {});
    at_here = here->start(any_port).value();
    at_there = there->start(any_port).value();
  }

  /// Sends a request that is answered at an inbox.
  void ask(const authority& target, std::uint64_t correlation, net::inbox reply_to) {
    auto what = request_to(target, frame_from(at_here, heartbeat{1, {}}, correlation));
    what.reply_to = reply_to;
    BOOST_REQUIRE(here->send(std::move(what)).has_value());
  }
};

} // namespace

BOOST_AUTO_TEST_SUITE(queues)

BOOST_AUTO_TEST_CASE(an_outbox_wakes_once_per_burst) {
  net::counters numbers;
  net::outbox box{net::transport_config{}, numbers};
  BOOST_TEST(!box.push(queued(alice)).has_value());
  int wakes = 0;
  box.open([&] { ++wakes; });
  for (int i = 0; i < 5; ++i)
    BOOST_TEST(box.push(queued(alice)).has_value());
  BOOST_TEST(wakes == 1);
  BOOST_TEST(box.take().frames.size() == 5U);
  BOOST_TEST(box.push(queued(alice)).has_value());
  BOOST_TEST(wakes == 2);
}

BOOST_AUTO_TEST_CASE(an_outbox_frees_places_only_when_frames_are_through) {
  net::transport_config cfg;
  cfg.outbound_frames_per_peer_max = 2;
  cfg.peers_max = 1;
  cfg.requests_max = 1;
  net::counters numbers;
  net::outbox box{cfg, numbers};
  box.open([] {});
  BOOST_TEST(box.push(queued(alice, true)).has_value());
  BOOST_TEST(!box.push(queued(alice, true)).has_value());
  BOOST_TEST(box.push(queued(alice)).has_value());
  BOOST_TEST(!box.push(queued(alice)).has_value());
  BOOST_TEST(box.take().frames.size() == 2U);
  BOOST_TEST(!box.push(queued(alice)).has_value());
  box.release(queued(alice));
  BOOST_TEST(box.push(queued(alice)).has_value());
  BOOST_TEST(!box.push(queued(bob)).has_value());
  BOOST_TEST(!box.forget(alice));
  box.release(queued(alice));
  box.release(queued(alice));
  BOOST_TEST(box.wait_until_empty(0ms));
  box.forget_others([](const authority&) { return true; });
  BOOST_TEST(!box.push(queued(bob)).has_value());
  BOOST_TEST(box.forget(alice));
  BOOST_TEST(box.push(queued(bob)).has_value());
  box.forget_others([](const authority&) { return false; });
  BOOST_TEST(!box.push(queued(alice)).has_value(), "a frame is under way");
  box.release_request();
  BOOST_TEST(box.push(queued(bob, true)).has_value());
}

BOOST_AUTO_TEST_CASE(probes_have_places_of_their_own) {
  net::transport_config cfg;
  cfg.outbound_frames_per_peer_max = 1;
  cfg.peers_max = 1;
  cfg.probes_max = 2;
  net::counters numbers;
  net::outbox box{cfg, numbers};
  box.open([] {});
  const auto probe = [](const authority& target) {
    return net::queued_frame{target, {1}, 0, channel::new_stream, false};
  };
  BOOST_TEST(box.push(queued(alice)).has_value());
  BOOST_TEST(box.push(probe(alice)).has_value());
  BOOST_TEST(box.push(probe(bob)).has_value());
  const auto refused = box.push(probe(bob));
  BOOST_REQUIRE(!refused);
  BOOST_TEST(refused.error().code == errc::limit_reached);
  BOOST_TEST(numbers.snapshot().probes_refused == 1U);
  box.release(probe(bob));
  BOOST_TEST(!box.push(probe(bob)).has_value(), "the frame is through, its stream is not over");
  box.release_probe();
  BOOST_TEST(box.push(probe(bob)).has_value());
  box.release(queued(alice));
  box.release(probe(alice));
  BOOST_TEST(!box.wait_until_empty(0ms));
  box.release(probe(bob));
  BOOST_TEST(box.wait_until_empty(0ms));
}

// -- the membership before key/value state --------------------------------------------------------

BOOST_AUTO_TEST_CASE(each_plane_keeps_its_own_order) {
  net::plane_queue<int> sut;
  for (const int item : {1, 2, 3, 4}) {
    sut.push(item, net::plane::state);
    sut.push(-item, net::plane::membership);
  }
  BOOST_TEST(sut.take() == (std::deque<int>{-1, -2, -3, -4, 1, 2, 3, 4}));
  BOOST_TEST(sut.empty());
}

BOOST_AUTO_TEST_CASE(what_was_begun_is_not_overtaken) {
  net::plane_queue<int> sut;
  for (const int item : {1, 2, 3})
    sut.push(item, net::plane::state);
  sut.pop();
  sut.pin();
  sut.pin();
  sut.push(-1, net::plane::membership);
  sut.push(-2, net::plane::membership);
  BOOST_TEST((std::vector<int>{sut.begin(), sut.end()}) == (std::vector<int>{2, -1, -2, 3}));
  sut.pop();
  sut.pop();
  sut.push(-3, net::plane::membership);
  BOOST_TEST(sut.take() == (std::deque<int>{-2, -3, 3}));
}

BOOST_AUTO_TEST_CASE(an_outbox_full_of_state_has_room_for_the_membership) {
  net::transport_config cfg;
  cfg.outbound_frames_per_peer_max = 16;
  cfg.requests_max = 16;
  open_outbox box{cfg};
  for (std::uint64_t i = 1; i <= 14; ++i)
    BOOST_TEST(box.push(queued(net::plane::state, i, true)).has_value());
  const auto no_request = box.push(queued(net::plane::state, 15, true));
  BOOST_REQUIRE(!no_request);
  BOOST_TEST(no_request.error().code == errc::limit_reached);
  const auto no_place = box.push(queued(net::plane::state, 15));
  BOOST_REQUIRE(!no_place);
  BOOST_TEST(no_place.error().code == errc::limit_reached);
  BOOST_TEST(no_place.error().text
             == "cannot send to alice:1: 14 frames are already queued for this peer; the rest of "
                "16 is reserved for membership traffic");
  BOOST_TEST(box.push(queued(net::plane::membership, 101, true)).has_value());
  BOOST_TEST(box.push(queued(net::plane::membership, 102, true)).has_value());
  BOOST_TEST(!box.push(queued(net::plane::membership, 103)).has_value(), "16 are the bound of all");
  const auto taken = box.take().frames;
  BOOST_REQUIRE(taken.size() == 16U);
  BOOST_TEST(taken[0].correlation == 101U);
  BOOST_TEST(taken[1].correlation == 102U);
  BOOST_TEST(taken[2].correlation == 1U);
  BOOST_TEST(taken[15].correlation == 14U);
}

BOOST_AUTO_TEST_CASE(state_that_nobody_polls_leaves_room_for_the_membership) {
  net::inbound_queue sut{16, 1000};
  std::vector<net::arrival> batch;
  for (std::uint64_t i = 1; i <= 20; ++i)
    batch.push_back({state_of(), 10});
  BOOST_TEST(sut.push(batch) == 6U);
  for (std::uint64_t i = 1; i <= 3; ++i)
    batch.push_back({heartbeat_of(i), 10});
  BOOST_TEST(sut.push(batch) == 1U, "16 are the bound of all");
  auto expected_numbers = std::vector<std::uint64_t>(14);
  expected_numbers.insert(expected_numbers.end(), {1, 2});
  auto got = sut.take();
  BOOST_REQUIRE(got.size() == 17U);
  BOOST_TEST(std::get<net::frames_dropped>(got.back()).count == 7U);
  got.pop_back();
  BOOST_TEST(numbers_in(got) == expected_numbers);
}

BOOST_AUTO_TEST_CASE(bytes_to_one_peer_and_to_all_are_bounded) {
  net::transport_config cfg;
  cfg.outbound_bytes_per_peer_max = 800;
  cfg.outbound_bytes_max = 1600;
  open_outbox box{cfg};
  const authority carol{"carol", 3};
  BOOST_TEST(box.push(of_bytes(net::plane::state, 700)).has_value());
  check_refused(box.push(of_bytes(net::plane::state, 1)),
                "cannot send to alice:1: 700 bytes is the queue limit for this peer; the rest of "
                "800 is reserved for membership traffic");
  BOOST_TEST(box.push(of_bytes(net::plane::membership, 100)).has_value());
  check_refused(box.push(of_bytes(net::plane::membership, 1)),
                "cannot send to alice:1: 800 bytes is the queue limit for this peer");
  BOOST_TEST(box.push(of_bytes(net::plane::state, 600, bob)).has_value());
  check_refused(box.push(of_bytes(net::plane::state, 1, carol)),
                "cannot send to carol:3: 1400 bytes is the queue limit for all peers; the rest of "
                "1600 is reserved for membership traffic");
  BOOST_TEST(box.push(of_bytes(net::plane::membership, 200, carol)).has_value());
  check_refused(box.push(of_bytes(net::plane::membership, 1, bob)),
                "cannot send to bob:2: 1600 bytes is the queue limit for all peers");
  box.release(of_bytes(net::plane::state, 700));
  BOOST_TEST(box.push(of_bytes(net::plane::state, 500)).has_value(), "what is written has left");
}

BOOST_AUTO_TEST_CASE(a_lone_frame_is_taken_whatever_its_size) {
  net::transport_config cfg;
  cfg.outbound_bytes_per_peer_max = cfg.outbound_bytes_max = 10;
  open_outbox box{cfg};
  BOOST_TEST(box.push(of_bytes(net::plane::state, 100)).has_value());
  BOOST_TEST(!box.push(of_bytes(net::plane::membership, 1)).has_value());
  box.release(of_bytes(net::plane::state, 100));
  BOOST_TEST(box.push(of_bytes(net::plane::membership, 100)).has_value());
}

BOOST_AUTO_TEST_CASE(bytes_that_nobody_polls_are_bounded) {
  net::inbound_queue sut{100, 800};
  std::vector<net::arrival> batch;
  for (int i = 0; i < 3; ++i)
    batch.push_back({state_of(), 350});
  BOOST_TEST(sut.push(batch) == 1U);
  for (std::uint64_t i = 1; i <= 3; ++i)
    batch.push_back({heartbeat_of(i), 50});
  BOOST_TEST(sut.push(batch) == 1U, "800 are the bound of all");
  BOOST_TEST(sut.take().size() == 5U);
  batch.push_back({state_of(), 5000});
  BOOST_TEST(sut.push(batch) == 0U, "a lone frame is taken");
}

BOOST_AUTO_TEST_CASE(failures_that_nobody_polls_stop_the_state_first) {
  net::transport_config cfg;
  cfg.inbound_frames_max = 16;
  const auto accepts = [&](const wire::frame& what, std::size_t unpolled) {
    return net::to_frame(to(alice, what), cfg, unpolled).has_value();
  };
  BOOST_TEST(accepts(state_of(), 13));
  BOOST_TEST(!accepts(state_of(), 14));
  BOOST_TEST(accepts(heartbeat_of(1), 15));
  BOOST_TEST(!accepts(heartbeat_of(1), 16));
}

BOOST_AUTO_TEST_CASE(the_membership_overtakes_state_that_waits_for_a_peer) {
  auto cfg = patient_config();
  cfg.outbound_frames_per_peer_max = 32;
  cfg.outbound_bytes_per_peer_max = more_than_the_kernel_takes;
  net::asio_transport sut{cfg};
  BOOST_REQUIRE(sut.start(any_port));
  auto listener = raw_socket::listening();
  // Far more than what the kernel takes for a peer that does not read.
  auto left = fill_with_state(sut, listener.bound(), 900'000);
  for (std::uint64_t i = 1; i <= 4; ++i)
    BOOST_REQUIRE(sut.send(to(listener.bound(), heartbeat_of(i))));
  auto peer = listener.accept();
  for (std::uint64_t next = 1; next <= 4;) {
    const auto number = number_in(peer.receive_frame());
    BOOST_REQUIRE((number == 0 || number == next));
    number == 0 ? --left : ++next;
  }
  BOOST_TEST(left > 5U);
  // What was overtaken is whole.
  for (; left > 0; --left)
    BOOST_REQUIRE(number_in(peer.receive_frame()) == 0U);
  BOOST_TEST(sut.flush(patience));
  BOOST_TEST(sut.poll().empty());
}

BOOST_AUTO_TEST_CASE(the_network_in_memory_does_the_same) {
  net::memory_network network;
  net::transport_config cfg;
  cfg.outbound_frames_per_peer_max = 16;
  net::memory_transport sut{network, cfg};
  net::memory_transport peer{network};
  BOOST_REQUIRE(sut.start(any_port));
  const auto target = peer.start(any_port).value();
  network.stall(target);
  BOOST_TEST(fill_with_state(sut, target, 10) == 14U);
  for (std::uint64_t i = 1; i <= 2; ++i)
    BOOST_TEST(sut.send(to(target, heartbeat_of(i))).has_value());
  BOOST_TEST(!sut.send(to(target, heartbeat_of(3))).has_value());
  network.resume(target);
  auto expected_numbers = std::vector<std::uint64_t>{1, 2};
  expected_numbers.resize(16);
  BOOST_TEST(numbers_in(peer.poll()) == expected_numbers);
}

// -- inboxes: frames by plane, answers and failures by request ------------------------------------

BOOST_AUTO_TEST_CASE_TEMPLATE(each_plane_has_its_own, World, worlds) {
  two_nodes<World> nodes;
  for (const auto& what :
       {frame_from(nodes.at_there, heartbeat{1, {}}), state_frame_from(nodes.at_there),
        frame_from(nodes.at_there, heartbeat{2, {}})})
    BOOST_REQUIRE(nodes.there->send(to(nodes.at_here, what)).has_value());
  const auto membership = items_of(nodes.world, *nodes.here, net::inbox::membership, 2);
  BOOST_REQUIRE(membership.size() == 2U);
  BOOST_TEST(number_in(std::get<wire::frame>(membership[0])) == 1U);
  BOOST_TEST(number_in(std::get<wire::frame>(membership[1])) == 2U);
  const auto state = items_of(nodes.world, *nodes.here, net::inbox::state, 1);
  BOOST_REQUIRE(state.size() == 1U);
  BOOST_TEST(std::holds_alternative<state_payload>(std::get<wire::frame>(state[0]).body));
}

BOOST_AUTO_TEST_CASE_TEMPLATE(the_membership_gets_what_nobody_else_reads, World, worlds) {
  two_nodes<World> nodes{false};
  BOOST_REQUIRE(nodes.there->send(to(nodes.at_here, state_frame_from(nodes.at_there))).has_value());
  BOOST_TEST(items_of(nodes.world, *nodes.here, net::inbox::membership, 1).size() == 1U);
}

BOOST_AUTO_TEST_CASE_TEMPLATE(an_answer_arrives_where_its_request_says, World, worlds) {
  two_nodes<World> nodes;
  nodes.ask(nodes.at_there, 7, net::inbox::requests);
  nodes.ask(nodes.at_there, 8, net::inbox::state);
  BOOST_TEST(items_of(nodes.world, *nodes.there, net::inbox::membership, 2).size() == 2U);
  // Neither the plane of the answer counts, nor whether it is a refusal.
  auto refusal = frame_from(nodes.at_there, heartbeat{1, {}}, 8);
  refusal.body = wire::reject{errc::wrong_cluster, "no"};
  BOOST_REQUIRE(
      nodes.there->send(to(nodes.at_here, state_frame_from(nodes.at_there, 7))).has_value());
  BOOST_REQUIRE(nodes.there->send(to(nodes.at_here, refusal)).has_value());
  const auto answers = items_of(nodes.world, *nodes.here, net::inbox::requests, 1);
  BOOST_TEST(std::get<wire::frame>(answers.at(0)).head.correlation == 7U);
  const auto refusals = items_of(nodes.world, *nodes.here, net::inbox::state, 1);
  BOOST_TEST(std::get<wire::frame>(refusals.at(0)).head.correlation == 8U);
  BOOST_TEST(nodes.here->poll().empty());
}

BOOST_AUTO_TEST_CASE_TEMPLATE(a_failed_request_arrives_there_too, World, worlds) {
  two_nodes<World> nodes{true, std::chrono::milliseconds{200}};
  nodes.ask(nodes.world.silent(), 7, net::inbox::state);
  const auto failures = items_of(nodes.world, *nodes.here, net::inbox::state, 1);
  const auto& failed = std::get<net::delivery_failed>(failures.at(0));
  BOOST_TEST(failed.correlation == 7U);
  BOOST_TEST(failed.reason.code == errc::timeout);
}

// The membership judges peers, so it learns of all other frames that did not get through.
BOOST_AUTO_TEST_CASE_TEMPLATE(other_failures_are_for_the_membership, World, worlds) {
  two_nodes<World> nodes;
  auto lost = to(nodes.world.unbound(), state_frame_from(nodes.at_here));
  lost.reply_to = net::inbox::state;
  BOOST_REQUIRE(nodes.here->send(std::move(lost)).has_value());
  BOOST_TEST(items_of(nodes.world, *nodes.here, net::inbox::membership, 1).size() == 1U);
  BOOST_TEST(nodes.here->poll(net::inbox::state).empty());
}

BOOST_AUTO_TEST_CASE(the_membership_learns_what_had_no_room) {
  net::inbound_queue sut{16, 1000};
  int membership = 0;
  int state = 0;
  sut.on_arrival(net::inbox::membership, [&] { ++membership; });
  sut.on_arrival(net::inbox::state, [&] { ++state; });
  std::vector<net::arrival> batch;
  for (int i = 0; i < 17; ++i)
    batch.push_back({state_frame_from(any_port), 10, net::inbox::state});
  BOOST_TEST(sut.push(batch) == 3U, "an eighth is kept for the membership");
  BOOST_TEST(membership == 1);
  BOOST_TEST(state == 1);
  const auto told = sut.take(net::inbox::membership);
  BOOST_REQUIRE(told.size() == 1U);
  BOOST_TEST(std::get<net::frames_dropped>(told.front()).count == 3U);
  BOOST_TEST(sut.take(net::inbox::state).size() == 14U);
  batch.push_back({state_frame_from(any_port), 10, net::inbox::state});
  BOOST_TEST(sut.push(batch) == 0U, "there is room again");
  BOOST_TEST(state == 2);
  BOOST_TEST(membership == 1);
}

BOOST_AUTO_TEST_SUITE_END()
