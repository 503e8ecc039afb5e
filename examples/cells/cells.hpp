/// Accounts in several databases. Each *cell* is a database with entity types and a transaction of
/// its own, and relays carry payments between the cells. Docs: operate/cells.md.
#pragma once

#include <chrono>
#include <cstddef>
#include <memory>
#include <string>
#include <vector>

#include <caf_gossip/cluster.hpp>
#include <caf_gossip/durable_messages.hpp>
#include <caf_gossip/entities.hpp>
#include <caf_gossip/main.hpp>
#include <caf_gossip/once.hpp>
#include <caf_gossip/portable.hpp>
#include <caf_gossip/transaction.hpp>

namespace cells {

struct set_limit {};
struct deposit {};
struct pay {};
struct show {};

struct payment {
  int payer = 0;
  /// Counts the payments of the payer.
  int number = 0;
  int amount = 0;
};

auto inspect(auto& f, payment& x) {
  return caf_gossip::compat::fields(f, x, "payer", x.payer, "number", x.number, "amount", x.amount);
}

} // namespace cells

CAF_BEGIN_TYPE_ID_BLOCK(cells, first_custom_type_id)
CAF_ADD_TYPE_ID(cells, (cells::set_limit))
CAF_ADD_TYPE_ID(cells, (cells::deposit))
CAF_ADD_TYPE_ID(cells, (cells::pay))
CAF_ADD_TYPE_ID(cells, (cells::show))
CAF_ADD_TYPE_ID(cells, (cells::payment))
CAF_END_TYPE_ID_BLOCK(cells)

namespace cells {

namespace cg = caf_gossip;

// -- routing --------------------------------------------------------------------------------------

/// The number of cells is part of the stored data: another number would look for the accounts in
/// other databases, and find them empty.
constexpr std::size_t cell_count = 3;

inline std::size_t cell_of(int account_id) {
  return static_cast<unsigned>(account_id) % cell_count;
}

inline std::string name_in(std::size_t cell, const std::string& name) {
  return name + '-' + std::to_string(cell);
}

/// Returns the handle of the type "account" or "relay" in the cell of an account.
inline caf::actor type_for(caf::actor_system& sys, int account_id, const std::string& type) {
  return cg::or_throw(cg::cluster::of(sys).entities<int>(name_in(cell_of(account_id), type)));
}

// -- the relay ------------------------------------------------------------------------------------

/// A relay lives in the payer's cell, and has the payee's id. Its inbox is an outbox: a payment
/// stays there until the payee has responded, and each repetition calls with the same key.
///
/// The relay must change no state, and pass each error on unchanged. A timeout then repeats the
/// payment, and a refusal returns it to the payer.
inline caf::behavior make_relay(caf::stateful_actor<int>* self, int payee) {
  const auto accounts = cg::once(type_for(self->system(), payee, "account"));
  return {[=](const payment& relayed) -> caf::result<int> {
    auto promise = self->make_response_promise<int>();
    cg::compat::mail(self, payee, relayed)
        .request(accounts, std::chrono::hours{1}) // `once` gives up earlier.
        .then([promise](int balance) mutable { promise.deliver(balance); },
              [promise](const caf::error& reason) mutable { promise.deliver(reason); });
    return promise;
  }};
}

// -- accounts -------------------------------------------------------------------------------------

struct account {
  static constexpr std::size_t statement_max = 100;

  int balance = 0;
  /// The account refuses larger payments.
  int limit = 1000;
  int payments_sent = 0;
  /// The latest payments that it has received.
  std::vector<payment> statement;

  caf::result<int> receive(const payment& received) {
    if (received.amount > limit)
      return cg::to_caf({cg::errc::application_error, "the payment is over the payee's limit"});
    if (statement.size() == statement_max)
      statement.erase(statement.begin());
    statement.push_back(received);
    return balance += received.amount;
  }

  [[nodiscard]] std::string text() const {
    auto result = std::to_string(balance);
    for (const auto& entry : statement)
      result += ' ' + std::to_string(entry.payer) + '#' + std::to_string(entry.number);
    return result;
  }
};

auto inspect(auto& f, account& x) {
  return cg::compat::fields(f, x, "balance", x.balance, "limit", x.limit, "payments_sent",
                            x.payments_sent, "statement", x.statement);
}

inline caf::behavior make_account(caf::stateful_actor<account>* self, int id) {
  auto& state = cg::compat::state_of(self);
  return {[&state](set_limit, int limit) { return state.limit = limit; },
          [&state](deposit, int amount) { return state.balance += amount; },
          [&state](show) { return state.text(); },
          [=, &state](pay, int payee, int amount) {
            // Both types are in the payer's database, so the message commits with the debit.
            const auto* type = cell_of(payee) == cell_of(id) ? "account" : "relay";
            state.balance -= amount;
            cg::send_durable(self, type_for(self->system(), id, type), payee,
                             payment{id, ++state.payments_sent, amount});
            return state.payments_sent;
          },
          [&state](const payment& received) { return state.receive(received); },
          [&state](cg::returned, int /*payee*/, const payment& refused) {
            state.balance += refused.amount;
          }};
}

using party = cg::participant<account, int>;

inline cg::expected<int> transfer(const party& payer, const party& payee, int amount) {
  // The library does not know the routing, and would create a second account in this cell.
  if (cell_of(payer.id()) != cell_of(payee.id()))
    return cg::fail(cg::errc::application_error, "the accounts are in different cells; use pay");
  payee->balance += amount;
  return payer->balance -= amount;
}

// -- hosting --------------------------------------------------------------------------------------

/// Each host calls this for each cell, in the same order.
inline void host_cell(cg::cluster& node, std::size_t cell,
                      const std::shared_ptr<cg::entity_store>& store) {
  const cg::entity_options options{.wait = std::chrono::minutes{1}, .store = store};
  const caf::actor accounts =
      cg::or_throw(node.entities<int>(name_in(cell, "account"), make_account, options));
  cg::or_throw(node.entities<int>(name_in(cell, "relay"), make_relay, options));
  cg::or_throw(cg::transaction(node, name_in(cell, "transfer"), transfer, accounts, accounts));
}

} // namespace cells
