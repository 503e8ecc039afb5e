// The workers of the default scheduler sleep while idle, and still steal from a blocked worker.
#include <chrono>
#include <cstdint>
#include <filesystem>
#include <fstream>
#include <latch>
#include <memory>
#include <string>
#include <thread>
#include <vector>

#include <boost/test/unit_test.hpp>

#include <caf/event_based_actor.hpp>
#include <caf/scoped_actor.hpp>

#include "tests/integration/host.hpp"

namespace caf_gossip::test {

namespace {

constexpr int worker_count = 4;

struct system_with_workers {
  explicit system_with_workers(std::vector<std::string> arguments = {}) {
    load_cluster(cfg);
    arguments.insert(arguments.begin(),
                     {"program", "--scheduler.max-threads=" + std::to_string(worker_count)});
    std::vector<char*> pointers;
    pointers.reserve(arguments.size());
    for (auto& argument : arguments)
      pointers.push_back(argument.data());
    BOOST_REQUIRE(parse(cfg, static_cast<int>(pointers.size()), pointers.data()));
    sys = std::make_unique<caf::actor_system>(cfg);
  }

  caf::actor_system_config cfg;
  std::unique_ptr<caf::actor_system> sys;
};

/// How often CAF's workers have gone to sleep.
std::int64_t worker_sleeps() {
  std::int64_t sum = 0;
  for (const auto& thread : std::filesystem::directory_iterator{threads}) {
    std::ifstream status{thread.path() / "status"};
    bool is_worker = false;
    for (std::string field, value; std::getline(status, field, ':') && getline(status, value);)
      if (field == "Name")
        is_worker = value == "\tcaf.multiplexer"; // CAF 0.17 names its workers so.
      else if (is_worker && field == "voluntary_ctxt_switches")
        sum += std::stoll(value);
  }
  return sum;
}

/// Blocks its worker until all `remaining` actors run. Each waits in the queue of its parent.
void block_and_spawn(caf::event_based_actor* self, int remaining,
                     const std::shared_ptr<std::latch>& running) {
  if (remaining > 1)
    self->spawn(block_and_spawn, remaining - 1, running);
  running->arrive_and_wait();
}

} // namespace

BOOST_AUTO_TEST_SUITE(idle_workers)

BOOST_AUTO_TEST_CASE(never_wake_without_work) {
  const system_with_workers program;
  BOOST_TEST(eventually([] {
    const auto before = worker_sleeps();
    std::this_thread::sleep_for(300ms);
    return before >= worker_count && worker_sleeps() == before;
  }));
}

BOOST_AUTO_TEST_CASE(poll_like_caf_if_the_program_configures_that) {
  const system_with_workers program{{"--work-stealing.relaxed-sleep-duration=1ms"}};
  BOOST_TEST(eventually([] { return worker_sleeps() > 10'000; }));
}

BOOST_AUTO_TEST_CASE(take_each_job_that_waits_behind_a_blocked_worker) {
  const system_with_workers program;
  const caf::scoped_actor self{*program.sys};
  for (int round = 0; round < 1000; ++round) {
    // The pauses let a round begin while the workers spin, watch or sleep.
    std::this_thread::sleep_for(std::chrono::microseconds{round % 50 * 10});
    const int actors = 2 + round % (worker_count - 1);
    self->wait_for(
        program.sys->spawn(block_and_spawn, actors, std::make_shared<std::latch>(actors)));
  }
  BOOST_TEST(eventually([&] { return program.sys->registry().running() == 1; }));
}

BOOST_AUTO_TEST_SUITE_END()

} // namespace caf_gossip::test
