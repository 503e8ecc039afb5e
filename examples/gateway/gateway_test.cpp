/// Three gateways in the test kit, with crashes, lost disks, partitions and virtual time.
#define BOOST_TEST_MODULE gateway
#include "gateway.hpp"

#include <algorithm>

#include <boost/test/unit_test.hpp>
#include <caf_gossip/test_kit.hpp>

using namespace std::chrono_literals;
using namespace gateway;

struct fleet {
  fleet() { cluster.advance(2s); }
  ~fleet() { nodes.clear(); }

  static cg::test_options options() {
    // As a list of all seeds does in production, this keeps a host without a disk from starting a
    // new cluster. The kit's caller is a member too.
    const auto expect_members = [](caf::actor_system_config& cfg) {
      caf::put(cfg.content, "gossip.bootstrap-expect", 3);
    };
    return {.hosts = 3,
            .configure = expect_members,
            .seed = 1,
            .start = std::chrono::sys_days{std::chrono::year{2030} / 1 / 31}};
  }

  void launch(caf::actor_system& sys) {
    node started{sys};
    const auto id = started.member.self().id;
    nodes.insert_or_assign(id, std::move(started));
  }

  node& host(int number) { return nodes.at("host-" + std::to_string(number)); }

  string flag(int number, const string& name) {
    return or_throw(host(number).data.flags.get(name)).value_or("not set");
  }

  std::uint64_t usage(int number) { return or_throw(host(number).data.usage.total("acme")); }

  bool is_revoked(int number, const string& token) {
    return host(number).admit(token, "other") == verdict::revoked;
  }

  void admit(int number, int requests) {
    for (int i = 0; i < requests; ++i)
      BOOST_REQUIRE(host(number).admit("valid", "acme") == verdict::admitted);
  }

  std::map<cg::node_id, node> nodes;
  cg::test_cluster cluster{[this](caf::actor_system& sys) { launch(sys); }, options()};
};

BOOST_FIXTURE_TEST_CASE(a_flag_outlives_its_writer_and_a_restart_of_all, fleet) {
  or_throw(host(1).data.flags.put("beta", "on"));
  cluster.advance(1s);
  cluster.lose_disk("host-1");
  BOOST_TEST(flag(2, "beta") == "on");
  cluster.restart_all();
  for (int number : {1, 2, 3})
    BOOST_TEST(flag(number, "beta") == "on");
}

BOOST_FIXTURE_TEST_CASE(a_deleted_flag_stays_deleted_when_an_old_disk_returns, fleet) {
  or_throw(host(3).data.flags.put("beta", "on"));
  or_throw(host(3).data.flags.put("theme", "dark"));
  cluster.advance(1s);
  cluster.crash("host-3");
  BOOST_TEST(flag(1, "beta") == "on");
  or_throw(host(1).data.flags.erase("beta"));
  cluster.advance(30 * 24h);
  cluster.restart("host-3");
  BOOST_TEST(flag(3, "beta") == "not set");
  cluster.advance(5min);
  for (int number : {1, 2, 3}) {
    BOOST_TEST(flag(number, "beta") == "not set");
    BOOST_TEST(flag(number, "theme") == "dark");
  }
}

BOOST_FIXTURE_TEST_CASE(a_host_that_lost_its_disk_admits_no_revoked_token, fleet) {
  or_throw(host(1).data.revoked.insert("stolen", 1h));
  cluster.advance(1s);
  cluster.crash_all();
  cluster.lose_disk("host-1");
  cluster.restart("host-1");
  cluster.advance(1min);
  BOOST_TEST(!host(1).member.is_ready());
  BOOST_CHECK_THROW((void)host(1).admit("stolen", "acme"), std::runtime_error);
  cluster.restart("host-2");
  cluster.restart("host-3");
  BOOST_TEST(is_revoked(1, "stolen"));
  BOOST_TEST(!is_revoked(1, "valid"));
}

BOOST_FIXTURE_TEST_CASE(a_revocation_crosses_a_healed_partition_and_expires, fleet) {
  cluster.partition({"host-3"});
  or_throw(host(3).data.revoked.insert("stolen", 1h));
  cluster.advance(5min);
  BOOST_TEST(is_revoked(3, "stolen"));
  BOOST_TEST(!is_revoked(1, "stolen"));
  cluster.heal_network();
  cluster.advance(50min);
  BOOST_TEST(is_revoked(1, "stolen"));
  cluster.advance(5min);
  for (int number : {1, 2, 3})
    BOOST_TEST(!is_revoked(number, "stolen"));
}

BOOST_FIXTURE_TEST_CASE(totals_neither_fall_nor_count_twice, fleet) {
  for (int number : {1, 2, 3})
    admit(number, 10);
  cluster.advance(2s);
  cluster.lose_disk("host-1");
  BOOST_TEST(usage(2) == 30U);
  cluster.restart("host-1");
  admit(1, 5);
  cluster.stop("host-1"); // A leave hands over even the last second.
  BOOST_TEST(std::max(usage(2), usage(3)) == 35U);
  cluster.restart_all();
  for (int number : {1, 2, 3})
    BOOST_TEST(usage(number) == 35U);
}

BOOST_FIXTURE_TEST_CASE(a_quota_holds_across_hosts_until_the_month_ends, fleet) {
  or_throw(host(1).data.quotas.put("acme", 5));
  admit(1, 2);
  admit(2, 3);
  cluster.advance(23h);
  BOOST_TEST((host(3).admit("valid", "acme") == verdict::over_quota));
  cluster.advance(1h);
  admit(3, 1);
  BOOST_TEST(usage(3) == 1U);
}

BOOST_FIXTURE_TEST_CASE(presence_ends_with_its_node, fleet) {
  using devices = std::map<cg::node_id, string>;
  host(1).connect("anna", "phone");
  host(2).connect("anna", "laptop");
  cluster.advance(1s);
  BOOST_TEST((host(3).devices("anna") == devices{{"host-1", "phone"}, {"host-2", "laptop"}}));
  cluster.crash("host-1");
  BOOST_TEST((host(3).devices("anna") == devices{{"host-2", "laptop"}}));
  host(2).disconnect("anna");
  cluster.advance(1s);
  BOOST_TEST(host(3).devices("anna").empty());
}

BOOST_FIXTURE_TEST_CASE(a_crash_loses_only_the_cache_of_that_host, fleet) {
  std::map<cg::node_id, int> misses;
  const auto fetch_all = [&] {
    misses.clear();
    for (int number = 0; number < 90; ++number) {
      const auto path = "/" + std::to_string(number);
      cg::node_id asked = "host-3";
      const auto origin = [&](const string& missing) {
        ++misses[asked];
        return "content of " + missing;
      };
      asked = nodes.at(asked).fetch(path, origin).owner;
      BOOST_TEST(nodes.at(asked).fetch(path, origin).content.value() == "content of " + path);
    }
  };
  fetch_all();
  BOOST_REQUIRE(misses.size() == 3U);
  BOOST_TEST(misses["host-1"] + misses["host-2"] + misses["host-3"] == 90);
  const auto lost = misses["host-1"];
  cluster.crash("host-1");
  fetch_all();
  BOOST_TEST(misses["host-2"] + misses["host-3"] == lost);
}
