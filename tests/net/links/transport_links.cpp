// Actor connections over real transports: what the hellos negotiate, and which threads read.
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>

#include <algorithm>
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <future>
#include <map>
#include <memory>
#include <mutex>
#include <set>
#include <stdexcept>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/net/asio_transport.hpp"
#include "caf_gossip/net/letter_stream.hpp"
#include "caf_gossip/wire/compact_envelope.hpp"
#include "tests/support/net/certificates.hpp"
#include "tests/support/net/eventually.hpp"
#include "tests/support/net/outdated_frame.hpp"
#include "tests/support/net/raw_socket.hpp"

namespace caf_gossip::test {

namespace {

using hello = wire::link_hello;
using connection = std::shared_ptr<net::letter_stream>;

constexpr std::uint8_t all_features =
    hello::rekeying | hello::tls | hello::tls_only | wire::detail::compact_feature;
constexpr std::uint64_t throwing_target = 13;
constexpr std::uint8_t filler = 'x';

/// Reads all connections of a node.
struct counting_reader final : net::letter_reader {
  void on_letter(const wire::letter& msg) override {
    if (msg.target == throwing_target)
      throw std::runtime_error{"bad luck"};
    const std::lock_guard guard{mutex};
    threads_by_sender[msg.sender].insert(std::this_thread::get_id());
    intact_bytes += static_cast<std::size_t>(std::ranges::count(msg.content, filler));
    ++messages;
  }
  std::unique_ptr<net::letter_work> on_turn_done() override { return {}; }
  void on_end(const std::string& reason) override {
    const std::lock_guard guard{mutex};
    end_reason = reason;
    has_ended = true;
  }

  std::mutex mutex;
  std::map<std::uint64_t, std::set<std::thread::id>> threads_by_sender;
  std::string end_reason;
  std::atomic<std::size_t> intact_bytes = 0;
  std::atomic<std::size_t> messages = 0;
  std::atomic<bool> has_ended = false;
};

struct endpoint {
  explicit endpoint(const node_id& id, net::letter_config cfg = {},
                    const net::certificate_files& certificates = {},
                    std::chrono::seconds connect_timeout = patience)
      : self{id, 1, {}} {
    auto transport_cfg = patient_config();
    transport_cfg.connect_timeout = connect_timeout;
    transport_cfg.certificates = certificates;
    network = std::make_shared<net::asio_transport>(transport_cfg);
    cfg.cluster_name = transport_cfg.cluster_name;
    cfg.is_encrypted = true;
    cfg.self = [this] { return self; };
    connections = net::make_letter_network(network, std::move(cfg));
    connections->accept({[](const net::caller&) { return expected<void>{}; },
                         [this](const net::caller&, const connection& stream) {
                           const std::lock_guard guard{reader->mutex};
                           accepted = stream;
                           return reader;
                         }});
    self.address = network->start({"127.0.0.1", 0}).value();
  }
  ~endpoint() {
    network->stop();
    connections->stop();
  }
  endpoint(const endpoint&) = delete;
  endpoint& operator=(const endpoint&) = delete;

  [[nodiscard]] connection connect(const member_ref& peer) const {
    const auto promise = std::make_shared<std::promise<expected<connection>>>();
    auto result = promise->get_future();
    connections->connect(peer, reader,
                         [promise](const auto& stream) { promise->set_value(stream); });
    BOOST_REQUIRE(result.wait_for(patience) == std::future_status::ready);
    const auto stream = result.get();
    BOOST_REQUIRE_MESSAGE(stream, (stream ? "" : stream.error().text));
    return *stream;
  }

