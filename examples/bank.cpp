/// Transfers and expiring orders on durable accounts whose hosts are killed. Returns 0 if the total
/// stays right. Uses the SQLite file bank.db, or PostgreSQL with --postgres="host=... dbname=...".
#include <deque>
#include <future>
#include <iostream>
#include <random>
#include <thread>

#include <caf/all.hpp>

#include "caf_gossip/caf_error.hpp"
#include "caf_gossip/cluster.hpp"
#include "caf_gossip/entities.hpp"
#include "caf_gossip/postgres_store.hpp"
#include "caf_gossip/reminders.hpp"
#include "caf_gossip/sqlite_store.hpp"
#include "caf_gossip/transaction.hpp"
#include "example_seam/portable.hpp"
#include "examples/node_process.hpp"

namespace examples = caf_gossip::examples;
using namespace std::chrono_literals;
using caf_gossip::compat::state_of;
using examples::mail;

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
constexpr auto or_throw = [](const caf_gossip::error& x) { throw std::runtime_error{x.text}; };

struct account {
  int balance = opening_balance;
  int withdraw(int amount) {
    amount = amount <= balance ? amount : 0;
    balance -= amount;
    return amount;
  }
};

auto inspect(auto& f, account& x) {
  return examples::fields(f, x.balance);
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

template <class... Ts>
int call(caf::actor_system& sys, const caf::actor& receiver, const Ts&... message) {
  const caf::scoped_actor self{sys};
  int result = 0;
  caf::error failure;
  mail(self, message...)
      .request(receiver, 40s)
      .receive([&](int x) { result = x; }, [&](const caf::error& reason) { failure = reason; });
  if (failure)
    or_throw(caf_gossip::from_caf(failure));
  return result;
}

int run_bank(caf::actor_system& sys, caf_gossip::cluster node, std::vector<std::string> options) {
  const auto accounts = caf_gossip::once(node.entities<int>("account").value());
  const auto transfers = caf_gossip::transaction(node, "transfer").value();
  options.push_back("--gossip.seeds=[\"" + to_string(node.self().address) + "\"]");
  std::deque<examples::node_process> hosts; // Removing a host kills its process.
  const auto start_hosts = [&] {
    while (hosts.size() < 3)
      hosts.emplace_back(examples::sibling_program("bank"), options);
    if (!node.await_actors("caf.entities/account", 3, 30s))
      throw std::runtime_error{"a host has not joined: " + hosts.back().errors()};
  };
  const auto run_teller = [&] {
    std::mt19937_64 random{std::random_device{}()};
    const auto pick = [&] { return std::uniform_int_distribution{1, account_count}(random); };
    for (int i = 0; i < 25; ++i)
      if (i % 2 == 0)
        call(sys, transfers, pick(), pick(), pick());
      else
        call(sys, accounts, pick(), pay_tag{}, pick(), pick());
    call(sys, accounts, pick(), order_tag{}, std::to_string(random()), pick());
  };
  for (int round = 0; round < 5; ++round) {
    start_hosts();
    std::vector<std::future<void>> tellers(8);
    for (auto& teller : tellers)
      teller = std::async(std::launch::async, run_teller);
    tellers[0].wait_for(50ms);
    hosts.pop_front();
    for (auto& teller : tellers)
      teller.get();
  }
  hosts.clear(); // Now only the database has the accounts.
  start_hosts();
  int total = 0;
  for (int tries = 0; tries < 60 && total != account_count * opening_balance; ++tries) {
    std::this_thread::sleep_for(500ms); // The last orders have not expired yet.
    total = 0;
    for (int number = 1; number <= account_count; ++number)
      total += call(sys, accounts, number, deposit_tag{}, 0);
  }
  std::cout << "1000 transfers, 40 expired orders, 8 killed hosts: the total is " << total << '\n';
  return total == account_count * opening_balance ? 0 : 1;
}

std::shared_ptr<caf_gossip::entity_store> open_store(const std::string& postgres) {
  if (postgres.empty())
    return caf_gossip::sqlite_store::open("bank.db").or_else(or_throw).value();
#ifdef CAF_GOSSIP_WITH_POSTGRES
  return caf_gossip::postgres_store::open(postgres).or_else(or_throw).value();
#else
  throw std::runtime_error{"--postgres requires a build with libpq"};
#endif
}

int main(int argc, char** argv) try {
  struct settings : caf::actor_system_config {
    settings() { custom_options_.add<std::string>("global", "postgres", "connection string"); }
  } cfg;
  examples::use_work_sharing(cfg);
  examples::add_message_types<caf::id_block::bank>(cfg);
  caf_gossip::load(cfg);
  caf_gossip::parse(cfg, argc, argv).or_else(or_throw);
  if (examples::helptext_printed(cfg))
    return 0;
  const auto store = open_store(get_or(cfg, "postgres", ""));
  caf::actor_system sys{cfg};
  auto node = caf_gossip::cluster::of(sys);
  node.start().or_else(or_throw);
  if (get_or(cfg, "gossip.seeds", std::vector<std::string>{}).empty())
    return run_bank(sys, node, {argv + 1, argv + argc});
  const auto accounts =
      node.entities<int>("account", make_account, {.store = store, .request_age_max = 9s}).value();
  caf_gossip::transaction(node, "transfer", transfer, accounts, accounts).or_else(or_throw);
  std::cin.get(); // A host runs until it is killed, or until the first process exits.
} catch (const std::exception& failure) {
  std::cerr << "bank: " << failure.what() << '\n';
  return 1;
}
