// The order and size of a store's calls.
#include "caf_gossip/entities/storage/store_scheduler.hpp"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <tuple>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/entities/storage/store_fitness.hpp"
#include "caf_gossip/entities/storage/wakeup_claim.hpp"

namespace caf_gossip::test {

using namespace std::chrono_literals;

namespace {

using lane = detail::store_lane;
using client_list = std::vector<detail::store_client_id>;

struct three_types {
  three_types() {
    for (int count = 0; count < 3; ++count)
      (void)scheduler.add_client();
  }

  void offer_all(lane target) {
    for (const detail::store_client_id client : {0U, 1U, 2U})
      scheduler.offer(client, target, now);
  }
  /// Each type has this many rows.
  detail::store_ticket start(std::size_t rows = 1) {
    auto ticket = scheduler.start(now).value();
    ticket.fill([rows](auto, detail::batch_size room) {
      return detail::batch_size{std::min(rows, room.rows), 0};
    });
    return ticket;
  }
  void finish(const detail::store_ticket& ticket, std::size_t failures = 0) {
    scheduler.note_outcome(ticket, failures, now);
    scheduler.finish(ticket);
  }

  detail::store_ticket start_query() {
    auto ticket = scheduler.start(now).value();
    ticket.take_requests([this](auto, auto) {
      ++queries_taken;
      return detail::effect_query{};
    });
    return ticket;
  }
  /// Returns the types that get this reply.
  client_list reply(detail::store_ticket ticket, const expected<detail::effect_rows>& rows = {}) {
    for (auto& exchange : ticket.exchanges)
      exchange.reply = detail::effect_reply{rows};
    scheduler.note_replies(ticket, now);
    scheduler.finish(ticket);
    client_list replied;
    for (const auto& exchange : ticket.exchanges)
      replied.push_back(exchange.client);
    return replied;
  }