  member_ref self;
  std::shared_ptr<counting_reader> reader = std::make_shared<counting_reader>();
  std::shared_ptr<net::transport> network;
  std::shared_ptr<net::letter_network> connections;
  connection accepted;
};

/// Never flushes. Returns whether the message was deferred.
bool post(net::letter_stream& stream, std::size_t bytes, std::uint64_t sender = 1,
          std::uint64_t target = 2) {
  wire::letter msg{wire::letter_kind::message, target};
  msg.sender = sender;
  std::vector<char> content(bytes, filler);
  return stream.send(msg, content).value_or(false);
}

net::letter_config offering(std::uint8_t features, std::uint64_t bytes_per_key = 100'000) {
  net::letter_config cfg;
  cfg.features = features;
  cfg.bytes_per_key = bytes_per_key;
  return cfg;
}

/// Sends small and large messages in both directions. Returns whether all arrive unchanged.
bool exchange_messages(endpoint& client, endpoint& server, const member_ref& via) {
  const auto request_side = client.connect(via);
  BOOST_REQUIRE(eventually([&] {
    const std::lock_guard guard{server.reader->mutex};
    return server.accepted != nullptr;
  }));
  std::size_t total = 0;
  for (const std::size_t bytes : {10U, 60'000U, 1'000'000U, 10U, 70'000U}) {
    post(*request_side, bytes);
    post(*server.accepted, bytes);
    total += bytes;
  }
  const auto is_complete = [&] {
    return client.reader->intact_bytes == total && server.reader->intact_bytes == total;
  };
  BOOST_REQUIRE(eventually([&] { return is_complete() || server.reader->has_ended; }));
  return is_complete();
}

/// Forwards one connection and records both directions.
class wiretap {
public:
  explicit wiretap(const member_ref& server)
      : via_{server.id, server.incarnation, listener_.bound()},
        forwarding_(std::async(std::launch::async, [this, target = server.address] {
          auto client = listener_.accept();
          auto upstream = raw_socket::connected_to(target);
          auto responses = std::async(std::launch::async, [&] { return copy(upstream, client); });
          auto requests = copy(client, upstream);
          return std::vector{std::move(requests), responses.get()};
        })) {}
  ~wiretap() { is_stopped_ = true; }
  wiretap(const wiretap&) = delete;
  wiretap& operator=(const wiretap&) = delete;

  [[nodiscard]] const member_ref& via() const { return via_; }
  [[nodiscard]] std::vector<wire::bytes> finish() {
    is_stopped_ = true;
    return forwarding_.get();
  }

private:
  wire::bytes copy(raw_socket& from, raw_socket& to) const {
    wire::bytes recorded;
    while (!is_stopped_) {
      const auto part = from.receive(std::chrono::milliseconds{10});
      recorded.insert(recorded.end(), part.begin(), part.end());
      to.send(part);
    }
    return recorded;
  }

