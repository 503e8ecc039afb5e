/// A node that gets stuck, stays busy or loses a state, in the way that the variable SCENARIO
/// names, and returns from `main`. program_end_test.py runs it.
#include <atomic>
#include <cerrno>
#include <chrono>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <iostream>
#include <memory>
#include <optional>
#include <stdexcept>
#include <string>
#include <thread>

#include <poll.h>
#include <sys/wait.h>
#include <unistd.h>

#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/blocking_actor.hpp>
#include <caf/event_based_actor.hpp>
#include <caf/scoped_actor.hpp>
#include <caf/stateful_actor.hpp>

#include "caf_gossip/cluster.hpp"
#include "caf_gossip/cluster_main.hpp"
#include "caf_gossip/entities.hpp"
#include "caf_gossip/leaving.hpp"
#include "seam/runtime.hpp"
#include "seam/sending.hpp"

namespace {

namespace compat = caf_gossip::compat;
using namespace std::chrono_literals;

constexpr int workers = 2;

std::atomic<int> stuck_threads = 0;

/// Longer than the test's `shutdown-timeout` with its grace period.
std::chrono::seconds long_time() {
  const char* const seconds = std::getenv("BUSY_SECONDS");
  return std::chrono::seconds{seconds != nullptr ? std::stoi(seconds) : 8};
}

template <class T>
void require(const caf_gossip::expected<T>& result) {
  if (!result)
    throw std::runtime_error{result.error().text};
}

[[noreturn]] void hang() {
  ++stuck_threads;
  for (;;)
    std::this_thread::sleep_for(1h);
}

void await_stuck_threads(int count) {
  while (stuck_threads < count)
    std::this_thread::sleep_for(10ms);
}

struct hanging_store final : caf_gossip::entity_store {
  using text = const std::string&;
  caf_gossip::expected<std::string> load(text, text) override { hang(); }
  caf_gossip::expected<void> save(text, text, text) override { hang(); }
  caf_gossip::expected<void> remove(text, text) override { hang(); }
};

struct unwritable_store final : caf_gossip::entity_store {
  using text = const std::string&;
  caf_gossip::expected<std::string> load(text, text) override { return ""; }
  caf_gossip::expected<void> save(text, text, text) override { return remove({}, {}); }
  caf_gossip::expected<void> remove(text, text) override {
    return caf_gossip::fail(caf_gossip::errc::unreachable, "the disk is full");
  }
};

caf::behavior counting_entity(caf::stateful_actor<int>* self, int) {
  return {[self](int more) { return compat::state_of(self) += more; }};
}

void keep_unsaved_state(caf::actor_system& sys, caf_gossip::cluster& node) {
  const caf_gossip::entity_options options{
      .wait = 1h, .store = std::make_shared<unwritable_store>(), .save_after = 1h};
  const caf::scoped_actor self{sys};
  const auto counters = node.entities<int>("counter", counting_entity, options).value();
  require(compat::call<int>(self, counters, 1h, 1, 1));
}

/// Shows that static destructors run.
struct last_words {
  ~last_words() { std::printf("static destructor\n"); }
};

int main_with_unsaved_state(caf::actor_system& sys) {
  auto node = caf_gossip::cluster::of(sys);
  require(node.start());
  keep_unsaved_state(sys, node);
  const char* const status = std::getenv("STATUS");
  return status != nullptr ? std::stoi(status) : 0;
}

caf::behavior hanging_actor(caf::event_based_actor*, int) {
  return {[](int) { hang(); }};
}

caf::behavior hanging_entity(caf::stateful_actor<int>*, int) {
  return {[](int) { hang(); }};
}

/// Ignores exit signals, and terminates by itself later.
caf::behavior lingering_actor(caf::event_based_actor* self, int) {
  compat::set_exit_handler(*self, [](caf::scheduled_actor*, caf::exit_msg&) {});
  compat::send_after(self, self, long_time(), 0);
  return {[self](int) { self->quit(); }};
}

void get_stuck(const std::string& scenario, caf::actor_system& sys, caf_gossip::cluster& node) {
  if (scenario == "entity" || scenario == "store") {
    const auto store = scenario == "store" ? std::make_shared<hanging_store>() : nullptr;
    const caf_gossip::entity_options options{.wait = 1h, .store = store, .save_after = 1s};
    compat::tell(node.entities<int>("hanging", hanging_entity, options).value(), 1, 1);
    await_stuck_threads(1);
  } else if (scenario == "published") {
    const auto actor = sys.spawn(hanging_actor, 0);
    require(node.publish("hanging", actor));
    compat::tell(actor, 1);
    await_stuck_threads(1);
  } else if (scenario == "workers") {
    for (int i = 0; i < workers; ++i)
      compat::tell(sys.spawn(hanging_actor, 0), 1);
    await_stuck_threads(workers);
  }
}

/// The actor system waits for all of these actors after the leave.
void stay_busy(caf::actor_system& sys, caf_gossip::cluster& node) {
  const auto sleeper = [](caf::event_based_actor*, int) {
    std::this_thread::sleep_for(long_time());
  };
  sys.spawn(sleeper, 0);
  sys.spawn<caf::detached>(sleeper, 0);
  require(node.publish("lingering", sys.spawn(lingering_actor, 0)));
  const auto blocking = [](caf::blocking_actor*, int) { std::this_thread::sleep_for(long_time()); };
  require(node.publish("blocking", sys.spawn(blocking, 0)));
}

void say(const std::string& line) {
  std::cout << line << std::endl;
}

/// Waits in `poll`, because the thread sanitizer defers signal handlers while stdio blocks.
void await_input() {
  pollfd input{.fd = STDIN_FILENO, .events = POLLIN, .revents = 0};
  while (::poll(&input, 1, -1) < 0 && errno == EINTR) {
    // A signal handler has run.
  }
  std::string line;
  std::getline(std::cin, line);
}

/// Returns the signal that has ended a child which raises SIGTERM.
int signal_of_forked_child() {
  const auto child = ::fork();
  if (child == 0)
    ::_exit(::raise(SIGTERM));
  int status = 0;
  ::waitpid(child, &status, 0);
  return WIFSIGNALED(status) ? WTERMSIG(status) : 0;
}

/// Needs no node, because a signal may come before the program has one.
void follow_signals() {
  say(std::filesystem::read_symlink("/proc/self")); // its process id outside the namespace
  say("child " + std::to_string(signal_of_forked_child()));
  await_input();
  say("signal " + std::to_string(caf_gossip::wait_for_signal()));
  await_input();
}

void run_node(const std::string& scenario, caf::actor_system_config& cfg) {
  caf::actor_system sys{cfg};
  std::optional<caf_gossip::leave_on_return> leaving;
  if (std::getenv("WITHOUT_LEAVE_ON_RETURN") == nullptr)
    leaving.emplace(sys);
  auto node = caf_gossip::cluster::of(sys);
  require(node.start().and_then([&] { return node.await_joined(1h); }));
  get_stuck(scenario, sys, node);
  if (scenario == "busy-actors")
    stay_busy(sys, node);
  if (scenario.starts_with("unsaved")) {
    static const last_words at_exit;
    keep_unsaved_state(sys, node);
  }
  if (scenario == "unsaved-after-stop")
    (void)node.stop();
  if (scenario == "unsaved-after-exit-signal")
    compat::send_exit(node.gossiper());
  if (scenario == "unsaved-and-handled" && leaving && !leaving->leave())
    say("handled");
  std::printf("buffered output\n");
  if (scenario == "continues-after-leave") {
    leaving.reset();
    std::this_thread::sleep_for(long_time());
  }
}

} // namespace

int main(int argc, char** argv) try {
  const char* const variable = std::getenv("SCENARIO");
  const std::string scenario = variable != nullptr ? variable : "";
  if (scenario == "signals")
    return follow_signals(), 0;
  if (scenario == "unsaved-in-macro")
    return caf_gossip::detail::main_with<>::run(caf_gossip::load, true, main_with_unsaved_state,
                                                argc, argv);
  caf::actor_system_config cfg;
  caf_gossip::load(cfg);
  compat::set_policy(cfg, "sharing");
  cfg.set(compat::option_name("scheduler.max-threads"), workers);
  require(caf_gossip::parse(cfg, argc, argv));
  run_node(scenario, cfg);
  if (scenario == "continues-after-system")
    std::this_thread::sleep_for(long_time());
  return 0;
} catch (const std::exception& failure) {
  std::cerr << "ending_node: " << failure.what() << '\n';
  return 2;
}
