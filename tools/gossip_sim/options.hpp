/// The command line of gossip_sim.
#pragma once

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "caf_gossip/base/config/config.hpp"
#include "tools/gossip_sim/output/outcome.hpp"

namespace caf_gossip::tools {

enum class report_format { table, json, csv };

struct options {
  /// How it was called, for commands that repeat a run.
  std::string program = "gossip_sim";
  std::string scenario;
  /// The sizes of the clusters to run, from small to large.
  std::vector<std::uint32_t> sizes;
  /// The size of the run at hand.
  std::uint32_t nodes = 0;
  double minutes = 0;
  double loss = 0;
  bool is_loss_given = false;
  /// 0 = the nodes have no zones, unless the scenario gives them some.
  std::uint32_t zones = 0;
  /// Entity types, and the shards of each; 0 = the scenario chooses.
  std::uint32_t types = 0;
  std::uint32_t shards = 0;
  bool write_through = false;
  /// One of `seed_arrangements`; empty = each random seed has another one.
  std::string arrangement;
  std::uint64_t seed = 1;
  std::uint32_t seeds = 1;
  config cfg;
  /// What was said by --set and --profile, in this order.
  std::vector<std::pair<std::string, std::string>> said;
  std::vector<expectation> expectations;
  report_format format = report_format::table;
  std::string plot;
  /// The membership alone.
  bool without_state = false;
  /// The text to print instead of a run, or empty.
  std::string help;
};

/// Errors: invalid_argument with a text for people.
expected<options> read_options(int argc, char** argv);

/// Returns the same for clusters of one size. Settings of a profile may follow the size. Errors:
/// invalid_argument or invalid_config with a text for people.
expected<options> with_size(options what, std::uint32_t nodes);

/// Returns a warning for each option that the chosen scenario cannot honor.
std::vector<std::string> ignored_options(const options& chosen);

/// Returns the command that repeats the run with one seed, for a shell.
std::string command_line(const options& what, std::uint64_t seed);

} // namespace caf_gossip::tools
