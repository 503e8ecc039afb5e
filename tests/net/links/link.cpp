// Letters over a socket: their order, their bounds, and streams that lie.
#include "caf_gossip/net/links/link.hpp"
#include "tests/support/timing.hpp"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>
#include <unistd.h>

#include <boost/asio/executor_work_guard.hpp>
#include <boost/test/unit_test.hpp>

#include <algorithm>
#include <condition_variable>
#include <cstring>

namespace caf_gossip::test {

namespace {

using namespace std::chrono_literals;

struct received {
  std::uint64_t sender = 0;
  std::uint64_t target = 0;
  std::uint64_t number = 0;
  std::size_t bytes = 0;
  bool is_whole = true;
};

/// Remembers what has come.
class witness final : public net::letter_reader {
public:
  void on_letter(const wire::letter& what) override {
    const std::lock_guard guard{mutex_};
    all_.push_back({what.sender, what.target, what.message_id, what.bytes, what.is_whole()});
    changed_.notify_all();
  }
  std::unique_ptr<net::letter_work> on_turn_done() override {
    const std::lock_guard guard{mutex_};
    turns_.push_back(all_.size() - std::exchange(turn_begin_, all_.size()));
    return {};
  }
  void on_end(const std::string& why) override {
    const std::lock_guard guard{mutex_};
    end_ = why;
    changed_.notify_all();
  }

  std::vector<received> wait_for(std::size_t count) {
    std::unique_lock guard{mutex_};
    BOOST_TEST(changed_.wait_for(guard, patience, [&] { return all_.size() >= count; }));
    return all_;
  }
  /// The number of messages in each completed read.
  std::vector<std::size_t> turns() {
    const std::lock_guard guard{mutex_};
    return turns_;
  }
  std::string wait_for_end() {
    std::unique_lock guard{mutex_};
    BOOST_TEST(changed_.wait_for(guard, patience, [&] { return !end_.empty(); }));
    return end_;
  }

private:
  std::mutex mutex_;
  std::condition_variable changed_;
  std::vector<received> all_;
  std::vector<std::size_t> turns_;
  std::size_t turn_begin_ = 0;
  std::string end_;
};

struct pair_of_links {
  std::shared_ptr<boost::asio::io_context> io = std::make_shared<boost::asio::io_context>(1);
  boost::asio::executor_work_guard<boost::asio::io_context::executor_type> work{io->get_executor()};
  std::shared_ptr<net::link_budget> budget = std::make_shared<net::link_budget>();
  std::shared_ptr<witness> reader = std::make_shared<witness>();
  std::shared_ptr<witness> caller = std::make_shared<witness>();
  std::shared_ptr<net::link> from;
  std::shared_ptr<net::link> to;
  /// The other end of `from` while there is no `to`.
  int raw = -1;
  /// Of `from`. The other direction has the older format.
  bool is_compact = true;
  net::reading_threads threads{*io};

  pair_of_links() { threads.start(); }
  ~pair_of_links() {
    for (const auto& each : {from, to})
      if (each)
        each->close("the test is over");
    if (raw >= 0)
      ::close(raw);
    work.reset();
  }

  void connect(const std::optional<std::pair<net::link_keys, net::link_keys>>& keys = {},
               bool is_raw = false) {
    int sockets[2];
    BOOST_REQUIRE(::socketpair(AF_UNIX, SOCK_STREAM, 0, sockets) == 0);
    const auto first = keys ? std::optional{keys->first} : std::nullopt;
    const auto second = keys ? std::optional{keys->second} : std::nullopt;
    from = std::make_shared<net::link>(io, sockets[0], first, true, budget,
                                       net::link_options{.is_compact = is_compact});
    if (is_raw)
      raw = sockets[1];
    else
      to = std::make_shared<net::link>(io, sockets[1], second, false, budget);
    from->start(caller);
  }

