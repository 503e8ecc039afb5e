// Reading goes on while the one that has read a message takes long.
#include "caf_gossip/net/links/reading_threads.hpp"

#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/post.hpp>
#include <boost/test/unit_test.hpp>

#include <future>
#include <thread>

namespace caf_gossip::test {

BOOST_AUTO_TEST_SUITE(reading_threads)

BOOST_AUTO_TEST_CASE(go_on_while_one_of_them_waits) {
  boost::asio::io_context io{2};
  boost::asio::executor_work_guard<boost::asio::io_context::executor_type> work{io.get_executor()};
  net::reading_threads threads{io};
  threads.start();
  std::thread::id leader;
  for (int i = 0; i < 3; ++i) {
    std::thread::id waiter;
    std::promise<std::thread::id> answer;
    std::promise<std::thread::id> got;
    boost::asio::post(io, [&] {
      waiter = std::this_thread::get_id();
      // Only another handler can end this one.
      threads.do_long([&] { got.set_value(answer.get_future().get()); });
    });
    boost::asio::post(io, [&] { answer.set_value(std::this_thread::get_id()); });
    const auto answerer = got.get_future().get();
    BOOST_TEST((answerer != waiter));
    BOOST_TEST((i == 0 || waiter == leader), "who has taken over goes on reading");
    leader = answerer;
  }
  work.reset();
}

BOOST_AUTO_TEST_CASE(stay_awake_only_while_that_is_mostly_worth_it) {
  net::wakefulness sut;
  const auto tries_if_in_vain = [&](int one_of) {
    int tries = 0;
    for (int i = 0; i < 100'000; ++i)
      if (sut.shall_stay_awake())
        ++tries % one_of == 0 ? sut.was_in_vain() : sut.was_worth_it();
    return tries;
  };
  BOOST_TEST(tries_if_in_vain(1) < 500);
  BOOST_TEST(tries_if_in_vain(2) < 1000);
  BOOST_TEST(tries_if_in_vain(20) > 90'000);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
