#include "actors/entities/admin/entity_findings.hpp"

#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

namespace caf_gossip::test {

namespace {

using texts = std::vector<std::string>;

texts read(const std::vector<finding>& findings) {
  texts result;
  for (const auto& found : findings)
    result.push_back(found.what);
  return result;
}

} // namespace

BOOST_AUTO_TEST_SUITE(entity_findings)

BOOST_AUTO_TEST_CASE(reports_conditions_of_entities_while_they_last_and_counters_once) {
  entity_stats host;
  host.kind = "user";
  host.member = "a";
  host.unsaved = 9;
  BOOST_TEST(read(caf_gossip::entity_findings({host}, {})) == texts{},
             "write-behind always has some");
  const auto before = host;
  host.store_failures = 1;
  host.store_conflicts = 2;
  host.dropped = 3;
  const std::string prefix = "entity type user on a: ";
  BOOST_TEST(read(caf_gossip::entity_findings({host}, {before}))
             == (texts{prefix + "1 store calls or rows failed since the last check",
                       prefix + "2 write conflicts since the last check",
                       prefix + "3 messages were dropped since the last check"}));
  auto restarted = before;
  restarted.dropped = 1;
  BOOST_TEST(read(caf_gossip::entity_findings({restarted}, {host}))
             == texts{prefix + "1 messages were dropped since the last check"});
  host.problem = "the database is away";
  host.store_failing = 1;
  host.store_delay_ms = 4000;
  host.unreadable = 5;
  host.overdue_reminders = 6;
  host.stalled_shards = 7;
  BOOST_TEST(read(caf_gossip::entity_findings({host}, {host}))
             == (texts{prefix + "the database is away; 9 states are not saved",
                       prefix + "this host cannot use the store",
                       prefix + "a call to the store takes 4 s or more; 9 states are not saved",
                       prefix + "5 states cannot be read", prefix + "6 reminders are overdue",
                       prefix + "7 shards are stalled"}));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
