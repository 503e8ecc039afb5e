// Addresses of nodes in DNS and in files.
#include "caf_gossip/net/seed_lookup.hpp"

#include <unistd.h>

#include <atomic>
#include <filesystem>
#include <fstream>
#include <future>
#include <memory>
#include <stdexcept>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <boost/test/unit_test.hpp>

#include "caf_gossip/net/asio/addresses.hpp"
#include "tests/support/net/eventually.hpp"
#include "tests/support/net/name_server.hpp"

namespace caf_gossip::test {

namespace {

using namespace std::chrono_literals;
using kind = seed_source::kind;
using missing = missing_seed::kind;

/// An answer with one SRV record: port 7946 at a.example, priority 1 and weight 2.
constexpr std::string_view answer{
    "\x12\x34\x81\x80\x00\x01\x00\x01\x00\x00\x00\x00" // one question, one answer
    "\x01g\x07"
    "example\x00\x00\x21\x00\x01"                      // g.example SRV IN
    "\xc0\x0c\x00\x21\x00\x01\x00\x00\x00\x3c\x00\x11" // the same name, 17 bytes
    "\x00\x01\x00\x02\x1f\x0a\x01"
    "a\x07"
    "example\x00",
    12 + 11 + 4 + 12 + 17};

std::span<const std::uint8_t> bytes(std::string_view text) {
  return {reinterpret_cast<const std::uint8_t*>(text.data()), text.size()}; // NOLINT
}

struct fixture {
  name_server names;
  std::filesystem::path path =
      std::filesystem::temp_directory_path() / ("caf_gossip_lookup_" + std::to_string(::getpid()));

  ~fixture() { std::filesystem::remove(path); }

  net::seed_lookup look_up(std::vector<seed_source> sources) const {
    return {std::move(sources), [] {}, names.look_up()};
  }

