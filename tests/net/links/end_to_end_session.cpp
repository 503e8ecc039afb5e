#include "caf_gossip/net/end_to_end_session.hpp"

#include <cstdint>
#include <fstream>
#include <memory>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/net/keys/node_keys.hpp"
#include "caf_gossip/net/tls/certificates.hpp"
#include "tests/support/net/certificates.hpp"
#include "tests/support/temporary_folder.hpp"

namespace caf_gossip::test {

namespace {

struct session_end {
  member_ref self;
  net::node_credentials credentials{"cluster", nullptr, nullptr};
  std::unique_ptr<net::end_to_end_session> session = nullptr;

  std::shared_ptr<net::node_keys> use_new_key(const net::node_keys::options& options = {}) {
    auto keys = std::make_shared<net::node_keys>(
        self.id, "cluster", net::parse_key(net::make_secret()).value(), options);
    credentials.signatures = keys;
    return keys;
  }

  void use_certificate(const net::certificate_files& files) {
    auto tls = std::make_shared<net::certificates>(files);
    BOOST_REQUIRE(tls->read().has_value());
    credentials.tls = std::move(tls);
  }

  [[nodiscard]] wire::bytes encrypt(const std::string& text) const {
    std::vector<char> record{text.begin(), text.end()};
    BOOST_REQUIRE(session->encrypt({}, record));
    return {record.begin(), record.end()};
  }

  [[nodiscard]] std::string decrypt(const wire::bytes& record,
                                    const wire::bytes& header = {}) const {
    wire::bytes text;
    return session->decrypt(header, record, text) ? std::string{text.begin(), text.end()}
                                                  : "rejected";
  }
};

struct session_pair {
  session_end origin{{"origin", 1, {"10.0.0.1", 1}}};
  session_end target{{"target", 2, {"10.0.0.2", 1}}};

  void start() {
    origin.session =
        net::make_end_to_end_session(origin.credentials, origin.self, target.self, true);
    target.session =
        net::make_end_to_end_session(target.credentials, target.self, origin.self, false);
  }

  /// Passes the bytes on one at a time. Returns the id of the end that refuses, or "established".
  std::string finish(wire::bytes pending) const {
    for (auto ends = std::pair{&target, &origin}; !pending.empty();
         std::swap(ends.first, ends.second))
      for (const auto byte : std::exchange(pending, {})) {
        const auto output = ends.first->session->handshake({&byte, 1});
        if (!output)
          return ends.first->self.id;
        pending.insert(pending.end(), output->begin(), output->end());
      }
    return origin.session->is_established() && target.session->is_established() ? "established"
                                                                                : "stuck";
  }

