#include "tools/gossip_sim/options.hpp"

#include <algorithm>
#include <cmath>
#include <sstream>
#include <string_view>
#include <utility>

#include <CLI/CLI.hpp>

#include "caf_gossip/base/config/settings.hpp"
#include "caf_gossip/entities/shard.hpp"
#include "tools/gossip_sim/scenarios/scenarios.hpp"
#include "tools/gossip_sim/settings.hpp"

namespace caf_gossip::tools {

namespace {

constexpr std::uint32_t seeds_max = 100'000;
constexpr double minutes_max = 7.0 * 24 * 60;
constexpr std::uint32_t nodes_min = 2;
constexpr std::uint32_t nodes_max = 10'000;
/// As many points as a drawing has room for.
constexpr std::size_t sizes_max = 16;

/// Returns the text as one word of a shell, in quotes if it needs them.
std::string shell_word(const std::string& text) {
  constexpr auto* plain = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_=.:/,";
  if (!text.empty() && text.find_first_not_of(plain) == std::string::npos)
    return text;
  std::string result = "'";
  for (const char c : text)
    if (c == '\'')
      result += "'\\''";
    else
      result += c;
  return result + "'";
}

/// Applies one --set or --profile to the settings.
expected<void> apply_said(const std::string& name, const std::string& value, options& to) {
  if (name == "--set")
    return apply_setting(value, to.cfg);
  return settings_of_profile(value, to.nodes).and_then([&](const auto& all) {
    expected<void> applied;
    for (const auto& text : all)
      if (applied)
        applied = apply_setting(text, to.cfg);
    return applied;
  });
}

std::string scenarios_and_settings() {
  std::ostringstream text;
  text << "Scenarios (with the defaults of --nodes and --minutes):\n";
  for (const auto& each : all_scenarios())
    text << "  " << each.name << " (" << each.nodes << ", " << each.minutes << "): " << each.meaning
         << "\n";
  return text.str() + "\nProfiles:\n" + list_of_profiles() + "\nSettings with their defaults:\n"
         + list_of_settings();
}

void declare_run_options(CLI::App& app, options& to) {
  app.add_option("--scenario", to.scenario, "see below")->required();
  app.add_option("--nodes", to.sizes, "initial cluster size; a list N,N,... runs each size")
      ->delimiter(',')
      ->check(CLI::Range(nodes_min, nodes_max))
      ->take_all();
  app.add_option("--minutes", to.minutes, "simulated time, for scenarios without a natural end")
      ->check(CLI::Range(0.01, minutes_max));
  app.add_option("--loss", to.loss, "packet loss rate")->check(CLI::Range(0.0, 0.99));
  app.add_option("--zones", to.zones, "distributes the nodes over zones")->check(CLI::Range(2, 64));
  app.add_option("--types", to.types, "entity types (entities, placement)")
      ->check(CLI::Range(1, 64));
  app.add_option("--shards", to.shards, "shards of each type (entities, placement)")
      ->check(CLI::Range(1U, std::uint32_t{shard_count}));
  app.add_flag("--write-through", to.write_through, "a store instead of one replica (placement)");
  app.add_option("--arrangement", to.arrangement, "how nodes find each other (discovery, outages)")
      ->check(CLI::IsMember(std::vector<std::string>{test::seed_arrangements.begin(),
                                                     test::seed_arrangements.end()}));
  app.add_flag("--without-state", to.without_state, "membership only, without shared state");
  app.add_option("--seed", to.seed, "random seed; the same seed reproduces a run")
      ->check(CLI::Range(0.0, 0x1p64).description(""));
  app.add_option("--seeds", to.seeds, "runs so many seeds from --seed on; prints median and worst")
      ->check(CLI::Range(1U, seeds_max));
  // These apply in the order of the command line.
  for (const auto& [name, meaning] :
       {std::pair{"--set", "NAME=VALUE: a node setting, see below; may be repeated"},
        std::pair{"--profile", "a preset of settings, see below"}})
    app.add_option_function<std::string>(
           name, [&to, name = name](const auto& value) { to.said.emplace_back(name, value); },
           meaning)
        ->trigger_on_parse();
}

void declare_output_options(CLI::App& app, options& to) {
  const auto add_bound = [&to](const std::string& text) {
    auto bound = read_expectation(text);
    if (!bound)
      throw CLI::ValidationError{bound.error().text};
    to.expectations.push_back(std::move(*bound));
  };
  app.add_option_function<std::string>("--expect", add_bound,
                                       "NAME<=NUMBER or NAME>=NUMBER: fails a run whose "
                                       "measurement violates the bound; may be repeated")
      ->trigger_on_parse();
  const auto select = [&to](report_format format) { return [&to, format] { to.format = format; }; };
  app.add_flag_callback("--json", select(report_format::json), "JSON instead of a table")
      ->trigger_on_parse();
  app.add_flag_callback("--csv", select(report_format::csv), "CSV instead of a table")
      ->trigger_on_parse();
  app.add_option("--plot", to.plot,
                 "FILE.svg or FILE.png: plots the run or, with several sizes, traffic and latency "
                 "by cluster size; requires gnuplot");
}

bool honors_setting(const options& chosen, std::string_view name) {
  const auto& honors = find_scenario(chosen.scenario)->honors;
  if (name == "zone")
    return honors.zone && chosen.zones == 0;
  if (name == "in-partition")
    return honors.partition_settings;
  if (name == "host-weight" || name == "host-share-capped")
    return honors.host_settings;
  return is_simulated(name);
}

expected<options> complete(options what) {
  const auto* chosen = find_scenario(what.scenario);
  if (chosen == nullptr)
    return fail(errc::invalid_argument,
                "--scenario " + what.scenario + ": --help lists the scenarios");
  if (std::isnan(what.minutes + what.loss)) // CLI::Range accepts that.
    return fail(errc::invalid_argument, "--minutes and --loss must be numbers");
  std::ranges::sort(what.sizes);
  if (const auto twin = std::ranges::adjacent_find(what.sizes); twin != what.sizes.end())
    return fail(errc::invalid_argument, "--nodes: " + std::to_string(*twin) + " is repeated");
  if (what.sizes.size() > sizes_max)
    return fail(errc::invalid_argument,
                "--nodes: too many sizes; expected at most " + std::to_string(sizes_max));
  if (what.sizes.empty())
    what.sizes = {chosen->nodes};
  if (what.minutes == 0)
    what.minutes = chosen->minutes;
  for (const auto nodes : what.sizes)
    if (auto valid = with_size(what, nodes); !valid)
      return valid;
  return with_size(what, what.sizes.front());
}

} // namespace

expected<options> read_options(int argc, char** argv) {
  options result;
  CLI::App app{"Runs the production protocol code over a simulated network in virtual time.",
               "gossip_sim"};
  app.footer(scenarios_and_settings())->option_defaults()->take_last();
  declare_run_options(app, result);
  declare_output_options(app, result);
  try {
    app.parse(argc, argv);
  } catch (const CLI::CallForHelp&) {
    result.help = app.help();
    return result;
  } catch (const CLI::ParseError& failure) {
    return fail(errc::invalid_argument, std::string{failure.what()} + "; see --help");
  }
  result.program = argv[0];
  result.is_loss_given = app.count("--loss") > 0;
  return complete(std::move(result));
}

expected<options> with_size(options what, std::uint32_t nodes) {
  what.nodes = std::max(nodes, find_scenario(what.scenario)->honors.nodes_min);
  what.cfg = config{};
  // All other settings override the timing profile, in whatever order they were given.
  std::stable_partition(what.said.begin(), what.said.end(),
                        [](const auto& option) { return option.second.starts_with("profile="); });
  for (const auto& [name, value] : what.said)
    if (auto applied = apply_said(name, value, what); !applied)
      return tl::unexpected{applied.error()};
  if (auto valid = validate(what.cfg); !valid)
    return tl::unexpected{valid.error()};
  return what;
}

std::vector<std::string> ignored_options(const options& chosen) {
  const auto& selected = *find_scenario(chosen.scenario);
  const auto subject = "the scenario '" + chosen.scenario + "' ";
  std::vector<std::string> warnings;
  const auto check = [&](const std::string& name, bool is_given, bool is_honored) {
    if (is_given && !is_honored)
      warnings.push_back(subject + "ignores " + name);
  };
  check("--minutes", chosen.minutes > 0, selected.minutes > 0);
  check("--loss", chosen.loss > 0, selected.honors.loss);
  check("--types", chosen.types > 0, selected.honors.entity_scale);
  check("--shards", chosen.shards > 0, selected.honors.entity_scale);
  check("--write-through", chosen.write_through, selected.honors.write_through);
  check("--arrangement", !chosen.arrangement.empty(), selected.honors.arrangement);
  check("--without-state", chosen.without_state, selected.honors.without_state);
  for (const auto& [option, value] : chosen.said) {
    if (option != "--set")
      continue;
    const auto name = find_setting(value.substr(0, value.find('=')))->name;
    if (name == "bootstrap-expect" && !selected.honors.partition_settings)
      warnings.push_back(subject + "may override --set bootstrap-expect");
    check("--set " + std::string{name}, true, honors_setting(chosen, name));
  }
  if (chosen.sizes.front() < selected.honors.nodes_min)
    warnings.push_back(subject + "raises --nodes to " + std::to_string(selected.honors.nodes_min));
  return warnings;
}

std::string command_line(const options& what, std::uint64_t seed) {
  std::ostringstream out;
  out << shell_word(what.program) << " --scenario " << what.scenario << " --nodes " << what.nodes;
  if (what.minutes > 0) // else the scenario has an end of its own
    out << " --minutes " << exact_text(what.minutes);
  if (what.is_loss_given)
    out << " --loss " << exact_text(what.loss);
  out << " --seed " << seed;
  if (what.zones > 0)
    out << " --zones " << what.zones;
  if (what.types > 0)
    out << " --types " << what.types;
  if (what.shards > 0)
    out << " --shards " << what.shards;
  if (what.write_through)
    out << " --write-through";
  if (!what.arrangement.empty())
    out << " --arrangement " << what.arrangement;
  for (const auto& [name, value] : what.said)
    out << " " << name << " " << shell_word(value);
  if (what.without_state)
    out << " --without-state";
  for (const auto& each : what.expectations)
    out << " --expect " << shell_word(to_text(each));
  return out.str();
}

} // namespace caf_gossip::tools
