#include "caf_gossip/membership/death_list.hpp"

#include <chrono>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/membership/death_publisher.hpp"

namespace caf_gossip::test {

namespace {

using namespace std::chrono_literals;
using enum member_status;

std::string ids_of(const std::vector<death_record>& deaths) {
  std::string result;
  for (const auto& entry : deaths)
    result += entry.member.id;
  return result;
}

/// The members a to e, as `self` sees them.
struct five_members {
  explicit five_members(const node_id& self = "a", bool is_client = false)
      : sut(self, is_client, 1h) {
    for (const auto* id : {"a", "b", "c", "d", "e"})
      start(id);
  }

  void report(const node_id& id, member_status status) {
    sut.learn({{0, now += 1ms}, latest.at(id), {}, status, {}}, records[id]);
  }

  void start(const node_id& id, const std::string& host = "") {
    latest[id] = {id, ++incarnation, {host.empty() ? id : host, 1}};
    report(id, joining);
    report(id, up);
  }

  void start_with(const node_id& id, const std::string& roles, const std::string& zone = "") {
    records[id].attrs = {{roles_attribute, roles}, {zone_attribute, zone}};
    start(id);
  }

  [[nodiscard]] death_record death_of(const node_id& id,
                                      death_state state = death_state::open) const {
    return {latest.at(id), state, state == death_state::open ? 5U : 0U, now, now};
  }

  void dismiss(const node_id& id) { sut.dismiss(id, latest.at(id).incarnation, now += 1ms); }
  [[nodiscard]] std::string listed() const { return ids_of(sut.open()); }

