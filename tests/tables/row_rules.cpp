/// Writes, merges and sweeps of each kind of table, and the steps that replicate them.
#include "caf_gossip/tables/row_rules.hpp"

#include <chrono>
#include <limits>
#include <optional>
#include <string>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/tables/reconciliation.hpp"
#include "tests/support/tables/tables.hpp"

namespace caf_gossip::test {

namespace {

using namespace std::chrono_literals;
using data::table_kind;
using data::table_state;

constexpr unix_time noon{std::chrono::days{20'000} + 12h};

errc put(table_state& state, const std::string& key, const std::string& value = "v",
         unix_time wall = noon) {
  return code_of(data::write_value(state, key, value, 0, wall));
}

errc erase(table_state& state, const std::string& key) {
  return code_of(data::write_value(state, key, std::nullopt, 0, noon));
}

data::settled_writes all_settled() {
  return {[](data::dot) { return true; }, unix_time::max()};
}

errc increment(table_state& state, std::uint64_t amount, std::optional<unix_time> expiry,
               unix_time wall = noon) {
  return code_of(data::write_increment(state, "k", amount, expiry, wall, 3, all_settled));
}

void add(table_state& state, std::uint64_t amount, unix_time wall = noon) {
  BOOST_REQUIRE(increment(state, amount, std::nullopt, wall) == errc::none);
}

std::string value_of(const table_state& state, const std::string& key) {
  return data::find_entry(state, key, noon).value_or(data::entry{}).value;
}

errc pull(table_state& to, const table_state& from, unix_time wall = noon) {
  const auto request = data::make_pull_request(to, 1);
  return code_of(data::apply_pages(to, data::version_vector{request.vector},
                                   data::make_pages(from, request), wall));
}

void sweep_all(table_state& state, unix_time wall = noon,
               const data::settled_writes& settled = all_settled()) {
  for (unsigned part = 0; part < data::rounds_per_sweep; ++part)
    data::sweep(state, part, wall, settled);
}

template <table_kind Kind>
struct replicas {
  table_state a{Kind, {}, 1};
  table_state b{Kind, {}, 2};
  table_state c{Kind, {}, 3};
};

using maps = replicas<table_kind::map>;
using sets = replicas<table_kind::expiring_set>;
using counters = replicas<table_kind::counters>;

} // namespace

BOOST_AUTO_TEST_SUITE(row_rules)

BOOST_FIXTURE_TEST_CASE(the_later_write_wins_even_with_a_slower_clock, maps) {
  put(a, "k", "first", noon + 30s);
  put(b, "k", "concurrent", noon);
  pull(b, a);
  BOOST_TEST(value_of(b, "k") == "first");
  put(b, "k", "second", noon);
  pull(a, b);
  BOOST_TEST(value_of(a, "k") == "second");
}

BOOST_FIXTURE_TEST_CASE(a_pull_removes_a_row_whose_tombstone_is_pruned, maps) {
  put(a, "k");
  pull(b, a);
  erase(a, "k");
  sweep_all(a);
  BOOST_TEST(a.rows().size() == 1U);
  sweep_all(a);
  BOOST_TEST(a.rows().size() == 0U);
  pull(a, b);
  pull(b, a);
  BOOST_TEST(a.rows().size() + b.rows().size() == 0U);
}

BOOST_FIXTURE_TEST_CASE(a_pull_removes_a_deleted_row_that_was_pushed_after_its_request, maps) {
  put(a, "k");
  const auto late = a.take_pushes().at(0);
  erase(a, "k");
  sweep_all(a);
  sweep_all(a);
  const auto pages = data::make_pages(a, data::make_pull_request(b, 1));
  BOOST_TEST(data::apply_push(b, late).has_value());
  BOOST_TEST(data::apply_pages(b, {}, pages, noon).has_value());
  BOOST_TEST(b.rows().size() == 0U);
}

BOOST_FIXTURE_TEST_CASE(a_tombstone_waits_for_the_row_that_it_deletes, maps) {
  put(a, "k");
  pull(b, a);
  erase(b, "k");
  const auto batch = b.take_pushes().at(0);
  BOOST_TEST(!data::can_apply(c, batch));
  pull(c, a);
  BOOST_TEST(data::can_apply(c, batch));
}

BOOST_FIXTURE_TEST_CASE(a_push_omits_only_what_its_writer_has_overwritten, maps) {
  put(a, "own", "first");
  put(a, "displaced", "mine");
  put(a, "own", "second");
  put(b, "displaced", "theirs", noon + 1s);
  pull(a, b);
  const auto batch = a.take_pushes().at(0);
  BOOST_REQUIRE(batch.rows.size() == 2U);
  BOOST_TEST(batch.rows[0].value == "mine");
  BOOST_TEST(batch.rows[1].value == "second");
}

BOOST_FIXTURE_TEST_CASE(a_pull_of_one_change_lists_one_range, maps) {
  for (std::size_t number = 0; number < 20'000; ++number)
    put(a, token_key(number % 15'000 * 7 % 10'000));
  pull(b, a);
  put(a, token_key(77));
  const auto pages = data::make_pages(a, data::make_pull_request(b, 1));
  BOOST_TEST(pages.size() == 1U);
  BOOST_TEST(pages[0].rows.size() == 1U);
  BOOST_TEST(pages[0].removed.size() < 10U);
}

BOOST_FIXTURE_TEST_CASE(an_element_keeps_its_latest_expiry, sets) {
  BOOST_TEST(code_of(data::write_element(a, "k", noon, noon)) == errc::invalid_argument);
  BOOST_TEST(data::write_element(a, "k", noon + 2h, noon).has_value());
  BOOST_TEST(data::write_element(a, "k", noon + 1h, noon).has_value());
  BOOST_TEST(data::write_element(b, "k", noon + 1h, noon).has_value());
  pull(a, b);
  BOOST_TEST(data::has_element(a, "k", noon + 2h - 1ms));
  BOOST_TEST(!data::has_element(a, "k", noon + 2h));
  sweep_all(a, noon + 2h + data::expiry_grace);
  BOOST_TEST(a.rows().size() == 1U);
  sweep_all(a, noon + 3h);
  BOOST_TEST(a.rows().size() == 0U);
  BOOST_TEST(a.expired_through() == data::to_stamp(noon + 2h));
}

BOOST_FIXTURE_TEST_CASE(a_lower_base_does_not_lower_a_total, counters) {
  add(a, 5);
  pull(b, a);
  add(b, 7);
  sweep_all(a, noon + 48h);
  pull(b, a);
  BOOST_TEST(data::total_of(b, "k", noon) == 12U);
  add(b, 1); // The base covers today, so this goes to the next day.
  pull(a, b);
  BOOST_TEST(data::total_of(a, "k", noon) == 13U);
}

BOOST_FIXTURE_TEST_CASE(an_increment_expires_and_a_count_does_not_wrap, counters) {
  constexpr auto highest = std::numeric_limits<std::uint64_t>::max();
  BOOST_TEST(increment(a, 3, noon + 1h) == errc::none);
  add(a, 4);
  BOOST_TEST(data::total_of(a, "k", noon) == 7U);
  BOOST_TEST(data::total_of(a, "k", noon + 1h) == 4U);
  BOOST_TEST(increment(a, 1, noon) == errc::invalid_argument);
  BOOST_TEST(increment(a, highest, {}) == errc::limit_reached);
  add(b, highest);
  pull(a, b);
  BOOST_TEST(data::total_of(a, "k", noon) == highest);
}

BOOST_FIXTURE_TEST_CASE(keys_and_values_have_limits, maps) {
  const std::string key(data::row_key_bytes_max, 'k');
  const std::string value(data::row_value_bytes_max, 'v');
  BOOST_TEST(put(a, key, value) == errc::none);
  BOOST_TEST(put(a, "") == errc::invalid_argument);
  BOOST_TEST(put(a, key + "k") == errc::invalid_argument);
  BOOST_TEST(put(a, key, value + "v") == errc::invalid_argument);
}

BOOST_AUTO_TEST_CASE(a_full_table_admits_only_writes_that_do_not_enlarge_it) {
  table_state few_rows{table_kind::map, {.rows_max = 1}, 1};
  table_state few_bytes{table_kind::map, {.bytes_max = 2 * data::row_overhead_bytes}, 1};
  for (auto* state : {&few_rows, &few_bytes}) {
    BOOST_TEST(put(*state, "a") == errc::none);
    BOOST_TEST(put(*state, "b") == errc::limit_reached);
    BOOST_TEST(put(*state, "a") == errc::none);
    BOOST_TEST(erase(*state, "absent") == errc::none);
    BOOST_TEST(erase(*state, "a") == errc::none);
    BOOST_TEST(state->rows().size() == 1U);
    BOOST_TEST(value_of(*state, "a").empty());
  }
}

BOOST_FIXTURE_TEST_CASE(the_vector_counts_against_the_bytes, maps) {
  table_state small{table_kind::map, {.bytes_max = 4 * data::writer_bytes}, 9};
  for (data::writer_id writer = 10; writer < 14; ++writer)
    a.advance({writer, 1});
  BOOST_TEST(pull(small, a) == errc::none);
  BOOST_TEST(put(small, "k") == errc::limit_reached);
  a.advance(data::delta{{}, {}, {{14, 1}, {15, 1}}});
  BOOST_TEST(pull(small, a) == errc::limit_reached);
}

BOOST_FIXTURE_TEST_CASE(a_pull_resends_only_the_unlisted_writers_that_differ, maps) {
  for (data::writer_id writer = 100; writer < 200; ++writer) {
    table_state start{table_kind::map, {}, writer};
    put(start, token_key(writer));
    pull(a, start);
  }
  table_state terse{table_kind::map, {.listed_writers_max = 10}, 9};
  pull(terse, a);
  BOOST_TEST(data::make_pull_request(terse, 1).vector.size() == 10U);
  BOOST_TEST(data::make_pages(a, data::make_pull_request(terse, 1)).at(0).bytes() == 0U);
  erase(a, token_key(100));
  sweep_all(a);
  sweep_all(a);
  BOOST_TEST(data::make_pages(a, data::make_pull_request(terse, 1)).at(0).rows.size() < 20U);
  pull(terse, a);
  BOOST_TEST(terse.rows().size() == 99U);
  BOOST_TEST(terse.digest() == a.digest());
}

BOOST_FIXTURE_TEST_CASE(replicas_keep_the_same_row_of_an_element, sets) {
  BOOST_TEST(data::write_element(b, "k", noon + 1h, noon).has_value());
  BOOST_TEST(data::write_element(c, "k", noon + 1h, noon).has_value());
  pull(b, c);
  BOOST_TEST(b.digest() == c.digest());
  pull(a, b);
  BOOST_TEST(data::write_element(a, "k", noon + 1h, noon).has_value());
  pull(b, a);
  BOOST_TEST(a.digest() == b.digest());
}

BOOST_FIXTURE_TEST_CASE(the_expired_rows_of_a_pruned_writer_stay_dropped, sets) {
  BOOST_TEST(data::write_element(a, "k", noon + 1h, noon).has_value());
  pull(b, a);
  sweep_all(b, noon + 2h);
  b.prune_writers({a.writer()});
  BOOST_TEST(b.vector().size() == 1U);
  b.prune_writers({});
  BOOST_TEST(b.vector().size() == 0U);
  pull(b, a, noon + 2h);
  BOOST_TEST(b.rows().size() == 0U);
  b.prune_writers({});
  pull(b, a, noon); // The responder's clock denies the expiry.
  BOOST_TEST(b.rows().size() == 1U);
}

BOOST_FIXTURE_TEST_CASE(expired_elements_make_room_for_a_pull, sets) {
  table_state old{table_kind::expiring_set, {.rows_max = 2}, 9};
  for (const auto* key : {"a", "b"})
    BOOST_TEST(data::write_element(a, key, noon + 1h, noon).has_value());
  pull(old, a);
  sweep_all(a, noon + 2h);
  for (const auto* key : {"c", "d"})
    BOOST_TEST(data::write_element(a, key, noon + 3h, noon).has_value());
  BOOST_TEST(pull(old, a) == errc::none);
  BOOST_TEST(old.digest() == a.digest());
}

BOOST_FIXTURE_TEST_CASE(folded_cells_make_room_for_a_pull, counters) {
  table_state old{table_kind::counters, {.rows_max = 2}, 9};
  add(a, 1);
  add(b, 2);
  pull(a, b);
  pull(old, a);
  sweep_all(a, noon + 48h);
  add(a, 4, noon + 48h);
  BOOST_TEST(pull(old, a) == errc::none);
  BOOST_TEST(data::total_of(old, "k", noon) == 7U);
}

BOOST_AUTO_TEST_CASE(unsent_writes_have_a_limit) {
  table_state short_queue{table_kind::map, {.queue_bytes_max = 1}, 9};
  BOOST_TEST(put(short_queue, "a") == errc::none);
  BOOST_TEST(put(short_queue, "b") == errc::limit_reached);
  BOOST_TEST(short_queue.take_pushes().size() == 1U);
  BOOST_TEST(put(short_queue, "b") == errc::none);
}

BOOST_FIXTURE_TEST_CASE(a_full_receiver_takes_overwrites_and_keeps_its_vector_otherwise, maps) {
  table_state full{table_kind::map, {.rows_max = 2}, 9};
  for (int round = 0; round < 2; ++round) {
    put(a, "a");
    put(a, "b");
    BOOST_TEST(pull(full, a) == errc::none);
  }
  put(a, "c");
  BOOST_TEST(pull(full, a) == errc::limit_reached);
  BOOST_TEST(full.vector().at(1) == 4U);
  BOOST_TEST(full.rows().size() == 2U);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
