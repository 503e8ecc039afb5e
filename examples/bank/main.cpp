/// Transfers and expiring orders on durable accounts. The total stays right when hosts are killed.
///
///     bank --gossip.port=4711              the tellers: a round per line of input, then an audit
///     bank --gossip.seeds=127.0.0.1:4711   a host; start several
///
/// Hosts use the SQLite file bank.db, or PostgreSQL with --postgres="host=... dbname=...".
#include <future>
#include <iostream>
#include <random>
#include <stdexcept>
#include <string>
#include <thread>
#include <vector>

#include <caf_gossip/entities.hpp>
#include <caf_gossip/main.hpp>
#include <caf_gossip/reminders.hpp>
#include <caf_gossip/sqlite_store.hpp>
#include <caf_gossip/transaction.hpp>
#ifdef WITH_POSTGRES
#  include <caf_gossip/postgres_store.hpp>
#endif

namespace compat = caf_gossip::compat;
using namespace std::chrono_literals;
using caf_gossip::or_throw, compat::state_of;

// Unlike atoms, empty structs are the same type for all versions of CAF, also when they are stored.
struct deposit_tag {};
struct pay_tag {};
struct order_tag {};

CAF_BEGIN_TYPE_ID_BLOCK(bank, first_custom_type_id)
CAF_ADD_TYPE_ID(bank, (deposit_tag))
CAF_ADD_TYPE_ID(bank, (pay_tag))
CAF_ADD_TYPE_ID(bank, (order_tag))
CAF_END_TYPE_ID_BLOCK(bank)

constexpr int account_count = 20;
constexpr int opening_balance = 100;

struct account {
  int balance = opening_balance;
  int withdraw(int amount) {
    amount = amount <= balance ? amount : 0;
    balance -= amount;
    return amount;
  }
};

auto inspect(auto& f, account& x) {
  return compat::fields(f, x, "balance", x.balance);
}

caf::behavior make_account(caf::stateful_actor<account>* self, int /*number*/) {
  auto& state = state_of(self);
  const auto accounts = caf_gossip::entities_handle_of(self);
  return {[&state](deposit_tag, int amount) { return state.balance += amount; },
          [=, &state](pay_tag, int payee, int amount) { // The message is committed with the debit.
            caf_gossip::send_durable(self, accounts, payee, deposit_tag{}, state.withdraw(amount));
            return state.balance;
          },
          [=, &state](order_tag, const std::string& name, int amount) { // Reserves money for 2 s.
            caf_gossip::set_reminder(self, name, 2s, deposit_tag{}, state.withdraw(amount));
            return state.balance;
          }};
}

using party = caf_gossip::participant<account, int>;
int transfer(const party& payer, const party& payee, int amount) {
  return payee->balance += payer->withdraw(amount);
}

int run_tellers(caf::actor_system& sys, caf_gossip::cluster node) {
  const auto accounts = caf_gossip::once(or_throw(node.entities<int>("account")));
  const auto transfers = or_throw(caf_gossip::transaction(node, "transfer"));
  const auto call = [&](const caf::actor& receiver, const auto&... message) {
    return or_throw(compat::call<int>(caf::scoped_actor{sys}, receiver, 40s, message...));
  };
  const auto run_teller = [&] {
    std::mt19937_64 random{std::random_device{}()};
    const auto pick = [&] { return std::uniform_int_distribution{1, account_count}(random); };
    for (int i = 0; i < 25; ++i)
      if (i % 2 == 0)
        call(transfers, pick(), pick(), pick());
      else
        call(accounts, pick(), pay_tag{}, pick(), pick());
    call(accounts, pick(), order_tag{}, std::to_string(random()), pick());
  };
  std::cout << "Start hosts. Then Enter makes 200 transfers, and Ctrl-D audits." << std::endl;
  int rounds = 0;
  for (std::string line; std::getline(std::cin, line);) {
    std::vector<std::future<void>> tellers(8);
    for (auto& teller : tellers)
      teller = std::async(std::launch::async, run_teller);
    for (auto& teller : tellers)
      teller.get();
    std::cout << "round " << ++rounds << " done" << std::endl;
  }
  int total = 0;
  for (int tries = 0; tries < 60 && total != account_count * opening_balance; ++tries) {
    std::this_thread::sleep_for(500ms); // The last orders have not expired yet.
    total = 0;
    for (int number = 1; number <= account_count; ++number)
      total += call(accounts, number, deposit_tag{}, 0);
  }
  std::cout << 200 * rounds << " transfers, " << 8 * rounds << " expired orders: the total is "
            << total << '\n';
  return total == account_count * opening_balance ? 0 : 1;
}

struct config : caf::actor_system_config {
  std::string postgres;

  config() { opt_group{custom_options_, "global"}.add(postgres, "postgres", "connection string"); }

  auto open_store() const {
    if (postgres.empty())
      return caf_gossip::sqlite_store::open("bank.db");
#ifdef WITH_POSTGRES
    return caf_gossip::postgres_store::open(postgres);
#else
    throw std::runtime_error{"--postgres requires a build with libpq"};
#endif
  }
};

int caf_main(caf::actor_system& sys, const config& cfg) {
  auto node = caf_gossip::cluster::of(sys);
  const bool is_host = !get_or(cfg, "gossip.seeds", std::vector<std::string>{}).empty();
  if (is_host) {
    const auto accounts = or_throw(node.entities<int>(
        "account", make_account, {.store = or_throw(cfg.open_store()), .request_age_max = 9s}));
    or_throw(caf_gossip::transaction(node, "transfer", transfer, accounts, accounts));
  }
  or_throw(node.start());
  or_throw(node.await_joined(60s));
  std::cout << "ready at " << to_string(node.self().address) << std::endl;
  if (!is_host)
    return run_tellers(sys, node);
  caf_gossip::wait_for_signal();
  return 0;
}

CAF_GOSSIP_MAIN(caf::id_block::bank)
