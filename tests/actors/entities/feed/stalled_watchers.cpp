// Watchers that do not respond, and what they cost the other watchers.
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>
#include <caf/scoped_actor.hpp>
#include <caf/stateful_actor.hpp>

#include "actors/entities/admin/entity_metrics.hpp"
#include "actors/entities/node/entity_services.hpp"
#include "caf_gossip/entities/feed/watch_budget.hpp"
#include "caf_gossip/feed.hpp"
#include "caf_gossip/test_kit.hpp"
#include "seam/sending.hpp"
#include "tests/support/captured_stderr.hpp"

namespace caf_gossip::test {

using namespace std::chrono_literals;
using detail::watch_budget;

namespace {

constexpr std::size_t mebibyte = std::size_t{1} << 20U;

/// Any number of watches, which two actors share.
struct watching_clients {
  /// After so many pages, it keeps all promises.
  std::size_t responses = 0;
  std::size_t pages = 0;
  std::size_t events = 0;
  std::size_t ended = 0;
};

struct watched_feed {
  /// An actor that keeps a promise refers to itself.
  ~watched_feed() {
    for (const auto& actor : actors)
      compat::send_exit(actor);
    nodes.run();
  }

  static void host(cluster& node, const std::shared_ptr<entity_store>& store) {
    const auto make = [](caf::stateful_actor<int>* self, int) -> caf::behavior {
      return {[self](int count, int bytes) {
        for (int index = 0; index < count; ++index) // Its JSON doubles the size.
          (void)add_event(self, std::string(static_cast<std::size_t>(bytes) / 2, 'x'));
      }};
    };
    BOOST_REQUIRE(node.entities<int>("source", make, {.store = store, .events = true}));
  }

  void add_batch(int count, std::size_t bytes) {
    nodes.call<void>(nodes.entities<int>("source"), 1, count, static_cast<int>(bytes));
    nodes.advance(50ms);
  }

  void watch(const caf::actor& watcher, std::size_t count, const event_query& query = {}) {
    for (std::size_t index = 0; index < count; ++index)
      BOOST_REQUIRE(watch_events(nodes.node(), nodes.store(), query, watcher));
  }

  std::shared_ptr<watching_clients> add_clients(std::size_t count, std::size_t responses,
                                                const event_query& query = {}) {
    auto shared = std::make_shared<watching_clients>(watching_clients{responses});
    const auto make = [](caf::event_based_actor* self,
                         const std::shared_ptr<watching_clients>& clients) -> caf::behavior {
      const auto promises = std::make_shared<std::vector<caf::response_promise>>();
      return {[=](const event_page& page) {
                clients->events += page.events.size();
                if (++clients->pages > clients->responses)
                  promises->push_back(self->make_response_promise());
              },
              [=](const watch_failed& failure) {
                BOOST_CHECK(failure.code == errc::limit_reached);
                ++clients->ended;
              }};
    };
    for (const auto share : {count / 2, count - count / 2})
      watch(actors.emplace_back(nodes.system().spawn(make, shared)), share, query);
    return shared;
  }

  std::shared_ptr<watching_clients> add_prompt(const event_query& query = {}) {
    return add_clients(1, SIZE_MAX, query);
  }

  event_query at_head() { return {.after = feed_head(nodes.store()).value(), .type = "source"}; }

  bool has_counted(std::size_t ended) {
    const auto text =
        entity_metrics_text(nodes.node(), entity_services::of(nodes.system())->entities());
    return text.find("\ncaf_gossip_feed_watches_stalled_total " + std::to_string(ended) + '\n')
           != std::string::npos;
  }

