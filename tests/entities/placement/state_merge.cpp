// What survives when a shard has had two owners, and when a loss is reported.
#include "caf_gossip/entities/placement/state_merge.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include <boost/test/unit_test.hpp>

#include "tests/support/entities/core_cluster.hpp"

namespace caf_gossip::test {

namespace {

struct one_shard : core_cluster {
  one_shard() { cfg.shards = 1; }

  std::string read(const std::string& key) {
    send('a', key, "");
    return response;
  }

  [[nodiscard]] auto reports(loss_cause cause) const {
    return std::ranges::count(losses, cause, &entity_action::report_loss::cause);
  }
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(state_merge, one_shard)

BOOST_AUTO_TEST_CASE(keeps_the_real_state_and_not_the_one_that_was_started_empty) {
  show("ab", "ab", "a");
  send('a', "anna", "1");
  send('a', "both", "1");
  show("a");
  show("b");
  BOOST_TEST(reports(loss_cause::members_gone) == 1);
  send('b', "bert", "2");
  send('b', "both", "2");
  show("ab");
  BOOST_TEST(reports(loss_cause::split_brain) == 1);
  BOOST_TEST(read("anna") == "1");
  BOOST_TEST(read("bert") == "2");
  BOOST_TEST(read("both") == "1");
}

BOOST_AUTO_TEST_CASE(restores_the_real_state_from_a_replica) {
  cfg.replicas = 1;
  show("abc", "abc", "ac");
  send('a', "anna", "1");
  const char owner = core('a').owner("anna")->id[0];
  const std::string survivors = owner == 'a' ? "bc" : "ab";
  show("b");
  send('b', "anna", "2");
  show(survivors, survivors, "b");
  send('b', "anna", "");
  BOOST_TEST(response == "1");
}

BOOST_AUTO_TEST_CASE(reports_nothing_if_only_one_side_has_changed_an_entity) {
  cfg.replicas = 1;
  show("ab");
  send('a', "anna", "1");
  send('a', "bert", "1");
  show("a");
  show("b");
  send('a', "anna", "2");
  send('b', "bert", "2");
  show("ab");
  pass(1s);
  BOOST_TEST(read("anna") == "12");
  BOOST_TEST(read("bert") == "12");
  BOOST_TEST(losses.empty());
}

BOOST_AUTO_TEST_CASE(drops_an_unacknowledged_change_in_silence_and_revives_no_deleted_entity) {
  cfg.replicas = 1;
  show("abc", "abc", "ab");
  const char owner = core('a').owner("anna")->id[0];
  const std::string replica = owner == 'a' ? "b" : "a";
  send('c', "anna", "1");
  send('c', "bert", "1");
  lose<shard_change>();
  send('c', "anna", "x");
  is_lost = {};
  show(replica + "c", replica + "c", replica);
  send('c', "anna", "2");
  send('c', "bert", "quit");
  show(replica + "c", replica + "c", "c");
  show("abc", "abc", "c");
  pass(1s);
  BOOST_TEST((read("anna") == "12" && read("bert").empty()));
  BOOST_TEST(losses.empty());
}

BOOST_AUTO_TEST_CASE(reports_only_shards_that_a_dead_host_has_used) {
  cfg.shards = 16;
  show("ab", "ab", "b");
  send('a', "anna", "1");
  show("a");
  BOOST_REQUIRE(losses.size() == 1U);
  BOOST_TEST((losses[0].shards == std::vector{shard_of("anna", cfg.shards)}));
}

BOOST_AUTO_TEST_CASE(announces_the_first_use_of_a_shard_before_it_responds) {
  show("ab", "ab", "a");
  lose<shard_claim>();
  send('a', "anna", "1");
  pass(shard_placement::announce_limit - 25ms);
  BOOST_TEST(response.empty());
  pass(25ms);
  BOOST_TEST(response == "1", "a silent member must not block the shard");
}

BOOST_AUTO_TEST_CASE(remembers_a_bounded_number_of_earlier_owners) {
  state_lineage lineage{{10, 12}};
  for (write_tag first = 100; lineage.earlier.size() < state_lineage::earlier_max; first += 100)
    lineage.branch(first);
  BOOST_TEST((lineage.descends_from(11) && !lineage.descends_from(13)));
  lineage.branch(5000);
  BOOST_TEST((!lineage.descends_from(100) && lineage.descends_from(200)));
  BOOST_TEST(lineage.origin() == 10U);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
