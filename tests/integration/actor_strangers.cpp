// Who may speak to the actors of a node: members, and nobody else.
#include <fcntl.h>
#include <netinet/in.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <atomic>
#include <filesystem>
#include <fstream>
#include <functional>
#include <memory>

#include <boost/test/unit_test.hpp>

#include <caf/event_based_actor.hpp>
#include <caf/io/middleman.hpp>
#include <caf/scoped_actor.hpp>

#include "caf_gossip/net/asio_transport.hpp"
#include "caf_gossip/net/keys/sealer.hpp"
#include "seam/errors.hpp"
#include "seam/sending.hpp"
#include "test_seam/middleman.hpp"
#include "tests/integration/host.hpp"
#include "tests/support/net/certificates.hpp"
#include "tests/support/net/raw_socket.hpp"
#include "tests/support/timing.hpp"

namespace caf_gossip::test {

namespace {

namespace fs = std::filesystem;

const std::string key_of_cluster(64, '7');
const std::string other_key(64, '8');

struct keyed_nodes {
  fs::path folder =
      fs::temp_directory_path() / ("caf_gossip_strangers_" + std::to_string(::getpid()));

  keyed_nodes() { fs::create_directory(folder); }
  ~keyed_nodes() { fs::remove_all(folder); }
  keyed_nodes(const keyed_nodes&) = delete;
  keyed_nodes& operator=(const keyed_nodes&) = delete;

  std::string keys(const std::string& name, const std::string& lines) const {
    const auto path = (folder / name).string();
    std::ofstream{path} << lines << '\n';
    fs::permissions(path, fs::perms::owner_read | fs::perms::owner_write);
    return path;
  }

  [[nodiscard]] options with(const std::string& keyring, const std::string& seed = {}) const {
    options result{{"security-keyring-file", caf::config_value{keyring}}};
    if (!seed.empty())
      result.emplace_back("seeds", list({seed}));
    return result;
  }
};

caf::behavior counter(caf::event_based_actor*, std::atomic<int>* got) {
  return {[got](int number) {
    ++*got;
    return number + 1;
  }};
}

int ask(host& from, const caf::actor& whom) {
  caf::scoped_actor self{from.sys()};
  int result = 0;
  compat::request(self, whom, patience, 1)
      .receive([&](int answer) { result = answer; }, [](const caf::error&) {});
  return result;
}

/// Two nodes, one of which has asked the counter of the other.
struct pair_in_touch {
  std::atomic<int> got{0};
  host one;
  std::unique_ptr<host> other;
  caf::actor counter_of_one;