  test_cluster nodes{host, {.hosts = 1}};
  std::vector<caf::actor> actors;
};

} // namespace

BOOST_AUTO_TEST_SUITE(stalled_watchers)

BOOST_AUTO_TEST_CASE(only_the_oldest_pages_above_the_limit_end_their_watches) {
  watch_budget budget;
  const time_point start{1h};
  for (std::uint64_t id = 1; id <= 64; ++id)
    budget.add(id, mebibyte, start, id);
  BOOST_TEST(!budget.take_stalled(start + 1h));
  budget.add(65, 2 * mebibyte, start + 1s, 65);
  BOOST_TEST(!budget.take_stalled(start + 1999ms));
  for (const std::uint64_t id : {1U, 2U, 0U})
    BOOST_TEST(budget.take_stalled(start + 2s).value_or(0) == id);
  BOOST_TEST(budget.bytes() == 66 * mebibyte);
  for (const std::uint64_t id : {1U, 1U, 3U, 99U})
    budget.release(id, start + 2s);
  BOOST_TEST(budget.bytes() == 64 * mebibyte);
}

BOOST_AUTO_TEST_CASE(a_burst_that_waits_for_a_cpu_has_no_stalled_watch) {
  watch_budget budget;
  time_point now{1h};
  for (std::uint64_t id = 1; id <= 190; ++id)
    budget.add(id, mebibyte, now, id);
  for (std::uint64_t id = 1; id <= 10; ++id) {
    BOOST_TEST(!budget.take_stalled(now += 1s));
    budget.release(id, now);
  }
  budget.release(190, now + 1s); // A younger page excuses nothing.
  BOOST_TEST(budget.take_stalled(now + 2s).value_or(0) == 11U);
}

BOOST_AUTO_TEST_CASE(first_pages_shrink_and_leave_capacity) {
  watch_budget budget;
  std::string sizes;
  for (const std::size_t added : {31U, 1U, 159U, 1U, 63U, 1U}) {
    budget.add(sizes.size(), added * mebibyte, {}, sizes.size());
    sizes += std::to_string(budget.page_size(9, 99, true, true));
    for (const bool has_new_watches : {false, true})
      sizes += std::to_string(budget.page_size(9, 99, false, has_new_watches));
    sizes += ' ';
  }
  BOOST_TEST(sizes == "999 199 199 090 090 000 ");
}

BOOST_FIXTURE_TEST_CASE(many_clients_with_small_events_block_no_watcher, watched_feed) {
  const captured_stderr log;
  for (int batch = 0; batch < 3; ++batch)
    add_batch(1, 14'000);
  const auto earlier = add_prompt();
  const auto stalled = add_clients(15'000, 0, {.page_size = 1});
  const auto later = add_prompt();
  const auto live = add_prompt(at_head());
  add_batch(1, 10);
  BOOST_TEST((earlier->events == 4 && later->events == 4 && live->events == 1));
  const auto first_pages = stalled->pages;
  BOOST_TEST((first_pages < 15'000 && stalled->ended == 0));
  nodes.advance(5s);
  BOOST_TEST(stalled->pages == 15'000U);
  BOOST_TEST(stalled->ended == first_pages); // The later pages are within the limit.
  BOOST_TEST(has_counted(stalled->ended));
  BOOST_TEST(log.text().find("stalled watches have ended") != std::string::npos);
}

BOOST_FIXTURE_TEST_CASE(clients_with_large_events_block_no_watcher, watched_feed) {
  for (int batch = 0; batch < 3; ++batch)
    add_batch(1, 4 * mebibyte);
  const auto old = add_prompt();
  nodes.run();
  const auto stalled = add_clients(60, 10);
  nodes.run();
  const auto unanswered = stalled->pages - stalled->responses;
  const auto catching_up = add_prompt();
  const auto live = add_prompt(at_head());
  for (int batch = 0; batch < 2; ++batch)
    add_batch(1, 4 * mebibyte);
  BOOST_TEST((old->events == 5 && live->events == 2 && catching_up->events == 0));
  nodes.advance(2s);
  BOOST_TEST(catching_up->events == 5U);
  nodes.advance(3s);
  BOOST_TEST((stalled->ended == unanswered && stalled->pages == 70));
  BOOST_TEST(old->ended + live->ended + catching_up->ended == 0U);
}

BOOST_FIXTURE_TEST_CASE(a_burst_of_prompt_watchers_is_not_ended, watched_feed) {
  add_batch(100, 20'000);
  const auto burst = add_clients(150, SIZE_MAX);
  nodes.advance(5s);
  BOOST_TEST((burst->events == 15'000 && has_counted(0)));
}

BOOST_FIXTURE_TEST_CASE(pages_in_a_blocked_mailbox_count_until_they_are_freed, watched_feed) {
  const captured_stderr log;
  add_batch(1, 4 * mebibyte);
  std::shared_ptr<watching_clients> catching_up;
  {
    const caf::scoped_actor blocked{nodes.system()};
    watch(caf::actor_cast<caf::actor>(blocked), 48);
    nodes.advance(3s);
    const auto beside_one = add_prompt();
    nodes.run();
    BOOST_TEST(beside_one->events == 1U);
    const caf::scoped_actor also_blocked{nodes.system()};
    watch(caf::actor_cast<caf::actor>(also_blocked), 16);
    nodes.advance(3s);
    catching_up = add_prompt();
    const auto live = add_prompt(at_head());
    add_batch(1, 10);
    nodes.advance(11s);
    BOOST_TEST((has_counted(48) && catching_up->events == 0 && live->events == 1));
    BOOST_TEST(log.text().find("still hold 192 MiB") != std::string::npos);
  }
  nodes.run();
  BOOST_TEST(catching_up->events == 2U);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
