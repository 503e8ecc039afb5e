/// Two gossipd, each a process of its own, become one cluster; then one leaves, returns and
/// crashes.
///
/// Usage: two_nodes [--human] [--second-program=PATH]
///
/// Checks each step within a deadline and returns 0 when all held. Says with --human what happens.
/// --second-program runs another program in place of the second node.
#include <chrono>
#include <csignal>
#include <exception>
#include <iomanip>
#include <iostream>
#include <mutex>
#include <sstream>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

#include "tests/demo/node_process.hpp"

using namespace caf_gossip::examples;
using line = node_process::line;
using words = std::vector<std::string>;

namespace {

constexpr std::chrono::seconds deadline{15};

struct options {
  bool human = false;
  std::string first_program = GOSSIPD;
  std::string second_program = first_program;
};

node_process::condition is(const std::string& event) {
  return [event](const line& said) { return said.value("event", "") == event; };
}

node_process::condition lists(const words& members) {
  return [members](const line& said) {
    return said.value("event", "") == "topology" && said.at("members") == members;
  };
}

void check(bool held, const std::string& what) {
  if (!held)
    throw std::runtime_error{"check failed: " + what};
}

/// Tells a person what nodes say, as it happens. Thread-safe; must outlive the nodes that it
/// listens to. Says nothing unless it is `audible`.
class narrator {
public:
  explicit narrator(bool audible) : audible_(audible) {}

  /// Announces what is done next.
  void announce(const std::string& what) { say("\n           " + what); }

  /// Returns a listener that prints the sentences of the node `name`.
  node_process::listener voice_of(const std::string& name) {
    return [this, name](const line& said) {
      using namespace std::chrono;
      const auto since = duration_cast<milliseconds>(steady_clock::now() - begin_).count();
      std::ostringstream text;
      text << std::setw(6) << since << " ms  " << std::left << std::setw(7) << name << ' '
           << said.value("text", "");
      if (said.contains("text"))
        say(text.str());
    };
  }

private:
  void say(const std::string& what) {
    const std::lock_guard lock{mutex_};
    if (audible_)
      std::cout << what << std::endl;
  }

  const bool audible_;
  const std::chrono::steady_clock::time_point begin_ = std::chrono::steady_clock::now();
  std::mutex mutex_;
};

/// One of the two actors of the play.
struct node {
  std::string name;
  node_process process;

  node(const options& opts, narrator& told, const words& seeds, const std::string& id)
      : name(id),
        process(id == "first" ? opts.first_program : opts.second_program,
                // Shorter times than the defaults, so that nobody has to wait for long.
                {"--gossip.node-id=" + id, "--gossip.port=0", "--gossip.admin-address=127.0.0.1:0",
                 "--gossip.log-format=json", "--gossip.seeds=" + line(seeds).dump(),
                 "--gossip.heartbeat-interval=100ms", "--gossip.phi-acceptable-pause=600ms",
                 "--gossip.suspicion-timeout=1s", "--gossip.quarantine-ttl=2s"},
                told.voice_of(id)) {}

  /// Waits until the node says something.
  line expect(const node_process::condition& fits, const std::string& what, std::size_t from = 0) {
    if (auto said = process.wait_for(fits, deadline, from))
      return *said;
    auto text = "the " + name + " node was expected to " + what;
    if (const auto code = process.wait_for_exit(std::chrono::milliseconds{0}))
      text += ", but exited with code " + std::to_string(*code);
    else
      text += " within " + std::to_string(deadline.count()) + " s, but did not";
    throw std::runtime_error{text + ". " + process.errors()};
  }

  /// Ends the process, which leaves the cluster first.
  void quit() {
    process.signal(SIGTERM);
    check(process.wait_for_exit(deadline) == 0, "the " + name + " node exits with code 0");
  }

  /// Returns how many lines fit.
  std::size_t count(const node_process::condition& fits) const {
    std::size_t result = 0;
    for (const auto& said : process.lines())
      result += fits(said) ? 1 : 0;
    return result;
  }
};

/// Waits until both list both. `mark` counts the lines of the first before the second started.
void come_together(node& first, node& second, std::size_t mark) {
  second.expect(is("started"), "start");
  const auto there = second.expect(lists({"first", "second"}), "list both nodes");
  const auto here = first.expect(lists({"first", "second"}), "list both nodes", mark);
  check(here.at("hash") == there.at("hash"), "both nodes have the same view of the cluster");
}

/// Returns the number of topology updates seen.
std::size_t play(const options& opts) {
  narrator told{opts.human};
  told.announce("The first node starts. It has no seeds, so it forms a new cluster.");
  node first{opts, told, {}, "first"};
  const words seeds{first.expect(is("started"), "start").at("address")};
  first.expect(lists({"first"}), "form the cluster");

  told.announce("A second node joins through the first.");
  std::size_t updates = 0;
  auto mark = first.process.line_count();
  {
    node second{opts, told, seeds, "second"};
    come_together(first, second, mark);

    told.announce("The second node leaves gracefully.");
    mark = first.process.line_count();
    second.quit();
    const auto after = first.expect(lists({"first"}), "list only itself", mark);
    check(after.at("left") == words{"second"}, "the second node is reported as left");
    second.expect(is("stopped"), "report that it has stopped");
    check(first.count(is("dead")) == 0, "no member is declared dead");
    updates += second.count(is("topology"));
  }

  mark = first.process.line_count();
  told.announce("The second node rejoins as a new process ...");
  {
    node second{opts, told, seeds, "second"};
    come_together(first, second, mark);

    told.announce("... and is killed with SIGKILL, so the failure detector has to notice.");
    mark = first.process.line_count();
    second.process.signal(SIGKILL);
    first.expect(is("suspect"), "suspect the second node", mark);
    first.expect(is("dead"), "declare the second node dead", mark);
    first.expect(is("quarantined"), "quarantine the second node", mark);
    first.expect(is("quarantine_cleared"), "lift the quarantine", mark);
    updates += second.count(is("topology"));
  }

  told.announce("The first node stops as well.");
  first.quit();
  return updates + first.count(is("topology"));
}

bool parse(int argc, char** argv, options& opts) {
  constexpr std::string_view second_program = "--second-program=";
  for (const std::string_view argument : words(argv + 1, argv + argc)) {
    if (argument == "--human")
      opts.human = true;
    else if (argument.starts_with(second_program))
      opts.second_program = argument.substr(second_program.size());
    else
      return false;
  }
  return true;
}

} // namespace

int main(int argc, char** argv) {
  options opts;
  if (!parse(argc, argv, opts)) {
    std::cerr << "usage: two_nodes [--human] [--second-program=PATH]\n";
    return 2;
  }
  try {
    const auto updates = play(opts);
    check(updates > 0, "there was a topology update");
    std::cout << (opts.human ? "\n" : "") << "ok: " << updates << " topology updates seen\n";
    return 0;
  } catch (const std::exception& what) {
    std::cerr << "two_nodes: " << what.what() << '\n';
    return 1;
  }
}
