/// Entities in processes over loopback. This process is a member that only talks to them.
///
/// usage: bench_entities churn [RUNS]   three nodes join at once, two leave at once, one is killed
///        bench_entities restart        four nodes restart one after the other
///        bench_entities latency        first and later requests, beside those to a found handle
///        bench_entities move [N]       half of N thousand entities (210) move to a new node
///        bench_entities memory [N]     N thousand entities (1 000) in one process
///
/// Returns 1 if an entity ran twice, a total is wrong, or a request failed that should not.
#include <fcntl.h>
#include <malloc.h>
#include <sys/mman.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <chrono>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <functional>
#include <iostream>
#include <memory>
#include <span>
#include <stdexcept>
#include <string>
#include <thread>
#include <vector>

#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/scoped_actor.hpp>

#include "caf_gossip/caf_version.hpp"
#include "caf_gossip/cluster.hpp"
#include "caf_gossip/entities.hpp"
#include "seam/errors.hpp"
#include "seam/runtime.hpp"
#include "seam/sending.hpp"
#include "test_seam/types.hpp"
#include "tests/demo/node_process.hpp"

using namespace caf_gossip;
using namespace std::chrono_literals;
using std::chrono::steady_clock;

namespace {

/// Memory of all processes: which of them runs each user.
struct board {
  std::array<std::atomic<int>, 1'000'000> runs;
  std::atomic<int> killed;
  std::atomic<int> twice;
};
board* shared = nullptr;
std::string board_path;

void open_board(const std::string& path) {
  const int file = ::open(path.c_str(), O_RDWR);
  if (file < 0 || ::ftruncate(file, sizeof(board)) != 0)
    throw std::runtime_error{"cannot open " + path};
  shared = static_cast<board*>(
      ::mmap(nullptr, sizeof(board), PROT_READ | PROT_WRITE, MAP_SHARED, file, 0));
  board_path = path;
}

/// 100 bytes.
struct session {
  int total = 0;
  std::array<std::int64_t, 12> rest{};
  std::atomic<int>* place = nullptr;

