/// The host and the load generator of run.py, which describes the commands. dbos/node.js does the
/// same work on DBOS.
///
/// usage: bench_sagas_node CONNECTION_STRING defaults|CONCURRENCY
///
/// With a number, that many steps run at a time, under the scheduler policy `sharing`. Returns 1 if
/// a request fails, or if a step is lost or repeated.
#include <atomic>
#include <chrono>
#include <exception>
#include <functional>
#include <future>
#include <iostream>
#include <memory>
#include <stdexcept>
#include <string>
#include <tuple>
#include <utility>

#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/event_based_actor.hpp>
#include <caf/stateful_actor.hpp>

#include "benchmarks/entities/shared.hpp"
#include "caf_gossip/caf_error.hpp"
#include "caf_gossip/durable_requests.hpp"
#include "caf_gossip/entities.hpp"
#include "caf_gossip/once.hpp"
#include "caf_gossip/portable.hpp"
#include "caf_gossip/postgres_store.hpp"
#include "caf_gossip/service.hpp"
#include "seam/sending.hpp"

namespace {

namespace compat = caf_gossip::compat;
using namespace entity_benchmark;
using std::chrono::steady_clock;

constexpr int step_count = 3;
constexpr int counter_count = 1000;

std::atomic<int> executed_steps{0};

caf_gossip::service_result<int> execute_step(const std::string& /*key*/, int sum) {
  ++executed_steps;
  return sum + 1;
}

using step_service = caf_gossip::service_handle<int, int>;

struct saga {
  caf_gossip::reply_token<int> caller;
};

template <class Inspector>
caf_gossip::detail::inspect_result<Inspector> inspect(Inspector& f, saga& x) {
  return compat::fields(f, x, "caller", x.caller);
}

/// Each step gets the result of the previous step. The context of a call is the number of its step.
auto saga_factory(const step_service& steps) {
  return [steps](caf::stateful_actor<saga>* self, int /*id*/) -> caf::behavior {
    auto& caller = compat::state_of(self).caller;
    const auto call_step = [self, steps](int step, int sum) {
      caf_gossip::request_durable(self, steps, std::tuple{step}, sum);
    };
    return {[self, call_step, &caller](int sum) {
              call_step(1, sum);
              return caller.defer(self);
            },
            [self, call_step, &caller](int step, int sum) {
              if (step < step_count)
                call_step(step + 1, sum);
              else
                caller.reply(self, sum);
            },
            [self, &caller](int /*step*/, const caf_gossip::refused& reason) {
              caller.reply(self, reason);
            }};
  };
}

caf::behavior make_counter(caf::stateful_actor<int>* self, int /*id*/) {
  return {[self](int amount) {
    compat::state_of(self) += amount;
    return amount;
  }};
}

struct workload {
  caf::actor receiver;
  std::function<int()> next_id;
  int argument = 0;
  int expected_response = 0;
  int steps = 0; // for each request
};

/// Keeps requests in flight until the deadline, and then waits for their responses.
class load_generator final : public caf::event_based_actor {
public:
  load_generator(caf::actor_config& cfg, workload load, int in_flight,
                 steady_clock::time_point deadline, std::shared_ptr<std::promise<int>> completed)
      : caf::event_based_actor(cfg),
        load_(std::move(load)),
        in_flight_(in_flight),
        deadline_(deadline),
        result_(std::move(completed)) {}

  caf::behavior make_behavior() override {
    for (int count = 0; count < in_flight_; ++count)
      send_next();
    return {};
  }

private:
  void send_next() {
    compat::request(this, load_.receiver, caf::infinite, load_.next_id(), load_.argument)
        .then(
            [this](int response) {
              if (response != load_.expected_response)
                failure_ = "wrong response: " + std::to_string(response);
              complete();
            },
            [this](const caf::error& reason) {
              failure_ = "a request has failed: " + caf_gossip::from_caf(reason).text;
              complete();
            });
  }

  void complete() {
    ++completed_;
    if (failure_.empty() && steady_clock::now() < deadline_)
      return send_next();
    if (--in_flight_ > 0)
      return;
    if (failure_.empty())
      result_->set_value(completed_);
    else
      result_->set_exception(std::make_exception_ptr(std::runtime_error{failure_}));
  }

  const workload load_;
  int in_flight_;
  const steady_clock::time_point deadline_;
  const std::shared_ptr<std::promise<int>> result_;
  int completed_ = 0;
  std::string failure_;
};

void run_load(caf::actor_system& sys, const workload& load, int in_flight, int milliseconds) {
  executed_steps = 0;
  const auto begin = steady_clock::now();
  const auto result = std::make_shared<std::promise<int>>();
  auto future = result->get_future();
  sys.spawn<load_generator, caf::hidden>(load, in_flight,
                                         begin + std::chrono::milliseconds{milliseconds}, result);
  const int completed = future.get();
  if (executed_steps != completed * load.steps)
    throw std::runtime_error{std::to_string(executed_steps) + " steps have run; expected "
                             + std::to_string(completed * load.steps)};
  std::cout << "= " << completed << ' ' << seconds_since(begin) << std::endl;
}

} // namespace

int main(int argc, char** argv) try {
  if (argc != 3)
    throw std::runtime_error{"usage: bench_sagas_node CONNECTION_STRING defaults|CONCURRENCY"};
  const auto store = checked(caf_gossip::postgres_store::open(argv[1]));
  caf::actor_system_config cfg;
  caf_gossip::load(cfg);
  caf_gossip::service_options options{.store = store};
  if (argv[2] != std::string{"defaults"}) {
    compat::set_policy(cfg, "sharing");
    options.concurrency = std::stoul(argv[2]);
  }
  caf::actor_system sys{cfg};
  auto node = caf_gossip::cluster::of(sys);
  const auto steps =
      checked(caf_gossip::service<step_service>(node, "step", execute_step, options));
  const auto sagas = checked(node.entities<int>("saga", saga_factory(steps), {.store = store}));
  const auto counters = checked(node.entities<int>("counter", make_counter, {.store = store}));
  start_and_join(node);
  int sent = 0;
  const workload saga_load{caf_gossip::once(sagas), [&sent] { return ++sent; }, 0, step_count,
                           step_count};
  const workload keyed_load{caf_gossip::once(counters), [&sent] { return ++sent % counter_count; },
                            1, 1, 0};
  std::string name;
  for (int in_flight = 0, milliseconds = 0; std::cin >> name >> in_flight >> milliseconds;) {
    if ((name != "sagas" && name != "keyed") || in_flight < 1)
      throw std::runtime_error{"expected sagas or keyed, and at least 1 in flight"};
    run_load(sys, name == "sagas" ? saga_load : keyed_load, in_flight, milliseconds);
  }
  return 0;
} catch (const std::exception& failure) {
  std::cerr << "bench_sagas_node: " << failure.what() << '\n';
  return 1;
}
