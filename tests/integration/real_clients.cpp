// Clients on real sockets: who is let in, and what they notice of restarts.
#include <atomic>
#include <memory>
#include <stop_token>
#include <string>
#include <thread>
#include <vector>

#include <boost/test/unit_test.hpp>

#include <caf/scoped_actor.hpp>

#include "seam/errors.hpp"
#include "seam/sending.hpp"
#include "tests/integration/host.hpp"
#include "tests/integration/keyed_site.hpp"
#include "tests/support/net/certificates.hpp"

namespace caf_gossip::test {

namespace {

bool is_told(const host& who, const std::string& text) {
  return eventually([&] {
    const auto why = who.facade().why_not_ready();
    return why && why->what.find(text) != std::string::npos;
  });
}

} // namespace

BOOST_FIXTURE_TEST_SUITE(real_clients, keyed_site)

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
  std::jthread load{
      [&, doubles =
              front->facade().router("double", route::round_robin{}, {.wait = patience}).value()](
          const std::stop_token& end) {
        caf::scoped_actor self{front->sys()};
        while (!end.stop_requested())
          compat::request(self, doubles, patience, 1)
              .receive([&](int) { ++answered; },
                       [&](const caf::error& why) {
                         failures.push_back(compat::render(front->sys(), why));
                       });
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
  BOOST_TEST(is_told(*front, "remote actors are disabled on this node"));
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

BOOST_AUTO_TEST_CASE(need_a_certificate_where_members_have_no_keyring) {
  const auto only = [](const net::certificate_files& files) {
    return options{{"security-keyring-file", caf::config_value{std::string{}}},
                   {"security-certificate-file", caf::config_value{files.own}},
                   {"security-certificate-key-file", caf::config_value{files.key}},
                   {"security-authorities-file", caf::config_value{files.authorities}}};
  };
  const certificate_authority ours;
  const certificate_authority theirs;
  const auto one = member(nullptr, only(ours.issue("one")));
  const auto good = ours.issue("front");
  auto foreign = theirs.issue("stranger");
  foreign.authorities = good.authorities; // so that it is the member who refuses
  const auto stranger = client(*one, only(foreign));
  BOOST_TEST(eventually([&] { return one->facade().network()->wrong_key > 0; }));
  const auto front = client(*one, only(good));
  BOOST_REQUIRE(front->facade().await_joined(patience));
  BOOST_TEST(ask(*front, front->facade().find("double").value()) == errc::none);
  BOOST_TEST(!stranger->facade().is_joined());
  BOOST_TEST(one->facade().actor_metrics().clients == 1U);
}

BOOST_AUTO_TEST_CASE(have_to_be_on_the_list_of_nodes) {
  const auto members = line_of("one");
  write("nodes", members + line_of("front"));
  const auto one = member(nullptr, listed("one"));
  for (const auto& how : {options{}, signing("unlisted", "pinned")}) {
    const auto refused = client(*one, how);
    BOOST_TEST(is_told(*refused, "did not sign with a trusted key"));
    BOOST_TEST(refused->facade().state_metrics().entries == 0U);
  }
  const auto front = client(*one, signing("front", "pinned"));
  BOOST_REQUIRE(front->facade().await_joined(patience));
  BOOST_TEST(front->facade().find("double").has_value());
  write("nodes", members);
  BOOST_REQUIRE(one->facade().reload_keys());
  BOOST_TEST(one->facade().actor_metrics().clients == 0U);
}

BOOST_AUTO_TEST_CASE(and_members_report_a_seed_that_is_missing_from_their_list) {
  write("nodes", line_of("two"));
  const auto one = member(nullptr, signing("one", "pinned"));
  const auto two = start(one.get(), listed("two"));
  caf::scoped_actor self{two->sys()};
  two->facade().subscribe<join_refused>(self, start_with::replay);
  std::string reason;
  self->receive([&](const join_refused& event) { reason = event.reason; },
                caf::after(patience) >> [] {});
  BOOST_TEST(reason.find("does not trust the key of the seed 'one'") != std::string::npos, reason);
}

BOOST_AUTO_TEST_CASE(lose_nothing_that_they_send_just_before_their_end) {
  std::atomic<int> got = 0;
  const auto one = member(nullptr);
  const auto sink = one->sys().spawn<caf::hidden>(
      [](caf::event_based_actor*, std::atomic<int>* count) {
        return caf::behavior{[count](const std::string&) { ++*count; }};
      },
      &got);
  BOOST_REQUIRE(one->facade().publish("sink", sink));
  const auto front = client(*one, {{"leave-timeout", span(patience)}});
  const auto text = caf::make_message(std::string(std::size_t{8} << 20U, 'x'));
  for (int i = 0; i < 5; ++i)
    compat::tell(front->facade().await("sink", patience).value(), text);
  front->end();
  BOOST_TEST(eventually([&] { return got == 5; }));
}

BOOST_AUTO_TEST_CASE(learn_that_an_answer_is_too_long) {
  const auto one = member(nullptr, {{"actors-message-bytes-max", caf::config_value{1 << 20}}});
  const auto talker = one->sys().spawn<caf::hidden>(
      [](caf::event_based_actor*, std::size_t size) {
        return caf::behavior{[size](int) { return std::string(size, 'x'); }};
      },
      std::size_t{1} << 20U);
  BOOST_REQUIRE(one->facade().publish("talker", talker));
  const auto front = client(*one);
  BOOST_TEST(ask(*front, front->facade().await("talker", patience).value()) == errc::limit_reached);
}

BOOST_AUTO_TEST_CASE(are_told_when_messages_have_no_room_for_the_state) {
  const auto one = member(nullptr, {{"actors-message-bytes-max", caf::config_value{65536}}});
  BOOST_TEST(is_told(*client(*one), "actors-message-bytes-max of 1048576 or more"));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
