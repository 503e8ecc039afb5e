// Streams between nodes that prove themselves with certificates.
#include <boost/test/unit_test.hpp>

#include <filesystem>
#include <fstream>
#include <memory>
#include <string>

#include "caf_gossip/net/asio_transport.hpp"
#include "tests/support/net/certificates.hpp"
#include "tests/support/net/eventually.hpp"
#include "tests/support/net/frames.hpp"
#include "tests/support/net/key_file.hpp"
#include "tests/support/net/raw_socket.hpp"

namespace caf_gossip::test {

namespace {

struct fixture {
  certificate_authority authority;
  std::unique_ptr<net::transport> server = make(authority.issue("server"));
  caf_gossip::authority at = server->start(any_port).value();

  static std::unique_ptr<net::transport> make(const net::certificate_files& files) {
    auto cfg = patient_config();
    cfg.certificates = files;
    return std::make_unique<net::asio_transport>(cfg);
  }

  /// Sends a frame to the server. Returns whether it arrives.
  bool reaches(net::transport& client, channel via = channel::stream) {
    const auto from = client.start(any_port).value();
    return client.send(to(at, frame_from(from), via)).has_value() && arrives();
  }

  bool arrives() {
    return eventually([this] { return !server->poll().empty(); });
  }

  /// Sends a frame to the server. Returns why it fails.
  std::string refusal_of(net::transport& client, const caf_gossip::authority& target) {
    const auto from = client.start(any_port).value();
    std::string result;
    (void)client.send(to(target, frame_from(from)));
    (void)eventually([&] {
      for (const auto& item : client.poll())
        if (const auto* failed = std::get_if<net::delivery_failed>(&item))
          result = failed->reason.text;
      return !result.empty();
    });
    BOOST_TEST(server->poll().empty());
    return result;
  }
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(certificates, fixture)

BOOST_AUTO_TEST_CASE(nodes_of_one_authority_hear_each_other) {
  const auto client = make(authority.issue("client"));
  BOOST_TEST(reaches(*client));
}

BOOST_AUTO_TEST_CASE(without_keys_nothing_goes_by_datagram) {
  const auto client = make(authority.issue("client"));
  BOOST_TEST(reaches(*client, channel::datagram));
  BOOST_TEST(client->stats().datagrams_sent == 0U);
  auto stranger = make({});
  const auto from = stranger->start(any_port).value();
  (void)stranger->send(to(at, frame_from(from), channel::datagram));
  BOOST_TEST(eventually([&] { return server->stats().wrong_key == 1; }));
  BOOST_TEST(server->poll().empty());
}

BOOST_AUTO_TEST_CASE(nobody_comes_without_a_certificate) {
  const auto plain = make({});
  (void)plain->send(to(at, frame_from(plain->start(any_port).value())));
  BOOST_TEST(eventually([&] { return server->stats().wrong_key == 1; }));
  const certificate_authority other;
  auto files = other.issue("client");
  files.authorities = authority.path("authority.pem"); // so that it is content with the server
  const auto foreign = make(files);
  (void)foreign->send(to(at, frame_from(foreign->start(any_port).value())));
  BOOST_TEST(eventually([&] { return server->stats().wrong_key == 2; }));
  BOOST_TEST(server->poll().empty());
}

BOOST_AUTO_TEST_CASE(a_node_speaks_for_the_hosts_in_its_certificate_only) {
  const auto client = make(authority.issue("client", "DNS:elsewhere"));
  const auto from = client->start(any_port).value();
  (void)client->send(to(at, frame_from(from)));
  BOOST_TEST(eventually([&] { return server->stats().wrong_key == 1; }));
  BOOST_TEST(server->poll().empty());
}

// Members tell addresses, and so do seeds that were looked up.
BOOST_AUTO_TEST_CASE(a_host_may_have_a_certificate_for_the_name_that_led_to_it) {
  const auto named = make(authority.issue("named", "DNS:a.example,DNS:b.example"));
  const auto target = named->start(any_port).value();
  const auto client = make(authority.issue("client"));
  const auto refused = refusal_of(*client, target);
  BOOST_TEST(refused.find("is for DNS:a.example, DNS:b.example, not for 127.0.0.1")
                 != std::string::npos,
             refused);
  client->stop();
  client->add_name(target.host, "b.example");
  const auto from = client->start(any_port).value();
  BOOST_REQUIRE(client->send(to(target, frame_from(from))).has_value());
  BOOST_TEST(eventually([&] { return !named->poll().empty(); }));
  // It may answer, too.
  BOOST_REQUIRE(named->send(to(from, frame_from(target))).has_value());
  BOOST_TEST(eventually([&] { return !client->poll().empty(); }));
}

BOOST_AUTO_TEST_CASE(a_node_learns_that_its_certificate_is_for_another_host) {
  const auto client = make(authority.issue("client", "DNS:elsewhere"));
  const auto from = client->start(any_port).value();
  collector got{*client};
  (void)client->send(request_to(at, frame_from(from, ping{}, 5)));
  BOOST_REQUIRE(got.wait_for_frames(1));
  const auto* refused = std::get_if<wire::reject>(&got.frames.front().body);
  BOOST_REQUIRE(refused != nullptr);
  BOOST_TEST((refused->reason == errc::not_authentic));
  BOOST_TEST(refused->text.find("is for DNS:elsewhere, not for 127.0.0.1; gossip.advertise")
                 != std::string::npos,
             refused->text);
}

BOOST_AUTO_TEST_CASE(an_authority_counts_without_the_one_above_it) {
  const certificate_authority below{&authority};
  const auto first = make(below.issue("first"));
  const auto second = make(below.issue("second"));
  const auto target = first->start(any_port).value();
  const auto from = second->start(any_port).value();
  BOOST_REQUIRE(second->send(to(target, frame_from(from))).has_value());
  BOOST_TEST(eventually([&] { return !first->poll().empty(); }));
}

BOOST_AUTO_TEST_CASE(nobody_else_answers_in_place_of_a_node) {
  const auto impostor = make(authority.issue("impostor", "DNS:elsewhere"));
  const auto client = make(authority.issue("client"));
  const auto refused = refusal_of(*client, impostor->start(any_port).value());
  BOOST_TEST(refused.find("certificate verify failed") != std::string::npos, refused);
  BOOST_TEST(impostor->poll().empty());
}

BOOST_AUTO_TEST_CASE(only_alternative_names_count_and_no_patterns) {
  const auto client = make(authority.issue("127.0.0.1", "IP:10.9.9.9,DNS:*.0.0.1"));
  (void)client->send(to(at, frame_from(client->start(any_port).value())));
  BOOST_TEST(eventually([&] { return server->stats().wrong_key == 1; }));
  BOOST_TEST(server->poll().empty());
}

BOOST_AUTO_TEST_CASE(a_failed_handshake_is_not_repeated_for_every_frame) {
  const certificate_authority other;
  const auto client = make(other.issue("client"));
  const auto from = client->start(any_port).value();
  std::uint64_t failed = 0;
  BOOST_REQUIRE(eventually([&] {
    (void)client->send(to(at, frame_from(from)));
    for (const auto& item : client->poll())
      failed += std::holds_alternative<net::delivery_failed>(item) ? 1 : 0;
    return failed >= 50;
  }));
  BOOST_TEST(client->stats().connections_opened < 10U);
}

BOOST_AUTO_TEST_CASE(a_new_certificate_counts_without_a_restart) {
  const certificate_authority next;
  const auto client = make(next.issue("client"));
  BOOST_TEST(!refusal_of(*client, at).empty());
  client->stop();
  std::filesystem::copy_file(next.path("authority.pem"), authority.path("authority.pem"),
                             std::filesystem::copy_options::overwrite_existing);
  std::filesystem::copy_file(authority.path("server.pem"), authority.path("old.pem"));
  const auto renewed = next.issue("server");
  std::filesystem::copy_file(renewed.own, authority.path("server.pem"),
                             std::filesystem::copy_options::overwrite_existing);
  std::filesystem::copy_file(renewed.key, authority.path("server.key"),
                             std::filesystem::copy_options::overwrite_existing);
  BOOST_REQUIRE(server->reload_keys().has_value());
  BOOST_TEST(reaches(*client));
}

BOOST_AUTO_TEST_CASE(an_expired_certificate_does_not_replace_a_valid_one) {
  authority.expire("server");
  const auto read = server->reload_keys();
  BOOST_REQUIRE(!read.has_value());
  BOOST_TEST(read.error().text.find("server.pem' has an expired certificate") != std::string::npos);
  BOOST_TEST(reaches(*make(authority.issue("client"))));
}

BOOST_AUTO_TEST_CASE(files_that_do_not_fit_are_named) {
  const auto good = authority.issue("node");
  const auto refused = [](const net::certificate_files& files) {
    return make(files)->start(any_port).error();
  };
  BOOST_TEST((refused({good.own, good.key, ""}).code == errc::invalid_config));
  BOOST_TEST(refused({"/nowhere", good.key, good.authorities}).text.find("/nowhere")
             != std::string::npos);
  BOOST_TEST(refused({good.own, authority.issue("other").key, good.authorities}).text.find("key")
             != std::string::npos);
  std::filesystem::permissions(good.key, std::filesystem::perms::all);
  BOOST_TEST(refused(good).text.find("chmod 600") != std::string::npos);
}

BOOST_AUTO_TEST_CASE(files_are_taken_as_editors_save_them) {
  const auto indented = [](const std::string& file) {
    std::string result;
    std::ifstream in{file};
    for (std::string line; std::getline(in, line);)
      result.append("  ").append(line).append(" \r");
    return result;
  };
  const certificate_authority between{&authority};
  const auto clean = between.issue("node");
  key_file chain;
  key_file key;
  key_file believed;
  chain.write("\uFEFF" + indented(clean.own) + indented(clean.authorities));
  key.write(indented(clean.key));
  believed.write(indented(clean.authorities) + indented(authority.path("authority.pem")));
  BOOST_TEST(reaches(*make({chain.path(), key.path(), believed.path()})));
}

BOOST_AUTO_TEST_CASE(files_of_other_forms_are_refused_with_the_cause) {
  const auto good = authority.issue("node");
  const auto expect = [](const net::certificate_files& files, const std::string& why) {
    const auto started = make(files)->start(any_port);
    BOOST_REQUIRE(!started.has_value());
    BOOST_TEST(started.error().text.find(why) != std::string::npos, started.error().text);
  };
  key_file wrong;
  expect({wrong.path(), good.key, good.authorities}, "has no certificate; expected PEM");
  expect({good.own, wrong.path(), good.authorities}, "has no private key");
  expect({good.authorities, good.key, good.authorities}, "not the key of the first certificate");
  expect({good.own, good.key, authority.path("")}, "Is a directory");
  wrong.write("-----BEGIN CERTIFICATE-----\nMIIB\n");
  expect({good.own, good.key, wrong.path()}, "is corrupt at certificate 1");
}

// Each one takes a signature of this node.
BOOST_AUTO_TEST_CASE(handshakes_count_as_bytes_of_a_stranger) {
  auto cfg = patient_config();
  cfg.certificates = authority.issue("strict");
  cfg.stranger_bytes_per_second_max = 30'000;
  net::asio_transport strict{cfg};
  auto caller = raw_socket::connected_to(strict.start(any_port).value());
  BOOST_TEST(caller.closed_by_peer());
  BOOST_TEST(strict.stats().strangers_refused == 1U);
}

// A handshake that never ends must not hold a place for ever.
BOOST_AUTO_TEST_CASE(a_stranger_that_says_nothing_is_closed) {
  auto cfg = patient_config();
  cfg.certificates = authority.issue("strict");
  cfg.frame_timeout = std::chrono::milliseconds{50};
  net::asio_transport strict{cfg};
  const auto where = strict.start(any_port).value();
  auto silent = raw_socket::connected_to(where);
  BOOST_TEST(eventually([&] { return strict.stats().connections_timed_out == 1; }));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
