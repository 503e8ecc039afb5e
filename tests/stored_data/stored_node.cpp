/// The node that writes and opens the files of this directory; see README.md. Released files have
/// its names, states and messages, so these must not change.
///
/// It prints "ready" when it has joined, and leaves at the end of its input. Each input line gets
/// one line, "ok RESULT" or "error CODE CAUSE OUTCOME AWAITS_FAILOVER TEXT". Work that runs without
/// a request is logged on stderr.
#include <chrono>
#include <cstdint>
#include <iostream>
#include <memory>
#include <sstream>
#include <stdexcept>
#include <string>
#include <tuple>
#include <vector>

#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/scoped_actor.hpp>
#include <caf/sec.hpp>
#include <caf/stateful_actor.hpp>

#include "caf_gossip/durable_messages.hpp"
#include "caf_gossip/durable_requests.hpp"
#include "caf_gossip/entities.hpp"
#include "caf_gossip/entity_context.hpp"
#include "caf_gossip/erasure.hpp"
#include "caf_gossip/feed.hpp"
#include "caf_gossip/main.hpp"
#include "caf_gossip/once.hpp"
#include "caf_gossip/portable.hpp"
#include "caf_gossip/reminders.hpp"
#include "caf_gossip/replicated_data.hpp"
#include "caf_gossip/service.hpp"
#include "caf_gossip/sqlite_store.hpp"
#include "caf_gossip/stored_map.hpp"
#include "caf_gossip/transaction.hpp"
#include "caf_gossip/withdrawal.hpp"

#ifdef CAF_GOSSIP_WITH_POSTGRES
#  include "caf_gossip/postgres_store.hpp"
#endif

namespace cg = caf_gossip;

/// Each request, durable message, reminder, context and event.
struct command {
  std::string verb;
  std::string memo;
  std::int64_t cents = 0;
  std::string target;
};

auto inspect(auto& f, command& x) {
  return cg::compat::fields(f, x, "verb", x.verb, "memo", x.memo, "cents", x.cents, "target",
                            x.target);
}

CAF_BEGIN_TYPE_ID_BLOCK(stored_data, first_custom_type_id)
CAF_ADD_TYPE_ID(stored_data, (command))
CAF_END_TYPE_ID_BLOCK(stored_data)

namespace {

using namespace std::chrono_literals;
using cg::or_throw, cg::compat::state_of;

/// The test script limits each wait.
constexpr auto patience = 3600s;

struct settings : caf::actor_system_config {
  settings() {
    opt_group{custom_options_, "global"}
        .add(sqlite, "sqlite", "path of the SQLite file")
        .add(postgres, "postgres", "connection string, in place of a file")
        .add(is_utf16, "utf16", "host accounts without JSON and events, which need UTF-8")
        .add(is_faulty, "faulty", "fail each call of the service, and all work named poison");
    cg::compat::use_work_sharing(*this);
  }

  std::string sqlite;
  std::string postgres;
  bool is_utf16 = false;
  bool is_faulty = false;
};

struct account {
  std::int64_t cents = 0;
  std::vector<std::string> history;
};

auto inspect(auto& f, account& x) {
  return cg::compat::fields(f, x, "cents", x.cents, "history", x.history);
}

void log_work(const std::string& text) {
  std::cerr << "work: " + text + '\n';
}

/// One error for each way in which a receipt has to keep the fields.
caf::error error_named(const std::string& name) {
  using cg::errc, cg::failure_cause, cg::call_outcome;
  if (name == "declined")
    return cg::to_caf({errc::application_error, name});
  if (name == "foreign")
    return caf::make_error(caf::sec::invalid_argument, name);
  if (name == "conflict")
    return cg::to_caf({errc::invalid_state, name, failure_cause::conflict});
  if (name == "failover")
    return cg::to_caf({errc::timeout, name, failure_cause::store, call_outcome::unknown, true});
  if (name == "doubtful")
    return cg::to_caf({errc::invalid_state, name, failure_cause::none, call_outcome::unknown});
  if (name == "lookalike") // Its text has the tags of other fields.
    return cg::to_caf({errc::invalid_state,
                       "the outcome is unknown: lookalike (with failover) [write_conflict]"});
  throw std::invalid_argument{"unknown error " + name};
}

std::string describe(const cg::error& failure) {
  std::ostringstream line;
  line << to_string(failure.code) << ' ' << static_cast<int>(failure.cause) << ' '
       << static_cast<int>(failure.outcome) << ' ' << failure.awaits_failover << ' '
       << failure.text;
  return line.str();
}

/// The handlers of the types account, poller and audit.
struct account_handlers {
  caf::stateful_actor<account>* self;
  std::string id;
  bool is_faulty;
  cg::stored_map<std::string, std::int64_t> prices{self, "prices"};
  cg::stored_map<std::string, cg::service_call> calls{self, "calls"};

