#include "actors/cluster/admin/diagnosis.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <fstream>
#include <iterator>
#include <memory>
#include <regex>
#include <string>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/base/seat_view.hpp"
#include "caf_gossip/membership/members/bootstrap_stage.hpp"
#include "tests/support/membership/seen_roster.hpp"
#include "tests/support/paths.hpp"

namespace caf_gossip::test {

using namespace std::chrono_literals;
using enum member_status;

namespace {

using texts = std::vector<std::string>;

texts read(const std::vector<finding>& found) {
  texts result;
  for (const auto& one : found)
    result.push_back(one.what);
  return result;
}

/// What operators read when the clocks of these members differ, in a cluster of five.
texts read(const std::map<node_id, std::chrono::milliseconds>& clocks_off) {
  membership_snapshot now;
  now.members.resize(5);
  now.clocks_off = clocks_off;
  return read(wrong_clocks(now));
}

std::string text_of(const std::string& file) {
  std::ifstream in{source_path(file)};
  return {std::istreambuf_iterator<char>{in}, {}};
}

} // namespace

BOOST_AUTO_TEST_SUITE(diagnosis)

BOOST_AUTO_TEST_CASE(says_nothing_that_the_troubleshooting_page_does_not_explain) {
  const auto page = text_of("docs/operate/troubleshooting.md");
  int found = 0;
  for (const auto* source :
       {"actors/cluster/admin/diagnosis.cpp", "actors/entities/admin/entity_findings.cpp",
        "actors/entities/admin/store_findings.cpp", "caf_gossip/membership/readiness.cpp"}) {
    const auto joined = std::regex_replace(text_of(source), std::regex{"\"\\s*\n\\s*\""}, "");
    const std::regex text{"\"([^\"\n]*)\""};
    for (std::sregex_iterator one{joined.begin(), joined.end(), text}, end; one != end; ++one) {
      const auto words = (*one)[1].str();
      if (std::count(words.begin(), words.end(), ' ') < 3)
        continue;
      ++found;
      BOOST_TEST(page.find(words) != std::string::npos, words);
    }
  }
  BOOST_TEST(found > 20);
}

BOOST_AUTO_TEST_CASE(counts_suspicions_and_finds_namesakes) {
  membership_snapshot now;
  now.self.id = "a";
  for (const auto* id : {"a", "b", "c"})
    now.members.push_back({{id, {id, 1}, 1, 1, member_status::up, {}}, {}, {}});
  const auto today =
      std::chrono::floor<std::chrono::milliseconds>(std::chrono::system_clock::now());
  event_log events;
  const auto suspect = [&](const node_id& who, const node_id& by, unix_time at) {
    events.add({"", who, "",
                member_status_changed{{0, at},
                                      {who, 1, {who, 1}},
                                      member_status::up,
                                      member_status::suspect,
                                      {cause_kind::gossip, by}}});
  };
  for (const auto& [age, by] : {std::pair{60min, "a"}, {2min, "a"}, {1min, "c"}})
    suspect("b", by, today - age);
  BOOST_TEST(read(told_by_events(now, events)) == texts{}, "the first one was long ago");
  suspect("b", "", today);
  events.add({"", "c", "", rejoin_refused{{0, today}, {"c", 2, {"d", 1}}, errc::none, ""}});
  events.add({"", "a", "", rejoin_refused{{0, today - 1h}, {"a", 2, {"d", 1}}, errc::none, ""}});
  BOOST_TEST(read(told_by_events(now, events))
             == (texts{"b was suspected 3 times, most recently by a",
                       "the node at d:1 uses the node id of c"}));
}

BOOST_AUTO_TEST_CASE(names_an_outdated_node_once) {
  const auto today =
      std::chrono::floor<std::chrono::milliseconds>(std::chrono::system_clock::now());
  event_log events;
  for (const auto& [id, code] : {std::pair{"old", errc::wrong_protocol},
                                 {"old", errc::wrong_protocol},
                                 {"other", errc::quarantined}})
    events.add({"", id, "", rejoin_refused{{0, today}, {id, 1, {"host", 1}}, code, ""}});
  BOOST_TEST(read(told_by_events({}, events))
             == texts{"old at host:1 cannot join, because its release is too old"});
}

BOOST_AUTO_TEST_CASE(names_the_clocks_that_are_off) {
  BOOST_TEST(read(std::map<node_id, std::chrono::milliseconds>{}) == texts{});
  BOOST_TEST(read({{"b", -300s}, {"c", 7s}})
             == (texts{"the clock of b is 300 s behind this host",
                       "the clock of c is 7 s ahead of this host"}));
  BOOST_TEST(read({{"b", 301s}, {"c", 300s}, {"d", 299s}})
             == texts{"the clock of this host is 300 s behind most members"});
}

BOOST_AUTO_TEST_CASE(tells_a_lone_founder_its_remedy) {
  namespace stage = detail::bootstrap_stage;
  auto now = seen_roster("a");
  now.members[0].rec.attrs[stage::attribute] = stage::awaits_partner;
  BOOST_TEST(bootstrap_findings(now).at(0).advice.find("gossip.bootstrap-expect=1")
             != std::string::npos);
}

BOOST_AUTO_TEST_CASE(names_each_absent_seat_with_its_command) {
  auto now = seen_roster("a");
  BOOST_TEST(seat_findings(now).empty());
  detail::seat_view seats{.seats = 3, .absent = {{"it's b", 0, {"::1", 2}}}};
  now.seats = std::make_shared<const detail::seat_view>(seats);
  BOOST_TEST(seat_findings(now).at(0).advice.ends_with(R"(`gossipctl down 'it'\''s b'`)"));
  seats.is_stopped = true;
  now.seats = std::make_shared<const detail::seat_view>(seats);
  const auto found = seat_findings(now);
  BOOST_TEST(found.at(0).what.starts_with("this side has no majority of the 3 seats"));
  BOOST_TEST(found.at(1).advice.ends_with("`gossipctl remove-voter '[::1]:2'`"));
}

BOOST_AUTO_TEST_CASE(names_a_silent_seed_and_the_command_that_writes_it_off) {
  auto now = seen_roster("a");
  now.silent_seeds = {{"b", 1}, {"c", 1}};
  const auto found = bootstrap_findings(now).at(0);
  BOOST_TEST(found.what.starts_with("the seed b:1 (and 1 more) does not respond"));
  BOOST_TEST(found.advice.find("remove-voter b:1") != std::string::npos);
}

BOOST_AUTO_TEST_CASE(says_that_a_new_cluster_waits_for_members) {
  namespace stage = detail::bootstrap_stage;
  auto now = seen_roster("ab");
  now.members[0].rec.attrs[stage::attribute] = stage::awaits_members;
  BOOST_TEST(read(bootstrap_findings(now)).at(0).find("has 2 members") != std::string::npos);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
