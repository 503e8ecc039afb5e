// A huge commit or load takes as long as it needs, and delays no other entity.
#include <memory>
#include <string>

#include <boost/test/unit_test.hpp>

#include "tests/support/entities/core_cluster.hpp"

namespace caf_gossip::test {

namespace {

struct host_of_huge_entity : core_cluster {
  host_of_huge_entity() {
    cfg.store = store_kind::conditional;
    cfg.has_groups = true;
    store_calls_max = 3;
    show("a");
  }

  void clear_huge_map() {
    turn_result result;
    result.record = record_change::replaced{"x"};
    result.effects = std::make_unique<detail::turn_effects>();
    result.effects->change.cleared_items = caf_gossip::storage_queue::bulk_effects;
    core('a').commit("huge", result, now);
  }

  write_result commit(const commit_group& group) override {
    return static_cast<row_database&>(*this).write({group.front().row}).front();
  }
  expected<detail::effect_rows> look_up(const detail::effect_query&) override { return {}; }
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(huge_entities, host_of_huge_entity)

BOOST_AUTO_TEST_CASE(other_entities_write_while_a_huge_group_commits) {
  send('a', "huge", "");
  pass(100ms);
  slow_stores = {'a'};
  clear_huge_map();
  pass(10ms);
  slow_stores.clear();
  send('a', "small", "1");
  BOOST_TEST((response == "1" && !store.contains("huge")));
  release_call('a');
  BOOST_TEST(store["huge"].state == "x");
}

BOOST_AUTO_TEST_CASE(a_failing_huge_group_is_named_until_it_commits) {
  send('a', "huge", "");
  locked_keys = {"huge"};
  clear_huge_map();
  pass(2s);
  send('a', "small", "1");
  BOOST_TEST(!core('a').stats().problem.empty());
  BOOST_TEST((core('a').failing_row() != nullptr && *core('a').failing_row() == "huge"));
  locked_keys.clear();
  pass(2s);
  BOOST_TEST((store["huge"].state == "x" && core('a').stats().problem.empty()));
}

BOOST_AUTO_TEST_CASE(a_load_that_outlasts_its_request_still_activates_the_entity) {
  slow_stores = {'a'};
  send('a', "huge", "");
  slow_stores.clear();
  pass(3 * cfg.wait);
  release_call('a');
  send('a', "huge", "1");
  BOOST_TEST((response == "1" && loads == 1U));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
