/// A host or client of the fault test. Each entity is a list of numbers. Docs:
/// internals/fault-test.md.
///
/// Reads requests from standard input, one per line: "ID TYPE KEY VALUE" appends VALUE to a list,
/// or reads the list if VALUE is 0. -1 deletes the list. A lower VALUE is appended, and then the
/// handler throws. Prints results and events as JSON lines, with times in nanoseconds of the
/// monotonic clock. At the end of its input it leaves the cluster.
///
/// The types "*-alarms" and "*-remembered" have other entities, which take the same requests.
/// A line "ledger ID STORE IDEMPOTENCY_KEY OPERATION" goes to the entities of ledger.hpp.
/// A line "trip ID STORE NUMBER FATE" books a trip of saga.hpp.
/// A line "feed watch|follow|read STORE" goes to the readers of journal.hpp.
///
/// scripts/check_released runs the previous release's build of this file with today's scripts, so
/// its options, commands and output must stay compatible.
#include <unistd.h>

#include <chrono>
#include <cstdint>
#include <cstdio>
#include <iostream>
#include <map>
#include <memory>
#include <mutex>
#include <sstream>
#include <stdexcept>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/event_based_actor.hpp>
#include <caf/message_handler.hpp>
#include <caf/send.hpp>
#include <caf/stateful_actor.hpp>

#include "caf_gossip/caf_error.hpp"
#include "caf_gossip/caf_version.hpp"
#include "caf_gossip/cluster.hpp"
#include "caf_gossip/entities.hpp"
#include "caf_gossip/reminders.hpp"
#include "caf_gossip/sqlite_store.hpp"
#include "seam/errors.hpp"
#include "seam/module/options.hpp"
#include "seam/runtime.hpp"
#include "seam/sending.hpp"
#include "test_seam/types.hpp"
#include "tests/durability/journal.hpp"
#include "tests/durability/ledger.hpp"
#include "tests/durability/saga.hpp"

#ifdef CAF_GOSSIP_WITH_POSTGRES
#  include "caf_gossip/postgres_store.hpp"
#endif

namespace {

namespace compat = caf_gossip::compat;
using namespace std::chrono_literals;
using regions = std::map<std::string, caf::actor>;
using ledgers_by_store = std::map<std::string, ledger::handles>;
using store_ptr = std::shared_ptr<caf_gossip::entity_store>;

/// Longer than `entity_options::wait`, so that the library's own errors arrive first.
constexpr auto request_timeout = 8s;
/// For the same reason, the timeout of a keyed request exceeds its retries by this much.
constexpr auto retry_margin = 10s;
/// On a loaded machine, unoptimized hosts need more than the default `wait` to claim their shards.
constexpr auto patient_wait = 60s;

/// Without a `retry_for`, `once` can wait five minutes for a failover.
constexpr std::chrono::seconds keyed_timeout(std::chrono::seconds retry_for) {
  return (retry_for > 0s ? retry_for : 300s) + retry_margin;
}
/// Short enough that some entities are passivated and reloaded during each fault.
constexpr auto idle_time = 3s;

/// The message of a reminder. A stored atom could not be read with the other version of CAF.
struct alarm_rings {};
CAF_GOSSIP_TEST_FIELDS(alarm_rings)
CAF_GOSSIP_TEST_TYPE("alarm_rings", alarm_rings)

struct settings : caf::actor_system_config {
  settings() {
    opt_group{custom_options_, "global"}
        .add(types, "types",
             "entity types; sqlite, postgres, replicas and one-replica configure them")
        .add(ledgers, "ledgers", "those of the types whose store also has ledgers")
        .add(has_feed, "feed", "the ledgers have events, a follower and traces")
        .add(is_patient, "patient",
             "entities stay active, leases stay valid, and requests wait long")
        .add(has_defaults, "defaults", "the types and singletons set no option but their store")
        .add(retry_seconds, "retry-seconds", "retry_for of keyed calls to ledgers; 0 omits it")
        .add(provider, "provider",
             "path of the payment provider's socket; adds trips to the ledgers")
        .add(sqlite, "sqlite", "path of the SQLite file")
        .add(postgres, "postgres", "PostgreSQL connection string");
    caf_gossip::test::add_type<alarm_rings, ledger::id, std::vector<ledger::id>>(*this);
    compat::set_policy(*this, "sharing");
    set(compat::option_name("scheduler.max-threads"), 2);
  }

