// Clients on real sockets: who is let in, and what they notice of restarts.
#include <unistd.h>

#include <atomic>
#include <filesystem>
#include <fstream>
#include <memory>
#include <stop_token>
#include <string>
#include <thread>
#include <vector>

#include <boost/test/unit_test.hpp>

#include <caf/event_based_actor.hpp>
#include <caf/scoped_actor.hpp>

#include "tests/integration/host.hpp"

namespace caf_gossip::test {

namespace {

namespace fs = std::filesystem;

constexpr std::chrono::seconds patience{20};

caf::behavior multiply(caf::event_based_actor*, int factor) {
  return {[factor](int number) { return factor * number; }};
}

struct client_site {
  client_site() {
    fs::create_directory(folder);
    write("keys", std::string(64, '7'));
  }
  ~client_site() { fs::remove_all(folder); }
  client_site(const client_site&) = delete;
  client_site& operator=(const client_site&) = delete;

  void write(const std::string& name, const std::string& text) const {
    std::ofstream{folder / name} << text << '\n';
    fs::permissions(folder / name, fs::perms::owner_read | fs::perms::owner_write);
  }

  [[nodiscard]] caf::config_value path(const std::string& name) const {
    return caf::config_value{(folder / name).string()};
  }

  [[nodiscard]] options signing(const std::string& id, const std::string& trust) const {
    return {{"node-id", caf::config_value{id}},
            {"state-dir", path(id)},
            {"security-trust", caf::config_value{trust}}};
  }

  /// Returns the line of a node for the list. A node makes its key when it is loaded.
  [[nodiscard]] std::string line_of(const std::string& id) const {
    const host once{signing(id, "pinned")};
    std::string result;
    std::getline(std::ifstream{folder / id / "identity.pub"}, result);
    return result + '\n';
  }

  std::unique_ptr<host> start(const host* seed, options more) const {
    more.insert(more.begin(), {"security-keyring-file", path("keys")});
    if (seed != nullptr)
      more.emplace_back("seeds", list({seed->address()}));
    auto result = std::make_unique<host>(more, true);
    BOOST_REQUIRE(result->facade().start());
    return result;
  }

  std::unique_ptr<host> member(const host* seed, const options& more = {}) const {
    auto result = start(seed, more);
    BOOST_REQUIRE(result->facade().await_joined(patience));
    BOOST_REQUIRE(
        result->facade().publish("double", result->sys().spawn<caf::hidden>(multiply, 2)));
    return result;
  }

  [[nodiscard]] std::unique_ptr<host> client(const host& seed, options more = {}) const {
    more.emplace_back("mode", caf::config_value{std::string{"client"}});
    return start(&seed, more);
  }

  fs::path folder =
      fs::temp_directory_path() / ("caf_gossip_clients_" + std::to_string(::getpid()));
};

bool is_told(const host& who, const std::string& text) {
  return eventually([&] {
    const auto why = who.facade().why_not_ready();
    return why && why->what.find(text) != std::string::npos;
  });
}

} // namespace

BOOST_FIXTURE_TEST_SUITE(real_clients, client_site)

BOOST_AUTO_TEST_CASE(have_all_state_when_they_have_joined) {
  const auto one = member(nullptr);
  for (int i = 0; i < 10; ++i)
    BOOST_REQUIRE(one->facade().set_state(std::to_string(i), byte_buffer(60'000)));
  const auto front = client(*one);
  BOOST_REQUIRE(front->facade().await_joined(patience));
  BOOST_TEST(front->facade().get_state("9")->size() == 1U);
  BOOST_TEST(front->facade().find("double").has_value());
  BOOST_TEST(one->facade().actor_metrics().clients == 1U);
  front->end();
  BOOST_TEST(eventually([&] { return one->facade().actor_metrics().clients == 0; }));
}

BOOST_AUTO_TEST_CASE(lose_no_request_while_all_members_are_replaced) {
  const options patient{{"leave-timeout", span(patience)}};
  auto last = member(nullptr, patient);
  const auto front = client(*last);
  BOOST_REQUIRE(front->facade().await_joined(patience));
  std::atomic<int> answered = 0;
  std::vector<std::string> failures;
  std::jthread load{[&, doubles =
                            front->facade().router("double").value()](const std::stop_token& end) {
    caf::scoped_actor self{front->sys()};
    while (!end.stop_requested())
      self->request(doubles, patience, 1)
          .receive([&](int) { ++answered; },
                   [&](const caf::error& why) { failures.push_back(front->sys().render(why)); });
  }};
  for (int i = 0; i < 5; ++i) {
    auto next = member(last.get(), patient);
    BOOST_REQUIRE(front->facade().await_actors("double", 2, patience));
    last = std::move(next);
    BOOST_TEST(eventually([&, before = answered.load()] { return answered > before + 20; }));
  }
  load = {};
  BOOST_TEST(failures.empty(), (failures.empty() ? "" : failures.front()));
}

BOOST_AUTO_TEST_CASE(come_through_a_seed_without_actors_and_call_it_once) {
  const auto seed = start(nullptr, {{"actors-enabled", caf::config_value{false}}});
  const auto front = client(*seed, {{"join-retry-min", span(10ms)}});
  BOOST_TEST(is_told(*front, "the actors of this node cannot be reached"));
  const auto one = member(seed.get());
  BOOST_REQUIRE(front->facade().await_joined(patience));
  BOOST_TEST(seed->facade().network()->rejects_sent == 1U);
}

BOOST_AUTO_TEST_CASE(get_nothing_without_the_key) {
  const auto one = member(nullptr);
  write("other keys", std::string(64, '8'));
  const auto stranger = client(*one, {{"security-keyring-file", path("other keys")}});
  BOOST_TEST(eventually([&] { return one->facade().network()->wrong_key > 1; }));
  BOOST_TEST(stranger->facade().network()->bytes_received == 0U);
  BOOST_TEST(!stranger->facade().is_joined());
}

BOOST_AUTO_TEST_CASE(have_to_be_on_the_list_of_nodes) {
  const auto members = line_of("one");
  write("nodes", members + line_of("front"));
  auto listed = signing("one", "listed");
  listed.emplace_back("security-nodes-file", path("nodes"));
  const auto one = member(nullptr, listed);
  for (const auto& how : {options{}, signing("unlisted", "pinned")}) {
    const auto refused = client(*one, how);
    BOOST_TEST(is_told(*refused, "has not signed with a key that may come"));
    BOOST_TEST(refused->facade().state_metrics().entries == 0U);
  }
  const auto front = client(*one, signing("front", "pinned"));
  BOOST_REQUIRE(front->facade().await_joined(patience));
  BOOST_TEST(front->facade().find("double").has_value());
  write("nodes", members);
  BOOST_REQUIRE(one->facade().reload_keys());
  BOOST_TEST(one->facade().actor_metrics().clients == 0U);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
