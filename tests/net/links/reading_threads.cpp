// Reading goes on while the one that has read a message takes long.
#include "caf_gossip/net/links/reading_threads.hpp"

#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/post.hpp>
#include <boost/test/unit_test.hpp>

#include <atomic>
#include <functional>
#include <future>
#include <thread>
#include <utility>

namespace caf_gossip::test {

namespace {

struct played_work final : net::letter_work {
  explicit played_work(std::function<void()> what) : does(std::move(what)) {}

  void run() override { does(); }
  void give_away() override { is_given_away = true; }

  std::function<void()> does;
  std::atomic<bool> is_given_away{false};
};

} // namespace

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
    std::thread::id answerer;
    std::promise<void> is_back;
    // Only another handler can end this one.
    played_work first{[&] { answerer = answer.get_future().get(); }};
    played_work second{[] {}};
    boost::asio::post(io, [&] {
      waiter = std::this_thread::get_id();
      threads.do_long(first);
      is_back.set_value();
    });
    boost::asio::post(io, [&] {
      threads.do_long(second);
      answer.set_value(std::this_thread::get_id());
    });
    is_back.get_future().get();
    BOOST_TEST(first.is_given_away.load());
    BOOST_TEST(second.is_given_away.load(), "the only thread that is left runs no work");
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
