// Entities with threads, sockets and a file of SQLite.
#include <unistd.h>

#include <chrono>
#include <filesystem>
#include <fstream>
#include <memory>
#include <string>

#include <boost/test/unit_test.hpp>
#include <caf/scoped_actor.hpp>
#include <nlohmann/json.hpp>

#include "caf_gossip/caf_version.hpp"
#include "caf_gossip/entities.hpp"
#include "caf_gossip/sqlite_store.hpp"
#include "seam/errors.hpp"
#include "seam/sending.hpp"
#include "test_seam/types.hpp"
#include "tests/demo/node_process.hpp"
#include "tests/integration/host.hpp"
#include "tests/support/paths.hpp"
#include "tests/support/timing.hpp"

namespace caf_gossip::test {

namespace {

struct account {
  int total = 0;
};

CAF_GOSSIP_TEST_FIELDS(account, x.total)

caf::behavior make_account(caf::stateful_actor<account>* self, int) {
  return {[self](int more) { return compat::state_of(self).total += more; }};
}

struct bank : host {
  bank(const entity_options& how, const host* seed, errc verdict = errc::none)
      : host({{"seeds", seed == nullptr ? list({}) : list({seed->address()})},
              {"leave-timeout", span(patience)}},
             true),
        accounts(facade().entities<int>("account", make_account, how).value()) {
    BOOST_REQUIRE(facade().start().has_value());
    const auto joined = facade().await_joined(patience);
    BOOST_REQUIRE((joined ? errc::none : joined.error().code) == verdict);
  }

  /// Adds 1 to each of 50 accounts.
  void expect_totals(int wanted) {
    const caf::scoped_actor self{sys()};
    for (int who = 0; who < 50; ++who)
      compat::request(self, accounts, caf::infinite, who, 1)
          .receive([&](int total) { BOOST_TEST(total == wanted); },
                   [&](const caf::error& why) { BOOST_ERROR(compat::render(sys(), why)); });
  }

  caf::actor accounts;
};

struct unwritable_store : entity_store {
  expected<std::string> load(const std::string&, const std::string&) override { return ""; }
  expected<void> save(const std::string&, const std::string&, const std::string&) override {
    return fail(errc::invalid_state, "the disk is full");
  }
  expected<void> remove(const std::string&, const std::string&) override { return {}; }
};

struct store_folder {
  store_folder() { std::filesystem::create_directories(folder); }
  ~store_folder() { std::filesystem::remove_all(folder); }

