/// Two gossipd, each a process of its own, become one cluster; then one leaves, returns and
/// crashes.
///
/// Usage: two_nodes [--human] [--second-program=PATH]
///
/// Returns 0 if all checks hold. --human prints each result beside the expected one.
/// --second-program runs another program in place of the second node.
#include <chrono>
#include <csignal>
#include <exception>
#include <iomanip>
#include <iostream>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

#include "tests/demo/node_process.hpp"
#include "tests/support/timing.hpp"

using namespace caf_gossip::examples;
using line = node_process::line;
using words = std::vector<std::string>;

namespace {

const auto deadline = caf_gossip::test::patience;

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

void announce(const options& opts, const std::string& text) {
  if (opts.human)
    std::cout << text << std::endl;
}

/// Prints a result beside the expected value, in the columns of driver.py. Throws if they differ.
void show(const options& opts, const std::string& label, const std::string& actual,
          const std::string& expected) {
  if (opts.human)
    std::cout << "  " << std::left << std::setw(54) << label << ' ' << std::setw(14) << actual
              << " expected " << std::setw(14) << expected
              << (actual == expected ? " ok" : " FAILED") << std::endl;
  check(actual == expected, label + ": expected " + expected + ", got " + actual);
}

std::string comma_separated(const line& names) {
  std::string result;
  for (const auto& name : names)
    result += (result.empty() ? "" : ", ") + name.get<std::string>();
  return result;
}

struct node {
  std::string name;
  node_process process;

  node(const options& opts, const words& seeds, const std::string& id)
      : name(id),
        process(id == "first" ? opts.first_program : opts.second_program,
                // A slow node must not be declared dead. A killed one refuses connections.
                {"--gossip.node-id=" + id, "--gossip.port=0", "--gossip.admin-address=127.0.0.1:0",
                 "--gossip.log-format=json", "--gossip.seeds=" + line(seeds).dump(),
                 "--gossip.heartbeat-interval=100ms", "--gossip.suspicion-timeout=1h",
                 "--gossip.suspicion-timeout-min=1h", "--gossip.leave-timeout=1h",
                 "--gossip.leaving-timeout=1h", "--gossip.quarantine-ttl=1s"}) {}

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
void come_together(const options& opts, node& first, node& second, std::size_t mark) {
  second.expect(is("started"), "start");
  const auto there = second.expect(lists({"first", "second"}), "list both nodes");
  const auto here = first.expect(lists({"first", "second"}), "list both nodes", mark);
  show(opts, "members, as the first node sees them", comma_separated(here.at("members")),
       "first, second");
  show(opts, "members, as the second node sees them", comma_separated(there.at("members")),
       "first, second");
  check(here.at("hash") == there.at("hash"), "both nodes have the same view of the cluster");
}

/// Returns the number of topology updates seen.
std::size_t play(const options& opts) {
  node first{opts, {}, "first"};
  const words seeds{first.expect(is("started"), "start").at("address")};
  first.expect(lists({"first"}), "form the cluster");

  announce(opts, "The first node forms a cluster, and a second node joins.");
  std::size_t updates = 0;
  auto mark = first.process.line_count();
  {
    node second{opts, seeds, "second"};
    come_together(opts, first, second, mark);

    announce(opts, "The second node leaves gracefully.");
    mark = first.process.line_count();
    second.quit();
    const auto after = first.expect(lists({"first"}), "list only itself", mark);
    show(opts, "reported as left", comma_separated(after.at("left")), "second");
    second.expect(is("stopped"), "report that it has stopped");
    show(opts, "members declared dead", std::to_string(first.count(is("dead"))), "0");
    updates += second.count(is("topology"));
  }

  mark = first.process.line_count();
  announce(opts, "The second node rejoins as a new process.");
  {
    node second{opts, seeds, "second"};
    come_together(opts, first, second, mark);

    announce(opts,
             "The second node is killed with SIGKILL, so the failure detector has to notice.");
    mark = first.process.line_count();
    const auto killed_at = std::chrono::steady_clock::now();
    second.process.signal(SIGKILL);
    first.expect(is("suspect"), "suspect the second node", mark);
    const auto death = first.expect(is("dead"), "declare the second node dead", mark);
    const auto elapsed =
        (std::chrono::steady_clock::now() - killed_at) / std::chrono::milliseconds{1};
    show(opts, "declared dead, after " + std::to_string(elapsed) + " ms", death.value("member", ""),
         "second");
    first.expect(is("quarantined"), "quarantine the second node", mark);
    first.expect(is("quarantine_cleared"), "lift the quarantine", mark);
    updates += second.count(is("topology"));
  }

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
    if (!opts.human)
      std::cout << "ok: " << updates << " topology updates seen\n";
    return 0;
  } catch (const std::exception& what) {
    std::cerr << "two_nodes: " << what.what() << '\n';
    return 1;
  }
}
