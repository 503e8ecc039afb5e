/// What `doctor` reports about replicated tables.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "actors/cluster/admin/doctor_window.hpp"
#include "actors/cluster/extension/finding.hpp"
#include "actors/cluster/tables/table_registry.hpp"

namespace caf_gossip {

/// Adds the table's name and the advice.
[[nodiscard]] finding describe_finding(const shared_table& table, const data::finding& found);

/// Returns a clause that begins with "; " and says why a wait for the table has failed, and what
/// ends that; empty if the table has no such problem.
[[nodiscard]] std::string why_waits_fail(shared_table& table);

/// Returns the problems that the table has now.
[[nodiscard]] std::vector<finding> findings_of(shared_table& table);

/// Not thread-safe.
class table_diagnosis {
public:
  /// Also reports the calls that were refused since the last report.
  void diagnose(const table_registry& registry, std::vector<finding>& findings, bool is_poll);

private:
  doctor_window<std::uint64_t> open_window_;
  std::map<std::string, doctor_window<std::uint64_t>> call_windows_;
};

} // namespace caf_gossip
