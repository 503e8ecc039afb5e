/// When is a suspect dead? What others report of it is the evidence, and the downing policy the one
/// place that decides a death nobody ordered.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>

#include "caf_gossip/base/config/config.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/membership/members/record.hpp"
#include "caf_gossip/membership/message.hpp"

namespace caf_gossip {

/// What all reports about one member amount to.
struct evidence_summary {
  /// Observers that have reported it and are believed.
  std::size_t reporters = 0;
  /// Observers whose connection was refused. Every refusal counts, whoever reports it.
  std::size_t refusals = 0;
  /// Somebody found that its host takes connections.
  bool host_alive = false;

  friend bool operator==(const evidence_summary&, const evidence_summary&) = default;
};

/// Keeps the last report of each observer about each suspect.
class evidence_table {
public:
  /// Reports about one member. More of them could not change anything; they are refused and
  /// counted.
  static constexpr std::size_t reporters_max = 32;

  /// Adds a report about a version of the subject's record. It replaces what the same reporter has
  /// said of a lower version or incarnation, and is ignored if that was a higher one. Silence does
  /// not replace the finding that a host is alive, because it may be a lost packet. Returns whether
  /// anything changed.
  bool add(const member_ref& subject, std::uint64_t version, const node_id& reporter,
           evidence found);

  /// The member has a record with this version now, so reports about lower ones are void.
  void refuted(const node_id& subject, std::uint64_t version);

  /// Forgets the reports about a member.
  void close(const node_id& subject) { cases_.erase(subject); }
  void clear() { cases_.clear(); }
  void keep_only(evidence kind);

  /// Sums up the reports about exactly this incarnation and version. `counts` tells which reporters
  /// are believed; nothing = all.
  [[nodiscard]] evidence_summary
  about(const node_id& subject, std::uint64_t incarnation, std::uint64_t version,
        const std::function<bool(const node_id&)>& counts = {}) const;

  [[nodiscard]] std::size_t size() const { return cases_.size(); }
  [[nodiscard]] std::uint64_t refused() const { return refused_; }

private:
  struct report {
    std::uint64_t version = 0;
    evidence found = evidence::silent;

    friend bool operator==(const report&, const report&) = default;
  };

  struct open_case {
    std::uint64_t incarnation = 0;
    std::map<node_id, report> reports;
  };

  std::map<node_id, open_case> cases_;
  std::uint64_t refused_ = 0;
};

/// What the declaration of a death depends on besides the evidence.
struct suspicion_context {
  /// Members that could report it.
  std::size_t observers = 0;
  /// Other observers that are believed, so that they would confirm a suspicion.
  std::size_t confirmers = 0;
  /// It has come back from shared suspicions too often of late (flap_damping.hpp).
  bool flapping = false;

  friend bool operator==(const suspicion_context&, const suspicion_context&) = default;
};

/// Two independent refusals, or one when there is one observer, prove that a process is gone.
[[nodiscard]] bool is_proven(const evidence_summary& said, const suspicion_context& given);

class downing_policy {
public:
  virtual ~downing_policy() = default;

  /// Returns the moment at which a member that is suspect since `since` is dead; `never` = not as
  /// things are. `said` is what its observers say. Asked again at every change.
  [[nodiscard]] virtual time_point down_at(const record& suspect, time_point since,
                                           const evidence_summary& said,
                                           const suspicion_context& given) const = 0;
};

/// A time that shrinks with every independent report (Lifeguard 4.2), and with its evidence.
///
/// * With proof (`is_proven`) the member is dead at once.
/// * A single report is not believed while two other observers could confirm it: the link of its
///   sender may be bad.
/// * A flapping member has had its time to refute, so three reports, or all, are enough at once.
/// * A host that takes connections is alive, so its process may only be paused: the longest time.
/// * Otherwise longest - (longest - shortest) * log(C + 1) / log(K + 1), with C further reports of
///   K wanted ones; the shortest when there is nobody who could confirm.
/// * A node without a report leaves the declaration to those that have one. It waits for the
///   longest time where fewer than two others could bring one.
class suspicion_timeout : public downing_policy {
public:
  explicit suspicion_timeout(const config& cfg)
      : longest_(cfg.suspicion_timeout),
        shortest_(std::min<duration>(cfg.suspicion_timeout_min, longest_)),
        confirmations_(cfg.suspicion_confirmations) {}

  [[nodiscard]] time_point down_at(const record& suspect, time_point since,
                                   const evidence_summary& said,
                                   const suspicion_context& given) const override;

private:
  duration longest_;
  duration shortest_;
  std::size_t confirmations_;
};

} // namespace caf_gossip
