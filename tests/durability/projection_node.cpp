/// A host of projection_test.py. Its options make it one release of a program with accounts and
/// their totals. Docs: internals/fault-test.md.
///
/// Reads requests from standard input, one per line: "ID account KEY CENTS" pays, or only reads if
/// CENTS is 0, and "ID total KEY" reads. Prints results as JSON lines. At the end of its input it
/// leaves the cluster.
#include <chrono>
#include <cstdint>
#include <cstdio>
#include <exception>
#include <iostream>
#include <memory>
#include <sstream>
#include <string>
#include <vector>

#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/event_based_actor.hpp>
#include <caf/send.hpp>
#include <caf/stateful_actor.hpp>

#include "caf_gossip/caf_version.hpp"
#include "caf_gossip/cluster.hpp"
#include "caf_gossip/cluster_main.hpp"
#include "caf_gossip/entities.hpp"
#include "caf_gossip/feed.hpp"
#include "caf_gossip/sqlite_store.hpp"
#include "seam/errors.hpp"
#include "seam/module/options.hpp"
#include "seam/runtime.hpp"
#include "seam/sending.hpp"
#include "test_seam/types.hpp"

#ifdef CAF_GOSSIP_WITH_POSTGRES
#  include "caf_gossip/postgres_store.hpp"
#endif

namespace {

namespace compat = caf_gossip::compat;
using caf_gossip::or_throw;

/// Longer than `entity_options::wait`, so that the library's own errors arrive first.
constexpr std::chrono::seconds request_timeout{8};

struct settings : caf::actor_system_config {
  settings() {
    opt_group{custom_options_, "global"}
        .add(followers, "followers", "NAME=KEY for each total that follows the accounts")
        .add(counts_payments, "counts-payments", "totals also count the payments")
        .add(sqlite, "sqlite", "path of the SQLite file")
        .add(postgres, "postgres", "PostgreSQL connection string");
    compat::set_policy(*this, "sharing");
    set(compat::option_name("scheduler.max-threads"), 2);
  }

  std::vector<std::string> followers;
  std::string sqlite;
  std::string postgres;
  bool counts_payments = false;
};

/// The state of an account, and of a total.
struct sums {
  std::int64_t cents = 0;
  std::int64_t payments = 0;

  /// Returns members of a JSON object.
  [[nodiscard]] std::string to_fields() const {
    return R"("cents":)" + std::to_string(cents) + R"(,"payments":)" + std::to_string(payments);
  }
};

CAF_GOSSIP_TEST_FIELDS(sums, x.cents, x.payments)

caf::behavior make_account(caf::stateful_actor<sums>* self, std::int32_t /*key*/) {
  return {[self, &state = compat::state_of(self)](std::int32_t cents) {
    if (cents != 0) {
      or_throw(caf_gossip::add_event(self, cents));
      state = {state.cents + cents, state.payments + 1};
    }
    return state.to_fields();
  }};
}

caf::behavior make_total(caf::stateful_actor<sums>* self, const std::string& host,
                         bool counts_payments) {
  auto& state = compat::state_of(self);
  return {
      [&state, counts_payments](std::int32_t /*account*/, std::int32_t cents) {
        state = {state.cents + cents, state.payments + (counts_payments ? 1 : 0)};
      },
      [&state, host](bool /*read*/) { return state.to_fields() + R"(,"host":")" + host + '"'; }};
}

/// One call of `puts` keeps the lines of several threads apart.
void print_object(const std::string& fields) {
  std::puts(('{' + fields + '}').c_str());
  std::fflush(stdout);
}

/// Sends each input line as one request, and never retries.
caf::behavior make_requester(caf::event_based_actor* self, const caf::actor& accounts,
                             const caf::actor& totals) {
  return {[self, accounts, totals](const std::string& line) {
    std::string id;
    std::string type;
    std::int32_t key = 0;
    std::int32_t cents = 0;
    std::istringstream{line} >> id >> type >> key >> cents;
    const auto print_result = [id](const std::string& fields) {
      print_object(R"("id":)" + id + ',' + fields);
    };
    const auto print_error = [self, print_result](const caf::error& reason) {
      auto text = compat::render(self->system(), reason);
      std::erase_if(text, [](char byte) { return byte < ' ' || byte == '"' || byte == '\\'; });
      print_result(R"("error":")" + text + '"');
    };
    if (type == "account")
      compat::request(self, accounts, request_timeout, key, cents).then(print_result, print_error);
    else
      compat::request(self, totals, request_timeout, key, true).then(print_result, print_error);
  }};
}

std::shared_ptr<caf_gossip::entity_store> open_store(const settings& cfg) {
#ifdef CAF_GOSSIP_WITH_POSTGRES
  if (!cfg.postgres.empty())
    return or_throw(caf_gossip::postgres_store::open(cfg.postgres));
#endif
  return or_throw(caf_gossip::sqlite_store::open(cfg.sqlite));
}

int run(settings& cfg) {
  caf::actor_system sys{cfg};
  auto node = caf_gossip::cluster::of(sys);
  const auto store = open_store(cfg);
  const caf::actor accounts = or_throw(
      node.entities<std::int32_t>("account", make_account, {.store = store, .events = true}));
  const auto make = [host = get_or(cfg, "gossip.node-id", ""), counts = cfg.counts_payments](
                        caf::stateful_actor<sums>* self, std::int32_t /*key*/) {
    return make_total(self, host, counts);
  };
  const caf::actor totals = or_throw(node.entities<std::int32_t>("total", make, {.store = store}));
  for (const auto& follower : cfg.followers) {
    const auto delimiter = follower.find('=');
    const std::int32_t key = std::stoi(follower.substr(delimiter + 1));
    or_throw(caf_gossip::follow(node, follower.substr(0, delimiter), accounts, totals, key));
  }
  or_throw(node.start());
  const auto requester = sys.spawn<caf::hidden>(make_requester, accounts, totals);
  print_object(R"("started":true)");
  for (std::string line; std::getline(std::cin, line);)
    compat::tell(requester, line);
  const auto stopped = node.stop();
  caf::anon_send_exit(requester, caf::exit_reason::kill);
  or_throw(stopped);
  return 0;
}

} // namespace

int main(int argc, char** argv) try {
  std::cin.tie(nullptr);
  settings cfg;
  caf_gossip::load(cfg);
  or_throw(caf_gossip::parse(cfg, argc, argv));
  return compat::has_printed_help(cfg) ? 0 : run(cfg);
} catch (const std::exception& failure) {
  std::cerr << "projection_node: " << failure.what() << '\n';
  return 2;
}
