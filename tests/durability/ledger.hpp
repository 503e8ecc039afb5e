/// The entities and the transaction of transaction_test.py. A ledger has a balance and a list of
/// the operations that have changed it. ledger_history.py describes the actions.
#pragma once

#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <sstream>
#include <stdexcept>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include <caf/actor.hpp>
#include <caf/actor_system.hpp>
#include <caf/event_based_actor.hpp>
#include <caf/message.hpp>
#include <caf/sec.hpp>
#include <caf/stateful_actor.hpp>

#include "caf_gossip/caf_version.hpp"
#include "caf_gossip/cluster.hpp"
#include "caf_gossip/entities.hpp"
#include "caf_gossip/feed.hpp"
#include "caf_gossip/read_only.hpp"
#include "caf_gossip/stored_map.hpp"
#include "caf_gossip/tracing.hpp"
#include "caf_gossip/transaction.hpp"
#include "seam/sending.hpp"
#include "test_seam/types.hpp"

namespace ledger {

constexpr std::int32_t balance_min = -20;

struct id {
  std::int32_t key = 0;

  /// Even and odd keys have different entity types.
  [[nodiscard]] std::size_t type() const { return static_cast<std::size_t>(key % 2); }
};
CAF_GOSSIP_TEST_FIELDS(id, x.key)
CAF_GOSSIP_TEST_TYPE("ledger_id", id)
CAF_GOSSIP_TEST_TYPE("ledger_ids", std::vector<id>)

struct state {
  std::int32_t balance = 0;
  /// Separated by commas.
  std::string values;

  void append(std::int32_t value, std::int32_t amount) {
    values += (values.empty() ? "" : ",") + std::to_string(value);
    balance += amount;
  }

  [[nodiscard]] std::string json(const std::string& map_size = "null") const {
    return "[[" + values + "]," + std::to_string(balance) + ',' + map_size + ']';
  }
};
CAF_GOSSIP_TEST_FIELDS(state, x.balance, x.values)

struct step {
  id entity;
  std::string action;
  std::int32_t amount = 0;
  id receiver;
};

/// Parses "NUMBER", followed by "KEY ACTION AMOUNT RECEIVER" for each step.
struct operation {
  explicit operation(const std::string& text) {
    std::istringstream words{text};
    words >> number;
    for (step next; words >> next.entity.key >> next.action >> next.amount >> next.receiver.key;)
      steps.push_back(next);
  }

