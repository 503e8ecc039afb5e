/// A node of rolling_upgrade_test.py. It is built twice, with LEDGER_VERSION 1 and 2.
///
/// It prints "ready PORT" when it has joined, and leaves at the end of its input. An input line
/// "TYPE KEY EUROS" books an entry, or only reads if EUROS is 0. The result repeats that line,
/// followed by "ok COUNT CENTS ENTRIES..." or "error TEXT". The first activation of each type is
/// logged.
#include <chrono>
#include <cstdint>
#include <iostream>
#include <map>
#include <memory>
#include <mutex>
#include <sstream>
#include <stdexcept>
#include <string>
#include <type_traits>
#include <utility>
#include <vector>

#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/event_based_actor.hpp>
#include <caf/send.hpp>
#include <caf/stateful_actor.hpp>

#include "caf_gossip/caf_version.hpp"
#include "caf_gossip/cluster.hpp"
#include "caf_gossip/entities.hpp"
#include "caf_gossip/sqlite_store.hpp"
#include "seam/errors.hpp"
#include "seam/runtime.hpp"
#include "seam/sending.hpp"
#include "test_seam/types.hpp"

namespace {

namespace compat = caf_gossip::compat;
using namespace std::chrono_literals;
using regions = std::map<std::string, caf::actor>;

/// The test script limits each wait.
constexpr auto patience = 3600s;

struct ledger_v1 {
  std::int64_t euros = 0;
  std::int64_t count = 0;
  std::vector<std::int32_t> entries;
};

CAF_GOSSIP_TEST_FIELDS(ledger_v1, x.euros, x.count, x.entries)

#if LEDGER_VERSION == 1

using ledger = ledger_v1;

void add_to_sum(ledger& state, std::int64_t euros) {
  state.euros += euros;
}

std::int64_t cents_of(const ledger& state) {
  return state.euros * 100;
}

caf_gossip::entity_options versioned_options(bool /*writes_version_1*/) {
  return {.state_version = 1};
}

#else

/// It has the fingerprint of version 1, so only the version number prevents a misreading.
struct ledger {
  std::int64_t count = 0;
  std::int64_t cents = 0;
  std::vector<std::int32_t> entries;
};

CAF_GOSSIP_TEST_FIELDS(ledger, x.count, x.cents, x.entries)

void add_to_sum(ledger& state, std::int64_t euros) {
  state.cents += euros * 100;
}

std::int64_t cents_of(const ledger& state) {
  return state.cents;
}

caf_gossip::entity_options versioned_options(bool writes_version_1) {
  const auto to_cents = [](ledger_v1 old) {
    return ledger{old.count, old.euros * 100, std::move(old.entries)};
  };
  const auto to_euros = [](const ledger& state) {
    return ledger_v1{state.cents / 100, state.count, state.entries};
  };
  caf_gossip::entity_options options{.state_version = 2,
                                     .upgrades = {caf_gossip::upgrade(1, 2, to_cents)}};
  if (writes_version_1)
    options.downgrade = caf_gossip::downgrade(2, 1, to_euros);
  return options;
}

#endif

struct settings : caf::actor_system_config {
  settings() {
    opt_group{custom_options_, "global"}
        .add(sqlite, "sqlite", "path of the SQLite file; a node without one hosts no entities")
        .add(writes_version_1, "write-version-1", "downgrade the states before they are saved");
    compat::set_policy(*this, "sharing");
    set(compat::option_name("scheduler.max-threads"), 2);
  }

  std::string sqlite;
  bool writes_version_1 = false;
};

template <class T>
T checked(caf_gossip::expected<T> result) {
  if (!result)
    throw std::runtime_error{result.error().text};
  if constexpr (!std::is_void_v<T>)
    return std::move(*result);
}

caf::behavior make_ledger(caf::stateful_actor<ledger>* self) {
  return {[&state = compat::state_of(self)](std::int32_t euros) {
    if (euros != 0) {
      add_to_sum(state, euros);
      ++state.count;
      state.entries.push_back(euros);
    }
    auto text = std::to_string(state.count) + ' ' + std::to_string(cents_of(state));
    for (const auto entry : state.entries)
      text += ' ' + std::to_string(entry);
    return text;
  }};
}

caf::behavior make_requester(caf::event_based_actor* self, const regions& types) {
  return {[self, types](const std::string& line) {
    std::string type;
    std::int32_t key = 0;
    std::int32_t euros = 0;
    std::istringstream{line} >> type >> key >> euros;
    compat::request(self, types.at(type), patience, key, euros)
        .then([line](const std::string& text) { std::cout << line << " ok " << text << std::endl; },
              [self, line](const caf::error& reason) {
                std::cout << line << " error " << compat::render(self->system(), reason)
                          << std::endl;
              });
  }};
}

caf::actor add_type(caf_gossip::cluster& node, const std::string& type, const settings& cfg) {
  if (cfg.sqlite.empty())
    return checked(node.entities<std::int32_t>(type));
  auto options = versioned_options(cfg.writes_version_1);
  options.idle = 200ms; // so that states are also read between the migrations
  options.wait = patience;
  options.copies = type == "replicas" ? 1 : 0;
  if (type == "sqlite")
    options.store = checked(caf_gossip::sqlite_store::open(cfg.sqlite));
  const auto report = std::make_shared<std::once_flag>();
  const auto make = [type, report](caf::stateful_actor<ledger>* self, std::int32_t /*key*/) {
    std::call_once(*report, [&] { std::cerr << "activated " + type + "\n"; });
    return make_ledger(self);
  };
  return checked(node.entities<std::int32_t>(type, make, options));
}

void run(settings& cfg) {
  caf::actor_system sys{cfg};
  auto node = caf_gossip::cluster::of(sys);
  regions types;
  for (const auto* type : {"memory", "replicas", "sqlite"})
    types[type] = add_type(node, type, cfg);
  checked(node.start());
  checked(node.await_joined(patience));
  std::cout << "ready " << node.self().address.port << std::endl;
  const auto requester = sys.spawn(make_requester, types);
  for (std::string line; std::getline(std::cin, line);)
    compat::tell(requester, line);
  const auto stopped = node.stop();
  caf::anon_send_exit(requester, caf::exit_reason::kill);
  checked(stopped);
}

} // namespace

int main(int argc, char** argv) try {
  std::cin.tie(nullptr); // Only the requester writes to std::cout.
  settings cfg;
  caf_gossip::load(cfg);
  checked(caf_gossip::parse(cfg, argc, argv));
  run(cfg);
} catch (const std::exception& failure) {
  std::cerr << "ledger_node: " << failure.what() << '\n';
  return 1;
}
