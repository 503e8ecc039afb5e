// Where members sign, both ends of a stream of actors prove who they are.
#include <atomic>
#include <functional>
#include <future>
#include <memory>
#include <string>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/net/keys/node_keys.hpp"
#include "caf_gossip/net/letter_stream.hpp"
#include "tests/integration/host.hpp"
#include "tests/integration/keyed_site.hpp"

namespace caf_gossip::test {

namespace {

struct end_watch final : net::letter_reader {
  void on_letter(const wire::letter&) override {}
  std::unique_ptr<net::letter_work> on_turn_done() override { return {}; }
  void on_end(const std::string&) override { has_ended = true; }

  std::atomic<bool> has_ended = false;
};

/// The network of a node that has the keyring and a new key of its own. It joins no cluster.
struct bare_node {
  bare_node(const keyed_site& site, const node_id& id, bool signs = true)
      : keys(std::make_shared<net::node_keys>(id, config{}.cluster_name,
                                              net::parse_key(net::make_secret()).value(),
                                              net::node_keys::options{})),
        self{id, 1, {}} {
    config cfg;
    cfg.security_keyring_file = (site.folder / "keys").string();
    network = make_asio_transport(cfg);
    letters = net::make_letter_network(
        network, {cfg.cluster_name, true, [this] { return self; }, false, signs ? keys : nullptr});
    letters->accept({[](const net::caller&) { return expected<void>{}; },
                     [this](const net::caller&, const auto&) { return reader; }});
    self.address = network->start({"127.0.0.1", 0}).value();
  }
  ~bare_node() {
    network->stop();
    letters->stop();
  }
  bare_node(const bare_node&) = delete;
  bare_node& operator=(const bare_node&) = delete;

  [[nodiscard]] errc call(const member_ref& whom) const {
    const auto result = std::make_shared<std::promise<errc>>();
    auto code = result->get_future();
    letters->connect(whom, reader, [result](const auto& stream) {
      result->set_value(stream ? errc::none : stream.error().code);
    });
    BOOST_REQUIRE(code.wait_for(patience) == std::future_status::ready);
    return code.get();
  }

  std::shared_ptr<net::node_keys> keys;
  member_ref self;
  std::shared_ptr<end_watch> reader = std::make_shared<end_watch>();
  std::shared_ptr<net::transport> network;
  std::shared_ptr<net::letter_network> letters;
};

/// Returns the actor of the only other member.
caf::actor actor_of_other(host& at) {
  BOOST_REQUIRE(at.facade().await_actors("double", 2, patience));
  const auto both = at.facade().find_all("double").value();
  return both.at(both.front().node() == at.sys().node() ? 1 : 0);
}

} // namespace

BOOST_FIXTURE_TEST_SUITE(signed_streams, keyed_site)

BOOST_AUTO_TEST_CASE(begin_at_a_node_that_has_no_other_traffic) {
  const auto one = member(nullptr, signing("one", "pinned"));
  const bare_node two{*this, "two"};
  BOOST_TEST(two.call(one->facade().self()) == errc::none);
  BOOST_TEST(eventually([&] { return one->facade().actor_metrics().connections_opened == 1; }));
}

BOOST_AUTO_TEST_CASE(are_for_listed_nodes_only) {
  const bare_node welcome{*this, "welcome"};
  write("nodes", line_of("one") + welcome.keys->own_line());
  const auto one = member(nullptr, listed("one"));
  const auto whom = one->facade().self();
  BOOST_TEST(bare_node(*this, "unlisted").call(whom) == errc::not_authentic);
  BOOST_TEST(bare_node(*this, "welcome").call(whom) == errc::not_authentic);
  BOOST_TEST(bare_node(*this, "welcome", false).call(whom) == errc::not_authentic);
  BOOST_TEST(one->facade().actor_metrics().connections_opened == 0U);
  BOOST_TEST(one->facade().actor_metrics().messages_refused == 3U);
  BOOST_TEST(welcome.call(whom) == errc::none);
}

BOOST_AUTO_TEST_CASE(are_not_opened_in_the_name_of_another_member) {
  const auto one = member(nullptr, signing("one", "pinned"));
  const auto two = member(one.get(), signing("two", "pinned"));
  BOOST_TEST(ask(*one, actor_of_other(*one)) == errc::none);
  for (const auto* id : {"one", "two"})
    BOOST_TEST(bare_node(*this, id).call(one->facade().self()) == errc::not_authentic);
}

BOOST_AUTO_TEST_CASE(are_not_taken_in_the_name_of_another_member) {
  const bare_node one{*this, "one"};
  const bare_node two{*this, "two"};
  one.keys->remember("two", two.keys->introduce(statement{"member"}));
  for (const bool signs : {true, false})
    BOOST_TEST(one.call(bare_node(*this, "two", signs).self) == errc::not_authentic);
  BOOST_TEST(one.call(two.self) == errc::none);
}

BOOST_AUTO_TEST_CASE(are_not_opened_by_a_call_for_another_member) {
  const auto one = member(nullptr, signing("one", "pinned"));
  auto whom = one->facade().self();
  whom.id = "two";
  BOOST_TEST(bare_node(*this, "three").call(whom) == errc::unknown_authority);
  BOOST_TEST(one->facade().actor_metrics().messages_refused == 1U);
}

BOOST_AUTO_TEST_CASE(end_when_a_member_with_another_key_gets_the_id) {
  const auto one = member(nullptr, signing("one", "pinned"));
  const bare_node early{*this, "two"};
  BOOST_TEST(early.call(one->facade().self()) == errc::none);
  BOOST_REQUIRE(eventually([&] { return one->facade().actor_metrics().connections_opened == 1; }));
  const auto two = member(one.get(), signing("two", "pinned"));
  BOOST_REQUIRE(eventually([&] { return early.reader->has_ended.load(); }));
  BOOST_TEST(ask(*one, actor_of_other(*one)) == errc::none);
}

BOOST_AUTO_TEST_CASE(end_when_a_node_is_taken_off_the_list) {
  const auto first = line_of("one");
  const auto both = first + line_of("two");
  for (const bool has_called : {true, false}) {
    write("nodes", both);
    const auto one = member(nullptr, listed("one"));
    const auto two = member(one.get(), listed("two"));
    const auto of_one = actor_of_other(*two);
    const auto of_two = actor_of_other(*one);
    BOOST_TEST((has_called ? ask(*two, of_one) : ask(*one, of_two)) == errc::none);
    BOOST_REQUIRE(one->facade().reload_keys());
    BOOST_TEST(one->facade().actor_metrics().connections_lost == 0U);
    write("nodes", first);
    if (!has_called) // The list counts although another file cannot be read.
      write("keys", "no key");
    BOOST_REQUIRE(one->facade().reload_keys().has_value() == has_called);
    BOOST_TEST(one->facade().actor_metrics().connections_lost == 1U);
    BOOST_TEST(ask(*one, of_two) == errc::not_authentic);
    BOOST_TEST(ask(*two, of_one) != errc::none);
  }
}

BOOST_AUTO_TEST_CASE(join_nodes_of_a_cluster_that_begins_to_sign) {
  for (const std::string trust : {"keys", "pinned"})
    for (const bool calls : {true, false}) {
      const auto name = trust + (calls ? "-calls" : "-answers");
      const auto one = member(nullptr, signing("beside-" + name, "signing"));
      const auto two = member(one.get(), signing(name, trust));
      auto& caller = calls ? *two : *one;
      BOOST_TEST(ask(caller, actor_of_other(caller)) == errc::none, name);
    }
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