  raw_socket listener_ = raw_socket::listening();
  std::atomic<bool> is_stopped_ = false;
  const member_ref via_;
  std::future<std::vector<wire::bytes>> forwarding_;
};

/// RFC 8446, 5.1: a content type, the major version 3, and a length.
bool consists_of_tls_records(const wire::bytes& data) {
  std::size_t offset = 0;
  while (offset + 5 <= data.size() && data[offset] >= 20 && data[offset] <= 23
         && data[offset + 1] == 3)
    offset += 5 + (std::size_t{data[offset + 3]} << 8U) + data[offset + 4];
  return offset == data.size();
}

/// Returns a TCP option of each connected socket of this process that has `port` at either end.
std::vector<int> tcp_options(std::uint16_t port, int name) {
  std::vector<int> values;
  for (int descriptor = 0; descriptor < 1024; ++descriptor) {
    sockaddr_in local{};
    sockaddr_in remote{};
    socklen_t size = sizeof local;
    int value = 0;
    socklen_t value_size = sizeof value;
    if (::getsockopt(descriptor, IPPROTO_TCP, name, &value, &value_size) == 0
        && ::getsockname(descriptor, reinterpret_cast<sockaddr*>(&local), &size) == 0
        && ::getpeername(descriptor, reinterpret_cast<sockaddr*>(&remote), &size) == 0
        && (ntohs(local.sin_port) == port || ntohs(remote.sin_port) == port))
      values.push_back(value);
  }
  return values;
}

} // namespace

BOOST_AUTO_TEST_SUITE(transport_links)

BOOST_AUTO_TEST_CASE(stay_inside_tls) {
  const certificate_authority ca;
  const auto files = ca.issue("node");
  constexpr std::uint8_t with_keyring = hello::rekeying | hello::tls;
  const std::vector<std::pair<std::uint8_t, std::uint8_t>> offers{
      {all_features, all_features}, {all_features, with_keyring}, {with_keyring, all_features}};
  for (const auto& [client_offer, server_offer] : offers) {
    endpoint client{"client", offering(client_offer), files};
    endpoint server{"server", offering(server_offer), files};
    wiretap tap{server.self};
    BOOST_TEST(exchange_messages(client, server, tap.via()));
    for (const auto& direction : tap.finish()) {
      BOOST_TEST(consists_of_tls_records(direction));
      const auto plaintext = std::search_n(direction.begin(), direction.end(), 10, filler);
      BOOST_TEST((plaintext == direction.end()));
    }
  }
}

BOOST_AUTO_TEST_CASE(rotate_keys_at_the_configured_limit) {
  const auto survives = [](std::uint64_t client_limit, std::uint64_t server_limit) {
    endpoint client{"client", offering(all_features, client_limit)};
    endpoint server{"server", offering(all_features, server_limit)};
    return exchange_messages(client, server, server.self);
  };
  BOOST_TEST(survives(100'000, 100'000));
  BOOST_TEST(!survives(100'000, 500'000));
}

// Without these bits, a node of 0.8.0 would neither rotate its keys nor stay inside TLS.
BOOST_AUTO_TEST_CASE(offer_rekeying_and_tls_by_default) {
  const endpoint client{"client"};
  auto listener = raw_socket::listening();
  client.connections->connect({"server", 1, listener.bound()}, client.reader, [](const auto&) {});
  const auto offer = std::get<hello>(listener.accept().receive_frame().body);
  BOOST_TEST(offer.features == (hello::rekeying | hello::tls));
}

BOOST_AUTO_TEST_CASE(refuse_an_outdated_caller) {
  const endpoint server{"server"};
  auto caller = raw_socket::connected_to(server.self.address);
  const envelope head{patient_config().cluster_name, {"old", 1, {"127.0.0.1", 1}}, 0, 17};
  BOOST_REQUIRE(caller.send(outdated_frame({head, hello{.key = {9}}})));
  const auto refusal = std::get<wire::reject>(caller.receive_frame().body);
  BOOST_TEST(refusal.reason == errc::wrong_protocol);
  BOOST_TEST(refusal.text.starts_with("node 'old' runs caf_gossip 0.7.0 or older"), refusal.text);
}

BOOST_AUTO_TEST_CASE(refuse_an_outdated_callee) {
  std::promise<expected<connection>> promise;
  const endpoint client{"client"};
  auto listener = raw_socket::listening();
  const member_ref old{"old", 1, listener.bound()};
  client.connections->connect(old, client.reader,
                              [&promise](const auto& stream) { promise.set_value(stream); });
  auto callee = listener.accept();
  const auto request = callee.receive_frame().head;
  const envelope head{request.cluster, old, 0, request.correlation};
  BOOST_REQUIRE(callee.send(outdated_frame({head, hello{.key = {9}}})));
  auto result = promise.get_future();
  BOOST_REQUIRE(result.wait_for(patience) == std::future_status::ready);
  const auto stream = result.get();
  BOOST_REQUIRE(!stream);
  BOOST_TEST(stream.error().code == errc::wrong_protocol);
}

BOOST_AUTO_TEST_CASE(use_compact_envelopes_only_if_both_nodes_can) {
  const auto bytes_per_message = [](std::uint8_t client_offer, std::uint8_t server_offer) {
    constexpr std::size_t count = 1000;
    const endpoint client{"client", offering(client_offer)};
    const endpoint server{"server", offering(server_offer)};
    wiretap tap{server.self};
    const auto stream = client.connect(tap.via());
    for (std::size_t sent = 0; sent < count; ++sent)
      post(*stream, 100);
    BOOST_REQUIRE(eventually([&] { return server.reader->intact_bytes == 100 * count; }));
    return tap.finish().front().size() / count;
  };
  BOOST_TEST(bytes_per_message(all_features, all_features) <= 130U); // even with a record for each
  BOOST_TEST(bytes_per_message(all_features, hello::rekeying) > 140U);
  BOOST_TEST(bytes_per_message(hello::rekeying, all_features) > 140U);
}

BOOST_AUTO_TEST_CASE(flush_a_burst_whose_sender_never_does) {
  const endpoint client{"client"};
  const endpoint server{"server"};
  const auto stream = client.connect(server.self);
  std::size_t sent = 0;
  for (int burst = 0; burst < 3; ++burst) {
    for (bool is_deferred = false; !is_deferred && sent < 100'000; ++sent)
      is_deferred = post(*stream, 1);
    BOOST_REQUIRE(sent < 100'000U);
    BOOST_REQUIRE(eventually([&] { return server.reader->messages == sent; }));
  }
}

BOOST_AUTO_TEST_CASE(spread_peers_over_reader_threads_and_keep_each_peer_on_one) {
  net::letter_config cfg;
  cfg.reader_threads = 3;
  const endpoint server{"server", cfg};
  std::vector<std::unique_ptr<endpoint>> clients;
  for (std::uint64_t i = 0; i < 4; ++i) {
    clients.push_back(std::make_unique<endpoint>("client" + std::to_string(i)));
    for (int repeat = 0; repeat < 2; ++repeat)
      post(*clients.back()->connect(server.self), 1, i);
  }
  BOOST_REQUIRE(eventually([&] { return server.reader->messages == 8; }));
  std::set<std::thread::id> all;
  for (const auto& [sender, threads] : server.reader->threads_by_sender) {
    BOOST_TEST(threads.size() == 1U);
    all.insert(threads.begin(), threads.end());
  }
  BOOST_TEST(all.size() == 3U);
}

BOOST_AUTO_TEST_CASE(close_one_connection_when_application_code_throws) {
  const endpoint client{"client"};
  const endpoint server{"server"};
  post(*client.connect(server.self), 1, 1, throwing_target);
  BOOST_REQUIRE(eventually([&] { return server.reader->has_ended && client.reader->has_ended; }));
  BOOST_TEST(server.reader->end_reason == "receiving a message has thrown: bad luck");
  client.reader->has_ended = false;
  client.connect(server.self)->later([] { throw std::runtime_error{"again"}; });
  BOOST_REQUIRE(eventually([&] { return client.reader->has_ended.load(); }));
  BOOST_TEST(client.reader->end_reason == "sending a message has thrown: again");
}

BOOST_AUTO_TEST_CASE(leave_little_data_to_the_kernel_where_nothing_can_overtake) {
  const endpoint client{"client"};
  const endpoint server{"server"};
  post(*client.connect(server.self), 1);
  BOOST_REQUIRE(eventually([&] { return server.reader->messages == 1; }));
  BOOST_TEST(tcp_options(server.self.address.port, TCP_NOTSENT_LOWAT) == std::vector(2, 128 << 10));
}

// With TCP_USER_TIMEOUT, the kernel closes an idle connection after one lost keepalive probe.
BOOST_AUTO_TEST_CASE(have_a_user_timeout_only_while_they_send_as_do_streams_of_frames) {
  const endpoint client{"client", {}, {}, std::chrono::seconds{2}};
  const endpoint server{"server", {}, {}, std::chrono::seconds{2}};
  const auto stream = client.connect(server.self);
  const auto send_frame = [&] {
    wire::frame frame;
    frame.head.cluster = net::transport_config{}.cluster_name;
    frame.head.sender = client.self;
    frame.body = membership_payload{heartbeat{1}};
    BOOST_REQUIRE(client.network->send({server.self.address, frame, channel::stream}).has_value());
  };
  const auto timeouts = [&] {
    const auto values = tcp_options(server.self.address.port, TCP_USER_TIMEOUT);
    return std::multiset<int>{values.begin(), values.end()};
  };
  send_frame();
  BOOST_REQUIRE(eventually([&] { return timeouts() == std::multiset{0, 0, 0, 0}; }));
  BOOST_TEST(eventually([&] {
    send_frame();
    post(*stream, 1);
    return client.network->flush(patience) && timeouts() == std::multiset{0, 0, 2000, 10'000};
  }));
}

BOOST_AUTO_TEST_CASE(probe_a_member_without_opening_an_actor_connection) {
  const endpoint client{"a"};
  const endpoint server{"b"};
  const auto probe = [&](const member_ref& member) {
    const auto promise = std::make_shared<std::promise<errc>>();
    auto result = promise->get_future();
    client.connections->probe(member, [promise](const expected<void>& outcome) {
      promise->set_value(outcome ? errc::none : outcome.error().code);
    });
    BOOST_REQUIRE(eventually([&] {
      for (const auto& item : server.network->poll(net::inbox::membership)) {
        auto response = std::get<wire::frame>(item);
        response.head.sender = server.self;
        response.body = membership_payload{roster_response{}};
        BOOST_REQUIRE(server.network->send({client.self.address, response, channel::same_stream}));
      }
      return result.wait_for(std::chrono::seconds{0}) == std::future_status::ready;
    }));
    return result.get();
  };
  BOOST_TEST((probe(server.self) == errc::none));
  BOOST_TEST((probe({"c", 1, server.self.address}) == errc::unknown_authority));
  BOOST_TEST((probe({"b", 1, raw_socket::reserved_address()}) == errc::connection_refused));
  BOOST_TEST(!server.accepted);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
