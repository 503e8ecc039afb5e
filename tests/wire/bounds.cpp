/// Bounds of the messages by which members are probed, and rosters and stores compared.
#include <cstdint>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/wire/codec.hpp"
#include "tests/support/wire_samples.hpp"
#include "tests/wire/sealing.hpp"

using namespace caf_gossip;
using namespace caf_gossip::test;
using wire::decode_error;

namespace {

gossip_request asking(state_question what) {
  return {"node-1", {}, std::move(what)};
}

gossip_response finding(state_findings what) {
  return {errc::none, std::nullopt, std::move(what)};
}

std::vector<hash_range> ranges_of(std::size_t count) {
  std::vector<hash_range> result;
  for (std::uint64_t i = 0; i < count; ++i)
    result.push_back({2 * i, 2 * i + 1, i});
  return result;
}

} // namespace

BOOST_AUTO_TEST_SUITE(bounds)

BOOST_AUTO_TEST_CASE(questions_and_findings_at_their_bounds_are_read) {
  const auto most = ranges_of(state_question::ranges_max);
  const std::vector<entry_digest> entries(state_question::entries_max, {7, 7});
  const std::vector<std::uint64_t> wanted(state_question::entries_max, 7);
  const std::vector<state_payload> all{
      asking({most, most, entries}),
      finding({ranges_of(2 * state_question::ranges_max), wanted}),
  };
  for (const auto& what : all) {
    const auto data = encoded(carrying(what));
    const auto read = wire::decode(data, frame_bytes_max);
    BOOST_TEST_REQUIRE(read.has_value());
    BOOST_TEST(std::get<state_payload>(read->body) == what);
    BOOST_TEST(data.size() < 50'000U);
  }
}

BOOST_AUTO_TEST_CASE(questions_and_findings_out_of_bounds_are_refused) {
  const auto many = ranges_of(state_question::ranges_max + 1);
  const std::vector<entry_digest> entries(state_question::entries_max + 1, {7, 7});
  const std::vector<std::uint64_t> wanted(state_question::entries_max + 1, 7);
  std::vector<state_payload> broken{
      asking({many, {}, {}}),
      asking({{}, many, {}}),
      asking({{}, {}, entries}),
      asking({{}, {}, {{2, 1}, {1, 1}}}),
      finding({ranges_of(2 * state_question::ranges_max + 1), {}}),
      finding({{}, wanted}),
  };
  for (const auto& ranges : std::vector<std::vector<hash_range>>{
           {{5, 4, 0}}, {{7, 8, 0}, {1, 2, 0}}, {{1, 2, 0}, {1, 2, 0}}, {{1, 5, 0}, {5, 6, 0}}}) {
    broken.emplace_back(asking({ranges, {}, {}}));
    broken.emplace_back(asking({{}, ranges, {}}));
    broken.emplace_back(finding({ranges, {}}));
  }
  for (std::size_t i = 0; i < broken.size(); ++i)
    BOOST_TEST(refusal_of(encoded(carrying(broken[i]))) == decode_error::invalid, i);
}

BOOST_AUTO_TEST_CASE(keeps_what_idle_members_send_small) {
  const auto size_of = [](membership_payload body, std::uint64_t correlation) {
    auto head = sample_head();
    head.sender.id = "member-007";
    head.correlation = correlation;
    // What a node without key/value state leaves out.
    head.state_hash = 0;
    return encoded({head, std::move(body)}).size();
  };
  BOOST_TEST_MESSAGE("with an id of 10 bytes: heartbeat "
                     << size_of(heartbeat{3, {}}, 0) << " bytes, ping " << size_of(ping{}, 42)
                     << " bytes, ping_ack " << size_of(ping_ack{3, {}}, 42) << " bytes");
  BOOST_TEST(size_of(heartbeat{3, {}}, 0) <= 160U);
  BOOST_TEST(size_of(ping{}, 42) <= 168U);
  BOOST_TEST(size_of(ping_ack{3, {}}, 42) <= 168U);
}

BOOST_AUTO_TEST_CASE(refuses_subjects_out_of_bounds) {
  const std::vector<void (*)(member_ref&)> changes{
      [](member_ref& who) { who.id.clear(); },
      [](member_ref& who) { who.id = "\x1f"; },
      [](member_ref& who) { who.id.assign(node_id_bytes_max + 1, 'n'); },
      [](member_ref& who) { who.incarnation = 0; },
      [](member_ref& who) { who.address.port = 0; },
      [](member_ref& who) { who.address.host.clear(); },
      [](member_ref& who) { who.address.host.assign(host_bytes_max + 1, 'h'); },
  };
  for (std::size_t i = 0; i < changes.size(); ++i) {
    auto who = sample_head().sender;
    changes[i](who);
    for (const auto& item : std::vector<membership_payload>{
             probe_request{who}, probe_report{who, true}, suspicion_report{who, 1, {}}})
      BOOST_TEST(refusal_of_message(carrying(item)) == decode_error::invalid, i);
  }
}

BOOST_AUTO_TEST_CASE(refuses_ranges_out_of_bounds) {
  std::vector<hash_range> most;
  for (std::uint64_t i = 0; i < 4096; ++i)
    most.push_back({2 * i, 2 * i + 1, i});
  auto too_many = most;
  too_many.push_back({9999, 9999, 1});
  const auto carried_by_each = [](const std::vector<hash_range>& ranges) {
    return std::vector<membership_payload>{range_request{ranges}, range_response{ranges},
                                           sync_request{{}, ranges}};
  };
  for (const auto& item : carried_by_each(most))
    BOOST_TEST(wire::decode(encoded(carrying(item)), frame_bytes_max).has_value());
  const std::vector<std::vector<hash_range>> broken{
      too_many,
      {{5, 4, 0}},
      {{7, 8, 0}, {1, 2, 0}},
      {{1, 2, 0}, {1, 2, 0}},
      {{1, 5, 0}, {5, 6, 0}},
      {{1, 9, 0}, {2, 3, 0}},
  };
  for (std::size_t i = 0; i < broken.size(); ++i)
    for (const auto& item : carried_by_each(broken[i]))
      BOOST_TEST(refusal_of_message(carrying(item)) == decode_error::invalid, i);
}

BOOST_AUTO_TEST_SUITE_END()
