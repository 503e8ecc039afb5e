#include "actors/remoting/admin/dial_check.hpp"

#include <cstddef>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "actors/remoting/directory/actor_directory.hpp"
#include "tests/actors/started_nodes.hpp"

namespace caf_gossip::test {

BOOST_FIXTURE_TEST_SUITE(dial_check, reaching_nodes)

BOOST_AUTO_TEST_CASE(names_a_member_without_any_traffic_until_it_can_be_dialed_or_is_gone) {
  const auto sut = std::make_shared<detail::dial_check>(
      std::bind_front(&caf_gossip::remoting::probe, nodes[0]->services().directory()->wire()));
  const auto findings_after = [&](duration span, bool is_poll) {
    world.advance(span);
    return sut->run(nodes[0]->snapshot(), is_poll, world.now());
  };
  BOOST_TEST(findings_after(0s, false).empty());
  world.wires->unreachable = {nodes[2]->sys().node()};
  BOOST_TEST(findings_after(5s, true).empty());
  const auto findings = findings_after(0s, false);
  BOOST_REQUIRE(findings.size() == 1U);
  BOOST_TEST(findings[0].what.starts_with("member c is up, but cannot be dialed"));
  BOOST_TEST(findings[0].advice.find(to_string(nodes[2]->where())) != std::string::npos);
  world.wires->unreachable = {nodes[1]->sys().node()};
  BOOST_TEST(findings_after(20s, true).at(0).what.starts_with("member b "));
  cut_off(1);
  BOOST_TEST(findings_after(30s, false).empty());
}

BOOST_AUTO_TEST_CASE(limits_its_probes_and_repeats_a_failed_one) {
  auto snapshot = nodes[0]->snapshot();
  snapshot.members.assign(40, member_view{snapshot.members.back()});
  for (std::size_t i = 0; i < snapshot.members.size(); ++i)
    snapshot.members[i].rec.id = std::to_string(i);
  std::vector<net::letter_network::probed> probes;
  const auto sut = std::make_shared<detail::dial_check>(
      [&](const member_ref&, const auto& done) { probes.push_back(done); });
  BOOST_TEST(sut->run(snapshot, true, world.now()).empty());
  BOOST_TEST(probes.size() == detail::dial_check::probes_max);
  for (std::size_t i = 0; i < probes.size(); ++i) {
    const auto done = probes[i]; // The call adds probes.
    done(i == 0 ? expected<void>{fail(errc::timeout, "lost")} : expected<void>{});
  }
  BOOST_TEST(probes.size() == 41U);
  BOOST_TEST(sut->run(snapshot, false, world.now()).empty());
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