  int queries_taken = 0;
  detail::store_scheduler scheduler{{.calls_max = 3}, 1};
  time_point now{1h};
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(store_scheduler, three_types)

BOOST_AUTO_TEST_CASE(with_one_writer_no_read_is_queued_behind_waiting_writes) {
  detail::store_scheduler file{{.calls_max = 5, .has_one_writer = true}, 1};
  const auto client = file.add_client();
  file.set_member_count(40);
  for (const auto target : {lane::write_retry, lane::scan, lane::lookup, lane::background_job}) {
    file.offer(client, target, now);
    BOOST_TEST((file.start(now).value().lane == target));
  }
  for (const auto target : {lane::write, lane::bulk, lane::job, lane::commit, lane::respond})
    file.offer(client, target, now);
  BOOST_TEST((file.next_deadline() == never));
  for (const auto target : {lane::load, lane::check, lane::load_retry, lane::check_retry,
                            lane::poll, lane::receipt, lane::round}) {
    file.offer(client, target, now);
    auto ticket = file.start(now).value();
    BOOST_TEST((ticket.lane == target));
    ticket.served = 1;
    file.finish(ticket);
  }
}

BOOST_AUTO_TEST_CASE(with_one_writer_reads_that_may_write_leave_a_call_to_loads) {
  detail::store_scheduler file{{.calls_max = 2, .has_one_writer = true}, 1};
  const auto client = file.add_client();
  file.offer(client, lane::write, now);
  BOOST_TEST(file.start(now).has_value());
  file.offer(client, lane::lookup, now);
  BOOST_TEST(!file.start(now));
  file.offer(client, lane::load, now);
  BOOST_TEST((file.start(now).value().lane == lane::load));
}

BOOST_AUTO_TEST_CASE(with_one_writer_the_writing_lanes_take_turns_between_loads) {
  detail::store_scheduler file{{.calls_max = 5, .has_one_writer = true}, 1};
  const auto client = file.add_client();
  file.offer(client, lane::write, now);
  file.offer(client, lane::commit, now);
  for (const auto expected_lane : {lane::write, lane::commit, lane::write, lane::commit}) {
    const auto write = file.start(now += 1ms).value();
    BOOST_TEST((write.lane == expected_lane));
    BOOST_TEST(!file.start(now));
    file.offer(client, lane::load, now);
    auto load = file.start(now).value();
    load.served = 1;
    file.finish(load);
    file.finish(write); // Its client is not served, and so keeps its offer.
  }
}

BOOST_AUTO_TEST_CASE(periodic_calls_of_a_large_cluster_take_turns_and_pause_when_slow) {
  scheduler.set_member_count(40);
  offer_all(lane::poll);
  offer_all(lane::scan);
  for (const auto& [expected_lane, elapsed, pause] : {std::tuple{lane::poll, 101ms, 4ms},
                                                      {lane::scan, 350ms, 1000ms},
                                                      {lane::poll, 3000ms, 3000ms}}) {
    const auto ticket = start();
    BOOST_TEST((ticket.lane == expected_lane));
    BOOST_TEST((scheduler.next_deadline() == never));
    now += elapsed;
    finish(ticket);
    offer_all(ticket.lane);
    offer_all(lane::write);
    finish(start()); // Writes do not pause.
    BOOST_TEST((scheduler.next_deadline() == (now += pause)));
  }
}

BOOST_AUTO_TEST_CASE(a_host_of_a_large_cluster_probes_half_as_often) {
  detail::store_scheduler probing{{.probe_interval = 5s}, 1};
  (void)probing.add_client();
  for (std::size_t members = 39; const auto interval : {5s, 10s}) {
    probing.set_member_count(members++);
    const auto ticket = probing.start(now).value();
    probing.note_outcome(ticket, 0, now);
    probing.finish(ticket);
    BOOST_TEST((probing.next_deadline() == (now += interval)));
  }
}

BOOST_AUTO_TEST_CASE(runs_one_batch_of_each_kind_for_all_types_side_by_side) {
  for (const auto target : {lane::load, lane::check, lane::write, lane::poll})
    offer_all(target);
  const std::vector tickets{start(), start(), start()};
  for (const auto& ticket : tickets)
    BOOST_TEST(ticket.size.rows == 3U);
  BOOST_TEST((!scheduler.start(now) && scheduler.next_deadline() == never));
  finish(tickets[0]);
  BOOST_TEST(scheduler.start(now).has_value());
}

BOOST_AUTO_TEST_CASE(lets_the_types_take_turns_when_one_fills_the_batch) {
  offer_all(lane::write);
  const auto first = start(5000);
  BOOST_TEST((first.served == 1U && first.size.rows == 1024U));
  scheduler.offer(0, lane::write, now);
  BOOST_TEST(!scheduler.start(now));
  finish(first);
  BOOST_TEST((start().clients == client_list{1, 2, 0}));
}

BOOST_AUTO_TEST_CASE(a_failing_query_neither_fails_nor_delays_the_other_types) {
  const error failure{errc::timeout, "timed out"};
  offer_all(lane::scan);
  BOOST_TEST_REQUIRE(reply(start_query(), detail::effect_rows{.count_failure = failure}).empty());
  BOOST_TEST((reply(start_query()) == client_list{0}));
  BOOST_TEST((reply(start_query(), tl::unexpected<error>{failure}) == client_list{1}));
  BOOST_TEST((reply(start_query()) == client_list{2}));
  BOOST_TEST(queries_taken == 3);
  scheduler.offer(1, lane::scan, now);
  const auto hanging = start_query();
  scheduler.offer(0, lane::scan, now);
  scheduler.offer(2, lane::scan, now);
  BOOST_TEST((reply(start_query()) == client_list{0})); // The failure has halved the calls.
  reply(hanging);
  scheduler.offer(1, lane::scan, now);
  now += detail::store_scheduler::poll_gathering;
  BOOST_TEST((reply(start_query()) == client_list{2, 1}));
}

BOOST_AUTO_TEST_CASE(long_calls_leave_one_connection_to_the_other_lanes) {
  scheduler.offer(0, lane::scan, now);
  now += 1s;
  reply(start_query(), fail(errc::timeout, "timed out"));
  offer_all(lane::scan);
  offer_all(lane::bulk);
  const std::vector hanging{start(), start()};
  for (const auto target : {lane::receipt, lane::lookup, lane::write, lane::job}) {
    BOOST_TEST_REQUIRE(!scheduler.start(now));
    scheduler.offer(0, target, now);
    finish(start());
  }
  finish(hanging[0]);
  BOOST_TEST(scheduler.start(now).has_value());
}

BOOST_AUTO_TEST_CASE(slow_scans_get_half_of_a_single_connection) {
  detail::store_scheduler serial{{}, 1};
  serial.offer(serial.add_client(), lane::scan, now);
  const auto ticket = serial.start(now).value();
  serial.note_outcome(ticket, 0, now + 2s);
  serial.finish(ticket);
  BOOST_TEST((serial.next_deadline() == now + 4s));
}

BOOST_AUTO_TEST_CASE(a_coordinator_reads_while_it_commits_and_delays_no_poll) {
  const auto coordinator = scheduler.add_coordinator();
  scheduler.submit(coordinator, lane::commit, detail::write_request{.groups = {{}, {}}}, now);
  BOOST_TEST(start_query().size.rows == 2U);
  scheduler.submit(coordinator, lane::round, detail::round_request{}, now);
  BOOST_TEST((start_query().lane == lane::round && queries_taken == 0));
  offer_all(lane::poll);
  BOOST_TEST(scheduler.start(now).has_value());
}

BOOST_AUTO_TEST_CASE(a_job_that_waits_for_a_retry_stops_no_first_attempts) {
  scheduler.offer(0, lane::write_retry, now);
  const auto retry = start();
  scheduler.offer(0, lane::job, now);
  scheduler.offer(0, lane::write, now);
  finish(start());
  scheduler.offer(0, lane::write, now);
  finish(retry);
  BOOST_TEST((start().lane == lane::job));
}

BOOST_AUTO_TEST_CASE(a_background_job_stops_no_writes) {
  offer_all(lane::background_job);
  BOOST_TEST(start().clients.size() == 1U);
  scheduler.offer(0, lane::write, now);
  BOOST_TEST((start().lane == lane::write));
}

BOOST_AUTO_TEST_CASE(gathers_the_polls_of_all_types) {
  scheduler.offer(0, lane::poll, now);
  scheduler.offer(1, lane::poll, now + 10ms);
  BOOST_TEST((scheduler.next_deadline() == now + detail::store_scheduler::poll_gathering));
  scheduler.offer(2, lane::poll, now);
  BOOST_TEST(start().clients.size() == 3U);
}

BOOST_AUTO_TEST_CASE(alternates_jobs_and_writes_and_never_overlaps_them) {
  scheduler.offer(0, lane::write, now);
  auto ticket = start();
  offer_all(lane::job);
  for (const auto expected_lane : {lane::job, lane::write, lane::job}) {
    if (ticket.lane == lane::write)
      scheduler.offer(0, lane::write, now);
    BOOST_TEST(!scheduler.start(now));
    finish(ticket);
    ticket = start();
    BOOST_TEST((ticket.lane == expected_lane));
  }
}

BOOST_AUTO_TEST_CASE(shrinks_slow_batches_but_not_those_of_a_distant_store) {
  const auto rows_after = [this](duration round_trip, duration row_time) {
    std::size_t rows = 0;
    for (int round = 0; round < 30; ++round) {
      scheduler.offer(0, lane::write, now);
      const auto ticket = start(round == 0 ? 1 : 5000);
      rows = ticket.size.rows;
      now += round_trip + row_time * static_cast<duration::rep>(rows);
      finish(ticket);
    }
    return rows;
  };
  BOOST_TEST(rows_after(400ms, 10us) == 1024U);
  const auto rows = rows_after(1ms, 5ms);
  BOOST_TEST((rows >= 25 && rows <= 50), rows);
}

BOOST_AUTO_TEST_CASE(bounds_loads_by_the_bytes_of_the_last_batch) {
  scheduler.offer(0, lane::load, now);
  auto ticket = start(5000);
  ticket.size.bytes = ticket.size.rows << 20U;
  finish(ticket);
  scheduler.offer(0, lane::load, now);
  BOOST_TEST(start(5000).size.rows == 8U);
}

BOOST_AUTO_TEST_CASE(probes_after_a_failure_until_a_probe_succeeds) {
  scheduler.offer(0, lane::check, now);
  finish(start(), 1);
  const auto probe = start();
  BOOST_TEST((probe.lane == lane::probe));
  finish(probe, 1);
  BOOST_TEST((scheduler.next_deadline() == now + 1s));
  now += 1s;
  finish(start());
  BOOST_TEST((scheduler.next_deadline() == never));
}

BOOST_AUTO_TEST_CASE(a_host_is_unfit_only_while_it_fails_alone) {
  detail::store_fitness fitness;
  const auto observe = [&](bool is_failing, bool do_others_work, duration span) {
    for (const auto end = now + span; now < end; now += 500ms)
      fitness.update(is_failing, do_others_work, now);
    return fitness.is_fit();
  };
  BOOST_TEST(observe(true, true, 9s));
  BOOST_TEST(observe(true, false, 1min));
  BOOST_TEST(observe(true, true, 9s));
  BOOST_TEST(!observe(true, true, 2s));
  BOOST_TEST(!observe(false, true, 4s));
  BOOST_TEST(!observe(true, false, 1min));
  BOOST_TEST(observe(false, false, 6s));
}

BOOST_AUTO_TEST_CASE(only_another_holder_of_the_claim_stops_the_wakeups) {
  BOOST_TEST((detail::wakeup_claim{"blue", false}.may_wake()));
  detail::wakeup_claim claim{"blue", true};
  BOOST_TEST(!claim.may_wake());
  claim.note_failure();
  BOOST_TEST(claim.may_wake());
  claim.update("green", "blue");
  claim.note_failure();
  BOOST_TEST((!claim.may_wake() && claim.rival() == "green"));
  claim.update("blue", "green");
  claim.note_failure();
  BOOST_TEST((claim.may_wake() && claim.rival() == "green"));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