  std::filesystem::path folder =
      std::filesystem::temp_directory_path() / ("entity_nodes." + std::to_string(::getpid()));
  std::string file = folder / "states.db";
};

} // namespace

BOOST_FIXTURE_TEST_SUITE(entity_nodes, store_folder)

BOOST_AUTO_TEST_CASE(states_in_sqlite_outlive_the_whole_cluster) {
  const auto how = [this] {
    return entity_options{
        .wait = patience, .store = sqlite_store::open(file).value(), .save_after = 1h};
  };
  for (const int before : {0, 2}) {
    bank first{how(), nullptr};
    first.expect_totals(before + 1);
    bank second{how(), &first};
    second.expect_totals(before + 2);
  }
}

BOOST_AUTO_TEST_CASE(sqlite_keeps_bytes_by_kind_and_key) {
  const auto sut = sqlite_store::open(file).value();
  const std::string odd{"\0\xff'", 3};
  BOOST_REQUIRE(sut->save_all("one", {{odd, odd}, {"", "nobody"}, {"anna", "1"}}).has_value());
  BOOST_REQUIRE(sut->save("other", "anna", "2").has_value());
  BOOST_REQUIRE(sut->save_all("one", {{"anna", ""}}).has_value());
  BOOST_TEST(sut->load("one", odd).value() == odd);
  BOOST_TEST(sut->load("one", "").value() == "nobody");
  BOOST_TEST(sut->load("one", "anna").value().empty());
  BOOST_TEST(sut->load("other", "anna").value() == "2");
}

BOOST_AUTO_TEST_CASE(sqlite_refuses_what_is_no_database_and_leaves_it_alone) {
  std::ofstream{file} << std::string(2000, 'x');
  for (const auto& path : {file, folder.string(), (folder / "no/such").string(), std::string{}}) {
    const auto opened = sqlite_store::open(path);
    BOOST_REQUIRE(!opened);
    BOOST_TEST(opened.error().text.find(path) != std::string::npos);
  }
  BOOST_TEST(std::filesystem::file_size(file) == 2000U);
}

#ifdef CAF_GOSSIP_CONTROL_PROGRAM
BOOST_AUTO_TEST_CASE(are_shown_by_gossipctl_on_a_node_without_actors) {
  bank first{{.wait = patience, .copies = 0}, nullptr};
  first.expect_totals(1);
  host watcher{
      {{"admin-address", caf::config_value{"127.0.0.1:0"}}, {"seeds", list({first.address()})}}};
  BOOST_REQUIRE(watcher.facade().start().has_value());
  BOOST_REQUIRE(watcher.facade().await_joined(patience).has_value());
  BOOST_REQUIRE(eventually([&] {
    const auto all = watcher.facade().entities_of("account").value();
    return !all.empty() && all[0].running == 50 && all[0].slots == 4096;
  }));
  const examples::node_process control{
      CAF_GOSSIP_CONTROL_PROGRAM, {"-a", watcher.facade().admin_address().value(), "entities"}};
  BOOST_REQUIRE(control.wait_for_exit(patience) == 0);
  const auto row = control.lines().at(1).dump();
  BOOST_TEST(row.find("account  " + first.facade().self().id + "  50       0       4096")
                 != std::string::npos,
             row);
}

BOOST_AUTO_TEST_CASE(a_host_without_the_store_is_named_by_doctor_and_entities) {
  bank first{{.wait = patience, .store = sqlite_store::open(file).value()}, nullptr};
  first.expect_totals(1);
  const bank second{{.wait = patience}, &first, errc::invalid_config};
  first.expect_totals(2);
  host watcher{
      {{"admin-address", caf::config_value{"127.0.0.1:0"}}, {"seeds", list({first.address()})}}};
  BOOST_REQUIRE(watcher.facade().start().has_value());
  BOOST_REQUIRE(watcher.facade().await_joined(patience).has_value());
  BOOST_REQUIRE(eventually([&] {
    const auto hosts = watcher.facade().entities_of("account").value();
    return hosts.size() == 2 && !(hosts[0].problem + hosts[1].problem).empty();
  }));
  for (const auto* command : {"doctor", "entities"}) {
    const examples::node_process control{CAF_GOSSIP_CONTROL_PROGRAM,
                                         {"-a", watcher.facade().admin_address().value(), command}};
    BOOST_REQUIRE(control.wait_for_exit(patience).has_value());
    const auto output = nlohmann::json(control.lines()).dump();
    BOOST_TEST(output.find("gets no shards: it uses no store") != std::string::npos, output);
  }
}
#endif

namespace {

/// Stops a node whose one entity cannot be saved, and returns how long that took.
auto stop_with_an_unsaved_state(std::chrono::seconds shutdown_timeout) {
  host node{{{"leave-timeout", span(1h)}, {"shutdown-timeout", span(shutdown_timeout)}}, true};
  const entity_options how{
      .wait = patience, .store = std::make_shared<unwritable_store>(), .save_after = 1h};
  const auto accounts = node.facade().entities<int>("account", make_account, how).value();
  BOOST_REQUIRE(node.facade().start().has_value());
  const caf::scoped_actor self{node.sys()};
  compat::request(self, accounts, caf::infinite, 7, 1)
      .receive([](int) {}, [](const caf::error&) { BOOST_ERROR("the request failed"); });
  const auto begun = std::chrono::steady_clock::now();
  const auto stopped = node.facade().stop();
  const auto elapsed = std::chrono::steady_clock::now() - begun;
  BOOST_REQUIRE(!stopped);
  for (const auto* part : {"1 of type 'account'", "gossip.shutdown-timeout"})
    BOOST_TEST(stopped.error().text.find(part) != std::string::npos, stopped.error().text);
  return elapsed;
}

} // namespace

BOOST_AUTO_TEST_CASE(the_shutdown_timeout_names_the_states_that_it_loses) {
  stopwatch watch;
  stop_with_an_unsaved_state(1s);
  BOOST_TEST(watch.is_within(10s));
}

BOOST_AUTO_TEST_CASE(stop_waits_for_a_shutdown_of_more_than_30_seconds) {
  BOOST_TEST((stop_with_an_unsaved_state(40s) > 31s));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
