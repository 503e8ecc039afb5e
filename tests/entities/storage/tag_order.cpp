#include "caf_gossip/entities/storage/tag_order.hpp"

#include <cstdint>
#include <initializer_list>

#include <boost/test/unit_test.hpp>

namespace caf_gossip::test {

namespace {

bool ends_in_rollback(std::initializer_list<write_tag> tags) {
  tag_history history;
  bool is_rollback = false;
  for (const auto tag : tags)
    is_rollback = history.observe(tag);
  return is_rollback;
}

} // namespace

BOOST_AUTO_TEST_SUITE(tag_order)

BOOST_AUTO_TEST_CASE(holds_for_a_million_of_the_longest_steps_across_the_end_of_the_ring) {
  const auto first = tag_after(no_row, UINT64_MAX);
  auto last = first + 5; // as in a `tag_range`
  BOOST_TEST((ends_in_rollback({last, first}) && !ends_in_rollback({first, last})));
  for (int commits = 0; commits < 1'000'000; ++commits)
    last = tag_after(last, UINT64_MAX);
  BOOST_TEST((ends_in_rollback({last, first}) && !ends_in_rollback({first, last})));
  BOOST_TEST(!ends_in_rollback({last, last}));
  BOOST_TEST(tag_after(last, 0) != last);
}

BOOST_AUTO_TEST_CASE(takes_an_unordered_tag_for_a_later_write_unless_the_row_had_it_before) {
  const auto ordered = tag_after(first_write_tag, 7);
  BOOST_TEST(!ends_in_rollback({first_write_tag, ordered, first_write_tag + 1}));
  BOOST_TEST(!ends_in_rollback({first_write_tag, first_write_tag}));
  BOOST_TEST(ends_in_rollback({first_write_tag, ordered, first_write_tag}));
  BOOST_TEST(ends_in_rollback({first_write_tag, no_row}));
  BOOST_TEST(!ends_in_rollback({unfenced_tag("state"), no_row}));
}

BOOST_AUTO_TEST_CASE(a_row_may_disappear_only_in_a_later_epoch) {
  const auto epoch = detail::first_epoch_tag + 5;
  for (const auto written : {tag_after(epoch, 0), tag_after(epoch, write_tag{3} << 60U)}) {
    BOOST_TEST(!ends_in_rollback({epoch, written}));
    BOOST_TEST(!ends_in_rollback({written, epoch}));
    BOOST_TEST(!ends_in_rollback({epoch, written, epoch + 1}));
    BOOST_TEST(ends_in_rollback({epoch, written, epoch}));
    BOOST_TEST(ends_in_rollback({epoch, written, epoch - 1}));
  }
}

BOOST_AUTO_TEST_CASE(a_row_that_is_created_again_after_a_purge_is_no_rollback) {
  const auto epoch = detail::first_epoch_tag + 1024;
  auto tag = tag_after(epoch, 0);
  for (const auto earlier : {no_row, epoch - 2})
    for (write_tag quarter = 0; quarter < 4; ++quarter)
      BOOST_TEST(!ends_in_rollback({tag_after(earlier, quarter << 60U), tag}));
  int undetected = 0;
  for (int commits = 0; commits < 3000; ++commits) {
    const auto next = tag_after(tag, UINT64_MAX);
    BOOST_TEST(!ends_in_rollback({tag, next}));
    undetected += ends_in_rollback({next, tag}) ? 0 : 1;
    tag = next;
  }
  BOOST_TEST(undetected == 1, "the step from the young tags to the ring");
}

BOOST_AUTO_TEST_CASE(keeps_the_histories_of_a_limited_number_of_passivated_entities) {
  tag_history written;
  written.observe(first_write_tag);
  recent_histories recent;
  for (std::size_t key = 0; key <= recent_histories::size_max; ++key)
    recent.add(std::to_string(key), written);
  BOOST_TEST(!recent.take("0").observe(no_row));
  BOOST_TEST(recent.take("1").observe(no_row));
  BOOST_TEST(!recent.take("1").observe(no_row));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