  ~session() {
    if (place != nullptr) // The library's samples of a state have had no factory.
      *place = 0;
  }
};

CAF_GOSSIP_TEST_FIELDS(session, x.total, x.rest)

caf::behavior make_session(caf::stateful_actor<session>* self, std::size_t user) {
  static const int process = ::getpid();
  compat::state_of(self).place = &shared->runs.at(user);
  if (const auto other = compat::state_of(self).place->exchange(process);
      other != 0 && other != shared->killed)
    ++shared->twice;
  return {[self](int more) { return compat::state_of(self).total += more; }};
}

caf::behavior make_plain(caf::event_based_actor*) {
  return {[](int more) { return more; }};
}

struct settings : caf::actor_system_config {
  explicit settings(const std::vector<std::string>& seeds = {}) {
    caf_gossip::load(*this);
    add_actor_type("plain", make_plain);
    set("gossip.seeds", seeds);
  }
};

/// Leaves when it reads a line.
int serve(const std::string& seed, std::size_t copies) {
  settings cfg{{seed}};
  cfg.set("gossip.leave-timeout", caf::timespan{20s}); // A busy machine must not abort the handoff.
  caf::actor_system sys{cfg};
  auto node = cluster::of(sys);
  if (!node.entities<std::size_t>("user", make_session,
                                  {.copies = copies, .running_max = 1'000'000})
      || !node.start())
    return 1;
  std::cin.get();
  if (const auto stopped = node.stop(); !stopped)
    throw std::runtime_error{stopped.error().text};
  return 0;
}

double ms_since(steady_clock::time_point begun) {
  return std::chrono::duration<double, std::milli>(steady_clock::now() - begun).count();
}

double median(std::vector<double> all) {
  std::sort(all.begin(), all.end());
  return all.at(all.size() / 2);
}

void wait_until(const std::function<bool()>& holds) {
  for (const auto begun = steady_clock::now(); !holds(); std::this_thread::sleep_for(2ms))
    if (ms_since(begun) > 60'000)
      throw std::runtime_error{"the cluster does not come to rest"};
}

/// Sends one request to each user, 256 at a time. Throws unless all are answered.
void ask_all(
    caf::actor_system& sys, const caf::actor& users, std::size_t count, int more,
    const std::function<void(std::size_t, int)>& answered = [](std::size_t, int) {}) {
  const caf::scoped_actor self{sys};
  for (std::size_t first = 0; first < count; first += 256) {
    std::vector<decltype(compat::request(self, users, caf::infinite, first, more))> open;
    for (auto user = first; user < std::min(count, first + 256); ++user)
      open.push_back(compat::request(self, users, caf::infinite, user, more));
    for (std::size_t i = 0; i < open.size(); ++i)
      std::move(open[i]).receive(
          [&](int total) { answered(first + i, total); },
          [&](const caf::error& why) { throw std::runtime_error{compat::render(sys, why)}; });
  }
}

struct stage {
  explicit stage(std::size_t with_copies) : copies(with_copies) {
    std::fill(shared->runs.begin(), shared->runs.end(), 0);
    if (!node.start() || !node.await_joined(60s))
      throw std::runtime_error{"the node does not start"};
  }

  void add(int count) {
    for (; count > 0; --count)
      hosts.push_back(std::make_unique<examples::node_process>(
          examples::sibling_program("bench_entities"),
          std::vector<std::string>{"serve", board_path, to_string(node.self().address),
                                   std::to_string(copies)}));
  }

  void leave(const std::vector<std::size_t>& which) {
    for (const auto one : which)
      hosts[one]->send("leave");
    for (const auto one : which)
      if (hosts[one]->wait_for_exit(30s) != 0)
        throw std::runtime_error{"a node has not left: " + hosts[one]->errors()};
  }

  void await_hosts(std::size_t count) const {
    wait_until([&] { return node.find_all("caf.entities/user")->size() == count; });
  }

  std::size_t copies;
  settings cfg;
  caf::actor_system sys{cfg};
  cluster node = cluster::of(sys);
  caf::actor users = node.entities<std::size_t>("user").value();
  std::vector<std::unique_ptr<examples::node_process>> hosts;
};

/// Eight threads let their users count up, each one request after the other.
class traffic {
public:
  struct result {
    std::size_t answered = 0;
    std::size_t wrong = 0;
    /// Have failed before anybody was killed.
    std::size_t needless = 0;
    /// When those were sent that have failed.
    std::vector<steady_clock::time_point> failed;
    double longest_ms = 0;
  };

  traffic(stage& on, std::size_t users) : on_(on), least_(users, 1), most_(users, 1) {
    ask_all(on.sys, on.users, users, 1);
    for (std::size_t lane = 0; lane < results_.size(); ++lane)
      threads_.emplace_back([this, lane](const std::stop_token& end) { run(lane, end); });
  }

  result finish() {
    threads_.clear();
    result sum;
    for (const auto& one : results_) {
      sum.answered += one.answered;
      sum.wrong += one.wrong;
      sum.needless += one.needless;
      sum.failed.insert(sum.failed.end(), one.failed.begin(), one.failed.end());
      sum.longest_ms = std::max(sum.longest_ms, one.longest_ms);
    }
    ask_all(on_.sys, on_.users, least_.size(), 0,
            [&](std::size_t user, int total) { check(sum, user, total); });
    return sum;
  }

private:
  void check(result& to, std::size_t user, int total) {
    if (total < least_[user] || total > most_[user])
      ++to.wrong;
    least_[user] = most_[user] = total;
  }

  void run(std::size_t lane, const std::stop_token& end) {
    auto& own = results_[lane];
    const caf::scoped_actor self{on_.sys};
    for (auto user = lane; !end.stop_requested(); user = (user + results_.size()) % least_.size()) {
      const auto begun = steady_clock::now();
      compat::request(self, on_.users, caf::infinite, user, 1)
          .receive(
              [&](int total) {
                ++least_[user];
                ++most_[user];
                ++own.answered;
                check(own, user, total);
              },
              [&](const caf::error& why) {
                most_[user] += not_delivered(why) ? 0 : 1;
                own.failed.push_back(begun);
                if (shared->killed == 0 && ++own.needless < 3)
                  std::cerr << compat::render(on_.sys, why) + "\n";
              });
      own.longest_ms = std::max(own.longest_ms, ms_since(begun));
    }
  }

  stage& on_;
  std::vector<int> least_;
  std::vector<int> most_;
  std::array<result, 8> results_;
  std::vector<std::jthread> threads_;
};

bool churn(int runs) {
  traffic::result sum;
  std::vector<double> back_ms;
  std::vector<double> failed_ms{0};
  for (int run = 0; run < runs; ++run) {
    stage at{1};
    shared->killed = 0;
    // The leaves can end before a new host is ready. Two hosts must remain to hold a replica.
    at.add(4);
    at.await_hosts(4);
    traffic load{at, 1000};
    at.add(3);
    std::this_thread::sleep_for(run % 10 * 30ms); // also while they come
    at.leave({0, 1});
    at.await_hosts(5);
    std::this_thread::sleep_for(run % 7 * 30ms);
    auto& victim = *at.hosts[2];
    std::size_t user = 0;
    wait_until([&] {
      const auto* all = shared->runs.data();
      user = static_cast<std::size_t>(std::find(all, all + 1000, victim.pid()) - all);
      return user < 1000;
    });
    shared->killed = victim.pid();
    const auto killed = steady_clock::now();
    victim.signal(SIGKILL);
    const caf::scoped_actor self{at.sys};
    for (bool is_back = false; !is_back;)
      compat::request(self, at.users, caf::infinite, user, 0)
          .receive([&](int) { is_back = shared->runs[user] != victim.pid(); },
                   [](const caf::error&) {});
    back_ms.push_back(ms_since(killed));
    std::this_thread::sleep_for(200ms);
    const auto one = load.finish();
    sum.answered += one.answered;
    sum.wrong += one.wrong;
    sum.needless += one.needless;
    sum.longest_ms = std::max(sum.longest_ms, one.longest_ms);
    for (const auto sent : one.failed)
      failed_ms.push_back(ms_since(killed) - ms_since(sent));
  }
  std::sort(failed_ms.begin(), failed_ms.end());
  std::printf(
      "%d runs: %zu answers, the longest after %.0f ms; %zu wrong totals\n"
      "%zu requests failed, sent from %.1f ms before the kill to %.1f ms after it\n"
      "an entity of the killed node answers again after %.1f ms (median), %.1f ms at most\n",
      runs, sum.answered, sum.longest_ms, sum.wrong, failed_ms.size() - 1, -failed_ms.front(),
      failed_ms.back(), median(back_ms), *std::max_element(back_ms.begin(), back_ms.end()));
  return sum.wrong == 0 && sum.needless == 0;
}

bool report(const traffic::result& what) {
  std::printf("%zu answers, the longest after %.0f ms; %zu failed, %zu wrong totals\n",
              what.answered, what.longest_ms, what.failed.size(), what.wrong);
  return what.wrong == 0 && what.failed.empty();
}

bool restart(std::size_t copies) {
  stage at{copies};
  at.add(4);
  at.await_hosts(4);
  traffic load{at, 1000};
  for (std::size_t one = 0; one < 4; ++one) {
    at.leave({one});
    at.await_hosts(3);
    at.add(1);
    at.await_hosts(4);
  }
  std::this_thread::sleep_for(200ms);
  return report(load.finish());
}

/// Sends the next request when an answer comes.
struct asker {
  caf::event_based_actor* self = nullptr;
  /// Either is empty.
  caf::actor entities;
  std::span<const caf::actor> plain;
  std::size_t users = 0;
  std::size_t left = 0;

  void ask() {
    if (left == 0)
      return;
    --left;
    const auto next = [this](int) { ask(); };
    const auto failed = [](const caf::error&) { std::abort(); };
    if (!entities)
      compat::request(self, plain[left % users], caf::infinite, 1).then(next, failed);
    else
      compat::request(self, entities, caf::infinite, left % users, 1).then(next, failed);
  }
};

/// Returns the microseconds for each request of an actor that keeps so many open.
double time_of_requests(caf::actor_system& sys, asker one, int open) {
  constexpr std::size_t count = 1000;
  one.left = count;
  const auto begun = steady_clock::now();
  const caf::scoped_actor waiter{sys};
  waiter->wait_for(sys.spawn([&](caf::event_based_actor* self) {
    one.self = self;
    for (int i = 0; i < open; ++i)
      one.ask();
  }));
  return 1000 * ms_since(begun) / count;
}

bool latency(std::size_t copies) {
  constexpr std::size_t count = 20'000;
  stage at{copies};
  at.add(1 + static_cast<int>(copies));
  at.await_hosts(1 + copies);
  wait_until([&] { return at.node.owner("user", std::size_t{0}).has_value(); });
  std::vector<caf::actor> plain(1000);
  for (std::size_t i = 0; i < plain.size(); ++i)
    plain[i] = at.node.spawn_on(at.node.owner("user", i).value(), "plain", {}).value();
  const caf::scoped_actor self{at.sys};
  const auto timed = [&](const caf::actor& whom, auto... what) {
    const auto begun = steady_clock::now();
    compat::request(self, whom, caf::infinite, what...)
        .receive(
            [](int) {},
            [&](const caf::error& why) { throw std::runtime_error{compat::render(at.sys, why)}; });
    return 1000 * ms_since(begun);
  };
  std::vector<double> first;
  for (std::size_t user = 0; user < count; ++user)
    first.push_back(timed(at.users, user, 1));
  std::printf("first request %.1f us (medians)\n", median(first));
  for (const std::size_t users : {1U, 1000U}) {
    std::vector<double> later;
    std::vector<double> found;
    for (std::size_t i = 0; i < count; ++i) {
      later.push_back(timed(at.users, i % users, 1));
      found.push_back(timed(plain[i % users], 1));
    }
    std::printf("  later ones, to %zu in turn: %.1f us; to as many ordinary actors: %.1f us\n",
                users, median(later), median(found));
    for (const int open : {1, 64}) {
      later.clear();
      found.clear();
      for (int round = 0; round < 21; ++round) {
        later.push_back(time_of_requests(at.sys, {nullptr, at.users, {}, users}, open));
        found.push_back(time_of_requests(at.sys, {nullptr, {}, plain, users}, open));
      }
      std::printf("    from an actor, %d open: %.1f us beside %.1f us\n", open, median(later),
                  median(found));
    }
  }
  return true;
}

/// The time includes that of the census, which is up to half a second old.
bool migrate(std::size_t copies, std::size_t count) {
  stage at{copies};
  at.add(1);
  traffic load{at, count};
  const auto first = at.node.owner("user", std::size_t{0}).value();
  const auto begun = steady_clock::now();
  at.add(1);
  std::size_t moved = 0;
  wait_until([&] {
    const auto all = at.node.entities_of("user").value();
    for (const auto& one : all)
      if (one.member != first && one.coming.empty())
        moved = one.states;
    return moved > 0;
  });
  std::printf("%zu entities have moved after %.0f ms; ", moved, ms_since(begun));
  return report(load.finish());
}

void memory(std::size_t count, std::size_t running_max) {
  settings cfg;
  caf::actor_system sys{cfg};
  auto node = cluster::of(sys);
  const auto users =
      node.entities<std::size_t>("user", make_session, {.copies = 0, .running_max = running_max})
          .value();
  (void)node.start();
  const auto used = [] { return ::mallinfo2().uordblks + ::mallinfo2().hblkhd; };
  const auto before = used();
  const auto begun = steady_clock::now();
  ask_all(sys, users, count, 1);
  std::printf(
      "%zu entities, of which %zu run: made in %.0f ms, %zu bytes each beyond a state of 100\n",
      count, running_max, ms_since(begun), (used() - before) / count - 100);
}

bool measure(const std::vector<std::string>& words) {
  const auto part = words.empty() ? "" : words[0];
  if (part == "churn")
    return churn(words.size() > 1 ? std::stoi(words[1]) : 100);
  const auto entity_count = [&](std::size_t fallback) {
    const auto thousands = words.size() > 1 ? std::stoul(words[1]) : fallback;
    if (thousands < 2 || thousands > shared->runs.size() / 1000)
      throw std::runtime_error{"N must be between 2 and 1000"};
    return thousands * 1000;
  };
  if (part == "memory") {
    const auto count = entity_count(1000);
    memory(count, 1000);
    memory(count, count);
    return true;
  }
  std::function<bool(std::size_t)> run;
  if (part == "restart")
    run = restart;
  else if (part == "latency")
    run = latency;
  else if (part == "move")
    run = [count = entity_count(210)](std::size_t copies) { return migrate(copies, count); };
  else
    throw std::runtime_error{"expected churn [RUNS], restart, latency, move [N] or memory [N]"};
  bool is_right = true;
  for (const std::size_t copies : {0U, 1U}) {
    std::printf("copies=%zu: ", copies);
    is_right &= run(copies);
  }
  return is_right;
}

} // namespace

int main(int argc, char** argv) try {
  const std::vector<std::string> words(argv + 1, argv + argc);
  if (words.size() == 4 && words[0] == "serve") {
    open_board(words[1]);
    return serve(words[2], std::stoul(words[3]));
  }
  open_board("/proc/" + std::to_string(::getpid()) + "/fd/"
             + std::to_string(::memfd_create("board", 0)));
  const bool is_right = measure(words);
  std::printf("%d entities ran twice\n", shared->twice.load());
  return is_right && shared->twice == 0 ? 0 : 1;
} catch (const std::exception& problem) {
  std::cerr << "bench_entities: " << problem.what() << '\n';
  return 1;
}
