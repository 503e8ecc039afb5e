/// The trip booking of saga_test.py; saga_history.py describes its steps. Seats and bonus points
/// are ledgers.
#pragma once

#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <stdexcept>
#include <string>
#include <tuple>
#include <vector>

#include "caf_gossip/durable_requests.hpp"
#include "caf_gossip/reminders.hpp"
#include "caf_gossip/service.hpp"
#include "tests/durability/ledger.hpp"

namespace saga {

using caf_gossip::refused;

/// Returns the provider's response, or nothing if the connection has failed.
inline std::string exchange_line(const std::string& path, const std::string& line) {
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  path.copy(address.sun_path, sizeof address.sun_path - 1);
  const int connection = ::socket(AF_UNIX, SOCK_STREAM, 0);
  std::array<char, 64> buffer{};
  const bool is_sent =
      ::connect(connection, reinterpret_cast<const sockaddr*>(&address), sizeof address) == 0
      && ::send(connection, line.data(), line.size(), MSG_NOSIGNAL) == std::ssize(line);
  const auto size = is_sent ? ::recv(connection, buffer.data(), buffer.size(), MSG_WAITALL) : 0;
  ::close(connection);
  return {buffer.data(), size > 0 ? static_cast<std::size_t>(size) : 0};
}

inline caf_gossip::service_result<std::string> pay(const std::string& path, const std::string& key,
                                                   const std::string& payment) {
  const auto response = exchange_line(path, key + ' ' + payment + '\n');
  if (response.empty())
    throw std::runtime_error{"the provider has closed the connection"};
  if (response == "error")
    return caf_gossip::fail(caf_gossip::errc::unreachable, "the provider has failed");
  if (response == "declined")
    return refused{response};
  return response;
}

struct state {
  std::string fate;
  std::string receipt;
  caf_gossip::reply_token<std::string> caller;
};
CAF_GOSSIP_TEST_FIELDS(state, x.fate, x.receipt, x.caller)

/// The context of each request is the name of its step.
struct trip {
  caf::stateful_actor<state>* self;
  std::int32_t number;
  const ledger::handles& ledgers;
  caf::actor card;
  state& current = caf_gossip::compat::state_of(self);

  void change_seats(const std::string& step, std::int32_t entry, const std::string& count) const {
    const ledger::id flight{200 + number / 10 % 4};
    caf_gossip::request_durable(self, ledgers.types.at(flight.type()), std::tuple{step}, flight,
                                std::to_string(entry) + " 0 append " + count + " -1");
  }
  void charge(const std::string& step, const std::string& cents) const {
    caf_gossip::request_durable(self, card, std::tuple{step},
                                std::to_string(number) + ' ' + cents + ' ' + current.fate);
  }
  void award_points() const {
    const auto* const debit = current.fate == "no-points" ? "withdraw -1000" : "append -5";
    caf_gossip::request_durable(self, ledgers.transaction, std::tuple{std::string{"points"}},
                                std::vector{ledger::id{210}}, std::vector{ledger::id{211}},
                                std::to_string(number) + " 211 append 5 -1 210 " + debit + " -1");
  }

  void on_response(const std::string& step, const std::string& response) const {
    if (step == "charge")
      current.receipt = response;
    if (step == "seat")
      charge("charge", "100");
    else if (step == "charge" && current.fate == "expired")
      caf_gossip::set_reminder(self, "approval", std::chrono::milliseconds{300}, true);
    else if (step == "charge")
      award_points();
    else if (step == "points")
      current.caller.reply(self, "booked " + current.receipt);
    else if (step == "refund")
      change_seats("free seat", number + 1, "-1");
    else if (current.receipt.empty())
      current.caller.reply(self, refused{"the card was declined"});
    else
      current.caller.reply(self, "refunded " + current.receipt);
  }

  void on_refusal(const std::string& step, const refused& reason) const {
    if (step == "charge")
      change_seats("free seat", number + 1, "-1");
    else if (step == "points")
      charge("refund", "-100");
    else
      current.caller.reply(self, step + " was refused: " + reason.text);
  }

  [[nodiscard]] caf::behavior behavior() const {
    return {[*this](const std::string& fate) {
              current.fate = fate;
              change_seats("seat", number, "1");
              return current.caller.defer(self);
            },
            [*this](const std::string& step, const std::string& response) {
              on_response(step, response);
            },
            [*this](const std::string& step, const refused& reason) { on_refusal(step, reason); },
            [*this](bool /*has_expired*/) { charge("refund", "-100"); }};
  }
};

/// Hosts the trips and their service if `options` has a store. `provider` is a socket's path.
inline caf::actor add_trips(caf_gossip::cluster& node, const std::string& name,
                            const caf_gossip::entity_options& options,
                            const ledger::handles& ledgers, const std::string& provider) {
  using namespace std::chrono_literals;
  if (!options.store)
    return node.entities<std::int32_t>(name + "-trip").value();
  const auto call = [provider](const std::string& key, const std::string& payment) {
    return pay(provider, key, payment);
  };
  const auto card = caf_gossip::service(node, name + "-card", call,
                                        {.store = options.store, .timeout = 1s, .retry_max = 1s})
                        .value();
  const auto factory = [&ledgers, card](caf::stateful_actor<state>* self, std::int32_t number) {
    return trip{self, number, ledgers, card}.behavior();
  };
  return node.entities<std::int32_t>(name + "-trip", factory, options).value();
}

} // namespace saga
