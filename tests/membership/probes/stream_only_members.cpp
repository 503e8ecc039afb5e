/// Members that a firewall lets through by TCP, but not by UDP.
#include <cstddef>
#include <cstdint>
#include <set>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include <boost/test/data/test_case.hpp>
#include <boost/test/unit_test.hpp>

#include "tests/support/membership/virtual_cluster.hpp"

namespace caf_gossip::test {

namespace {

using namespace std::chrono_literals;
/// Each is "OBSERVER>MEMBER".
using reports = std::set<std::string>;

class firewalled_cluster : public virtual_cluster {
public:
  firewalled_cluster(std::string_view detector, int count) : virtual_cluster(1) {
    cfg.detector = detector;
    for (int number = 1; number <= count; ++number)
      start(number);
    BOOST_REQUIRE(converges_within(1min));
  }

  /// Returns all reports that any member makes at any time within `span`.
  reports watch_for(duration span) {
    reports result;
    for (const auto end = now() + span; now() < end; run_for(500ms))
      for (const auto number : living())
        for (const auto& id : at(number).core->stream_only_members())
          result.insert(id_of(number) + ">" + id);
    return result;
  }

  void block_datagrams(int from, int to) {
    blocked_.emplace(host_of(from), address_of(host_of(to)));
  }
  void unblock() { blocked_.clear(); }

private:
  /// As in the real transport, a response takes the stream that has brought its request.
  bool lets_pass(const sim_message& msg) override {
    if (msg.via != channel::datagram) {
      stream_requests_.emplace(msg.head.sender.address, msg.body.index(), msg.head.correlation);
      return true;
    }
    return !blocked_.contains({msg.from, msg.target})
           || (msg.head.correlation != 0
               && stream_requests_.contains({msg.target, msg.body.index(), msg.head.correlation}));
  }

  std::set<std::pair<host, authority>> blocked_;
  std::set<std::tuple<authority, std::size_t, std::uint64_t>> stream_requests_;
};

const auto detectors = boost::unit_test::data::make(
    std::vector<std::string>{detector_names.begin(), detector_names.end()});

} // namespace

BOOST_AUTO_TEST_SUITE(stream_only_members)

BOOST_DATA_TEST_CASE(are_reported_until_datagrams_pass_again, detectors, detector) {
  firewalled_cluster nodes{detector, 3};
  for (const int other : {1, 2}) {
    nodes.block_datagrams(3, other);
    nodes.block_datagrams(other, 3);
  }
  const auto third = nodes.at(3).self;
  BOOST_TEST(nodes.watch_for(2s).empty());
  BOOST_TEST(nodes.watch_for(10min) == (reports{"n1>n3", "n2>n3", "n3>n1", "n3>n2"}));
  BOOST_TEST(!nodes.watch_for(1s).empty(), "the report lasts");
  BOOST_TEST(nodes.at(3).self == third, "it stays a member");
  nodes.unblock();
  nodes.run_for(20s);
  BOOST_TEST(nodes.watch_for(10s).empty());
}

BOOST_DATA_TEST_CASE(are_reported_by_the_member_that_receives_no_datagrams, detectors, detector) {
  firewalled_cluster nodes{detector, 2};
  nodes.block_datagrams(1, 2);
  BOOST_TEST(nodes.watch_for(2min).contains("n2>n1"));
  BOOST_TEST(nodes.all_see_all());
}

BOOST_AUTO_TEST_CASE(are_not_reported_after_their_death) {
  firewalled_cluster nodes{detector_names.front(), 2};
  nodes.block_datagrams(1, 2);
  nodes.block_datagrams(2, 1);
  BOOST_REQUIRE(nodes.watch_for(1min).contains("n1>n2"));
  nodes.kill(2);
  BOOST_REQUIRE(nodes.run_until([&] { return nodes.all_see_all(); }, 40s));
  BOOST_TEST(nodes.at(1).core->stream_only_members().empty());
}

BOOST_DATA_TEST_CASE(are_not_reported_because_of_five_percent_loss, detectors, detector) {
  firewalled_cluster nodes{detector, 4};
  nodes.network.loss = 0.05;
  BOOST_TEST(nodes.watch_for(10min) == reports{});
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
