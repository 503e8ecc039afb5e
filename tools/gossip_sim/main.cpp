/// Simulates clusters and prints what they did. See docs/internals/simulator.md.
#include <exception>
#include <iostream>
#include <string>
#include <vector>

#include "tools/gossip_sim/options.hpp"
#include "tools/gossip_sim/output/plot.hpp"
#include "tools/gossip_sim/output/report.hpp"
#include "tools/gossip_sim/scenarios/scenarios.hpp"

namespace {

using namespace caf_gossip;
using namespace caf_gossip::tools;

expected<void> draw(const options& how, const std::vector<trial_set>& all) {
  if (all.size() == 1)
    return plot(all.front().title, of_run(all.front().outcomes.front()), how.plot);
  const auto sizes = std::to_string(how.sizes.front()) + " to " + std::to_string(how.sizes.back());
  return plot(title_of(how, sizes), over_sizes(all), how.plot);
}

trial_set run_trials(const options& how) {
  trial_set result{title_of(how, std::to_string(how.nodes)), how.nodes, {}};
  for (std::uint64_t i = 0; i < how.seeds; ++i)
    result.outcomes.push_back(run_scenario(how, how.seed + i));
  return result;
}

int refuse(const error& why) {
  std::cerr << "gossip_sim: " << why.text << "\n";
  return 2;
}

int run(const options& how) {
  for (const auto& warning : ignored_options(how))
    std::cerr << "gossip_sim: warning: " << warning << "\n";
  std::vector<trial_set> all;
  for (const auto nodes : how.sizes) {
    const auto one = with_size(how, nodes);
    if (!one)
      return refuse(one.error());
    all.push_back(run_trials(*one));
  }
  print(std::cout, all, how.format);
  const bool all_hold = print_violations(std::cerr, how, all);
  if (!how.plot.empty())
    if (const auto drawn = draw(how, all); !drawn)
      return refuse(drawn.error());
  return all_hold ? 0 : 1;
}

} // namespace

int main(int argc, char** argv) try {
  const auto how = read_options(argc, argv);
  if (!how)
    return refuse(how.error());
  if (!how->help.empty()) {
    std::cout << how->help;
    return 0;
  }
  return run(*how);
} catch (const std::exception& why) {
  return refuse({errc::invalid_state, why.what()});
}