  std::string connect() {
    start();
    return finish(origin.session->handshake({}).value());
  }
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(end_to_end_session, session_pair)

BOOST_AUTO_TEST_CASE(encrypts_both_directions_with_signatures_and_certificates) {
  const certificate_authority authority;
  for (auto* end : {&origin, &target}) {
    end->use_new_key();
    end->use_certificate(authority.issue(end->self.id, "IP:" + end->self.address.host));
  }
  BOOST_REQUIRE_EQUAL(connect(), "established");
  const auto record = origin.encrypt("a secret");
  BOOST_TEST(std::string(record.begin(), record.end()).find("secret") == std::string::npos);
  BOOST_TEST(target.decrypt(record) == "a secret");
  BOOST_TEST(origin.decrypt(target.encrypt("")).empty());
}

BOOST_AUTO_TEST_CASE(rotates_its_keys) {
  origin.credentials.bytes_per_key = 1;
  for (const bool target_rotates : {false, true}) {
    target.credentials.bytes_per_key = target_rotates ? 1 : net::default_bytes_per_key;
    BOOST_REQUIRE_EQUAL(connect(), "established");
    BOOST_TEST(target.decrypt(origin.encrypt("first")) == "first");
    BOOST_TEST(target.decrypt(origin.encrypt("second"))
               == (target_rotates ? "second" : "rejected"));
  }
}

BOOST_AUTO_TEST_CASE(rejects_a_record_that_is_changed_repeated_reflected_or_late) {
  BOOST_REQUIRE_EQUAL(connect(), "established");
  auto record = origin.encrypt("first");
  BOOST_TEST(origin.decrypt(record) == "rejected");
  BOOST_TEST(target.decrypt(record) == "first");
  BOOST_TEST(target.decrypt(record) == "rejected");

  BOOST_REQUIRE_EQUAL(connect(), "established");
  record = origin.encrypt("first");
  record.front() ^= 1U;
  BOOST_TEST(target.decrypt(record) == "rejected");
  BOOST_TEST(origin.decrypt(target.encrypt(""), {1}) == "rejected");

  BOOST_REQUIRE_EQUAL(connect(), "established");
  (void)origin.encrypt("dropped");
  BOOST_TEST(target.decrypt(origin.encrypt("second")) == "rejected");
  BOOST_TEST(origin.decrypt({1, 2, 3}) == "rejected");
}

BOOST_AUTO_TEST_CASE(refuses_another_key_than_the_pinned_one) {
  for (const auto& [honest, impostor] :
       {std::pair{&origin, &target}, std::pair{&target, &origin}}) {
    const auto pinned = impostor->use_new_key()->own_line().substr(0, 64);
    honest->use_new_key()->recall(impostor->self.id, pinned);
    BOOST_TEST(connect() == "established");
    impostor->use_new_key();
    BOOST_TEST(connect() == honest->self.id);
  }
}

BOOST_AUTO_TEST_CASE(loses_its_trust_when_the_peer_is_taken_off_the_list) {
  const temporary_folder folder;
  const auto list = folder.file("nodes");
  const auto keys = target.use_new_key({.nodes_file = list});
  std::ofstream{list} << keys->own_line() << '\n' << origin.use_new_key()->own_line() << '\n';
  BOOST_REQUIRE(keys->reload().has_value());
  BOOST_REQUIRE_EQUAL(connect(), "established");
  BOOST_TEST(target.session->is_trusted());
  std::ofstream{list} << keys->own_line() << '\n';
  BOOST_REQUIRE(keys->reload().has_value());
  BOOST_TEST(!target.session->is_trusted());
  BOOST_TEST(connect() == "target");
}

BOOST_AUTO_TEST_CASE(refuses_a_certificate_of_another_host_or_authority) {
  const certificate_authority authority;
  const certificate_authority other_authority;
  for (const auto& [honest, impostor] :
       {std::pair{&origin, &target}, std::pair{&target, &origin}}) {
    honest->use_certificate(authority.issue("honest", "IP:" + honest->self.address.host));
    impostor->use_certificate(authority.issue("relay", "IP:10.0.0.3"));
    BOOST_TEST(connect() == honest->self.id);
    auto files = other_authority.issue("impostor", "IP:" + impostor->self.address.host);
    files.authorities = authority.path("authority.pem");
    impostor->use_certificate(files);
    BOOST_TEST(connect() == honest->self.id);
    impostor->credentials.tls = nullptr;
    BOOST_TEST(connect() == "target");
  }
}

BOOST_AUTO_TEST_CASE(refuses_a_hello_of_another_incarnation_or_call) {
  origin.use_new_key();
  target.use_new_key();
  start();
  const auto hello = origin.session->handshake({}).value();
  start();
  (void)origin.session->handshake({});
  BOOST_TEST(finish(hello) == "origin");
  ++origin.self.incarnation;
  start();
  BOOST_TEST(finish(hello) == "target");
}

BOOST_AUTO_TEST_CASE(limits_the_size_of_the_handshake) {
  start();
  const wire::bytes input(net::end_to_end_session::handshake_bytes_max + 1);
  const auto result = target.session->handshake(input);
  BOOST_REQUIRE(!result.has_value());
  BOOST_TEST(result.error().text.find("more than 32768 bytes") != std::string::npos);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