  std::int32_t number = 0;
  std::vector<step> steps;
};

/// The handles for one store. They are set before the node starts.
struct handles {
  std::array<caf::actor, 2> types;
  caf::actor transaction;
  /// See saga.hpp.
  caf::actor trips;
  /// See journal.hpp.
  caf::actor journal;
  /// Appends add events, and every second operation is traced.
  bool has_feed = false;
  std::chrono::seconds retry_for{0};
};

using actor = caf::stateful_actor<state>;

/// The trace id has the decimal digits of the operation's number.
inline caf::actor with_trace(const caf::actor& target, const handles& all, std::int32_t number) {
  if (!all.has_feed || number / 10 % 2 == 0)
    return target;
  const auto digits = std::to_string(number);
  const auto header =
      "00-" + std::string(32 - digits.size(), '0') + digits + "-0000000000000001-01";
  return caf_gossip::traced(target, caf_gossip::trace_context{header});
}

/// Returns 0 outside a trace, and -1 in a trace of no operation.
inline std::int32_t traced_operation() {
  const auto trace = caf_gossip::current_context().trace_id();
  return trace.empty() ? 0 : trace.starts_with(std::string(23, '0')) ? std::stoi(trace) : -1;
}

template <class Source>
void append(const Source& source, state& current, const handles& all, std::int32_t value,
            std::int32_t amount) {
  current.append(value, amount);
  if (all.has_feed)
    caf_gossip::add_event(source, value, amount, traced_operation());
}

template <class Sender>
void run_step(const Sender& sender, state& current, const handles& all, std::int32_t number,
              const step& next) {
  if (next.action != "read")
    append(sender, current, all, number, next.amount);
  if (next.receiver.key >= 0)
    caf_gossip::send_durable(sender, all.types.at(next.receiver.type()), next.receiver, next.action,
                             number, -next.amount);
  if (next.action == "throw")
    throw std::runtime_error{"planned failure"};
}

inline caf::behavior make_sleeper(caf::event_based_actor* self, std::int32_t milliseconds) {
  return {[self, milliseconds](bool request) {
    std::this_thread::sleep_for(std::chrono::milliseconds{milliseconds});
    self->quit();
    return request;
  }};
}

/// Suspends the entity's mailbox without occupying a worker.
inline void stay_busy(actor* self, std::int32_t milliseconds) {
  const auto sleeper = self->system().spawn<caf::detached>(make_sleeper, milliseconds);
  caf_gossip::compat::request(self, sleeper, std::chrono::seconds{3600}, true)
      .await([](bool) {}, [](const caf::error&) {});
}

inline caf::behavior make(actor* self, const handles& all) {
  auto& current = caf_gossip::compat::state_of(self);
  const caf_gossip::stored_map<std::int32_t, std::int32_t> index{self, "index"};
  return {[self, index, &current, &all](const std::string& text) {
            const operation request{text};
            const auto& only = request.steps.at(0);
            if (only.action == "index" || only.action == "throw")
              index.set(request.number, only.amount);
            if (only.action == "read")
              stay_busy(self, only.amount);
            run_step(self, current, all, request.number, only);
            auto response = current.json(std::to_string(index.size()));
            if (only.action == "delete")
              self->quit();
            return response;
          },
          caf_gossip::read_only(
              self,
              [](const state& seen, const decltype(index)& entries, bool /*read*/) {
                return seen.json(std::to_string(entries.size()));
              },
              index),
          [self, &current, &all](const std::string& action, std::int32_t number,
                                 std::int32_t amount) -> caf::result<bool> {
            if (action == "poison")
              std::abort();
            append(self, current, all, number + 1, action == "bounce" ? 0 : amount);
            if (action == "bounce")
              return caf::make_error(caf::sec::invalid_argument);
            return true;
          },
          [self, &current, &all](caf_gossip::returned, id, const std::string& /*action*/,
                                 std::int32_t number, std::int32_t amount) {
            append(self, current, all, number + 2, amount);
          }};
}

inline caf::actor add_transaction(caf_gossip::cluster& node, const std::string& name,
                                  const handles& all, bool is_host) {
  using participants = std::vector<caf_gossip::participant<state, id>>;
  const auto run = [&all](const participants& even, const participants& odd,
                          const std::string& text) -> caf_gossip::expected<std::string> {
    const operation request{text};
    std::array remaining{even.begin(), odd.begin()};
    std::string response;
    for (const auto& next : request.steps) {
      const auto& party = *remaining.at(next.entity.type())++;
      run_step(party, *party, all, request.number, next);
      if (next.action == "withdraw" && party->balance < balance_min)
        return caf_gossip::fail(caf_gossip::errc::application_error, "insufficient funds");
      response += (response.empty() ? "" : ",") + party->json();
    }
    return response;
  };
  return is_host ? caf_gossip::transaction(node, name, run, all.types[0], all.types[1]).value()
                 : caf_gossip::transaction(node, name).value();
}

inline caf::actor with_key(const caf::actor& target, const std::string& key,
                           std::chrono::seconds retry_for) {
  caf_gossip::once_options options;
  if (retry_for.count() > 0)
    options.retry_for = retry_for;
  return key == "generated" ? caf_gossip::once(target, options)
                            : caf_gossip::once(target, key, options);
}

/// Hosts the ledgers if `options` has a store. `all` must live until the node has stopped.
inline void add_types(caf_gossip::cluster& node, const std::string& name,
                      caf_gossip::entity_options options, handles& all) {
  options.events = all.has_feed;
  // A sender's next message shows that its poison is parked.
  options.on_poison = caf_gossip::poison_policy::overtake;
  const auto factory = [&all](actor* self, id) { return make(self, all); };
  for (std::size_t i = 0; i < all.types.size(); ++i) {
    const auto type = name + "-ledger-" + std::to_string(i);
    all.types.at(i) = options.store ? node.entities<id>(type, factory, options).value()
                                    : node.entities<id>(type).value();
  }
  all.transaction = add_transaction(node, name, all, options.store != nullptr);
}

/// Calls `send(receiver, values...)`. Several steps make a transaction. `key` is "none",
/// "generated" or an idempotency key.
template <class Send>
void call(const handles& all, const std::string& key, const std::string& text, const Send& send) {
  const operation request{text};
  if (request.steps.size() > 1) {
    std::array<std::vector<id>, 2> ids;
    for (const auto& next : request.steps)
      ids.at(next.entity.type()).push_back(next.entity);
    return send(with_trace(with_key(all.transaction, key, all.retry_for), all, request.number),
                ids[0], ids[1], text);
  }
  const auto& only = request.steps.at(0);
  const auto& type = all.types.at(only.entity.type());
  const auto receiver =
      with_trace(key == "none" ? type : with_key(type, key, all.retry_for), all, request.number);
  return only.action == "read" && only.amount == 0 ? send(receiver, only.entity, true)
                                                   : send(receiver, only.entity, text);
}

} // namespace ledger
