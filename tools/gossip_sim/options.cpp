#include "tools/gossip_sim/options.hpp"

#include <algorithm>
#include <charconv>
#include <sstream>
#include <string_view>
#include <utility>

#include "caf_gossip/base/config/settings.hpp"
#include "caf_gossip/entities/shard.hpp"
#include "tools/gossip_sim/scenarios/scenarios.hpp"
#include "tools/gossip_sim/settings.hpp"

namespace caf_gossip::tools {

namespace {

constexpr std::uint32_t seeds_max = 100'000;
constexpr double minutes_max = 7.0 * 24 * 60;

/// Reads a number and checks its bounds.
template <class Number>
expected<void> read(const std::string& name, const std::string& text, Number min, Number max,
                    Number& to) {
  const auto end = text.data() + text.size();
  const auto result = std::from_chars(text.data(), end, to);
  if (result.ec == std::errc{} && result.ptr == end && to >= min && to <= max)
    return {};
  std::ostringstream out;
  out << name << " " << text << ": expected " << min << " to " << max;
  return fail(errc::invalid_argument, out.str());
}

// -- sizes as a list: "10,100,1000"

constexpr std::uint32_t nodes_min = 2;
constexpr std::uint32_t nodes_max = 10'000;
/// As many points as a drawing has room for.
constexpr std::size_t sizes_max = 16;

/// Returns 0 for what is no size.
std::uint32_t size_of(std::string_view word) {
  std::uint32_t result = 0;
  const auto* begin = word.data();
  const auto* end = begin + word.size();
  const auto read = std::from_chars(begin, end, result);
  const bool whole = read.ec == std::errc{} && read.ptr == end;
  return whole && result >= nodes_min && result <= nodes_max ? result : 0;
}

auto refusal(const std::string& text, const std::string& why) {
  return fail(errc::invalid_argument,
              "--nodes '" + text + "': " + why + "; expected " + std::to_string(nodes_min) + " to "
                  + std::to_string(nodes_max) + ", or up to " + std::to_string(sizes_max)
                  + " distinct such numbers, separated by commas");
}

/// Returns the sizes from small to large, at least one.
expected<std::vector<std::uint32_t>> read_sizes(const std::string& text) {
  std::vector<std::uint32_t> result;
  for (std::size_t begin = 0, end = 0; end != std::string::npos; begin = end + 1) {
    end = text.find(',', begin);
    const auto word = text.substr(begin, end - begin);
    const auto size = size_of(word);
    if (size == 0)
      return refusal(text, "'" + word + "' is not a valid size");
    if (std::find(result.begin(), result.end(), size) != result.end())
      return refusal(text, word + " is repeated");
    if (result.size() == sizes_max)
      return refusal(text, "too many sizes");
    result.push_back(size);
  }
  std::sort(result.begin(), result.end());
  return result;
}

// -- one option after the other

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

/// Applies one option. `value` is empty for those that take none.
expected<void> apply(const std::string& name, const std::string& value, options& to) {
  if (name == "--scenario") {
    to.scenario = value;
    if (find_scenario(value) == nullptr)
      return fail(errc::invalid_argument, "--scenario " + value + ": --help lists the scenarios");
    return {};
  }
  if (name == "--nodes")
    return read_sizes(value).map([&](auto sizes) { to.sizes = std::move(sizes); });
  if (name == "--minutes")
    return read(name, value, 0.01, minutes_max, to.minutes);
  if (name == "--loss") {
    to.is_loss_given = true;
    return read(name, value, 0.0, 0.99, to.loss);
  }
  if (name == "--zones")
    return read(name, value, 2U, 64U, to.zones);
  if (name == "--types")
    return read(name, value, 1U, 64U, to.types);
  if (name == "--shards")
    return read<std::uint32_t>(name, value, 1, shard_count, to.shards);
  if (name == "--seed")
    return read<std::uint64_t>(name, value, 0, ~std::uint64_t{0}, to.seed);
  if (name == "--seeds")
    return read(name, value, 1U, seeds_max, to.seeds);
  if (name == "--expect")
    return read_expectation(value).map(
        [&](auto bound) { to.expectations.push_back(std::move(bound)); });
  if (name == "--plot") {
    to.plot = value;
    return {};
  }
  to.said.emplace_back(name, value);
  return {};
}

bool apply_flag(const std::string& name, options& to) {
  if (name == "--json")
    to.format = report_format::json;
  else if (name == "--csv")
    to.format = report_format::csv;
  else if (name == "--without-state")
    to.without_state = true;
  else if (name == "--write-through")
    to.write_through = true;
  else if (name == "--help" || name == "-h")
    to.wants_help = true;
  else
    return false;
  return true;
}

bool takes_value(const std::string& name) {
  for (const auto* known :
       {"--scenario", "--nodes", "--minutes", "--loss", "--zones", "--types", "--shards", "--seed",
        "--seeds", "--set", "--profile", "--expect", "--plot"})
    if (name == known)
      return true;
  return false;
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
  if (what.wants_help)
    return what;
  const auto* chosen = find_scenario(what.scenario);
  if (chosen == nullptr)
    return fail(errc::invalid_argument, "--scenario is missing; --help lists the scenarios");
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

expected<options> read_options(const std::vector<std::string>& arguments) {
  options result;
  for (std::size_t i = 0; i < arguments.size(); ++i) {
    const auto& name = arguments[i];
    if (apply_flag(name, result))
      continue;
    if (!takes_value(name))
      return fail(errc::invalid_argument, name + " is not an option; see --help");
    if (++i == arguments.size())
      return fail(errc::invalid_argument, name + " needs a value");
    if (auto applied = apply(name, arguments[i], result); !applied)
      return tl::unexpected{applied.error()};
  }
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
  for (const auto& [name, value] : what.said)
    out << " " << name << " " << shell_word(value);
  if (what.without_state)
    out << " --without-state";
  for (const auto& each : what.expectations)
    out << " --expect " << shell_word(to_text(each));
  return out.str();
}

std::string help_text() {
  std::string result =
      "gossip_sim --scenario NAME [OPTION]...\n\n"
      "Runs the production protocol code over a simulated network in virtual time.\n\n"
      "  --nodes N[,N]...   initial cluster size; a list runs each size\n"
      "  --minutes M        simulated time, for scenarios without a natural end\n"
      "  --loss P           packet loss rate, 0 to 0.99\n"
      "  --zones Z          distributes the nodes over Z zones, 2 to 64\n"
      "  --types T          entity types, 1 to 64 (entities, placement)\n"
      "  --shards S         shards of each type, 1 to 4096 (entities, placement)\n"
      "  --write-through    a store instead of one replica (placement)\n"
      "  --seed S           random seed; the same seed reproduces a run\n"
      "  --seeds K          runs the seeds S to S+K-1 and prints median and worst\n"
      "  --set NAME=VALUE   a node setting, see below; may be repeated\n"
      "  --profile NAME     a preset of settings\n"
      "  --without-state    membership only, without shared state\n"
      "  --expect BOUND     NAME<=NUMBER or NAME>=NUMBER: fails a run whose measurement\n"
      "                     violates the bound; may be repeated\n"
      "  --json, --csv      output format instead of a table\n"
      "  --plot FILE        plots the run or, with several sizes, traffic and latency by\n"
      "                     cluster size: FILE.svg or FILE.png; requires gnuplot\n\n"
      "Scenarios (with the defaults of --nodes and --minutes):\n";
  for (const auto& each : all_scenarios()) {
    std::ostringstream line;
    line << "  " << each.name << " (" << each.nodes << ", " << each.minutes << "): " << each.meaning
         << "\n";
    result += line.str();
  }
  return result + "\nProfiles:\n" + list_of_profiles() + "\nSettings with their defaults:\n"
         + list_of_settings();
}

} // namespace caf_gossip::tools
