/// Makes one finding for each store with trouble, in place of all that the trouble causes.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "actors/cluster/extension/finding.hpp"
#include "caf_gossip/entities/census.hpp"
#include "caf_gossip/entities/placement/host_profile.hpp"

namespace caf_gossip::detail {

/// By entity type. A type may be missing.
using type_profiles = std::map<std::string, host_profile>;

class store_findings {
public:
  /// `profiles` must outlive this object.
  explicit store_findings(const type_profiles& profiles) : profiles_(profiles) {}

  /// `failures` are the host's failed calls and rows since the last check.
  void add_host(const entity_census& host, bool is_failing, std::uint64_t failures);
  /// Puts the findings of the stores in front, and removes those that they explain.
  void apply_to(std::vector<finding>& findings);

  [[nodiscard]] std::string name_of_store(const std::string& type) const;

private:
  /// Only the reports of the highest severity count.
  enum class severity : std::uint8_t { none, counted, timed_out, recovered, slow, failing };

  struct trouble {
    severity level = severity::none;
    /// Has the longest text of the reports, and their types and hosts.
    finding found;
    std::uint64_t failures = 0;
    std::uint64_t delay_ms = 0;
    std::uint64_t unsaved = 0;
  };

  [[nodiscard]] trouble& trouble_of(const std::string& type);
  /// Returns null if the store has a more severe report.
  trouble* add(severity level, const finding& report);
  [[nodiscard]] finding describe(const trouble& store) const;

  const type_profiles& profiles_;
  /// By the store's identity, or else its name.
  std::map<std::string, trouble> troubles_;
};

} // namespace caf_gossip::detail