  static expected<bool> send(net::link& over, std::uint64_t sender, std::uint64_t target,
                             std::uint64_t number, std::size_t bytes) {
    wire::letter what{wire::letter_kind::message, target};
    what.sender = sender;
    what.is_anonymous = sender == 0;
    what.message_id = number;
    std::vector<char> content(bytes, 'x');
    auto result = over.send(what, content);
    over.flush();
    return result;
  }
};

std::pair<net::link_keys, net::link_keys> agreed_keys() {
  const auto one = net::make_link_secret();
  const auto other = net::make_link_secret();
  return {*net::agree(one, other.shown, true), *net::agree(other, one.shown, false)};
}

} // namespace

BOOST_FIXTURE_TEST_SUITE(link, pair_of_links)

BOOST_AUTO_TEST_CASE(keeps_the_order_of_each_pair_and_lets_short_letters_overtake_long_ones) {
  constexpr std::size_t large = std::size_t{8} << 20U;
  for (const int variant : {0, 1, 2, 3}) {
    const bool is_sealed = variant % 2 == 1;
    pair_of_links both;
    both.is_compact = variant >= 2;
    both.connect(is_sealed ? std::optional{agreed_keys()} : std::nullopt);
    // Nobody reads yet, so all of them wait.
    BOOST_TEST(send(*both.from, 1, 2, 1, large).has_value());
    BOOST_TEST(send(*both.from, 1, 2, 2, 100).has_value());
    for (const std::uint64_t next : {3U, 4U}) // in memory that was used before
      BOOST_TEST(send(*both.from, 1, 2, next, large).has_value());
    for (std::uint64_t i = 1; i <= 1000; ++i)
      BOOST_TEST(send(*both.from, 3, 4, i, 100).has_value());
    both.to->start(both.reader);
    const auto all = both.reader->wait_for(1004);
    std::uint64_t last = 0;
    for (const auto& one : all)
      if (one.sender == 3)
        BOOST_TEST(one.number == ++last);
    const auto at =
        std::find_if(all.begin(), all.end(), [](const auto& one) { return one.sender == 1; });
    BOOST_TEST(at->bytes == large);
    BOOST_TEST(at->is_whole);
    BOOST_TEST((at - all.begin() > 10), "others need not wait for a long letter");
    const auto next =
        std::find_if(at + 1, all.end(), [](const auto& one) { return one.sender == 1; });
    BOOST_TEST(next->number == 2U);
    BOOST_TEST(both.budget->waiting == 0U);
  }
}

BOOST_AUTO_TEST_CASE(lets_no_long_letter_overtake_short_ones_of_its_pair) {
  constexpr std::uint64_t count = 10'000;
  connect();
  for (std::uint64_t i = 1; i <= count; ++i) // Nobody reads yet, so most of them wait.
    BOOST_REQUIRE(send(*from, 1, 2, i, i == count ? 100'000 : 100).has_value());
  to->start(reader);
  BOOST_TEST(std::ranges::is_sorted(reader->wait_for(count), {}, &received::number));
}

BOOST_AUTO_TEST_CASE(shows_progress_only_while_the_peer_reads_a_backlog) {
  connect();
  BOOST_REQUIRE(send(*from, 1, 2, 1, 100).has_value());
  BOOST_TEST(from->backlog_progress() == 0U);
  BOOST_REQUIRE(send(*from, 1, 2, 2, std::size_t{8} << 20U).has_value());
  BOOST_TEST(from->backlog_progress() == 0U);
  to->start(reader);
  (void)reader->wait_for(2);
  BOOST_TEST(from->backlog_progress() > 0U);
}

BOOST_AUTO_TEST_CASE(reads_a_burst_of_small_messages_in_small_batches) {
  constexpr std::uint64_t count = 20'000;
  connect();
  for (std::uint64_t number = 1; number <= count; ++number)
    BOOST_REQUIRE(send(*from, 1, 2, number, 100).has_value());
  to->start(reader);
  reader->wait_for(count);
  const auto turns = reader->turns();
  BOOST_REQUIRE(turns.size() > 1U);
  // The first read does not know the size of the messages yet.
  BOOST_TEST(*std::max_element(turns.begin() + 1, turns.end())
             <= 2 * net::link_record::messages_max);
}

BOOST_AUTO_TEST_CASE(writes_a_short_rest_with_the_last_piece) {
  constexpr auto piece = net::link_record::sealed_piece_bytes;
  const auto pieces_of = [&](std::size_t bytes) {
    net::letter_queue queue{budget, piece, false, true};
    wire::letter envelope{wire::letter_kind::message, 1};
    std::vector<char> content(bytes);
    BOOST_REQUIRE(queue.add(envelope, content).has_value());
    std::vector<std::size_t> sizes;
    for (net::link_record record; queue.next(record, false);) {
      BOOST_TEST(record.is_announcement == sizes.empty());
      sizes.push_back(record.piece.size());
    }
    return sizes;
  };
  BOOST_TEST((pieces_of(2 * piece + 20) == std::vector<std::size_t>{0, piece, piece + 20}));
  BOOST_TEST((pieces_of(piece + piece / 2) == std::vector<std::size_t>{0, piece, piece / 2}));
}

BOOST_AUTO_TEST_CASE(keeps_an_anonymous_letter_in_order_with_all_letters_to_its_target) {
  constexpr std::size_t large = std::size_t{4} << 20U;
  connect();
  std::uint64_t number = 0;
  for (const auto& [sender, bytes] : std::vector<std::pair<std::uint64_t, std::size_t>>{
           {1, large}, {2, 2 * large}, {0, 10}, {3, 10}, {0, large}, {1, 10}, {4, 10}})
    BOOST_REQUIRE(send(*from, sender, 9, ++number, bytes).has_value());
  std::vector<char> nothing;
  wire::letter exit_signal{wire::letter_kind::ended, 4};
  exit_signal.message_id = ++number;
  BOOST_REQUIRE(from->send(exit_signal, nothing).has_value());
  BOOST_REQUIRE(send(*from, 0, 8, 0, 10).has_value()); // Other targets need not wait.
  to->start(reader);
  BOOST_TEST(std::ranges::is_sorted(reader->wait_for(number + 1), {}, &received::number));
  BOOST_TEST(budget->waiting == 0U);
}

BOOST_AUTO_TEST_CASE(lets_no_long_anonymous_letter_overtake_short_ones_that_have_waited) {
  connect();
  std::uint64_t number = 0;
  BOOST_REQUIRE(send(*from, 1, 9, ++number, std::size_t{4} << 20U).has_value());
  while (number <= 20)
    BOOST_REQUIRE(send(*from, 1, 9, ++number, 60'000).has_value());
  BOOST_REQUIRE(send(*from, 0, 9, ++number, 100'000).has_value());
  to->start(reader);
  BOOST_TEST(std::ranges::is_sorted(reader->wait_for(number), {}, &received::number));
}

BOOST_AUTO_TEST_CASE(writes_an_end_behind_the_letters_of_its_actor_and_a_last_letter_behind_all) {
  connect();
  BOOST_TEST(send(*from, 1, 10, 0, std::size_t{4} << 20U).has_value());
  BOOST_TEST(send(*from, 1, 11, 0, std::size_t{8} << 20U).has_value());
  BOOST_TEST(send(*from, 2, 12, 0, std::size_t{16} << 20U).has_value());
  wire::letter last{wire::letter_kind::message, 13};
  last.is_last = true;
  std::vector<char> nothing;
  BOOST_TEST(from->send(last, nothing).has_value());
  BOOST_TEST(from->send(wire::letter{wire::letter_kind::ended, 1}, nothing).has_value());
  to->start(reader);
  std::vector<std::uint64_t> targets;
  for (const auto& one : reader->wait_for(5))
    targets.push_back(one.target);
  BOOST_TEST(targets == (std::vector<std::uint64_t>{10, 11, 1, 12, 13}));
  BOOST_TEST(budget->waiting == 0U);
}

BOOST_AUTO_TEST_CASE(carries_letters_in_both_directions) {
  connect(agreed_keys());
  to->start(reader);
  BOOST_TEST(send(*to, 1, 2, 7, 10).has_value()); // waits until the caller has written
  BOOST_TEST(caller->wait_for(1).front().number == 7U);
  BOOST_TEST(send(*from, 2, 1, 8, 10).has_value());
  BOOST_TEST(reader->wait_for(1).front().number == 8U);
}

BOOST_AUTO_TEST_CASE(refuses_what_is_beyond_its_bounds) {
  budget->message_bytes_max = 1000;
  budget->waiting_bytes_max = std::size_t{2} << 20U;
  connect({}, true); // nobody reads
  BOOST_TEST(send(*from, 1, 2, 1, 1000).has_value());
  const auto too_long = send(*from, 1, 2, 1, 1001);
  BOOST_TEST(too_long.error().text == "a message has 1001 bytes; the limit is 1000");
  error refused;
  for (int i = 0; i < 100'000 && refused.code == errc::none; ++i)
    if (const auto sent = send(*from, 1, 2, 1, 1000); !sent)
      refused = sent.error();
  BOOST_TEST(refused.code == errc::limit_reached);
  BOOST_TEST(budget->waiting <= budget->waiting_bytes_max);
  wire::letter notice{wire::letter_kind::ended, 1};
  notice.is_notice = true;
  std::vector<char> nothing;
  std::size_t most = 0;
  for (int i = 0; i < 100'000 && from->send(notice, nothing); ++i)
    most = std::max<std::size_t>(most, budget->waiting);
  BOOST_TEST(most > budget->waiting_bytes_max, "notices have room of their own");
  BOOST_TEST(most <= budget->waiting_bytes_max / 4 * 5);
  BOOST_TEST(caller->wait_for_end() == refused.text, "no notice is lost in silence");
}

BOOST_AUTO_TEST_CASE(has_room_for_notices_while_other_links_hold_all_bytes) {
  const auto of_others = 2 * budget->all_waiting_bytes_max + budget->message_bytes_max;
  budget->waiting = of_others;
  connect({}, true); // nobody reads
  wire::letter notice{wire::letter_kind::ended, 1};
  notice.is_notice = true;
  std::vector<char> nothing;
  std::size_t most = 0;
  for (int i = 0; i < 1'000'000 && from->send(notice, nothing); ++i)
    most = std::max(most, budget->waiting - of_others);
  BOOST_TEST(most > net::letter_queue::notice_reserve_bytes / 2);
  BOOST_TEST(most < net::letter_queue::notice_reserve_bytes + 100);
}

BOOST_AUTO_TEST_CASE(counts_no_notices_against_that_room_that_it_has_written) {
  constexpr std::size_t mebibyte = std::size_t{1} << 20U;
  budget->waiting = 2 * budget->all_waiting_bytes_max + budget->message_bytes_max;
  connect({}, true);
  BOOST_REQUIRE(send(*from, 2, 3, 1, 40 * mebibyte).has_value()); // It is under way all the time.
  wire::letter notice{wire::letter_kind::ended, 1};
  notice.is_notice = true;
  std::vector<char> nothing;
  std::vector<char> read(mebibyte);
  for (int round = 0; round < 30; ++round) {
    for (int i = 0; i < 3000; ++i)
      BOOST_REQUIRE(from->send(notice, nothing).has_value());
    BOOST_REQUIRE(::recv(raw, read.data(), read.size(), MSG_WAITALL) == std::ssize(read));
  }
}

BOOST_AUTO_TEST_CASE(skips_a_letter_that_is_too_long_for_the_other_side) {
  const auto small = std::make_shared<net::link_budget>();
  small->message_bytes_max = 100'000;
  int sockets[2];
  BOOST_REQUIRE(::socketpair(AF_UNIX, SOCK_STREAM, 0, sockets) == 0);
  from = std::make_shared<net::link>(io, sockets[0], std::nullopt, true, budget);
  to = std::make_shared<net::link>(io, sockets[1], std::nullopt, false, small);
  from->start(caller);
  to->start(reader);
  BOOST_TEST(send(*from, 1, 2, 1, 200'000).has_value());
  BOOST_TEST(send(*from, 1, 2, 2, 100'000).has_value());
  const auto all = reader->wait_for(2);
  BOOST_TEST(!all[0].is_whole);
  BOOST_TEST(all[0].bytes == 200'000U);
  BOOST_TEST(all[1].is_whole);
}

BOOST_AUTO_TEST_CASE(ends_when_its_bytes_cannot_be_followed) {
  const std::vector<std::vector<std::uint32_t>> lies{
      {0xffffffff, 0},               // a record of 4 GiB
      {8, 5, 0, 0},                  // a piece of a letter that was never begun
      {8, 0, 0x7fffffff, 0},         // a letter that is longer than its record
      {16, 0, 12, 0xffffffff, 0, 0}, // no letter at all
      {0x80000004, 0, 0},            // a truncated compact envelope
  };
  for (const auto& words : lies) {
    pair_of_links both;
    both.connect({}, true);
    BOOST_REQUIRE(::send(both.raw, words.data(), words.size() * 4, 0)
                  == static_cast<ssize_t>(words.size() * 4));
    BOOST_TEST(both.caller->wait_for_end() == "invalid record stream");
    BOOST_TEST(send(*both.from, 1, 2, 1, 1).error().code == errc::send_failed);
  }
}

BOOST_AUTO_TEST_CASE(believes_nobody_without_its_keys) {
  const auto keys = agreed_keys();
  connect(std::pair{keys.first, agreed_keys().second});
  to->start(reader);
  // The stream begins with a record of its own, so the other side may have closed it already.
  (void)send(*from, 1, 2, 1, 10);
  BOOST_TEST(reader->wait_for_end() == "invalid record stream");
  BOOST_TEST(reader->wait_for(0).empty());
}

BOOST_AUTO_TEST_CASE(waits_longer_for_a_frozen_member_than_a_stream_of_frames) {
  const int socket = ::socket(AF_INET, SOCK_STREAM, 0);
  const auto sut =
      std::make_shared<net::link>(std::make_shared<boost::asio::io_context>(), socket, std::nullopt,
                                  true, std::make_shared<net::link_budget>());
  int milliseconds = 0;
  socklen_t size = sizeof milliseconds;
  BOOST_REQUIRE(::getsockopt(socket, IPPROTO_TCP, TCP_USER_TIMEOUT, &milliseconds, &size) == 0);
  BOOST_TEST(milliseconds == 10'000);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
