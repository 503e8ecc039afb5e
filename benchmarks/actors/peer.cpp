/// One node for benchmarks/actors/run and benchmarks/soak: carries out commands from its standard
/// input, and prints what it sees with the time of the monotonic clock, which all processes of a
/// host share.
///
///     publish NAME    publishes an actor that answers numbers with its process id
///     watch NAME      tells when such an actor comes and goes
///     hold NAME       monitors it, links to it, and waits for an answer that never comes
///     call NAME       asks it once, and tells the error
///     ask NAME MS [PAUSE]
///                     asks it for so long, with a pause of so many ms after each answer
#include <unistd.h>

#include <chrono>
#include <iostream>
#include <mutex>
#include <sstream>
#include <string>
#include <thread>
#include <vector>

#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/event_based_actor.hpp>
#include <caf/scoped_actor.hpp>

#include "caf_gossip/caf_error.hpp"
#include "caf_gossip/cluster.hpp"
#include "seam/runtime.hpp"
#include "seam/sending.hpp"
#include "test_seam/types.hpp"

using namespace caf_gossip;
using std::chrono::steady_clock;

namespace {

std::mutex output;

void say(const std::string& event, const std::string& what, std::int64_t number = 0) {
  const auto at =
      std::chrono::duration_cast<std::chrono::microseconds>(steady_clock::now().time_since_epoch());
  const std::lock_guard guard{output};
  std::cout << R"({"event": ")" << event << R"(", "what": ")" << what << R"(", "number": )"
            << number << R"(, "at": )" << at.count() << "}" << std::endl;
}

caf::behavior worker(caf::event_based_actor* self, int pid) {
  // It goes on when the actors that are linked to it are gone.
  compat::set_exit_handler(*self, [self](caf::scheduled_actor*, caf::exit_msg& what) {
    if (what.reason != caf::exit_reason::remote_link_unreachable)
      self->quit(what.reason);
  });
  return {[pid](int) { return pid; },
          [self](const std::string&) { return test::unanswered(self); }};
}

caf::behavior watcher(caf::event_based_actor*, const std::string& name) {
  return {[name](const actor_up&) { say("up", name); },
          [name](const actor_down&) { say("down", name); },
          [](const node_down& what) { say("node", what.member.id); }};
}

/// Ends when the actor that it is linked to does.
caf::behavior linked(caf::event_based_actor* self, const caf::actor& whom) {
  self->link_to(whom);
  compat::set_exit_handler(*self, [self](caf::scheduled_actor*, caf::exit_msg& what) {
    say("fired", "link");
    self->quit(what.reason);
  });
  return {[](int) {}};
}

caf::behavior holder(caf::event_based_actor* self, const caf::actor& whom) {
  compat::monitor(*self, caf::actor_cast<caf::strong_actor_ptr>(whom));
  compat::set_down_handler(*self,
                           [](caf::scheduled_actor*, caf::down_msg&) { say("fired", "monitor"); });
  compat::request(self, whom, caf::infinite, std::string{"wait"})
      .then([](int) {}, [](const caf::error&) { say("fired", "request"); });
  return {[](int) {}};
}

void call(caf::actor_system& sys, const std::string& name) {
  const auto whom = cluster::of(sys).find(name);
  if (!whom)
    return say("called", whom.error().text);
  const caf::scoped_actor self{sys, true};
  compat::request(self, *whom, caf::infinite, 1)
      .receive([](int pid) { say("called", "answered", pid); },
               [](const caf::error& why) { say("called", from_caf(why).text); });
}

/// Prints how many requests were answered, how many failed, and the longest time that one took.
void ask(caf::actor_system& sys, const std::string& name, std::chrono::milliseconds span,
         std::chrono::milliseconds pause) {
  auto node = cluster::of(sys);
  caf::scoped_actor self{sys, true};
  const auto workers = node.router(name, {}, {std::chrono::milliseconds{1000}, 1000}).value();
  std::int64_t answered = 0;
  std::int64_t failed = 0;
  steady_clock::duration longest{};
  for (const auto end = steady_clock::now() + span; steady_clock::now() < end;) {
    const auto begun = steady_clock::now();
    // No limit of its own: whatever happens, there is an answer or an error.
    compat::request(self, workers, caf::infinite, 1)
        .receive([&](int) { ++answered; }, [&](const caf::error&) { ++failed; });
    longest = std::max(longest, steady_clock::now() - begun);
    std::this_thread::sleep_for(pause);
  }
  say("asked", "answered", answered);
  say("asked", "failed", failed);
  say("asked", "longest us",
      std::chrono::duration_cast<std::chrono::microseconds>(longest).count());
}

struct config : caf::actor_system_config {
  config() {
    compat::set_policy(*this, "sharing");
    set(compat::option_name("scheduler.max-threads"), 2);
    caf_gossip::load(*this);
    set("gossip.actors-dispatch", "inline");
  }
};

} // namespace

int main(int argc, char** argv) {
  config cfg;
  if (auto err = cfg.parse(argc, argv))
    return std::cerr << explain(err) << '\n', 2;
  caf::actor_system sys{cfg};
  auto node = cluster::of(sys);
  if (auto joined =
          node.start().and_then([&] { return node.await_joined(std::chrono::seconds{20}); });
      !joined)
    return std::cerr << to_string(joined.error()) << '\n', 1;
  say("joined", to_string(node.self().address));
  const auto me = sys.spawn<caf::hidden>(worker, getpid());
  std::vector<std::thread> asking;
  std::vector<caf::actor> kept; // nobody else refers to them
  for (std::string line; std::getline(std::cin, line);) {
    std::istringstream words{line};
    std::string command;
    std::string name;
    int span = 0;
    int pause = 0;
    words >> command >> name >> span >> pause;
    if (command == "publish") {
      say("publish", name);
      (void)node.publish(name, me);
    } else if (command == "watch") {
      kept.push_back(sys.spawn<caf::hidden>(watcher, name));
      (void)node.watch(name, kept.back());
    } else if (command == "hold") {
      if (const auto whom = node.find(name)) {
        kept.push_back(sys.spawn<caf::hidden>(holder, *whom));
        kept.push_back(sys.spawn<caf::hidden>(linked, *whom));
      }
      say("holds", name);
    } else if (command == "call") {
      call(sys, name);
    } else if (command == "ask") {
      asking.emplace_back([&sys, name, span, pause] {
        ask(sys, name, std::chrono::milliseconds{span}, std::chrono::milliseconds{pause});
      });
    }
  }
  for (auto& one : asking)
    one.join();
  return 0;
}