  std::vector<std::string> types;
  std::vector<std::string> ledgers;
  std::string provider;
  std::string sqlite;
  std::string postgres;
  bool has_feed = false;
  bool is_patient = false;
  bool has_defaults = false;
  /// By default shorter than the long faults, so that some outcomes stay unknown.
  std::int32_t retry_seconds = 10;
};

template <class T>
T checked(caf_gossip::expected<T> result) {
  if (!result)
    throw std::runtime_error{result.error().text};
  return std::move(*result);
}

// -- output ---------------------------------------------------------------------------------------

std::int64_t monotonic_time() {
  return std::chrono::nanoseconds{std::chrono::steady_clock::now().time_since_epoch()}.count();
}

std::string now() {
  return std::to_string(monotonic_time());
}

std::string json_string(std::string text) {
  for (auto& c : text)
    if (c == '"' || c == '\\' || c < ' ' || c > '~')
      c = '\'';
  return '"' + text + '"';
}

/// The original standard output.
int event_output = STDOUT_FILENO;

/// `fields` are further members of the JSON object. Thread-safe.
void print(const std::string& event, const std::string& fields) {
  static std::mutex mutex;
  const auto line = R"({"event":")" + event + R"(","time":)" + now() + ',' + fields + "}\n";
  const std::lock_guard guard{mutex};
  ::dprintf(event_output, "%s", line.c_str());
}

// -- entities and their clients -------------------------------------------------------------------

struct list_state {
  /// Separated by commas.
  std::string values;

