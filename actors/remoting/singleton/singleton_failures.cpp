#include "actors/remoting/singleton/singleton_failures.hpp"

#include <string_view>

#include "actors/cluster/state/library_state.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/membership/restart_backoff.hpp"

namespace caf_gossip::detail {

namespace {

/// A map from the name of a singleton to the reason of its last failure.
constexpr std::string_view singleton_failures_key = "caf.failing";

} // namespace

bool publish_singleton_failure(const state_access& node, const std::string& name,
                               const std::optional<std::string>& reason) {
  const library_state state{node};
  if (!reason)
    return state.remove_map_state(singleton_failures_key, name).has_value();
  const auto text = printable(*reason);
  return state.set_map_state(singleton_failures_key, name, {text.begin(), text.end()}).has_value();
}

std::vector<finding> singleton_findings(const state_access& node) {
  std::vector<finding> result;
  for (const auto& [name, members] :
       node.get_merged_map_state(singleton_failures_key).value_or(merged_map{}))
    for (const auto& [member, reason] : members)
      result.push_back({"the singleton " + in_quotes(name) + " keeps failing on "
                            + in_quotes(member) + ": "
                            + without_controls(std::string{reason.begin(), reason.end()}),
                        "remove the cause; until then it restarts after pauses of up to "
                            + std::to_string(restart_backoff::pause_max.count()) + " s"});
  return result;
}

} // namespace caf_gossip::detail