  [[nodiscard]] cg::cluster node() const { return cg::cluster::of(self->system()); }

  void record(const std::string& entry, std::int64_t cents) const {
    if (is_faulty && entry.ends_with("poison")) {
      cg::context_of(self).abort("poison");
      return;
    }
    state_of(self).cents += cents;
    state_of(self).history.push_back(entry);
    log_work(id + ' ' + entry);
  }

  [[nodiscard]] std::string show() const {
    auto text = std::to_string(state_of(self).cents);
    for (const auto& entry : state_of(self).history)
      text += ';' + entry;
    prices.for_each([&](const std::string& item, std::int64_t price) {
      text += ';' + item + " costs " + std::to_string(price);
    });
    if (const auto due = cg::reminder_due(self, "distant"))
      text += ";due at " + std::to_string(due->time_since_epoch().count());
    return text;
  }

  [[nodiscard]] caf::result<std::string> run(const command& cmd) const {
    const auto as = [&cmd](const char* verb) { return command{verb, cmd.memo, cmd.cents, ""}; };
    if (cmd.verb == "deposit" && cmd.cents < 0)
      return cg::to_caf({cg::errc::application_error, "negative"});
    if (cmd.verb == "fail") {
      record(cmd.memo, 0);
      return error_named(cmd.memo);
    }
    if (cmd.verb == "deposit")
      record(cmd.memo, cmd.cents);
    else if (cmd.verb == "quit")
      self->quit();
    else if (cmd.verb == "remind")
      cg::set_reminder(self, cmd.memo, 1ms, as("deposit"));
    else if (cmd.verb == "remind-in-2200")
      cg::set_reminder(self, "distant", std::chrono::sys_days{std::chrono::year{2200} / 1 / 1},
                       as("deposit"));
    else if (cmd.verb == "repeat")
      cg::set_periodic_reminder(self, cmd.memo, 1s, as("tick"));
    else if (cmd.verb == "tick") // Only a periodic reminder still exists in its own handler.
      record(cg::cancel_reminder(self, cmd.memo) ? cmd.memo : "not periodic", cmd.cents);
    else if (cmd.verb == "subscribe")
      or_throw(or_throw(node().topic("rates")).subscribe(self));
    else if (cmd.verb == "set")
      state_of(self).cents = cmd.cents;
    else if (cmd.verb == "price")
      prices.set(cmd.memo, cmd.cents);
    else if (cmd.verb == "send")
      cg::send_durable(self, cg::entities_handle_of(self), cmd.target, as("deposit"));
    else if (cmd.verb == "announce")
      cg::add_event(self, as("deposit"));
    else if (cmd.verb == "request")
      cg::request_durable(self, cg::entities_handle_of(self), std::tuple{cmd}, cmd.target,
                          as("deposit"));
    else if (cmd.verb == "queue")
      cg::request_durable(self, or_throw(node().entities<std::int32_t>("desk")), std::tuple{cmd},
                          std::int32_t{std::stoi(cmd.target)}, as("hold"));
    else if (cmd.verb == "transfer")
      cg::request_durable(self, or_throw(cg::transaction(node(), "transfer")), std::tuple{cmd}, id,
                          cmd.target, cmd.cents);
    else if (cmd.verb == "charge")
      cg::request_durable(self, or_throw(cg::service(node(), "card")), std::tuple{cmd}, cmd);
    else if (cmd.verb == "charge-withdrawably") {
      cg::request_durable(self, or_throw(cg::service(node(), "card")), std::tuple{cmd}, cmd);
      calls.set(cmd.memo, cg::last_service_call(self));
    } else if (cmd.verb == "withdraw") {
      auto call = calls.get(cmd.memo).value_or(cg::service_call{});
      or_throw(cg::withdraw(self, call));
    } else if (cmd.verb != "show")
      throw std::invalid_argument{"unknown verb " + cmd.verb};
    return cmd.verb == "show" ? show() : std::to_string(state_of(self).cents);
  }
};

auto account_factory(bool is_faulty) {
  return [is_faulty](caf::stateful_actor<account>* self, const std::string& id) -> caf::behavior {
    log_work(id + " is active");
    const account_handlers handlers{self, id, is_faulty};
    return {
        [=](cg::returned, const std::string& receiver, const command& cmd) {
          handlers.record(cmd.memo + " returned by " + receiver, 0);
        },
        [=](const command& context, const std::string& response) {
          handlers.record(context.memo + " got " + response, 0);
        },
        [=](const command& context, const cg::refused& reason) {
          handlers.record(context.memo + " refused with " + std::string{to_string(reason.code)}, 0);
        },
        [=](const std::string& source, const command& event) {
          handlers.record(source + " announced " + event.memo, event.cents);
        },
        [=](const std::string& source, cg::entity_deleted) { log_work(source + " is deleted"); },
        [=](const command& cmd) { return handlers.run(cmd); }};
  };
}

struct desk {
  cg::reply_token<std::string> first;
};

auto inspect(auto& f, desk& x) {
  return cg::compat::fields(f, x, "first", x.first);
}

/// Holds its first caller in the state, and the others in a map. Responds with their number.
caf::behavior make_desk(caf::stateful_actor<desk>* self, std::int32_t /*id*/) {
  using token = cg::reply_token<std::string>;
  const cg::stored_map<std::string, token> others{self, "others"};
  return {[=, &first = state_of(self).first](const command& cmd) -> caf::result<std::string> {
    if (cmd.verb == "hold" && !first.is_open())
      return first.defer(self);
    if (cmd.verb == "hold") {
      token caller;
      auto deferred = caller.defer(self);
      others.set(cmd.memo, caller);
      return deferred;
    }
    if (cmd.verb == "reply") {
      or_throw(first.reply(self, cmd.memo));
      others.for_each([&](const std::string& memo, token caller) {
        or_throw(caller.reply(self, cmd.memo + ' ' + memo));
      });
      others.clear();
    }
    return std::to_string(others.size() + (first.is_open() ? 1 : 0));
  }};
}

using participant = cg::participant<account, std::string>;

std::string transfer(const participant& from, const participant& to, std::int64_t cents) {
  to->cents += cents;
  return std::to_string(from->cents -= cents);
}

std::shared_ptr<cg::entity_store> open_store(const settings& cfg) {
#ifdef CAF_GOSSIP_WITH_POSTGRES
  if (!cfg.postgres.empty())
    return or_throw(cg::postgres_store::open(cfg.postgres));
#endif
  return or_throw(cg::sqlite_store::open(cfg.sqlite));
}

void host_types(cg::cluster& node, const std::shared_ptr<cg::entity_store>& store,
                const settings& cfg) {
  const auto factory = account_factory(cfg.is_faulty);
  cg::entity_options options{.wait = patience, .store = store};
  options.message_attempts = 1;
  or_throw(node.entities<std::int32_t>("desk", make_desk, options));
  auto audit_options = options;
  audit_options.inbox_max = 256; // A source with more than two waiting events is set aside.
  or_throw(node.entities<std::string>("audit", factory, audit_options));
  auto poller_options = options;
  poller_options.remember = true;
  poller_options.state_version = 2;
  or_throw(node.entities<std::string>("poller", factory, poller_options));
  options.store_json = !cfg.is_utf16;
  options.events = !cfg.is_utf16;
  const auto accounts = or_throw(node.entities<std::string>("account", factory, options));
  or_throw(cg::transaction(node, "transfer", transfer, accounts, accounts));
  const auto charge = [is_faulty =
                           cfg.is_faulty](const std::string& key,
                                          const command& cmd) -> cg::service_result<std::string> {
    log_work("card attempts " + cmd.memo + ' ' + key);
    if (is_faulty || cmd.memo == "hopeless")
      return cg::fail(cg::errc::unreachable, "the provider is down");
    return "receipt-" + std::to_string(cmd.cents);
  };
  or_throw(cg::service(node, "card", charge, {.store = store, .retry_max = 1s}));
}

/// Reads "KEY TYPE ID VERB [MEMO [CENTS [TARGET]]]". The key "-" makes a plain request.
cg::expected<std::string> request(cg::cluster& node, const caf::scoped_actor& self,
                                  std::istream& words, bool awaits_response) {
  std::string key;
  std::string type;
  std::string id;
  command cmd;
  words >> key >> type >> id >> cmd.verb >> cmd.memo >> cmd.cents >> cmd.target;
  const auto call = [&](caf::actor target, const auto&... values) -> cg::expected<std::string> {
    if (key != "-")
      target = cg::once(target, key, {.retry_for = patience, .key_lifetime = 99 * 365 * 24h});
    if (awaits_response)
      return cg::compat::call<std::string>(self, target, patience, values...);
    (void)cg::compat::call<std::string>(self, target, 1ms, values...);
    return "";
  };
  if (type == "transaction")
    return call(or_throw(cg::transaction(node, cmd.verb)), id, cmd.target, cmd.cents);
  if (type == "desk")
    return call(or_throw(node.entities<std::int32_t>(type)), std::int32_t{std::stoi(id)}, cmd);
  return call(or_throw(node.entities<std::string>(type)), id, cmd);
}

/// Returns the end of the feed, and then each event after `cursor`.
std::string list_events(caf::actor_system& sys, const std::shared_ptr<cg::entity_store>& store,
                        const std::string& cursor) {
  const auto page = or_throw(cg::read_events(store, {.after = cursor}));
  auto text = page.next;
  for (const auto& event : page.events) {
    if (event.is_erased)
      text += ";erased";
    else if (event.is_deletion)
      text += ';' + event.id + " deleted";
    else
      text += ';' + event.id + ' ' + or_throw(cg::event_values(sys, event)).get_as<command>(1).memo;
  }
  return text;
}

/// Returns the kinds of rows that remain of deleted accounts.
std::string purge(const std::shared_ptr<cg::entity_store>& store) {
  auto& database = dynamic_cast<cg::transactional_store&>(*store);
  or_throw(database.enable_erasure("account"));
  const auto report = or_throw(cg::purge_deleted(database, "account", 0ms));
  std::string text = report.has_run ? "" : "skipped";
  for (const auto& remnant : report.remains)
    text += remnant.kind + ';';
  return text;
}

/// With `write`, stores a row of each form first. Returns the rows.
std::string use_tables(caf::actor_system& sys, bool write) {
  const auto data = cg::replicated_data::of(sys);
  const auto limits = or_throw(data.map<std::vector<std::int64_t>>("limits"));
  const auto revoked = or_throw(data.expiring_set("revoked"));
  const auto usage = or_throw(data.counters("usage"));
  const std::vector<cg::replicated_table> tables{limits, revoked, usage};
  for (const auto& table : tables)
    or_throw(table.await_loaded(patience));
  if (write) {
    constexpr std::chrono::sys_days distant{std::chrono::year{2200} / 1 / 1};
    or_throw(limits.put("anna", {1, -2}));
    or_throw(limits.put("erased", {3}));
    or_throw(limits.erase("erased"));
    or_throw(revoked.insert("token", distant));
    or_throw(usage.add("anna", 5));
    or_throw(usage.add("anna", 7, distant));
  }
  for (const auto& table : tables)
    or_throw(table.await_stored(2, patience));
  std::string text;
  for (const auto& [key, numbers] : or_throw(limits.values()))
    text += key + '=' + caf::deep_to_string(numbers) + ';';
  return text + (or_throw(revoked.contains("token")) ? "token;" : "")
         + std::to_string(or_throw(usage.total("anna")));
}

cg::expected<std::string> execute(const caf::scoped_actor& self,
                                  const std::shared_ptr<cg::entity_store>& store,
                                  const std::string& line) {
  auto node = cg::cluster::of(self->system());
  std::istringstream words{line};
  std::string action;
  std::string argument;
  words >> action;
  if (action == "call" || action == "begin")
    return request(node, self, words, action == "call");
  words >> argument;
  if (action == "tables")
    return use_tables(self->system(), argument == "write");
  if (action == "purge")
    return purge(store);
  if (action == "events")
    return list_events(self->system(), store, argument);
  if (action == "follow") {
    or_throw(cg::follow(node, argument, or_throw(node.entities<std::string>("account")),
                        or_throw(node.entities<std::string>("audit")), std::string{"all"}));
    return "";
  }
  if (action == "publish") {
    or_throw(node.topic("rates")).publish(command{"set", "", std::stoi(argument), ""});
    return "";
  }
  return cg::fail(cg::errc::invalid_argument, "unknown action " + action);
}

int caf_main(caf::actor_system& sys, const settings& cfg) {
  auto node = cg::cluster::of(sys);
  const auto store = open_store(cfg);
  host_types(node, store, cfg);
  or_throw(node.start());
  or_throw(node.await_joined(patience));
  std::cout << "ready" << std::endl;
  const caf::scoped_actor self{sys};
  for (std::string line; std::getline(std::cin, line);) {
    const auto result = execute(self, store, line);
    std::cout << (result ? "ok " + *result : "error " + describe(result.error())) << std::endl;
  }
  or_throw(node.stop());
  return 0;
}

} // namespace

CAF_GOSSIP_MAIN(caf::id_block::stored_data)