  static std::vector<std::string> found(const net::seed_lookup& sut) {
    std::vector<std::string> result;
    for (const auto& one : sut.known().found)
      result.push_back(to_string(one.where) + (one.name.empty() ? "" : " by " + one.name));
    return result;
  }
};

using texts = std::vector<std::string>;

/// Returns why the first call of this function has brought no seeds.
missing_seed failure_of(seed_function function) {
  net::seed_lookup sut{{}, [] {}, {}, std::move(function)};
  BOOST_REQUIRE(sut.begin().has_value());
  BOOST_REQUIRE(sut.known().missing.size() == 1U);
  BOOST_REQUIRE(eventually([&] { return sut.known().missing.at(0).what != missing::awaited; }));
  BOOST_TEST(sut.known().found.empty());
  return sut.known().missing.at(0);
}

} // namespace

BOOST_FIXTURE_TEST_SUITE(seed_lookup, fixture)

BOOST_AUTO_TEST_CASE(a_service_has_hosts_and_ports) {
  const auto hosts = net::srv_targets(bytes(answer));
  BOOST_REQUIRE(hosts.size() == 1U);
  BOOST_TEST(hosts.front().priority == 1);
  BOOST_TEST(to_string(hosts.front().where) == "a.example:7946");
}

BOOST_AUTO_TEST_CASE(answers_that_are_cut_have_none) {
  for (std::size_t size = 0; size < answer.size(); ++size)
    BOOST_TEST(net::srv_targets(bytes(answer.substr(0, size))).empty(), size);
}

BOOST_AUTO_TEST_CASE(a_name_stands_for_all_of_its_addresses) {
  names.answer("n", {"fd00::1", "10.0.0.2", "10.0.0.1"});
  auto sut = look_up({{kind::dns, "n", 7946}, {kind::dns, "10.0.0.1", 7946}});
  BOOST_REQUIRE(sut.begin().has_value());
  BOOST_TEST(eventually([&] { return sut.known().missing.empty(); }));
  BOOST_TEST(found(sut)
             == (texts{"10.0.0.1:7946 by n", "10.0.0.2:7946 by n", "[fd00::1]:7946 by n"}));
}

BOOST_AUTO_TEST_CASE(a_late_answer_counts_and_is_asked_for_once) {
  auto sut = look_up({{kind::dns, "n", 7946}});
  for (int i = 0; i < 3; ++i)
    BOOST_REQUIRE(sut.begin().has_value());
  BOOST_REQUIRE(sut.known().missing.size() == 1U);
  BOOST_TEST((sut.known().missing.front().what == missing::awaited));
  BOOST_TEST(sut.known().missing.front().reason == "no DNS response yet for 'n'");
  names.answer("n", {"10.0.0.1"});
  BOOST_TEST(eventually([&] { return found(sut) == texts{"10.0.0.1:7946 by n"}; }));
  BOOST_TEST(names.asked("n") == 1);
  names.answer("n", {});
  BOOST_REQUIRE(sut.begin().has_value());
  BOOST_TEST(eventually([&] { return names.asked("n") == 2; }));
  BOOST_TEST(found(sut) == texts{"10.0.0.1:7946 by n"}, "it is remembered");
}

BOOST_AUTO_TEST_CASE(a_slow_name_does_not_hold_up_others) {
  names.answer("b", {"10.0.0.2"});
  std::ofstream{path} << "a:1\nb:2\n";
  auto sut = look_up({{kind::file, path, 0}});
  BOOST_REQUIRE(sut.begin().has_value());
  BOOST_TEST(eventually([&] { return found(sut) == texts{"10.0.0.2:2 by b"}; }));
  BOOST_REQUIRE(sut.known().missing.size() == 1U);
  BOOST_TEST(to_string(sut.known().missing.front().seed) == "a:1");
}

BOOST_AUTO_TEST_CASE(a_name_that_nobody_has_stands_for_nobody) {
  net::seed_lookup sut{{{kind::dns, "nobody.invalid", 7946}}, [] {}};
  BOOST_REQUIRE(sut.begin().has_value());
  BOOST_TEST(eventually([&] { return sut.known().missing.front().what != missing::awaited; }));
  BOOST_TEST(sut.known().missing.front().reason.find("cannot resolve 'nobody.invalid'") == 0U);
}

BOOST_AUTO_TEST_CASE(a_file_has_one_address_in_a_line) {
  auto sut = look_up({{kind::file, path, 0}});
  BOOST_TEST(sut.begin().error().text.find("cannot be read: No such file") != std::string::npos);
  BOOST_TEST((sut.known().missing.front().what == missing::unknown));
  std::ofstream{path} << "# nobody yet\n";
  BOOST_TEST(sut.begin().has_value());
  BOOST_TEST((sut.known().missing.front().what == missing::nobody));
  std::ofstream{path} << "# seeds\n10.0.0.2:2 # the second\n\n10.0.0.1:1\n10.0.0.2:2\n";
  BOOST_TEST(sut.begin().has_value());
  BOOST_TEST(found(sut) == (texts{"10.0.0.1:1", "10.0.0.2:2"}));
  for (const auto* text :
       {"\xef\xbb\xbf 10.0.0.1:1\r\n;x\r\n10.0.0.2:2", "10.0.0.1:1#x\r\t10.0.0.2:2 ; x\r"}) {
    std::ofstream{path} << text;
    BOOST_TEST(sut.begin().has_value());
    BOOST_TEST(found(sut) == (texts{"10.0.0.1:1", "10.0.0.2:2"}), "however it was saved");
  }
  for (const auto* text :
       {"10.0.0.1:0", "10.0.0.1", "\"10.0.0.1:1\"", "- 10.0.0.1:1", "10.0.0.1:1,"}) {
    std::ofstream{path} << "#\n" << text;
    BOOST_TEST(sut.begin().error().text.find("line 2 of") == 0U, text);
  }
  std::ofstream{path} << "nonsense\n";
  BOOST_TEST(sut.begin().error().text.find(path) != std::string::npos);
  BOOST_TEST(found(sut).size() == 2U, "the last good ones stay");
}

BOOST_AUTO_TEST_CASE(takes_as_many_addresses_as_people_bring_and_refuses_more) {
  const auto write = [&](int count) {
    std::ofstream out{path};
    for (int i = 1; i <= count; ++i)
      out << "10.0.0.1:" << i << '\n';
  };
  auto sut = look_up({{kind::file, path, 0}});
  write(4096);
  BOOST_TEST(sut.begin().has_value());
  BOOST_TEST(found(sut).size() == 4096U);
  write(4097);
  BOOST_TEST(sut.begin().error().text.find("has 4097 addresses; the limit is 4096")
             != std::string::npos);
}

BOOST_AUTO_TEST_CASE(a_folder_is_no_empty_file) {
  auto sut = look_up({{kind::file, std::filesystem::temp_directory_path(), 0}});
  BOOST_TEST(sut.begin().error().text.find("Is a directory") != std::string::npos);
}

BOOST_AUTO_TEST_CASE(a_function_is_the_last_source_and_may_return_names) {
  names.answer("n", {"10.0.0.3"});
  net::seed_lookup sut{{{kind::dns, "10.0.0.9", 9}},
                       [] {},
                       names.look_up(),
                       [] {
                         return texts{"n:3", "10.0.0.9:9", "10.0.0.1:1"};
                       }};
  BOOST_REQUIRE(sut.begin().has_value());
  BOOST_TEST(eventually([&] { return sut.known().missing.empty(); }));
  BOOST_TEST(found(sut) == (texts{"10.0.0.9:9", "10.0.0.1:1", "10.0.0.3:3 by n"}));
}

BOOST_AUTO_TEST_CASE(a_function_is_called_once_in_each_turn_and_a_failure_keeps_the_last_result) {
  const std::vector<expected<texts>> results{texts{"10.0.0.1:1"}, fail(errc::timeout, "no"),
                                             texts{"10.0.0.2:2"}, texts{}};
  std::atomic<std::size_t> calls = 0;
  std::atomic<std::size_t> responses = 0;
  net::seed_lookup sut{{}, [&] { ++responses; }, {}, [&] { return results.at(calls++); }};
  std::size_t turns = 0;
  for (const auto& wanted :
       {texts{"10.0.0.1:1"}, texts{"10.0.0.1:1"}, texts{"10.0.0.2:2"}, texts{}}) {
    BOOST_REQUIRE(sut.begin().has_value());
    ++turns;
    BOOST_REQUIRE(eventually([&] { return responses == turns; }));
    BOOST_TEST(found(sut) == wanted);
    BOOST_TEST(calls.load() == turns);
  }
}

BOOST_AUTO_TEST_CASE(a_function_that_fails_may_hide_a_cluster) {
  const auto expect = [](const std::string& reason, seed_function function) {
    const auto failure = failure_of(std::move(function));
    BOOST_TEST((failure.what == missing::unknown), reason);
    BOOST_TEST(failure.reason.starts_with("the seed function " + reason), failure.reason);
  };
  expect("failed: no?registry", [] { return fail(errc::timeout, "no\nregistry"); });
  expect("failed: unknown", [] { return fail(errc::unknown_authority, "unknown"); });
  expect("threw an exception: broken", []() -> texts { throw std::runtime_error{"broken"}; });
  expect("threw an exception", []() -> texts { throw 7; });
  for (const std::string bad : {"", "10.0.0.2", "10.0.0.2:0", "dns:n:1"})
    expect("returned '" + bad + "'; expected HOST:PORT", [bad] { return texts{bad}; });
  expect("returned 4097 addresses; the limit is 4096", [] { return texts(4097, "10.0.0.1:1"); });
}

BOOST_AUTO_TEST_CASE(a_bad_entry_of_a_function_is_a_missing_seed_beside_the_good_entries) {
  for (const std::string bad : {"", ":4711", "10.0.0.2", "10.0.0.2:0", "dns:n:1"}) {
    net::seed_lookup sut{{},
                         [] {},
                         {},
                         [bad] {
                           return texts{"10.0.0.1:1", bad, "10.0.0.3:3", "x"};
                         }};
    BOOST_REQUIRE(sut.begin().has_value());
    BOOST_TEST(eventually([&] { return found(sut) == texts{"10.0.0.1:1", "10.0.0.3:3"}; }));
    const auto known = sut.known();
    BOOST_REQUIRE(known.missing.size() == 1U);
    BOOST_TEST((known.missing.front().what == missing::nobody), "a cold start goes on");
    BOOST_TEST(known.missing.front().reason
               == "the seed function returned '" + bad + "'; expected HOST:PORT");
  }
}

BOOST_AUTO_TEST_CASE(a_bad_line_of_a_file_is_a_missing_seed_beside_the_good_lines) {
  auto sut = look_up({{kind::file, path, 0}});
  std::ofstream{path} << "10.0.0.1:1\n:4711\n10.0.0.3:3\n";
  BOOST_TEST(sut.begin().has_value());
  BOOST_TEST(found(sut) == (texts{"10.0.0.1:1", "10.0.0.3:3"}));
  BOOST_REQUIRE(sut.known().missing.size() == 1U);
  BOOST_TEST((sut.known().missing.front().what == missing::nobody));
  BOOST_TEST(sut.known().missing.front().reason.starts_with("line 2 of"));
  std::ofstream{path} << "10.0.0.1:1\n";
  BOOST_TEST(sut.begin().has_value());
  BOOST_TEST(sut.known().missing.empty());
}

BOOST_AUTO_TEST_CASE(finds_a_source_of_hosts_that_can_hide_a_dns_outage) {
  for (const auto* text :
       {"hosts: files dns myhostname", "passwd: files\nhosts:\tdns files # local\n",
        "hosts: resolve [!UNAVAIL=return] myhostname", "hosts:dns[NOTFOUND=return] files"})
    BOOST_TEST(net::has_source_after_dns(text), text);
  for (const auto* text :
       {"", "hosts: files", "hosts: files myhostname", "hosts: files dns # myhostname",
        "hosts: files dns [ NOTFOUND=return ]", "hosts: myhostname resolve [!UNAVAIL=return] dns",
        "# hosts: dns files\nnetworks: dns files\nhosts: files dns"})
    BOOST_TEST(!net::has_source_after_dns(text), text);
}

BOOST_AUTO_TEST_CASE(a_function_without_addresses_stands_for_nobody) {
  const auto failure = failure_of([] { return texts{}; });
  BOOST_TEST((failure.what == missing::nobody));
  BOOST_TEST(failure.reason == "the seed function returned no address");
}

BOOST_AUTO_TEST_CASE(a_stop_waits_for_the_running_function_and_then_destroys_it) {
  const auto captured = std::make_shared<int>();
  std::atomic<bool> has_returned = false;
  net::seed_lookup sut{{},
                       [] {},
                       {},
                       [&, captured, slow = names.look_up()] {
                         auto result = slow("registry");
                         has_returned = true;
                         return result;
                       }};
  for (int turn = 0; turn < 3; ++turn)
    BOOST_TEST(sut.begin().has_value());
  BOOST_TEST(eventually([&] { return names.asked("registry") == 1; }));
  BOOST_TEST(sut.known().missing.at(0).reason == "the seed function has not returned yet");
  auto stopped = std::async(std::launch::async, [&] {
    sut.stop();
    return has_returned.load();
  });
  BOOST_TEST((stopped.wait_for(50ms) == std::future_status::timeout));
  names.answer("registry", {"10.0.0.1:1"});
  BOOST_TEST(stopped.get());
  BOOST_TEST(captured.use_count() == 1);
  BOOST_TEST(names.asked("registry") == 1);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
