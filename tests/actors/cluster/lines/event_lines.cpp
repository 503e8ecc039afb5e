// What people read of events.
#include "actors/cluster/admin/lines/event_lines.hpp"

#include <string>

#include <boost/test/unit_test.hpp>
#include <nlohmann/json.hpp>

#include "caf_gossip/state/store/map_codec.hpp"

namespace caf_gossip::test {

BOOST_AUTO_TEST_SUITE(event_lines)

BOOST_AUTO_TEST_CASE(say_nothing_of_seeds_that_are_still_joining) {
  const auto refused = [](errc why) {
    return lines::to_sentence(join_refused{{}, {"seed", 1}, why, "no"})
           + lines::to_sentence(rejoin_refused{{}, {"b", 2, {"host", 1}}, why, "no"});
  };
  BOOST_TEST(refused(errc::invalid_state).empty());
  BOOST_TEST(refused(errc::quarantined).find("could not join through seed:1") == 0U);
}

BOOST_AUTO_TEST_CASE(say_what_an_operator_should_know) {
  BOOST_TEST(lines::to_sentence(conflict_detected{{}, "a", {"h", 1}, {"h", 2}})
             == "a has a node id conflict: kept h:1, refused h:2");
}

BOOST_AUTO_TEST_CASE(find_no_fault_with_a_clean_leave) {
  member_status_changed what;
  what.why.kind = cause_kind::leaving_timeout;
  BOOST_TEST(lines::to_sentence(what).ends_with(": leave completed"));
}

BOOST_AUTO_TEST_CASE(name_a_member_list_only_if_a_client_had_one) {
  member_status_changed event;
  event.why = {cause_kind::roster, "b"};
  BOOST_TEST(lines::to_sentence(event).ends_with(": reported in the member list of b"));
  event.why.informant.clear();
  BOOST_TEST(lines::to_sentence(event).ends_with(" while no member list was available"));
}

BOOST_AUTO_TEST_CASE(name_some_of_many_members) {
  topology_updated what;
  const auto named = [&] { return lines::to_sentence(what); };
  for (int i = 1; i <= 20; ++i)
    what.update.members.push_back({"n" + std::to_string(i), 1, {"host", 1}});
  BOOST_TEST(named().ends_with(", n19, n20"));
  what.update.members.resize(300, {"other", 1, {"host", 1}});
  BOOST_TEST(named().ends_with(", n19, n20 and 280 more"));
}

BOOST_AUTO_TEST_CASE(say_what_was_refused) {
  BOOST_TEST(lines::to_sentence(gossip_input_refused{{}, "b", "heartbeat", "undecodable"})
             == "b: heartbeat: undecodable");
}

BOOST_AUTO_TEST_CASE(do_not_call_an_operators_change_a_refusal) {
  gossip_input_refused event{{}, {}, "operator action", "dropped"};
  BOOST_TEST(lines::to_sentence(event) == "dropped");
  BOOST_CHECK(lines::to_json(event).at("event") == "operator_action");
  event.what = "account";
  BOOST_CHECK(lines::to_json(event).at("event") == "input_refused");
}

BOOST_AUTO_TEST_CASE(make_a_sentence_of_any_bytes) {
  gossip_update what;
  what.member_id = "b";
  what.key = "k";
  what.value = {0xff, 0, 1};
  BOOST_TEST(lines::to_sentence(what) == "b set k = 0xff0001");
  what.map_key = "entry";
  what.value = {2, 'o', 'k'};
  BOOST_TEST(lines::to_sentence(what) == "b set k[entry] = ok");
  what.value = encode_map({{"\xff", {'v'}}});
  BOOST_TEST(lines::to_sentence(what).starts_with("b set k[entry] = 0x01"));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