  /// `through` returns the options of a node that joins through an address.
  pair_in_touch(const options& first, const std::function<options(const std::string&)>& through)
      : one{first, true} {
    BOOST_REQUIRE(one.facade().start().has_value());
    BOOST_REQUIRE(one.facade().publish("counter", one.sys().spawn<caf::hidden>(counter, &got)));
    other = std::make_unique<host>(through(one.address()), true);
    BOOST_REQUIRE(other->facade().start().has_value());
    const auto found = other->facade().await("counter", patience);
    BOOST_REQUIRE(found.has_value());
    counter_of_one = *found;
    BOOST_TEST(ask(*other, counter_of_one) == 2);
  }
};

/// Returns the right words for a stream of actors, under the key in a file if there is one.
wire::bytes call_for_actors(const std::string& keyring = {}) {
  wire::frame hello;
  hello.head = {"caf-gossip", {"stranger", 1, {"127.0.0.1", 1}}, 0, 7, 0, 0};
  hello.body = wire::link_hello{{9}};
  auto result = wire::encode(hello, 10'000).value();
  if (keyring.empty())
    return result;
  net::sealer with{keyring};
  BOOST_REQUIRE(with.read_keys().has_value());
  return with.seal(std::move(result)).value();
}

/// Does a byte come for these before the connection ends?
bool is_answered(const authority& where, const wire::bytes& bytes) {
  const int socket = ::socket(AF_INET, SOCK_STREAM, 0);
  sockaddr_in to{};
  to.sin_family = AF_INET;
  to.sin_port = htons(where.port);
  to.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  BOOST_REQUIRE(::connect(socket, reinterpret_cast<sockaddr*>(&to), sizeof to) == 0);
  (void)::send(socket, bytes.data(), bytes.size(), MSG_NOSIGNAL);
  char first = 0;
  const bool result = ::recv(socket, &first, 1, 0) > 0;
  ::close(socket);
  return result;
}

} // namespace

BOOST_FIXTURE_TEST_SUITE(actor_strangers, keyed_nodes)

BOOST_AUTO_TEST_CASE(get_no_answer_from_a_node_with_keys) {
  const auto ring = keys("keys", key_of_cluster);
  pair_in_touch both{with(ring), [&](const auto& seed) { return with(ring, seed); }};

  // With CAF alone.
  caf::actor_system_config cfg;
  load_middleman(cfg);
  caf::actor_system stranger{cfg};
  const auto where = both.one.facade().self().address;
  BOOST_TEST(!stranger.middleman().connect("127.0.0.1", where.port));
  BOOST_TEST(!stranger.middleman().remote_actor("127.0.0.1", where.port));
  BOOST_TEST(!is_answered(where, call_for_actors()));
  BOOST_TEST(!is_answered(where, call_for_actors(keys("of others", other_key))));
  const auto overheard = call_for_actors(ring);
  BOOST_TEST(is_answered(where, overheard));
  BOOST_TEST(!is_answered(where, overheard), "a second time");
  BOOST_TEST(both.got == 1);
}

BOOST_AUTO_TEST_CASE(are_those_whose_key_was_removed) {
  const auto ring = keys("keys", key_of_cluster);
  const auto kept = keys("kept", key_of_cluster);
  pair_in_touch both{with(ring), [&](const auto& seed) { return with(kept, seed); }};
  keys("keys", other_key);
  BOOST_REQUIRE(both.one.facade().reload_keys().has_value());
  BOOST_TEST(ask(*both.other, both.counter_of_one) == 0);
  BOOST_TEST(!is_answered(both.one.facade().self().address, call_for_actors(kept)));
  BOOST_TEST(both.got == 1);
}

BOOST_AUTO_TEST_CASE(are_those_without_a_certificate) {
  const certificate_authority authority;
  const auto proven = [](const net::certificate_files& files, const std::string& seed = {}) {
    options result{{"security-certificate-file", caf::config_value{files.own}},
                   {"security-certificate-key-file", caf::config_value{files.key}},
                   {"security-authorities-file", caf::config_value{files.authorities}}};
    if (!seed.empty())
      result.emplace_back("seeds", list({seed}));
    return result;
  };
  pair_in_touch both{proven(authority.issue("one")),
                     [&](const auto& seed) { return proven(authority.issue("other"), seed); }};
  caf::actor_system_config cfg;
  load_middleman(cfg);
  caf::actor_system stranger{cfg};
  const auto where = both.one.facade().self().address;
  BOOST_TEST(!stranger.middleman().connect("127.0.0.1", where.port));
  BOOST_TEST(!is_answered(where, call_for_actors()));
  BOOST_TEST(both.got == 1);
}

// Without this feature, a node of 0.8.0 would send its errors as tagged texts.
BOOST_AUTO_TEST_CASE(a_node_agrees_to_the_fields_of_errors) {
  constexpr auto feature = wire::link_hello::error_fields;
  host node{{}, true};
  BOOST_REQUIRE(node.facade().start().has_value());
  wire::frame hello;
  hello.head = {"caf-gossip", {"client", 1, {"127.0.0.1", 1}}, 0, 7, 0, 0};
  hello.body = wire::link_hello{.key = {9}, .is_client = true, .features = feature};
  auto caller = raw_socket::connected_to(node.facade().self().address);
  BOOST_REQUIRE(caller.send(wire::encode(hello, 10'000).value()));
  BOOST_TEST(std::get<wire::link_hello>(caller.receive_frame().body).features == feature);
}

BOOST_AUTO_TEST_CASE(a_message_may_be_as_long_as_the_setting_says) {
  pair_in_touch nodes{{}, [](const std::string& seed) {
                        return options{{"seeds", list({seed})},
                                       {"actors-message-bytes-max", caf::config_value{2048}}};
                      }};
  caf::scoped_actor self{nodes.other->sys()};
  std::string said;
  compat::request(self, nodes.counter_of_one, patience, std::string(2049, 'x'))
      .receive([](int) {},
               [&](const caf::error& why) { said = compat::render(self->system(), why); });
  BOOST_TEST(said.find("more than 2048 bytes") != std::string::npos, said);
  BOOST_TEST(ask(*nodes.other, nodes.counter_of_one) == 2);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
