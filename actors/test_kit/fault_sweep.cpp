// Plans and executes the runs of `crash_after_each_step`.
#include <algorithm>
#include <cstddef>
#include <cstdlib>
#include <exception>
#include <functional>
#include <iostream>
#include <string>
#include <utility>
#include <vector>

#include "actors/test_kit/fault_plan.hpp"
#include "actors/test_kit/test_deployment.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/test_kit.hpp"

namespace caf_gossip {

namespace {

using detail::fault_plan;
using detail::planned_fault;

std::string fault_verb(const planned_fault& fault) {
  return fault.kind == host_fault::stop ? "stop" : "crash";
}

std::string replay_name(const planned_fault& fault) {
  return std::to_string(fault.step) + ":" + fault_verb(fault) + ":"
         + (fault.host.empty() ? "all" : fault.host);
}

void add_faults(const detail::test_step& step, std::size_t number, host_fault kind,
                std::vector<planned_fault>& faults) {
  for (const auto& host :
       kind == host_fault::crash_all ? std::vector<node_id>(1) : step.running_hosts) {
    planned_fault fault{number, kind, host};
    // The acknowledgment would still arrive, as in the run of the next step.
    if (step.is_unacknowledged && (kind == host_fault::stop || !fault.affects(step.node)))
      continue;
    fault.text = "a " + fault_verb(fault) + " of " + (host.empty() ? "all hosts" : host)
                 + " after step " + std::to_string(number) + " (" + step.node + ": " + step.action
                 + "); replay with CAF_GOSSIP_REPLAY=" + replay_name(fault);
    faults.push_back(std::move(fault));
  }
}

std::vector<planned_fault> plan_faults(const fault_plan& baseline, const sweep_options& sweep) {
  if (baseline.step_count() > sweep.steps_max)
    throw test_failure{"the test has " + std::to_string(baseline.step_count())
                       + " steps; expected at most sweep_options::steps_max = "
                       + std::to_string(sweep.steps_max)};
  const char* const variable = std::getenv("CAF_GOSSIP_REPLAY");
  const std::string replay = sweep.replay.empty() && variable != nullptr ? variable : sweep.replay;
  std::vector<planned_fault> faults;
  for (std::size_t index = 0; index < baseline.steps().size(); ++index)
    if (index % sweep.stride == 0 || !replay.empty())
      for (const auto kind : sweep.faults)
        add_faults(baseline.steps()[index], baseline.first_step() + index, kind, faults);
  if (faults.empty())
    throw test_failure{"the test has no step for a fault; send a message before end_faults"};
  if (replay.empty())
    return faults;
  if (const auto found = std::ranges::find(faults, replay, replay_name); found != faults.end())
    return {*found};
  throw test_failure{"this test has no run " + in_quotes(replay) + " to replay; expected "
                     + replay_name(faults.front()) + " to " + replay_name(faults.back())
                     + ", where an unacknowledged commit has only the crash of its own host"};
}

} // namespace

class detail::fault_sweep {
public:
  fault_sweep(const host_setup& setup, const std::function<void(test_cluster&)>& test,
              test_options options)
      : setup_(setup), test_(test), options_(std::move(options)) {
    options_.seed = options_.seed.value_or(1);
    options_.strict = options_.strict.value_or(true);
  }

  /// Returns the plan as the run has left it. Throws `test_failure`, which names the fault.
  fault_plan run(fault_plan plan) const {
    test_cluster cluster{setup_, options_};
    auto& progress = cluster.impl_->plan();
    progress = std::move(plan);
    try {
      test_(cluster);
      cluster.run();
      if (progress.fault() && !progress.has_reached_fault())
        throw test_failure{"the test has ended before this step; it must do the same in each run, "
                           "so reset its mocks at its start"};
    } catch (const std::exception& failure) {
      throw test_failure{"with " + cluster.fault_text() + "\n    " + failure.what()};
    } catch (...) { // A test framework aborts its test case, and must get its own exception.
      std::cerr << "the test has failed with " << cluster.fault_text() << '\n';
      throw;
    }
    return progress;
  }

private:
  const host_setup& setup_;
  const std::function<void(test_cluster&)>& test_;
  test_options options_;
};

sweep_result crash_after_each_step(const host_setup& setup,
                                   const std::function<void(test_cluster&)>& test,
                                   const test_options& options, const sweep_options& sweep) {
  constexpr std::size_t listed_max = 5;
  if (sweep.stride == 0)
    throw test_failure{"sweep_options::stride is 0; expected 1 or more"};
  if (sweep.faults.empty())
    throw test_failure{"sweep_options::faults is empty; expected crash, crash_all or stop"};
  const detail::fault_sweep runner{setup, test, options};
  const auto baseline = runner.run(fault_plan{sweep.steps_max});
  const auto faults = plan_faults(baseline, sweep);
  std::size_t failures = 0;
  std::string listing;
  for (const auto& fault : faults) {
    try {
      runner.run(fault_plan{fault});
    } catch (const test_failure& failure) {
      if (++failures <= listed_max)
        listing.append("\n  ").append(failure.what());
    }
  }
  if (failures > 0)
    throw test_failure{std::to_string(failures) + " of " + std::to_string(faults.size())
                       + " runs have failed" + (failures > listed_max ? ", first:" : ":")
                       + listing};
  return {baseline.step_count(), faults.size()};
}

} // namespace caf_gossip
