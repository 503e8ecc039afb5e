/// One node of a cluster as a process. It links only caf_gossip::cluster.
///
/// Usage: cluster_node [--gossip.node-id=NAME] [--gossip.port=N] [--gossip.seeds=["host:port"]] ...
///
/// Prints one JSON object per event on standard output; its "text" is what a person wants to know
/// of it, and --human prints only that. Reads commands from standard input (node_commands.hpp):
/// `members`, `set KEY VALUE`, `get KEY`, `leave` (gracefully; the program goes on), `quit` and
/// more. The end of the input and SIGTERM quit as well. Quitting leaves first.
///
/// --joins-only prints "ready ADDRESS" and "sees ID" instead of the events, as the memberlist node
/// of benchmarks/recovery does.
///
/// The scheduler policy is `sharing`, with two workers. --default-scheduler keeps CAF's defaults.
#include <algorithm>
#include <chrono>
#include <csignal>
#include <cstdio>
#include <iostream>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>
#include <utility>

#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/event_based_actor.hpp>
#include <nlohmann/json.hpp>

#include "actors/cluster/admin/lines/event_lines.hpp"
#include "caf_gossip/member_access.hpp"
#include "seam/module/options.hpp"
#include "seam/runtime.hpp"
#include "tests/node/command_input.hpp"
#include "tests/node/node_commands.hpp"

using namespace caf_gossip;

namespace {

struct node_config : caf::actor_system_config {
  bool human = false;
  bool joins_only = false;

  explicit node_config(bool keeps_default_scheduler) {
    opt_group{custom_options_, "global"}
        .add(human, "human", "print sentences instead of JSON")
        .add(joins_only, "joins-only", "print only the own address and the members that are up")
        .add<bool>("default-scheduler", "keep CAF's scheduler policy and number of workers");
    if (!keeps_default_scheduler) {
      compat::set_policy(*this, "sharing");
      set(compat::option_name("scheduler.max-threads"), 2);
    }
    load_cluster(*this);
  }
};

/// Prints a line at once and in one piece: events and answers come from different threads.
void say(const std::string& text) {
  static std::mutex one_at_a_time;
  const std::lock_guard guard{one_at_a_time};
  std::cout << text << '\n' << std::flush;
}

/// Prints a line with the time in nanoseconds since 1970.
void print(nlohmann::json line) {
  const auto now = std::chrono::system_clock::now().time_since_epoch();
  line["t"] = std::chrono::duration_cast<std::chrono::nanoseconds>(now).count();
  say(line.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace));
}

void tell(bool human, const cluster_event& event) {
  const auto sentence = lines::to_sentence(event);
  if (!human) {
    auto line = lines::to_json(event);
    if (!sentence.empty())
      line["text"] = sentence;
    print(std::move(line));
  } else if (!sentence.empty()) {
    say(sentence);
  }
}

/// Handles every kind of event in the same way.
template <class... Events>
caf::message_handler handlers(bool human, const std::variant<Events...>*) {
  return {[human](const Events& what) { tell(human, what); }...};
}

/// A seed that is not there fails again and again. One line a minute says it for each; a person
/// needs it only as long as the node has not joined, because then nothing else is printed.
caf::message_handler failures(bool human, const member_access& node) {
  using clock = std::chrono::steady_clock;
  auto told = std::make_shared<std::map<authority, clock::time_point>>();
  return {[=](const gossip_send_failed& what) {
    const auto now = clock::now();
    const auto [last, is_first] = told->try_emplace(what.target, now);
    if (!is_first && now - last->second < std::chrono::minutes{1})
      return;
    last->second = now;
    if (!human)
      tell(human, what);
    else if (!node.snapshot()->joined)
      say("no seed has responded yet; retrying: " + what.reason);
  }};
}

caf::behavior printer(caf::event_based_actor*, bool human, const member_access& node) {
  return failures(human, node).or_else(handlers(human, static_cast<const cluster_event*>(nullptr)));
}

caf::behavior join_printer() {
  return {[](const startup& event) { say("ready " + to_string(event.address)); },
          [](const member_status_changed& event) {
            if (event.to == member_status::up)
              say("sees " + event.member.id);
          }};
}

/// Returns false when the program has to end.
bool execute(const std::string& command, member_access& node, bool human) {
  auto result = test::execute(command, node);
  for (auto& line : result.lines) {
    if (human)
      say("  " + line.dump(2));
    else
      print(std::move(line));
  }
  return result.goes_on;
}

} // namespace

int main(int argc, char** argv) {
  // This flag selects the defaults that `parse` overrides, so it is read first.
  node_config cfg{std::count(argv, argv + argc, std::string_view{"--default-scheduler"}) > 0};
  if (const auto read = parse(cfg, argc, argv); !read) {
    std::cerr << "cluster_node: " << read.error().text << '\n';
    return 2;
  }
  if (compat::has_printed_help(cfg))
    return 0;
  test::command_input input;
  caf::actor_system sys{cfg};
  auto node = member_access::of(sys);
  const auto listener =
      cfg.joins_only ? sys.spawn(join_printer) : sys.spawn(printer, cfg.human, node);
  if (cfg.joins_only) {
    node.subscribe<startup, member_status_changed>(listener, start_with::replay);
  } else {
    node.subscribe(listener, start_with::replay);
    (void)node.subscribe_prefix(listener, "");
  }
  auto started = node.start();
  if (!started)
    std::cerr << "cluster_node: " << to_string(started.error()) << '\n';
  std::string command;
  while (started && input.next(command) && execute(command, node, cfg.human))
    ;
  if (started)
    (void)node.stop();
  caf::anon_send_exit(listener, caf::exit_reason::user_shutdown);
  return started ? 0 : 1;
}
