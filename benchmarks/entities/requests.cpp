/// Compares durable requests with durable messages, and lets sagas wait without activations.
///
/// usage: bench_requests CONNECTION_STRING [ROUNDS [STEPS [SAGAS]]]
///
/// The database must be empty. Returns 1 if a step is lost or repeated, or a waiting saga is
/// active.
#include <algorithm>
#include <atomic>
#include <chrono>
#include <cstdint>
#include <iomanip>
#include <iostream>
#include <memory>
#include <stdexcept>
#include <string>
#include <thread>
#include <tuple>
#include <vector>

#include <caf/actor_system.hpp>
#include <caf/scoped_actor.hpp>
#include <caf/stateful_actor.hpp>

#include "benchmarks/entities/shared.hpp"
#include "caf_gossip/durable_requests.hpp"
#include "caf_gossip/entities.hpp"
#include "caf_gossip/portable.hpp"
#include "caf_gossip/postgres_store.hpp"

namespace {

namespace compat = caf_gossip::compat;
using namespace std::chrono_literals;
using namespace entity_benchmark;
using caf_gossip::entities_handle_of;

constexpr int chain_count = 250;

std::atomic<int> active_sagas{0};
std::atomic<int> saga_activations{0};
std::atomic<int> waiting_sagas{0};
std::atomic<int> finished_sagas{0};

struct party {
  int steps = 0;
  caf_gossip::reply_token<int> caller;
};

template <class Inspector>
caf_gossip::detail::inspect_result<Inspector> inspect(Inspector& f, party& x) {
  return compat::fields(f, x, "steps", x.steps, "caller", x.caller);
}

using party_actor = caf::stateful_actor<party>;

/// The entities `id` and `-id` form a chain. Each message, request and response changes a state.
caf::behavior make_link(party_actor* self, int id) {
  auto& state = compat::state_of(self);
  const auto proceed = [self, id, &state, links = entities_handle_of(self)](bool uses_requests,
                                                                            int left) {
    if (left == 0)
      state.caller.reply(self, state.steps);
    else if (uses_requests)
      caf_gossip::request_durable(self, links, std::tuple{true}, -id, left);
    else
      caf_gossip::send_durable(self, links, -id, false, left - 1);
  };
  return {[self, proceed, &state](const std::string& workload, int steps) {
            state.steps = 0;
            proceed(workload == "requests", steps);
            return state.caller.defer(self);
          },
          [&state](int left) {
            ++state.steps;
            return left - 1;
          },
          [proceed, &state](bool uses_requests, int left) {
            ++state.steps;
            proceed(uses_requests, left);
          }};
}

/// The saga `id` waits for its approver `-id`.
caf::behavior make_saga(party_actor* self, int id) {
  auto& state = compat::state_of(self);
  ++saga_activations;
  ++active_sagas;
  self->attach_functor([] { --active_sagas; });
  return {[self, id, &state](const std::string& command, int value) {
            if (command == "start")
              caf_gossip::request_durable(self, entities_handle_of(self), std::tuple{true}, -id, 0);
            else if (command == "approve")
              state.caller.reply(self, value);
            return state.steps;
          },
          [self, &state](int) {
            ++waiting_sagas;
            return state.caller.defer(self);
          },
          [&state](bool, int value) {
            state.steps += value;
            ++finished_sagas;
          }};
}

struct command {
  std::string name;
  int value = 0;
  int expected_response = 0;
};

/// Calls the ids 1 to `count`, times `sign`.
void call_all(const caf::scoped_actor& self, const caf::actor& type, int count, int sign,
              const command& call) {
  const auto send = [&](int id) {
    return compat::mail(self, sign * id, call.name, call.value).request(type, 10min);
  };
  for (int id = 1; id <= count;) {
    std::vector<decltype(send(0))> pending;
    while (id <= count && std::ssize(pending) < chain_count)
      pending.push_back(send(id++));
    std::string failure;
    for (auto& request : pending)
      std::move(request).receive(
          [&](int response) {
            if (response != call.expected_response)
              failure = "wrong number of steps: " + std::to_string(response);
          },
          [&](const caf::error& reason) { failure = caf_gossip::from_caf(reason).text; });
    if (!failure.empty())
      throw std::runtime_error{call.name + ": " + failure};
  }
}

void await_count(const std::string& name, const std::atomic<int>& count, int goal) {
  for (const auto begin = std::chrono::steady_clock::now(); count != goal;
       std::this_thread::sleep_for(20ms))
    if (seconds_since(begin) > 300)
      throw std::runtime_error{std::to_string(count) + " sagas are " + name + "; expected "
                               + std::to_string(goal)};
}

void compare_rates(const caf::scoped_actor& self, const caf::actor& links, int rounds, int steps) {
  const auto rate = [&](const command& call) {
    const auto begin = std::chrono::steady_clock::now();
    call_all(self, links, chain_count, 1, call);
    return chain_count * call.value / seconds_since(begin);
  };
  (void)rate({"requests", 1, 1}); // Activates the entities.
  std::vector<double> ratios;
  for (int round = 0; round < rounds; ++round) {
    const auto messages = rate({"messages", 2 * steps, steps});
    const auto requests = rate({"requests", steps, steps});
    std::cout << static_cast<int>(messages) << " messages/s, " << static_cast<int>(requests)
              << " requests/s, ratio " << ratios.emplace_back(requests / messages) << std::endl;
  }
  std::ranges::sort(ratios);
  std::cout << "median ratio " << ratios[ratios.size() / 2] << std::endl;
}

void hold_sagas(const caf::scoped_actor& self, const caf::actor& sagas, int count) {
  auto begin = std::chrono::steady_clock::now();
  call_all(self, sagas, count, 1, {"start"});
  await_count("waiting", waiting_sagas, count);
  std::cout << count << " sagas wait after " << seconds_since(begin) << " s" << std::endl;
  await_count("active", active_sagas, 0);
  saga_activations = 0;
  std::this_thread::sleep_for(10s); // Longer than the interval of inbox scans.
  std::cout << saga_activations << " activations during 10 s of waiting" << std::endl;
  if (saga_activations != 0)
    throw std::runtime_error{"a waiting saga was activated"};
  begin = std::chrono::steady_clock::now();
  call_all(self, sagas, count, -1, {"approve", 1});
  await_count("finished", finished_sagas, count);
  std::cout << "all have finished after " << seconds_since(begin) << " s" << std::endl;
  call_all(self, sagas, count, 1, {"read", 0, 1});
}

} // namespace

