// Exceptions of the program reach the log, escaped, and nothing else.
#include <cstdio>
#include <fstream>
#include <iostream>
#include <iterator>
#include <sstream>
#include <stdexcept>
#include <string>
#include <tuple>

#include <fcntl.h>
#include <unistd.h>

#include <boost/test/unit_test.hpp>
#include <caf/scoped_actor.hpp>
#include <nlohmann/json.hpp>

#include "caf_gossip/entities.hpp"
#include "caf_gossip/portable.hpp"
#include "caf_gossip/service.hpp"
#include "caf_gossip/sqlite_store.hpp"
#include "caf_gossip/transaction.hpp"
#include "tests/integration/host.hpp"
#include "tests/support/conditional_stores.hpp"
#include "tests/support/temporary_folder.hpp"
#include "tests/support/timing.hpp"

namespace caf_gossip::test {

namespace {

class redirected_stdout {
public:
  explicit redirected_stdout(const std::string& path) {
    const int file = ::open(path.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600);
    redirect_to(file);
  }
  redirected_stdout(const redirected_stdout&) = delete;
  redirected_stdout& operator=(const redirected_stdout&) = delete;
  ~redirected_stdout() { redirect_to(original_); }

private:
  static void redirect_to(int file) {
    std::cout.flush();
    (void)std::fflush(stdout);
    ::dup2(file, STDOUT_FILENO);
    ::close(file);
  }

  const int original_ = ::fcntl(STDOUT_FILENO, F_DUPFD_CLOEXEC, 0);
};

int throw_forged_line() {
  throw std::runtime_error{"street\n{\"event\": \"forged\"}\x1b[2J\xff"};
}

caf::behavior make_throwing(caf::stateful_actor<int>* self, int id) {
  if (id == 0)
    throw_forged_line();
  return {[](int) { return throw_forged_line(); },
          [self](bool) {
            const auto card = service(cluster::of(self->system()), "card").value();
            (void)request_durable(self, card, std::tuple{0.5});
            return 0;
          },
          [](double, int) {}, [](double, const refused&) {}};
}

std::string content_of(const std::string& path) {
  std::ifstream file{path};
  return {std::istreambuf_iterator<char>{file}, {}};
}

/// Returns the error of the request to the entity whose factory throws.
std::string throw_everywhere(const temporary_folder& folder) {
  const redirected_stdout redirection{folder.file("out")};
  host node{{{"log-file", caf::config_value{"stdout"}}, {"log-format", caf::config_value{"json"}}},
            true};
  auto facade = node.facade();
  const auto store = value_or_throw(sqlite_store::open(folder.file("db")));
  const auto charge = [](const std::string&) { return throw_forged_line(); };
  (void)value_or_throw(service(facade, "card", charge, {.store = store}));
  const auto orders = value_or_throw(
      facade.entities<int>("order", make_throwing, {.wait = patience, .store = store}));
  const auto pay = value_or_throw(transaction(
      facade, "pay", [](const participant<int, int>&) { return throw_forged_line(); }, orders));
  BOOST_REQUIRE(facade.start());
  const caf::scoped_actor self{node.sys()};
  (void)compat::call<int>(self, orders, process_patience, 1, 1);
  (void)compat::call<int>(self, orders, process_patience, 2, true);
  (void)compat::call<int>(self, pay, process_patience, 3);
  const auto refusal = compat::call<int>(self, orders, process_patience, 0, 1);
  (void)eventually([&] { return mentions(content_of(folder.file("out")), "card: its function"); });
  return error_text(refusal);
}

} // namespace

BOOST_AUTO_TEST_SUITE(handler_exceptions)

BOOST_AUTO_TEST_CASE(are_logged_as_exceptions_and_forge_no_line) {
  const temporary_folder folder;
  const auto refusal = throw_everywhere(folder);
  BOOST_TEST(mentions(refusal, "its factory has thrown: street"), refusal);
  std::string texts;
  std::istringstream lines{content_of(folder.file("out"))};
  for (std::string line; std::getline(lines, line);) {
    const auto event = nlohmann::json::parse(line, nullptr, false);
    BOOST_TEST_REQUIRE((event.is_object() && event["event"] != "forged"), line);
    texts += event.value("text", "") + '\n';
  }
  for (const std::string start : {"entity order 1: its handler", "entity order 0: its factory",
                                  "service card: its function", "transaction 'pay': its function"})
    BOOST_TEST(mentions(texts, start + " has thrown: street?{"), start << " in " << texts);
  BOOST_TEST(!mentions(texts, "service:"), texts);
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
