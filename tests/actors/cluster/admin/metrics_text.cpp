// How long detection and dissemination took, as operators see it in Prometheus.
#include "actors/cluster/admin/metrics_text.hpp"

#include <chrono>
#include <string>

#include <boost/test/unit_test.hpp>

namespace caf_gossip::test {

namespace {

using namespace std::chrono_literals;
using enum member_status;

member_status_changed change(const node_id& member, member_status from, member_status to, int at) {
  return {{0, unix_time{at * 1ms}}, {member, 1, {}}, from, to, {}};
}

bool has(const event_durations& durations, const std::string& line) {
  return ("\n" + durations.text()).find("\n" + line + "\n") != std::string::npos;
}

} // namespace

BOOST_AUTO_TEST_SUITE(metrics_text)

BOOST_AUTO_TEST_CASE(detection_counts_from_the_last_sign_of_life) {
  event_durations durations;
  auto suspicion = change("a", up, suspect, 1000);
  suspicion.why.silent_for = 800ms;
  durations.add(suspicion);
  durations.add(change("a", up, suspect, 1100)); // by somebody else
  durations.add(change("a", suspect, dead, 1300));
  BOOST_TEST(has(durations, "caf_gossip_detection_seconds_bucket{le=\"1\"} 0"));
  BOOST_TEST(has(durations, "caf_gossip_detection_seconds_bucket{le=\"2.5\"} 1"));
  BOOST_TEST(has(durations, "caf_gossip_detection_seconds_bucket{le=\"+Inf\"} 1"));
  BOOST_TEST(has(durations, "caf_gossip_detection_seconds_sum 1.1"));
}

BOOST_AUTO_TEST_CASE(a_refuted_suspicion_is_no_detection) {
  event_durations durations;
  durations.add(change("a", up, suspect, 1000));
  durations.add(change("a", suspect, up, 1100));
  durations.add(change("a", suspect, dead, 9000)); // by an operator
  BOOST_TEST(has(durations, "caf_gossip_detection_seconds_count 0"));
}

BOOST_AUTO_TEST_CASE(dissemination_counts_from_the_first_change) {
  event_durations durations;
  durations.converged(unix_time{500ms}); // nothing had changed
  durations.add(change("a", joining, up, 1000));
  durations.add(change("b", up, leaving, 1020));
  durations.converged(unix_time{1100ms});
  durations.add(change("b", leaving, removed, 1110));
  durations.converged(unix_time{9000ms}); // nothing had changed since
  BOOST_TEST(has(durations, "caf_gossip_dissemination_seconds_count 1"));
  BOOST_TEST(has(durations, "caf_gossip_dissemination_seconds_sum 0.1"));
}

BOOST_AUTO_TEST_CASE(suspects_are_bounded) {
  event_durations durations;
  constexpr auto bound = event_durations::suspects_max;
  for (std::size_t i = 0; i < bound + 1; ++i)
    durations.add(change(std::to_string(i), up, suspect, 1));
  for (std::size_t i = 0; i < bound + 1; ++i)
    durations.add(change(std::to_string(i), suspect, dead, 2));
  BOOST_TEST(has(durations, "caf_gossip_detection_seconds_count " + std::to_string(bound)));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