int main(int argc, char** argv) try {
  const auto argument = [&](int index, int fallback) {
    return index < argc ? std::stoi(argv[index]) : fallback;
  };
  const int rounds = argument(2, 5);
  const int steps = argument(3, 40);
  const int saga_count = argument(4, 100'000);
  if (argc < 2 || argc > 5 || std::min({rounds, steps, saga_count}) < 1)
    throw std::runtime_error{"usage: bench_requests CONNECTION_STRING [ROUNDS [STEPS [SAGAS]]], "
                             "with positive numbers"};
  settings cfg;
  caf::actor_system sys{cfg};
  auto node = caf_gossip::cluster::of(sys);
  caf_gossip::entity_options options{.store = checked(caf_gossip::postgres_store::open(argv[1]))};
  const auto links = checked(node.entities<int>("link", make_link, options));
  options.idle = 1s;
  const auto sagas = checked(node.entities<int>("saga", make_saga, options));
  start_and_join(node);
  const caf::scoped_actor self{sys};
  std::cout << std::fixed << std::setprecision(2);
  compare_rates(self, links, rounds, steps);
  hold_sagas(self, sagas, saga_count);
  return 0;
} catch (const std::exception& failure) {
  std::cerr << "bench_requests: " << failure.what() << '\n';
  return 1;
}
