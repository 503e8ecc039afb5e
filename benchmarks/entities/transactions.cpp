/// A host or the client of benchmarks/entities/transactions.
///
/// usage: bench_transactions NODE_ID CONNECTION_STRING|client [SEED]
///
/// Prints its address. Then each input line "WORKLOAD COUNT IN_FLIGHT KEY_LIFETIME_SECONDS" sends
/// requests, and prints the sum of their responses. Returns 1 if a request fails.
#include <algorithm>
#include <chrono>
#include <cstdint>
#include <future>
#include <iostream>
#include <memory>
#include <random>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

#include <caf/actor_system.hpp>
#include <caf/event_based_actor.hpp>
#include <caf/stateful_actor.hpp>

#include "benchmarks/entities/shared.hpp"
#include "caf_gossip/caf_error.hpp"
#include "caf_gossip/caf_version.hpp"
#include "caf_gossip/cluster.hpp"
#include "caf_gossip/entities.hpp"
#include "caf_gossip/postgres_store.hpp"
#include "caf_gossip/read_only.hpp"
#include "caf_gossip/stored_map.hpp"
#include "caf_gossip/transaction.hpp"
#include "seam/sending.hpp"
#include "test_seam/types.hpp"

namespace {

namespace compat = caf_gossip::compat;
using namespace std::chrono_literals;
using namespace entity_benchmark;

constexpr int account_count = 10'000;
constexpr int entries_per_fill = 1000;

struct account {
  int balance = 0;
  std::string padding = std::string(95, 'x');
};

CAF_GOSSIP_TEST_FIELDS(account, x.balance, x.padding)

caf::behavior make_account(caf::stateful_actor<account>* self, int /*id*/) {
  auto& balance = compat::state_of(self).balance;
  return {[&balance](int amount) { return balance += amount; },
          [&balance, self](int payee, int amount) {
            caf_gossip::send_durable(self, caf_gossip::entities_handle_of(self), payee, amount);
            return balance -= amount;
          }};
}

using party = caf_gossip::participant<account, int>;

int transfer(const party& payer, const party& payee, int amount) {
  payee->balance += amount;
  return payer->balance -= amount;
}

using numbers = std::vector<int>;

caf::behavior make_large(caf::stateful_actor<numbers>* self, int /*id*/) {
  const caf_gossip::stored_map<int, std::string> entries{self, "entries"};
  return {[entries](int first, int count) {
            for (int key = first; key < first + count; ++key)
              entries.set(key, std::string(entries.get(key).value_or("").size() + 20, 'x'));
            return count;
          },
          [&state = compat::state_of(self)](int size) {
            state.resize(static_cast<std::size_t>(size));
            return state.back();
          },
          caf_gossip::read_only(self, [](const numbers& state, bool) { return state.at(0); })};
}

struct load {
  std::string workload;
  int count = 0;
  int in_flight = 0;
  caf::actor accounts;
  caf::actor keyed_accounts;
  caf::actor transfers;
  caf::actor large;
};

using outcome = std::promise<caf_gossip::expected<std::int64_t>>;

class load_generator final : public caf::event_based_actor {
public:
  load_generator(caf::actor_config& cfg, load plan, std::shared_ptr<outcome> out)
      : caf::event_based_actor(cfg), plan_(std::move(plan)), out_(std::move(out)) {}

  caf::behavior make_behavior() override {
    while (sent_ < std::min(plan_.in_flight, plan_.count))
      send_next();
    return {};
  }

private:
  int pick(int count) { return std::uniform_int_distribution{0, count - 1}(random_); }

  void send_next() {
    constexpr int half = account_count / 2;
    const auto& name = plan_.workload;
    const auto index = sent_++;
    if (name == "transactions")
      call(plan_.transfers, pick(half), half + pick(half), 1);
    else if (name == "hot")
      call(plan_.transfers, 0, half + pick(half), 1);
    else if (name == "pair")
      call(plan_.transfers, 0, half, 1);
    else if (name == "messages")
      call(plan_.keyed_accounts, pick(half), half + pick(half), 1);
    else if (name == "deposits")
      call(plan_.accounts, pick(half), 1);
    else if (name == "keyed-deposits")
      call(plan_.keyed_accounts, pick(half), 1);
    else if (name == "payees")
      call(plan_.accounts, half + index, 0);
    else if (name == "total")
      call(plan_.accounts, index, 0);
    else if (name == "fill-map")
      call(plan_.large, 0, index * entries_per_fill, entries_per_fill);
    else if (name == "change-map")
      call(plan_.large, 0, pick(100 * entries_per_fill), 1);
    else if (name == "read")
      call(plan_.large, 1, 250'000); // 1 MB
    else if (name == "read-only")
      call(plan_.large, 1, true);
    else
      throw std::invalid_argument{"unknown workload " + name};
  }

  void call(const caf::actor& receiver, auto... values) {
    compat::request(this, receiver, caf::infinite, values...)
        .then(
            [this](int value) {
              if (sum_)
                *sum_ += value;
              complete();
            },
            [this](const caf::error& reason) {
              const auto failure = caf_gossip::from_caf(reason);
              sum_ = caf_gossip::fail(failure.code, failure.text);
              complete();
            });
  }

  void complete() {
    if (sum_ && sent_ < plan_.count)
      send_next();
    if (++completed_ == sent_)
      out_->set_value(sum_);
  }

  const load plan_;
  const std::shared_ptr<outcome> out_;
  std::mt19937 random_{std::random_device{}()};
  int sent_ = 0;
  int completed_ = 0;
  caf_gossip::expected<std::int64_t> sum_ = 0;
};

} // namespace

int main(int argc, char** argv) try {
  if (argc < 3)
    throw std::runtime_error{"usage: bench_transactions NODE_ID CONNECTION_STRING|client [SEED]"};
  const bool is_client = argv[2] == std::string{"client"};
  settings cfg{std::vector<std::string>(argv + 3, argv + argc)};
  cfg.set("gossip.node-id", std::string{argv[1]});
  cfg.set("gossip.mode", std::string{is_client ? "client" : "member"});
  caf::actor_system sys{cfg};
  auto node = caf_gossip::cluster::of(sys);
  load plan;
  if (is_client) {
    plan.accounts = checked(node.entities<int>("account"));
    plan.large = checked(node.entities<int>("large"));
  } else {
    const auto store = checked(caf_gossip::postgres_store::open(argv[2]));
    plan.accounts = checked(node.entities<int>("account", make_account, {.store = store}));
    plan.large = checked(node.entities<int>("large", make_large, {.store = store}));
  }
  const auto transfers = checked(is_client ? caf_gossip::transaction(node, "transfer")
                                           : caf_gossip::transaction(node, "transfer", transfer,
                                                                     plan.accounts, plan.accounts));
  start_and_join(node);
  std::cout << to_string(node.self().address) << std::endl;
  for (int lifetime = 0; std::cin >> plan.workload >> plan.count >> plan.in_flight >> lifetime;) {
    const caf_gossip::once_options options{.retry_for = std::min(30'000ms, lifetime * 800ms),
                                           .key_lifetime = lifetime * 1s};
    plan.keyed_accounts = caf_gossip::once(plan.accounts, options);
    plan.transfers = caf_gossip::once(transfers, options);
    const auto done = std::make_shared<outcome>();
    auto sum = done->get_future();
    sys.spawn<load_generator, caf::hidden>(plan, done);
    std::cout << checked(sum.get()) << std::endl;
  }
  return 0;
} catch (const std::exception& failure) {
  std::cerr << "bench_transactions: " << failure.what() << '\n';
  return 1;
}
