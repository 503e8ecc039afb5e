/// What one received update costs a node: allocations and time, from the datagram at the socket to
/// the event in the handler of a user's actor.
///
/// The peer is a plain socket that sends encoded frames, so that everything allocated meanwhile
/// belongs to the node. The next update leaves when the event of the last one has arrived.
#include <atomic>
#include <chrono>
#include <cstdlib>
#include <functional>
#include <memory>
#include <new>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include <benchmark/benchmark.h>
#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/event_based_actor.hpp>
#include <caf/scoped_actor.hpp>
#include <caf/send.hpp>
#include <caf/settings.hpp>

#include "actors/cluster/module/module.hpp"
#include "caf_gossip/cluster.hpp"
#include "seam/runtime.hpp"
#include "seam/sending.hpp"
#include "tests/support/net/raw_socket.hpp"

namespace caf_gossip::benchmarks {

namespace {

std::atomic<std::size_t> allocations{0};

} // namespace

} // namespace caf_gossip::benchmarks

// Inlined, the compiler would see free where it expects operator delete.
[[gnu::noinline]] void* operator new(std::size_t size) {
  caf_gossip::benchmarks::allocations.fetch_add(1, std::memory_order_relaxed);
  if (void* result = std::malloc(size); result != nullptr)
    return result;
  throw std::bad_alloc{};
}

[[gnu::noinline]] void operator delete(void* what) noexcept {
  std::free(what);
}

void operator delete(void* what, std::size_t) noexcept {
  operator delete(what);
}

namespace caf_gossip::benchmarks {

namespace {

using namespace std::chrono_literals;

constexpr std::size_t updates_per_batch = 256;
constexpr std::size_t value_bytes = 100;

/// What the node still does after the last event, such as acknowledging it, gets this long.
constexpr std::chrono::milliseconds aftermath{20};

/// A node with one peer and one actor of a user that counts the events it gets.
class receiving_node {
public:
  receiving_node() {
    compat::set_policy(cfg_, "sharing");
    load(cfg_);
    const auto put_option = [&](const std::string& name, auto value) {
      caf::put(cfg_.content, "gossip." + name, value);
    };
    put_option("interval", caf::timespan{1h});
    put_option("bind-address", std::string{"127.0.0.1"});
    put_option("detector", std::string{"fixed-timeout"});
    put_option("detector-timeout", caf::timespan{1h});
    put_option("heartbeat-expiration", std::string{"disabled"});
    sys_ = std::make_unique<caf::actor_system>(cfg_);
    (void)facade().start();
    (void)facade().await_joined(10s);
    admit_peer();
    subscribe();
  }

  ~receiving_node() {
    caf::anon_send_exit(user_, caf::exit_reason::kill);
    // So that the node does not wait for the peer when it leaves.
    streams_.close();
  }

  receiving_node(const receiving_node&) = delete;
  receiving_node& operator=(const receiving_node&) = delete;

  /// Sends each frame and waits until the user has got the event that it causes.
  void receive(const std::vector<wire::bytes>& frames) {
    for (const auto& frame : frames) {
      const auto before = events_.load();
      send(frame);
      events_.wait(before);
    }
  }

  [[nodiscard]] wire::bytes frame_with(wire::payload body) const {
    wire::frame result;
    result.head.cluster = "caf-gossip";
    result.head.sender = peer_;
    result.head.receiver_incarnation = self_.incarnation;
    result.body = std::move(body);
    return wire::encode(result, 65536).value();
  }

  /// The next value that the peer writes under one key.
  wire::bytes next_value() {
    gossip_request update{peer_.id, {}};
    auto& state = update.state.members[peer_.id];
    state.incarnation = peer_.incarnation;
    state.entries["load"] = {byte_buffer(value_bytes, 'x'), ++written_, 0};
    return frame_with(state_payload{std::move(update)});
  }

  /// What the peer tells of a newcomer, the next one each time.
  wire::bytes next_member() {
    const auto number = ++members_;
    const record newcomer{"member-" + std::to_string(number),
                          {"127.0.1.1", static_cast<std::uint16_t>(number)},
                          1,
                          1,
                          member_status::up,
                          {}};
    return frame_with(membership_payload{delta{number, {newcomer}}});
  }

private:
  cluster facade() { return cluster::of(*sys_); }

  void send(const wire::bytes& data) { socket_.send_to(data, self_.address); }

  void admit_peer() {
    self_ = facade().self();
    caf::scoped_actor self{*sys_, true};
    const record joining{peer_.id, peer_.address, peer_.incarnation, 1, member_status::joining, {}};
    compat::request(self, facade().membership(), 10s, join_member{joining})
        .receive([] {}, [](const caf::error&) { std::abort(); });
    send(frame_with(membership_payload{heartbeat{1}}));
    while (facade().members().size() < 2)
      std::this_thread::sleep_for(1ms);
    std::this_thread::sleep_for(aftermath);
  }

  void subscribe() {
    const auto count = [this] {
      ++events_;
      events_.notify_one();
    };
    user_ = sys_->spawn<caf::hidden>(
        [](caf::event_based_actor* me, const std::function<void()>& got) -> caf::behavior {
          compat::set_default_handler(*me, caf::drop);
          return {[got](const gossip_update&) { got(); },
                  [got](const member_status_changed&) { got(); }};
        },
        std::function<void()>{count});
    facade().subscribe(user_, start_with::live);
    (void)facade().subscribe_state(user_, "load");
    std::this_thread::sleep_for(aftermath);
  }

  /// While it listens, the node does not take the peer for one that has ended.
  test::raw_socket streams_ = test::raw_socket::listening();
  test::raw_socket socket_ = test::raw_socket::datagram(streams_.bound().port);
  member_ref peer_{"peer", 1, socket_.bound()};
  member_ref self_;
  caf::actor_system_config cfg_;
  std::unique_ptr<caf::actor_system> sys_;
  caf::actor user_;
  std::atomic<std::uint64_t> events_{0};
  std::uint64_t written_ = 0;
  std::uint64_t members_ = 0;
};

void received_update(benchmark::State& state, wire::bytes (receiving_node::*next)()) {
  receiving_node node;
  std::size_t allocated = 0;
  for (auto _ : state) {
    state.PauseTiming();
    std::vector<wire::bytes> frames;
    for (std::size_t i = 0; i < updates_per_batch; ++i)
      frames.push_back((node.*next)());
    const auto before = allocations.load();
    state.ResumeTiming();
    node.receive(frames);
    state.PauseTiming();
    std::this_thread::sleep_for(aftermath);
    allocated += allocations - before;
    state.ResumeTiming();
  }
  const auto updates = static_cast<double>(state.iterations()) * double{updates_per_batch};
  state.counters["allocations"] = static_cast<double>(allocated) / updates;
  state.SetItemsProcessed(static_cast<std::int64_t>(updates));
}

BENCHMARK_CAPTURE(received_update, of_a_value, &receiving_node::next_value)
    ->Iterations(20)
    ->UseRealTime()
    ->Unit(benchmark::kMillisecond);
BENCHMARK_CAPTURE(received_update, of_a_member, &receiving_node::next_member)
    ->Iterations(2)
    ->UseRealTime()
    ->Unit(benchmark::kMillisecond);

} // namespace

} // namespace caf_gossip::benchmarks

BENCHMARK_MAIN();