  void append(const std::string& value) { values += (values.empty() ? "" : ",") + value; }
};

CAF_GOSSIP_TEST_FIELDS(list_state, x.values)

caf::behavior make_list(caf::stateful_actor<list_state>* self, std::int32_t /*key*/) {
  return {[self, &state = compat::state_of(self)](std::int32_t value) {
    if (value == -1)
      self->quit();
    else if (value != 0)
      state.append(std::to_string(value));
    if (value < -1)
      throw std::runtime_error{"planned failure"};
    return state.values;
  }};
}

auto failure_printer(caf::event_based_actor* self, const std::string& fields) {
  return [self, fields](const caf::error& reason) {
    print(caf_gossip::not_delivered(reason) ? "not_delivered" : "failed",
          fields + R"(,"reason":)" + json_string(compat::render(self->system(), reason)));
  };
}

void request_ledger(caf::event_based_actor* self, const ledgers_by_store& ledgers,
                    const std::string& line) {
  std::istringstream words{line.substr(line.find(' '))};
  std::string id;
  std::string store;
  std::string key;
  std::string operation;
  std::getline(words >> id >> store >> key, operation);
  const auto fields = R"("attempt":)" + id;
  const auto print_views = [fields](const std::string& views) {
    print("ok", fields + R"(,"views":[)" + views + ']');
  };
  const auto send = [&](const caf::actor& receiver, const auto&... values) {
    compat::request(self, receiver, keyed_timeout(ledgers.at(store).retry_for), values...)
        .then(print_views, failure_printer(self, fields));
  };
  ledger::call(ledgers.at(store), key, operation, send);
}

void request_trip(caf::event_based_actor* self, const ledgers_by_store& ledgers,
                  const std::string& line) {
  std::string id;
  std::string store;
  std::int32_t number = 0;
  std::string fate;
  std::istringstream{line.substr(line.find(' '))} >> id >> store >> number >> fate;
  const auto fields = R"("attempt":)" + id;
  const auto& all = ledgers.at(store);
  compat::request(self, ledger::with_key(all.trips, "book", all.retry_for),
                  keyed_timeout(all.retry_for), number, fate)
      .then(
          [fields](const std::string& response) {
            print("ok", fields + R"(,"response":)" + json_string(response));
          },
          failure_printer(self, fields));
}

/// Sends each input line as one request, and never retries.
caf::behavior make_requester(caf::event_based_actor* self, const regions& types,
                             const ledgers_by_store& ledgers, std::chrono::seconds timeout) {
  return {[self, types, ledgers, timeout](const std::string& line) {
    if (line.starts_with("ledger "))
      return request_ledger(self, ledgers, line);
    if (line.starts_with("trip "))
      return request_trip(self, ledgers, line);
    std::string id;
    std::string type;
    std::int32_t key = 0;
    std::int32_t value = 0;
    std::istringstream{line} >> id >> type >> key >> value;
    const auto fields = R"("id":)" + id + R"(,"begin":)" + now();
    compat::request(self, types.at(type), timeout, key, value)
        .then(
            [fields](const std::string& values) {
              print("ok", fields + R"(,"values":[)" + values + ']');
            },
            failure_printer(self, fields));
  }};
}

// -- reminders and remembered entities ------------------------------------------------------------

std::string entity_fields(const std::string& type, std::int32_t key) {
  return R"("type":)" + json_string(type) + R"(,"key":)" + std::to_string(key);
}

/// A positive value sets the reminder, in milliseconds from now, and a negative one cancels it. The
/// list has the time of each firing.
caf::behavior make_alarm(caf::stateful_actor<list_state>* self, const std::string& fields) {
  const auto request = [self](std::int32_t value) {
    if (value < 0)
      caf_gossip::cancel_reminder(self, "alarm");
    else if (value > 0
             && compat::state_of(self).values.empty()) // A retry must not set a second one.
      caf_gossip::set_reminder(self, "alarm", value * 1ms, alarm_rings{},
                               monotonic_time() + std::int64_t{value} * 1'000'000);
    return compat::state_of(self).values;
  };
  const auto fire = [self, fields](alarm_rings, std::int64_t due) {
    const auto time = monotonic_time();
    compat::state_of(self).append(std::to_string(time));
    const auto event = fields + R"(,"late":)" + std::to_string(time - due);
    caf_gossip::when_durable(self).then([event] { print("fired", event); }, [](caf::error&) {});
  };
  return {request, fire};
}

/// A list that reports twice a second that it is active, from a timer of its activation.
caf::behavior make_remembered(caf::stateful_actor<list_state>* self, const std::string& fields) {
  compat::send(self, self, caf::tick_atom{});
  const caf::message_handler timer{[self, fields](caf::tick_atom tick) {
    print("active", fields);
    compat::send_after(self, self, 500ms, tick);
  }};
  return timer.or_else(make_list(self, 0));
}

caf::actor add_timed_type(caf_gossip::cluster& node, const std::string& type,
                          caf_gossip::entity_options options) {
  options.remember = type.ends_with("-remembered");
  if (options.remember)
    options.idle = 1h; // Passivation would forget the entity, for example after a freeze.
  const auto make = [type, factory = options.remember ? make_remembered : make_alarm](
                        caf::stateful_actor<list_state>* self, std::int32_t key) {
    return factory(self, entity_fields(type, key));
  };
  return checked(node.entities<std::int32_t>(type, make, options));
}

// -- leased singletons ----------------------------------------------------------------------------

/// Reports every 50 ms that it runs.
caf::behavior make_lease_holder(caf::event_based_actor* self, const std::string& fields) {
  compat::send(self, self, caf::tick_atom{});
  return {[self, fields](caf::tick_atom tick) {
    print("lease", fields);
    compat::send_after(self, self, 50ms, tick);
  }};
}

void offer_singleton(caf_gossip::cluster& node, const std::string& name, const store_ptr& store,
                     bool is_patient) {
  caf_gossip::singleton_options options;
  options.store = store;
  if (is_patient)
    options.lease_duration = 1h;
  const auto spawn = [name](caf::actor_system& sys, caf_gossip::fencing_token token) {
    return sys.spawn(make_lease_holder,
                     R"("name":)" + json_string(name) + R"(,"token":)" + std::to_string(token));
  };
  checked(node.singleton(name, spawn, options));
}

// -- the node -------------------------------------------------------------------------------------

store_ptr open_store(const std::string& type, const settings& cfg) {
  if (type.starts_with("sqlite"))
    return checked(caf_gossip::sqlite_store::open(cfg.sqlite));
  if (!type.starts_with("postgres"))
    return nullptr;
#ifdef CAF_GOSSIP_WITH_POSTGRES
  return checked(caf_gossip::postgres_store::open(cfg.postgres));
#else
  throw std::runtime_error{"this program was built without PostgreSQL"};
#endif
}

caf::actor add_type(caf_gossip::cluster& node, const std::string& type, const settings& cfg,
                    std::map<std::string, store_ptr>& stores) {
  if (get_or(cfg, "gossip.mode", "member") == "client")
    return checked(node.entities<std::int32_t>(type));
  if (cfg.has_defaults) {
    const auto store = stores[type] = open_store(type, cfg);
    if (store)
      offer_singleton(node, type, store, false);
    return checked(node.entities<std::int32_t>(type, make_list, {.store = store}));
  }
  caf_gossip::entity_options options;
  options.idle = cfg.is_patient ? 1h : idle_time;
  if (cfg.is_patient)
    options.wait = patient_wait;
  const bool is_timed = type.ends_with("-alarms") || type.ends_with("-remembered");
  const auto base = is_timed ? type.substr(0, type.rfind('-')) : type;
  if (!stores.contains(base))
    stores[base] = open_store(base, cfg);
  options.store = stores[base];
  options.copies = base.ends_with("replicas") ? 2 : base == "one-replica" ? 1 : 0;
  options.needs_majority = !options.store && options.copies != 1U;
  if (is_timed)
    return add_timed_type(node, type, options);
  if (options.store && options.copies == 0U)
    offer_singleton(node, type, options.store, cfg.is_patient);
  return checked(node.entities<std::int32_t>(type, make_list, options));
}

void read_journal(caf::event_based_actor* self, const caf::actor& journal,
                  const std::string& fields) {
  compat::request(self, journal, request_timeout, std::int32_t{0}, true)
      .then(
          [fields](const std::string& entries) {
            print("ok", fields + R"(,"entries":[)" + entries + ']');
          },
          failure_printer(self, fields));
}

/// Blocks for the store.
void run_feed_command(caf::actor_system& sys, const settings& cfg, const ledgers_by_store& ledgers,
                      const std::string& line) {
  const auto store = line.substr(line.rfind(' ') + 1);
  const auto fields = R"("feed":)" + json_string(store);
  if (line.starts_with("feed read")) {
    sys.spawn(read_journal, ledgers.at(store).journal, fields);
  } else if (line.starts_with("feed follow")) {
    print("ok",
          fields + R"(,"reason":)"
              + json_string(journal::follow(caf_gossip::cluster::of(sys), ledgers.at(store))));
  } else {
    journal::watch(sys, open_store(store, cfg),
                   [fields](const std::string& page) { print("page", fields + ',' + page); });
    print("ok", fields);
  }
}

/// Prints the number of members whenever it changes; 0 while the node has not joined.
void report_members(const std::stop_token& stop, const caf_gossip::cluster& node) {
  for (std::size_t reported = 0; !stop.stop_requested(); std::this_thread::sleep_for(100ms)) {
    const auto count = node.is_joined() ? node.members().size() : 0;
    if (count != std::exchange(reported, count))
      print("members", R"("count":)" + std::to_string(count));
  }
}

caf::behavior make_loss_reporter(caf::event_based_actor* /*self*/, const std::string& name) {
  return {[name](const caf_gossip::entity_states_lost& event) {
    print(name, R"("type":)" + json_string(event.kind));
  }};
}

int run(settings& cfg) {
  // CAF prints the exceptions of handlers to the standard output.
  event_output = ::dup(STDOUT_FILENO);
  ::dup2(STDERR_FILENO, STDOUT_FILENO);
  caf::actor_system sys{cfg};
  auto node = caf_gossip::cluster::of(sys);
  regions types;
  std::map<std::string, store_ptr> stores;
  const auto subscriber = sys.spawn<caf::hidden>(make_loss_reporter, std::string{"states_lost"});
  node.subscribe<caf_gossip::entity_states_lost>(subscriber);
  for (const auto& type : cfg.types)
    types[type] = add_type(node, type, cfg, stores);
  ledgers_by_store ledgers;
  for (const auto& type : cfg.ledgers) {
    caf_gossip::entity_options options;
    options.idle = idle_time;
    options.store = stores[type];
    ledgers[type].retry_for = cfg.retry_seconds * 1s;
    ledgers[type].has_feed = cfg.has_feed;
    ledger::add_types(node, type, options, ledgers[type]);
    if (cfg.has_feed)
      journal::add_type(node, type, options, ledgers[type]);
    if (!cfg.provider.empty())
      ledgers[type].trips = saga::add_trips(node, type, options, ledgers[type], cfg.provider);
  }
  if (const auto started = node.start(); !started)
    throw std::runtime_error{started.error().text};
  const std::jthread reporter{report_members, node};
  const auto requester = sys.spawn(make_requester, types, ledgers,
                                   cfg.is_patient ? 2 * patient_wait : request_timeout);
  for (std::string line; std::getline(std::cin, line);)
    if (line.starts_with("feed "))
      run_feed_command(sys, cfg, ledgers, line);
    else
      compat::tell(requester, line);
  const auto stopped = node.stop();
  for (const auto& actor : {requester, subscriber})
    caf::anon_send_exit(actor, caf::exit_reason::kill);
  if (!stopped)
    std::cerr << "durability_node: stop: " << stopped.error().text << '\n';
  return stopped ? 0 : 1;
}

} // namespace

int main(int argc, char** argv) try {
  // Reading would otherwise flush std::cout while CAF writes to it.
  std::cin.tie(nullptr);
  settings cfg;
  caf_gossip::load(cfg);
  if (const auto parsed = caf_gossip::parse(cfg, argc, argv); !parsed)
    throw std::runtime_error{parsed.error().text};
  return compat::has_printed_help(cfg) ? 0 : run(cfg);
} catch (const std::exception& failure) {
  std::cerr << "durability_node: " << failure.what() << '\n';
  return 2;
}
