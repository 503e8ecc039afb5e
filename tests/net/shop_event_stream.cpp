// The queue limit of the shop's server-sent events. tests/demo/ tests the rest on real processes.
#include "examples/shop/event_stream.hpp"

#include <memory>
#include <string>

#include <boost/asio/read.hpp>
#include <boost/test/unit_test.hpp>

namespace caf_gossip::test {

BOOST_AUTO_TEST_SUITE(shop_event_stream)

BOOST_AUTO_TEST_CASE(a_full_queue_ends_the_stream_without_a_gap) {
  boost::asio::io_context io;
  boost::asio::ip::tcp::acceptor acceptor{io, {boost::asio::ip::address_v4::loopback(), 0}};
  boost::asio::ip::tcp::socket client{io};
  client.connect(acceptor.local_endpoint());
  auto stream = std::make_shared<web::event_stream>(io.get_executor(), acceptor.accept());
  bool is_closed = false;
  stream->start([&] { is_closed = true; });
  const std::string data(1000, 'x');
  std::string sent;
  for (int id = 0; id < 1000; ++id) {
    stream->send("status", std::to_string(id), data);
    sent.append("event: status\nid: ").append(std::to_string(id));
    sent.append("\ndata: ").append(data).append("\n\n");
  }
  stream->finish();
  stream.reset();
  std::string received;
  boost::asio::async_read(client, boost::asio::dynamic_buffer(received), [](auto, auto) {});
  io.run();
  received.erase(0, received.find("event: "));
  BOOST_TEST(is_closed);
  BOOST_TEST(received.size() > 256'000U);
  BOOST_TEST(received.size() < 260'000U);
  BOOST_TEST(sent.starts_with(received));
  BOOST_TEST(received.ends_with("\n\n"));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
