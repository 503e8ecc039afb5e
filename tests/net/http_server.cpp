// What HTTP clients expect (RFC 9110 and 9112), and who has to wait when there are too many.
#include "caf_gossip/net/http_server.hpp"

#include <algorithm>
#include <atomic>
#include <filesystem>
#include <future>
#include <list>
#include <optional>
#include <stdexcept>
#include <string>

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/net/asio/sockets.hpp"
#include "tests/support/net/eventually.hpp"
#include "tests/support/net/frames.hpp"
#include "tests/support/net/http_talk.hpp"
#include "tests/support/net/raw_socket.hpp"

namespace caf_gossip::test {

namespace {

using net::http_request;
using net::http_response;

const std::string get = "GET / HTTP/1.1\r\nHost: localhost\r\n";
const std::string last = "Connection: close\r\n\r\n";

/// Says what it has understood.
http_response repeat(const http_request& what) {
  return {200, "text/plain", what.method + " " + what.target + " " + what.host + " " + what.body};
}

http_response follow(const http_request& what) {
  if (what.target == "/short")
    return {200, "text/plain", "short"};
  return {200, "text/plain", "", [] { return std::optional<std::string>{"x"}; }};
}

net::http_limits without_deadline(net::http_limits limits) {
  limits.deadline = std::chrono::hours{1};
  return limits;
}

struct running_server {
  explicit running_server(net::http_server::handler answer, const net::http_limits& limits = {},
                          net::http_server::condition is_urgent = {},
                          net::http_server::condition is_slow = {})
      : server(std::move(answer), without_deadline(limits), std::move(is_urgent),
               std::move(is_slow)),
        port(server.start("127.0.0.1:0").map(port_of).value()) {}

