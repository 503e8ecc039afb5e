#include "caf_gossip/membership/suspicion/downing_policy.hpp"

#include <algorithm>
#include <cmath>
#include <utility>

namespace caf_gossip {

namespace {

/// Refusals that are proof.
constexpr std::size_t proof = 2;

/// Reporters that are believed, and confirmers that make one who is alone look wrong.
constexpr std::size_t quorum = 2;

/// Reporters that end a flapping member at once: two may both have bad links to it.
constexpr std::size_t majority = 3;

} // namespace

bool evidence_table::add(const member_ref& subject, std::uint64_t version, const node_id& reporter,
                         evidence found) {
  auto& known_case = cases_[subject.id];
  if (subject.incarnation < known_case.incarnation)
    return false;
  if (subject.incarnation > known_case.incarnation)
    known_case = {subject.incarnation, {}};
  const report fresh{version, found};
  const auto before = known_case.reports.find(reporter);
  if (before != known_case.reports.end()) {
    const auto& said = before->second;
    // A connection that came about is no accident; one that did not may have lost a packet.
    const bool may_be_lost = said.found == evidence::unresponsive && found == evidence::silent;
    if (version < said.version || (version == said.version && may_be_lost))
      return false;
    return std::exchange(before->second, fresh) != fresh;
  }
  if (known_case.reports.size() >= reporters_max) {
    ++refused_;
    return false;
  }
  known_case.reports.emplace(reporter, fresh);
  return true;
}

void evidence_table::refuted(const node_id& subject, std::uint64_t version) {
  if (const auto found = cases_.find(subject); found != cases_.end())
    std::erase_if(found->second.reports,
                  [version](const auto& one) { return one.second.version < version; });
}

void evidence_table::keep_only(evidence kind) {
  for (auto& [subject, known] : cases_)
    std::erase_if(known.reports, [kind](const auto& item) { return item.second.found != kind; });
  std::erase_if(cases_, [](const auto& item) { return item.second.reports.empty(); });
}

evidence_summary evidence_table::about(const node_id& subject, std::uint64_t incarnation,
                                       std::uint64_t version,
                                       const std::function<bool(const node_id&)>& counts) const {
  evidence_summary result;
  const auto found = cases_.find(subject);
  if (found == cases_.end() || found->second.incarnation != incarnation)
    return result;
  for (const auto& [reporter, said] : found->second.reports) {
    if (said.version != version)
      continue;
    result.reporters += !counts || counts(reporter) ? 1 : 0;
    result.refusals += said.found == evidence::refused ? 1 : 0;
    result.host_alive = result.host_alive || said.found == evidence::unresponsive;
  }
  return result;
}

bool is_proven(const evidence_summary& said, const suspicion_context& given) {
  return said.refusals > 0 && said.refusals >= std::min(proof, given.observers);
}

time_point suspicion_timeout::down_at(const record&, time_point since, const evidence_summary& said,
                                      const suspicion_context& given) const {
  if (is_proven(said, given))
    return since;
  if (said.reporters < quorum && given.confirmers >= quorum)
    return never;
  if (given.flapping && said.reporters >= std::min(majority, given.observers) && !said.host_alive)
    return since;
  if (said.reporters == 0 || said.host_alive)
    return since + longest_;
  const auto others = given.observers - std::min<std::size_t>(given.observers, 1);
  const auto wanted = std::min(confirmations_, others);
  const auto confirmed = std::min(said.reporters - 1, wanted);
  if (confirmed == wanted)
    return since + shortest_;
  const auto part =
      std::log(static_cast<double>(confirmed) + 1) / std::log(static_cast<double>(wanted) + 1);
  const auto spread = std::chrono::duration<double>(longest_ - shortest_) * part;
  return since + longest_ - std::chrono::duration_cast<duration>(spread);
}

} // namespace caf_gossip
