// The choice of hosts and reporters, from a registry that no node fills.
#include "actors/entities/hosts/host_directory.hpp"

#include <optional>
#include <set>
#include <string>

#include <boost/test/unit_test.hpp>
#include <caf/actor_system.hpp>
#include <caf/scoped_actor.hpp>

#include "actors/entities/feed/feed_commands.hpp"
#include "actors/remoting/directory/published_actor.hpp"
#include "caf_gossip/test_kit.hpp"

namespace caf_gossip::test {

namespace {

using directory_type = caf_gossip::host_directory;

/// This node is "m".
struct registry_fixture {
  listed_actor_ptr add(const std::string& name, const node_id& member) {
    const caf::strong_actor_ptr local = member == "m" ? local_actor->ctrl() : nullptr;
    auto listed = make_listed(name, {member, 1, {}}, 1, {}, local, nullptr);
    index.add(listed);
    return listed;
  }

  void add_host(const node_id& member, const std::string& type) {
    add(gate_name, member);
    add(region_name(type), member);
  }

  [[nodiscard]] directory_type hosts() const { return directory_type{index}; }

  [[nodiscard]] bool reports(const std::string& type, const std::set<std::string>& rivals) const {
    return hosts().reports_for(type, [&] { return rivals; });
  }

  static std::string ids(const actor_listing& gates) {
    std::string result;
    for (const auto& gate : gates)
      result += gate ? gate->member.id : "-";
    return result;
  }

  /// It only provides an actor system.
  test_cluster nodes{[](caf::actor_system&, const host_setup::store_ptr&) {}, {.hosts = 1}};
  caf::scoped_actor local_actor{nodes.system("host-1"), true};
  name_index index;
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(host_directory, registry_fixture)

BOOST_AUTO_TEST_CASE(hosts_have_a_gate_and_a_region_and_this_node_comes_first) {
  add_host("z", "order");
  add_host("b", "user");
  add_host("m", "order");
  add_host("a", "order");
  add(region_name("order"), "s");
  BOOST_TEST(ids(hosts().members()) == "mzba");
  BOOST_TEST(ids(hosts().members({"a", "m", "s"})) == "ma");
  BOOST_TEST(ids(hosts().hosts_of("order")) == "mza");
  BOOST_TEST((hosts().hosts_of("cart").empty() && !hosts().has_regions("cart")));
}

BOOST_AUTO_TEST_CASE(a_member_is_not_accepted_until_its_gate_arrives) {
  const auto region = add(region_name("order"), "a");
  const auto before = hosts();
  add(gate_name, "a");
  BOOST_TEST((before.has_regions("order") && before.hosts_of("order").empty()));
  BOOST_TEST(!before.is_accepted(*region));
  BOOST_TEST((before.member("a").error().code == errc::unreachable));
  BOOST_TEST((hosts().is_accepted(*region) && hosts().member("a").has_value()));
  BOOST_TEST(hosts().is_accepted(*add(region_name("order"), "m")));
}

BOOST_AUTO_TEST_CASE(the_lowest_id_is_elected) {
  add_host("z", "order");
  BOOST_TEST(!reports("order", {}));
  add_host("m", "order");
  add(region_name("order"), "b");
  BOOST_TEST(reports("order", {}));
  add(gate_name, "b");
  BOOST_TEST(!reports("order", {}));
}

BOOST_AUTO_TEST_CASE(the_first_type_with_a_host_is_elected) {
  add_host("m", "order");
  add_host("a", "user");
  BOOST_TEST(reports("order", {"account", "cart", "order", "user"}));
  add_host("z", "cart");
  BOOST_TEST(!reports("order", {"cart", "order"}));
  BOOST_TEST(reports("order", {"order", "user"}));
}

BOOST_AUTO_TEST_CASE(the_owner_of_the_empty_key_stands_in_until_a_preceding_region_reports) {
  const auto stands_in = [](const std::optional<detail::reporter_id>& published) {
    return detail::stands_in({"order", "m"}, "m", published);
  };
  BOOST_TEST((stands_in({}) && stands_in({{"order", "m"}}) && stands_in({{"user", "a"}})));
  BOOST_TEST((!stands_in({{"order", "a"}}) && !stands_in({{"cart", "z"}})));
  BOOST_TEST(!detail::stands_in({"order", "m"}, "z", {}));
  BOOST_TEST(!detail::stands_in({"order", "m"}, {}, {}));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
