/// How CAF serializes and prints the events and the values of this library.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/caf_version.hpp"
#include "caf_gossip/detail/fields.hpp"
#include "caf_gossip/membership/event.hpp"
#include "caf_gossip/membership/member_events.hpp"
#include "caf_gossip/membership/snapshot.hpp"
#include "caf_gossip/state/event.hpp"
#include "caf_gossip/state/metrics.hpp"
#include "caf_gossip/views.hpp"

namespace caf_gossip {

namespace detail {

/// The serialized part of a table of refusals. Its length is part of the wire format, and only the
/// protocols' codes are counted. The destructor writes loaded values back.
class serialized_refusals {
public:
  explicit serialized_refusals(std::array<std::uint64_t, errc_count>& table) : table_(table) {
    std::copy_n(table.begin(), counts_.size(), counts_.begin());
  }
  serialized_refusals(const serialized_refusals&) = delete;
  serialized_refusals& operator=(const serialized_refusals&) = delete;

  ~serialized_refusals() {
    // Saving must not write, because other threads may read the message.
    if (!std::equal(counts_.begin(), counts_.end(), table_.begin()))
      std::ranges::copy(counts_, table_.begin());
  }

  [[nodiscard]] auto& counts() { return counts_; }

private:
  std::array<std::uint64_t, errc_count>& table_;
  std::array<std::uint64_t, protocol_errc_count> counts_{};
};

} // namespace detail

// Like CAF_GOSSIP_FIELDS, for a struct whose last field is the table `refusals`.
// NOLINTBEGIN(bugprone-macro-parentheses): `type` is a type.
#define CAF_GOSSIP_METRIC_FIELDS(type, refusals, ...)                                              \
  template <class Inspector>                                                                       \
  detail::inspect_result<Inspector> inspect(Inspector& f, type& metrics) {                         \
    auto& [__VA_ARGS__, table] = metrics;                                                          \
    detail::serialized_refusals serialized{table};                                                 \
    return inspect_fields(f, #type, #__VA_ARGS__ ", " #refusals, __VA_ARGS__,                      \
                          serialized.counts());                                                    \
  }
// NOLINTEND(bugprone-macro-parentheses)

// -- values ---------------------------------------------------------------------------------------

CAF_GOSSIP_FIELDS(authority, host, port)
CAF_GOSSIP_FIELDS(member_ref, id, incarnation, address)
CAF_GOSSIP_FIELDS(record, id, address, incarnation, version, status, attrs)
CAF_GOSSIP_FIELDS(cause, kind, informant, suspicion, silent_for)
CAF_GOSSIP_FIELDS(topology, joined, left, dead, members, blocked, hash)
CAF_GOSSIP_FIELDS(member_view, rec, since, why)

/// `seats` stays within its process.
template <class Inspector>
detail::inspect_result<Inspector> inspect(Inspector& f, membership_snapshot& x) {
  return inspect_fields(f, "membership_snapshot",
                        "mode, self, joined, version, roster_hash, phase, confirmed_peers, peers, "
                        "members, is_isolated, is_cut_off, seeds_missing, clocks_off, has_formed, "
                        "silent_seeds, lost_voters",
                        x.mode, x.self, x.joined, x.version, x.roster_hash, x.phase,
                        x.confirmed_peers, x.peers, x.members, x.is_isolated, x.is_cut_off,
                        x.seeds_missing, x.clocks_off, x.has_formed, x.silent_seeds, x.lost_voters);
}

CAF_GOSSIP_METRIC_FIELDS(membership_metrics, messages_refused, members, quarantined, tombstones,
                         local_health, joined, left, dead, suspected, refuted, transitions_refused,
                         members_refused, tombstones_dropped, quarantine_dropped, records_stale,
                         send_failures, newer_records_suppressed, probes, probes_failed,
                         probes_relayed, probes_refused, suspicion_reports_refused,
                         flap_histories_dropped)

template <class Inspector>
detail::inspect_result<Inspector> inspect(Inspector& f, entry_signature& x) {
#if CAF_GOSSIP_CAF_1
  return f.apply([&x] { return std::string{x.bytes()}; },
                 [&x](std::string bytes) { x = entry_signature{std::move(bytes)}; });
#else
  std::string bytes{x.bytes()};
  const auto load = [&]() -> caf::error {
    x = entry_signature{std::move(bytes)};
    return {};
  };
  return f(bytes, caf::meta::load_callback(load));
#endif
}

CAF_GOSSIP_FIELDS(gossip_key_value, value, sequence_number, local_timestamp_unix_milliseconds,
                  removed, signature)
CAF_GOSSIP_METRIC_FIELDS(state_metrics, requests_refused, members, entries, bytes, tombstones,
                         blocked, waiting, in_flight, entries_accepted, entries_stale,
                         entries_refused, members_refused, waiting_dropped, own_conflicts,
                         requests_sent, requests_answered, requests_timed_out, requests_failed,
                         requests_rejected, requests_received, answers_unexpected, broadcasts_sent,
                         broadcasts_received, broadcasts_deferred, repairs, repairs_without_ranges,
                         repairs_refused, ranges_compared, entries_repaired, blocks_dropped,
                         signs_dropped)
#undef CAF_GOSSIP_METRIC_FIELDS

CAF_GOSSIP_FIELDS(gossiper_status, state, self, ticks, peers, is_whole, entries, entries_expected)
CAF_GOSSIP_FIELDS(setting_values, values)
CAF_GOSSIP_FIELDS(quarantine_view, id, address, reason, expires_at)
CAF_GOSSIP_FIELDS(blocked_view, id, incarnation, reason, since)
CAF_GOSSIP_FIELDS(consensus_stats, checks, refused, waiting)
CAF_GOSSIP_FIELDS(event_stats, published, kept, subscribers, state_subscriptions,
                  subscriptions_refused)

// -- events ---------------------------------------------------------------------------------------

CAF_GOSSIP_FIELDS(event_stamp, sequence, observed_at)
CAF_GOSSIP_FIELDS(startup, stamp, address, mode)
CAF_GOSSIP_FIELDS(startup_failed, stamp, code, reason)
CAF_GOSSIP_FIELDS(security_warning, stamp, reason)
CAF_GOSSIP_FIELDS(shutdown, stamp)
CAF_GOSSIP_FIELDS(shutdown_failed, stamp, code, reason)
CAF_GOSSIP_FIELDS(join_refused, stamp, seed, code, reason)
CAF_GOSSIP_FIELDS(self_declared_dead, stamp, self, informant, returns_at)
CAF_GOSSIP_FIELDS(member_status_changed, stamp, member, from, to, why, has_crashed)
CAF_GOSSIP_FIELDS(transition_refused, stamp, member, from, to, informant)
CAF_GOSSIP_FIELDS(member_quarantined, stamp, id, address, reason, expires_at)
CAF_GOSSIP_FIELDS(quarantine_cleared, stamp, id, address)
CAF_GOSSIP_FIELDS(tombstones_forgotten, stamp, members)
CAF_GOSSIP_FIELDS(rejoin_refused, stamp, member, code, reason)
CAF_GOSSIP_FIELDS(labels_changed, stamp, member, labels)
CAF_GOSSIP_FIELDS(oldest_changed, stamp, role, member)
CAF_GOSSIP_FIELDS(topology_updated, stamp, update)
CAF_GOSSIP_FIELDS(topology_apply_failed, stamp, reason)
CAF_GOSSIP_FIELDS(disseminated, stamp, peers, version)
CAF_GOSSIP_FIELDS(reconciling_requested, stamp, peer)
CAF_GOSSIP_FIELDS(conflict_detected, stamp, id, kept, refused)
CAF_GOSSIP_FIELDS(confirmed, stamp, version)
CAF_GOSSIP_FIELDS(seen_changed, stamp, peer, seen_by, peers)
CAF_GOSSIP_FIELDS(gossip_send_failed, stamp, target, code, reason)

template <class Inspector>
detail::inspect_result<Inspector> inspect(Inspector& f, gossip_update& x) {
  return inspect_fields(
      f, "gossip_update",
      "stamp, member_id, key, map_key, value, sequence_number, removed, revision, incarnation",
      x.stamp, x.member_id, x.key, x.map_key, x.value, x.sequence_number, x.removed, x.revision,
      x.incarnation);
}

CAF_GOSSIP_FIELDS(member_blocked, stamp, id, incarnation, reason)
CAF_GOSSIP_FIELDS(member_unblocked, stamp, id)
CAF_GOSSIP_FIELDS(gossip_request_failed, stamp, target, code, reason)
CAF_GOSSIP_FIELDS(gossip_input_refused, stamp, member_id, what, reason)
CAF_GOSSIP_FIELDS(state_received, stamp, source, entries, took, incarnation)
CAF_GOSSIP_FIELDS(side_changed, stamp, name, may_run)
CAF_GOSSIP_FIELDS(entity_states_lost, stamp, kind, slots, reason)
CAF_GOSSIP_FIELDS(entity_state_unreadable, stamp, kind, id, stored_version, host_version, reason)

} // namespace caf_gossip