  caf_gossip::death_list sut;
  std::map<node_id, member_ref> latest;
  std::map<node_id, record> records;
  std::uint64_t incarnation = 0;
  unix_time now{1s};
};

struct two_deaths : five_members {
  explicit two_deaths(const node_id& self = "a") : five_members(self) {
    report("b", dead);
    report("c", dead);
  }
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(death_list, two_deaths)

BOOST_AUTO_TEST_CASE(keeps_a_death_until_the_member_returns_or_is_dismissed) {
  sut.expire(now += 1000h);
  BOOST_TEST(listed() == "bc");
  start("c", "elsewhere");
  BOOST_TEST(listed() == "b");
  sut.dismiss("b", 1, now);
  BOOST_TEST(listed() == "b", "the dismissal was for an earlier incarnation");
  dismiss("b");
  dismiss("b");
  BOOST_TEST(listed() == "");
  BOOST_TEST(sut.take_dismissed() == std::vector<node_id>{"b"});
  start("b");
  report("b", dead);
  BOOST_TEST(listed() == "b");
}

BOOST_AUTO_TEST_CASE(a_restart_under_a_new_id_ends_only_the_death_at_its_address) {
  for (const bool is_removed_first : {false, true}) {
    two_deaths node;
    if (is_removed_first)
      node.report("c", removed);
    node.start("x", "c");
    BOOST_TEST(node.listed() == "b");
  }
}

BOOST_AUTO_TEST_CASE(a_leave_is_no_death_even_if_another_node_has_missed_it) {
  report("d", leaving);
  report("e", leaving);
  report("d", dead);
  sut.merge(death_of("e"), now);
  BOOST_TEST(listed() == "bc");
  BOOST_TEST(supersedes(sut.all().at("e"), death_of("e")), "that node learns of the leave");
}

BOOST_AUTO_TEST_CASE(each_new_member_replaces_one_death) {
  start("x");
  BOOST_TEST(listed() == "c");
  const auto count = sut.replacements();
  start("y");
  start("z");
  BOOST_TEST(listed() == "");
  BOOST_TEST(ids_of(sut.replaced_after(0, now)) == "bc");
  BOOST_TEST(ids_of(sut.replaced_after(count, now)) == "c");
  BOOST_TEST(sut.replaced_after(0, now + 2h).empty());
  start("b");
  dismiss("c");
  BOOST_TEST(sut.replaced_after(0, now).empty());
}

BOOST_AUTO_TEST_CASE(a_member_that_comes_up_during_the_suspicion_replaces_one_death) {
  five_members node;
  node.start("early");
  node.report("b", suspect);
  node.report("c", suspect);
  node.report("d", suspect);
  node.start("x");
  node.report("d", up);
  for (const auto* id : {"d", "b", "c"})
    node.report(id, dead);
  BOOST_TEST(node.listed() == "cd");
  BOOST_TEST(ids_of(node.sut.replaced_after(0, node.now)) == "b");
}

BOOST_AUTO_TEST_CASE(a_replacement_that_another_node_reports_first_counts_once) {
  sut.merge(death_of("b", death_state::replaced), now);
  start("x");
  BOOST_TEST(listed() == "c");
  BOOST_TEST(sut.replacements() == 1U);
}

BOOST_AUTO_TEST_CASE(a_dismissal_neither_replaces_another_death_nor_delays_its_replacement) {
  dismiss("b");
  report("d", leaving);
  start("x");
  BOOST_TEST(listed() == "c");
  start("y");
  BOOST_TEST(listed() == "");
}

BOOST_AUTO_TEST_CASE(a_rolling_restart_under_new_ids_and_addresses_replaces_nothing) {
  for (const std::string id : {"d", "e"}) {
    report(id, leaving);
    start("new " + id);
  }
  BOOST_TEST(listed() == "bc");
}

BOOST_AUTO_TEST_CASE(a_restart_that_began_before_the_death_replaces_nothing) {
  for (const auto pause : {9min, 11min}) {
    five_members node;
    node.report("d", leaving);
    node.report("c", dead);
    node.now += pause;
    node.start("x");
    BOOST_TEST(node.listed() == "c");
    node.start("y");
    BOOST_TEST(node.listed() == "");
  }
}

BOOST_AUTO_TEST_CASE(a_restart_during_the_suspicion_replaces_nothing) {
  five_members node;
  node.report("c", suspect);
  node.report("d", leaving);
  node.start("x");
  node.report("c", dead);
  BOOST_TEST(node.listed() == "c");
}

BOOST_AUTO_TEST_CASE(a_node_that_has_missed_the_leave_takes_no_restart_for_a_replacement) {
  five_members node;
  node.report("d", leaving);
  node.report("c", dead);
  node.sut.forget_members();
  for (const auto* id : {"a", "b", "e", "d"})
    node.start(id);
  BOOST_TEST(node.listed() == "c");
}

BOOST_AUTO_TEST_CASE(an_old_scale_down_does_not_delay_a_replacement) {
  five_members node;
  node.report("d", leaving);
  node.now += 11min;
  node.report("c", dead);
  node.start("x");
  BOOST_TEST(node.listed() == "");
}

BOOST_AUTO_TEST_CASE(drops_the_oldest_vacancies_at_the_limit) {
  constexpr auto limit = caf_gossip::death_list::deaths_max;
  five_members node;
  for (std::size_t i = 0; i <= limit; ++i)
    node.start(std::to_string(i));
  for (std::size_t i = 0; i <= limit; ++i)
    node.report(std::to_string(i), leaving);
  node.report("c", dead);
  BOOST_TEST(node.sut.all().at("c").cluster_size == 5 + limit);
}

BOOST_AUTO_TEST_CASE(a_new_member_replaces_only_a_death_with_its_roles) {
  five_members node;
  node.start_with("p", "db");
  node.start_with("q", "db");
  node.start_with("w", "web,cache");
  node.report("p", dead);
  node.report("w", dead);
  node.report("q", suspect);
  node.start_with("x", "cache,web");
  node.start_with("y", "web,cache");
  node.report("q", dead);
  BOOST_TEST(node.listed() == "pq");
  node.sut.merge(node.death_of("p", death_state::replaced), node.now);
  node.start_with("z", "db");
  BOOST_TEST(node.listed() == "q", "the growth of other roles is no second replacement");
}

BOOST_AUTO_TEST_CASE(a_new_member_prefers_the_death_in_its_zone) {
  five_members node;
  node.start_with("p", "web", "east");
  node.start_with("q", "web", "west");
  node.report("p", dead);
  node.report("q", dead);
  node.start_with("x", "web", "west");
  BOOST_TEST(node.listed() == "p");
  node.start_with("y", "web", "west");
  BOOST_TEST(node.listed() == "");
}

BOOST_AUTO_TEST_CASE(the_members_that_a_joining_node_finds_replace_nothing) {
  caf_gossip::death_list joiner{"z", false, 1h};
  joiner.learn({{0, now}, {"z", 99, {"z", 1}}, {}, up, {}});
  joiner.merge({latest.at("b"), death_state::open, 2}, now);
  for (const auto* id : {"a", "d", "e"})
    joiner.learn({{0, now}, latest.at(id), {}, up, {}});
  BOOST_TEST(ids_of(joiner.open()) == "b");
}

BOOST_AUTO_TEST_CASE(an_ended_death_does_not_come_back_within_the_retention) {
  const auto outdated = death_of("b");
  dismiss("b");
  sut.expire(now += 59min);
  sut.merge(outdated, now);
  BOOST_TEST(listed() == "c");
  sut.expire(now += 2min);
  BOOST_TEST(!sut.all().contains("b"));
}

BOOST_AUTO_TEST_CASE(a_false_report_neither_shows_nor_hides_the_real_death) {
  sut.merge(death_of("d"), now);
  sut.merge(death_of("e", death_state::replaced), now);
  BOOST_TEST(listed() == "bc");
  dismiss("b");
  report("b", up); // the same incarnation, after a partition
  report("b", dead);
  report("e", dead);
  BOOST_TEST(listed() == "bce");
}

BOOST_AUTO_TEST_CASE(a_node_that_was_declared_dead_takes_the_list_of_the_others) {
  report("a", dead);
  sut.merge(death_of("b"), now);
  BOOST_TEST(sut.all().empty());
  start("a");
  sut.merge(death_of("c"), now);
  BOOST_TEST(listed() == "c");
}

BOOST_AUTO_TEST_CASE(a_client_lists_only_what_the_members_report) {
  five_members client{"client", true};
  client.report("b", dead);
  client.report("c", dead);
  client.sut.merge(death_of("c"), now);
  BOOST_TEST(client.listed() == "c");
  const auto nothing = [](const node_id&) { return false; };
  client.sut.drop_unreported(nothing);
  sut.drop_unreported(nothing);
  BOOST_TEST((client.listed().empty() && listed() == "bc"));
}

BOOST_AUTO_TEST_CASE(drops_the_oldest_open_and_ended_deaths_at_the_limit) {
  constexpr auto limit = caf_gossip::death_list::deaths_max;
  for (const auto state : {death_state::open, death_state::resolved})
    for (std::size_t i = 0; i < limit; ++i) {
      const auto id = std::to_string(++incarnation);
      latest[id] = {id, incarnation, {id, 1}};
      now += 1ms;
      sut.merge(death_of(id, state), now);
    }
  BOOST_TEST(sut.open().size() == limit);
  BOOST_TEST(!sut.all().contains("c"));
  const auto oldest = sut.open().front().member.id;
  dismiss(oldest);
  BOOST_TEST(sut.all().size() == 2 * limit - 1);
  BOOST_TEST(sut.all().contains(oldest), "the dismissal stays until it has spread");
}

BOOST_AUTO_TEST_CASE(the_oldest_members_publish_it_at_once) {
  death_publisher publisher{"a"};
  BOOST_TEST(ids_of(publisher.plan(sut, {}, now).to_set) == "bc");
  const death_publisher::published_deaths published{{"a", sut.all()}, {"d", sut.all()}};
  BOOST_TEST(publisher.plan(sut, published, now).to_set.empty());
  dismiss("b");
  BOOST_TEST(ids_of(publisher.plan(sut, published, now).to_set) == "b");
  sut.expire(now += 2h);
  BOOST_TEST(publisher.plan(sut, published, now).to_remove == std::vector<node_id>{"b"});
}

BOOST_AUTO_TEST_CASE(another_member_publishes_only_what_the_oldest_keep_lacking) {
  five_members node{"e"};
  node.report("b", dead);
  death_publisher publisher{"e"};
  const auto due = node.now + death_publisher::fallback_delay;
  const auto first = publisher.plan(node.sut, {}, node.now);
  BOOST_TEST((first.to_set.empty() && first.next_call == due));
  BOOST_TEST(ids_of(publisher.plan(node.sut, {}, due).to_set) == "b");
  const auto steady = publisher.plan(node.sut, {{"e", node.sut.all()}}, due);
  BOOST_TEST((steady.to_set.empty() && steady.to_remove.empty() && !steady.next_call));
  const auto covered =
      publisher.plan(node.sut, {{"d", node.sut.all()}, {"e", node.sut.all()}}, due);
  BOOST_TEST(covered.to_remove == std::vector<node_id>{"b"});
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