  net::http_server server;
  std::uint16_t port;
};

bool is_closed(connection& to) {
  return to.read_all().empty();
}

/// Counts the sockets of this process whose TCP option has this value.
std::ptrdiff_t sockets_with(int option, int expected_value) {
  const std::filesystem::directory_iterator all{"/proc/self/fd"};
  return std::count_if(begin(all), end(all), [&](const auto& one) {
    int value = 0;
    socklen_t size = sizeof value;
    const int file = std::stoi(one.path().filename().string());
    return ::getsockopt(file, IPPROTO_TCP, option, &value, &size) == 0 && value == expected_value;
  });
}

/// Sockets of this process that ask whether the other host is still there.
std::ptrdiff_t watching_sockets() {
  return sockets_with(TCP_KEEPIDLE, net::silence_until_asked);
}

} // namespace

BOOST_AUTO_TEST_SUITE(http_server)

BOOST_AUTO_TEST_CASE(answers_head_like_get_without_the_body) {
  const running_server to{repeat};
  connection client{to.port};
  client.send("HEAD /a HTTP/1.1\r\nHost: localhost\r\n\r\n" + get + last);
  const auto head = client.read_until("\r\n\r\n");
  BOOST_TEST(head.find("Content-Length: 17\r\n") != std::string::npos, head);
  const auto next = client.read_all();
  BOOST_TEST(next.starts_with("HTTP/1.1 200 OK\r\n"), next);
  BOOST_TEST(next.ends_with("GET / localhost "), next);
}

BOOST_AUTO_TEST_CASE(asks_for_a_body_that_the_client_keeps_back) {
  const running_server to{repeat, {.body_bytes_max = 10}};
  const auto put = [](int size) {
    return "PUT / HTTP/1.1\r\nHost: h\r\nExpect: 100-continue\r\nContent-Length: "
           + std::to_string(size) + "\r\n" + last;
  };
  connection client{to.port};
  client.send(put(4));
  BOOST_TEST(client.read_until("\r\n\r\n") == "HTTP/1.1 100 Continue\r\n\r\n");
  client.send("body");
  BOOST_TEST(client.read_all().ends_with("PUT / h body"));
  BOOST_TEST(talk_to(to.port, put(11)).status == 413);
}

BOOST_AUTO_TEST_CASE(lets_a_client_send_too_much_and_read_that_it_was) {
  const running_server to{repeat};
  connection client{to.port};
  const auto request =
      "PUT / HTTP/1.1\r\nHost: h\r\nContent-Length: " + std::to_string(more_than_the_kernel_takes)
      + "\r\n" + last + std::string(more_than_the_kernel_takes, 'x');
  boost::system::error_code reset;
  boost::asio::write(client.socket, boost::asio::buffer(request), reset);
  BOOST_TEST(!reset, reset.message());
  client.socket.shutdown(boost::asio::socket_base::shutdown_send);
  const auto refused = client.read_all();
  BOOST_TEST(refused.starts_with("HTTP/1.1 413 "), refused);
  BOOST_TEST(refused.find("the request body exceeds 1048576 bytes") != std::string::npos, refused);
}

BOOST_AUTO_TEST_CASE(understands_whole_urls) {
  const running_server to{repeat};
  const auto ask = [&](const std::string& url) {
    return talk_to(to.port, "GET " + url + " HTTP/1.1\r\nHost: other\r\n" + last).body;
  };
  BOOST_TEST(ask("http://localhost:80/a?b=c") == "GET /a?b=c localhost:80 ");
  BOOST_TEST(ask("http://localhost") == "GET / localhost ");
  BOOST_TEST(ask("/http://x") == "GET /http://x other ");
}

BOOST_AUTO_TEST_CASE(wants_one_host) {
  const running_server to{repeat};
  BOOST_TEST(talk_to(to.port, "GET / HTTP/1.1\r\n" + last).status == 400);
  BOOST_TEST(talk_to(to.port, get + "Host: other\r\n" + last).status == 400);
  BOOST_TEST(talk_to(to.port, "GET / HTTP/1.0\r\n\r\n").status == 200);
}

BOOST_AUTO_TEST_CASE(answers_what_is_urgent_while_another_request_is_held_up) {
  std::promise<void> begun;
  std::promise<void> answered;
  const running_server to{
      [&](const http_request& what) -> http_response {
        if (what.target == "/urgent")
          return {200, "text/plain", "at once"};
        begun.set_value();
        const auto other = answered.get_future().wait_for(patience);
        return {200, "text/plain", other == std::future_status::ready ? "second" : "first"};
      },
      {},
      [](const http_request& what) { return what.target == "/urgent"; }};
  connection slow{to.port};
  slow.send(get + last);
  begun.get_future().wait();
  BOOST_TEST(talk_to(to.port, "GET /urgent HTTP/1.1\r\nHost: h\r\n" + last).body == "at once");
  answered.set_value();
  BOOST_TEST(slow.read_all().ends_with("second"));
}

BOOST_AUTO_TEST_CASE(serves_other_requests_while_slow_requests_take_all_their_threads) {
  std::atomic<std::size_t> begun = 0;
  std::promise<void> release;
  const auto is_slow = [](const http_request& request) { return request.target == "/"; };
  const running_server server{
      [&, released = release.get_future().share()](const http_request& request) -> http_response {
        if (!is_slow(request))
          return {200, "text/plain", std::to_string(begun)};
        ++begun;
        return {200, "text/plain",
                released.wait_for(patience) == std::future_status::ready ? "released" : "late"};
      },
      {},
      {},
      is_slow};
  std::list<connection> clients;
  while (clients.size() <= net::http_server::slow_threads)
    clients.emplace_back(server.port).send(get + last);
  BOOST_TEST(eventually([&] { return begun == net::http_server::slow_threads; }));
  BOOST_TEST(talk_to(server.port, "GET /count HTTP/1.1\r\nHost: h\r\n" + last).body
             == std::to_string(net::http_server::slow_threads));
  release.set_value();
  for (auto& client : clients)
    BOOST_TEST(client.read_all().ends_with("released"));
}

BOOST_AUTO_TEST_CASE(keeps_places_for_short_requests) {
  const running_server to{follow, {.connections_max = 3, .streams_max = 2}};
  connection first{to.port};
  connection second{to.port};
  for (auto* one : {&first, &second}) {
    one->send(get + "\r\n");
    BOOST_TEST(one->read_until("\r\n\r\n").starts_with("HTTP/1.1 200 OK\r\n"));
  }
  const auto refused = talk_to(to.port, get + last);
  BOOST_TEST(refused.status == 503);
  BOOST_TEST(refused.head.find("Retry-After: 3600") != std::string::npos, refused.head);
  static_assert(net::http_limits{}.deadline == std::chrono::seconds{10}); // Its default.
  BOOST_TEST(refused.body.find("2 event streams are already open") != std::string::npos);
  BOOST_TEST(to.server.refused() == 1U);
  BOOST_TEST(talk_to(to.port, "GET /short HTTP/1.1\r\nHost: h\r\n" + last).body == "short");
  first.socket.close();
  BOOST_TEST(eventually([&] {
    connection again{to.port};
    again.send(get + "\r\n");
    return again.read_until("\r\n\r\n").starts_with("HTTP/1.1 200 OK\r\n");
  }));
}

BOOST_AUTO_TEST_CASE(notices_when_the_host_of_a_client_is_lost) {
  const running_server to{repeat};
  BOOST_TEST(watching_sockets() == 0);
  const connection client{to.port};
  BOOST_TEST(eventually([] { return watching_sockets() == 1; }));
}

BOOST_AUTO_TEST_CASE(holds_no_segment_back_for_an_acknowledgment) {
  const running_server to{repeat};
  connection client{to.port};
  client.send(get + "\r\n");
  BOOST_TEST(client.read_until("\r\n\r\n").starts_with("HTTP/1.1 200 OK"));
  client.socket.set_option(boost::asio::ip::tcp::no_delay{false});
  BOOST_TEST(sockets_with(TCP_NODELAY, 1) == 1);
}

BOOST_AUTO_TEST_CASE(outlives_what_goes_wrong_in_an_answer) {
  const running_server to{[](const http_request& what) -> http_response {
    if (what.target == "/stream")
      return {200, "text/plain", "",
              []() -> std::optional<std::string> { throw std::bad_alloc{}; }};
    throw std::runtime_error{"out of order"};
  }};
  BOOST_TEST(talk_to(to.port, "GET /stream HTTP/1.1\r\nHost: h\r\n" + last).status == 200);
  const auto failed = talk_to(to.port, get + last);
  BOOST_TEST(failed.status == 500);
  BOOST_TEST(failed.body == "out of order\n");
}

BOOST_AUTO_TEST_CASE(closes_the_connection_that_waits_longest_when_there_are_too_many) {
  const running_server to{repeat, {.connections_max = 2}};
  connection first{to.port};
  const connection second{to.port};
  BOOST_TEST(talk_to(to.port, get + last).status == 200);
  BOOST_TEST(is_closed(first));
  BOOST_TEST(to.server.refused() == 1U);
}

BOOST_AUTO_TEST_CASE(does_not_wait_for_a_client_that_does_not_read_its_response) {
  const std::string large(more_than_the_kernel_takes, 'x');
  const running_server to{
      [&large](const http_request& what) {
        return http_response{200, "text/plain", what.target == "/large" ? large : "small"};
      },
      {.connections_max = 1}};
  connection lazy{to.port};
  lazy.send("GET /large HTTP/1.1\r\nHost: h\r\n\r\n");
  (void)lazy.read_until("\r\n\r\n");
  BOOST_TEST(talk_to(to.port, get + last).status == 200);
}

BOOST_AUTO_TEST_CASE(refuses_a_connection_when_all_others_are_being_answered) {
  const running_server to{follow, {.connections_max = 1}};
  connection busy{to.port};
  busy.send(get + "\r\n");
  (void)busy.read_until("\r\n\r\n");
  connection late{to.port};
  BOOST_TEST(is_closed(late));
  BOOST_TEST(to.server.refused() == 1U);
}

BOOST_AUTO_TEST_CASE(answers_the_request_during_which_it_ends) {
  std::promise<void> asked;
  std::atomic<std::uint16_t> port{0};
  std::optional<running_server> to;
  to.emplace([&](const http_request&) {
    asked.set_value();
    const bool ends = eventually([&] { return !raw_socket{SOCK_STREAM}.try_connect(port); });
    return http_response{200, "text/plain", ends ? "farewell" : "it still listens"};
  });
  port = to->port;
  connection client{port};
  client.send(get + last);
  asked.get_future().wait();
  to.reset();
  const auto answer = client.read_all();
  BOOST_TEST(answer.ends_with("farewell"), answer);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
