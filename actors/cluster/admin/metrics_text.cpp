#include "actors/cluster/admin/metrics_text.hpp"

#include <algorithm>
#include <chrono>
#include <map>
#include <set>
#include <string_view>

#include "actors/cluster/admin/family_writer.hpp"
#include "actors/cluster/admin/metric_writer.hpp"
#include "caf_gossip/base/seat_view.hpp"
#include "caf_gossip/net/transport.hpp"

namespace caf_gossip {

using net::transport_stats;

CAF_GOSSIP_FIELDS(transport_stats, frames_sent, bytes_sent, frames_received, bytes_received,
                  decode_errors, wrong_cluster, wrong_key, repeated, sends_refused,
                  deliveries_failed, inbound_dropped, connections_refused, strangers_refused,
                  connections_timed_out, datagrams_sent, datagrams_received, connections_opened,
                  connections_accepted, rejects_sent, discarded_at_stop, connections_open,
                  probes_refused, lookups, lookups_refused, other_users_refused)

namespace {

constexpr std::string_view cluster_gauges[] = {
    "members", "quarantined", "tombstones", "local_health", "entries",
    "bytes",   "blocked",     "waiting",    "in_flight",    "connections_open"};

void append_flag(family_writer& out, std::string_view name, const std::string& meaning,
                 bool is_set) {
  out.begin(name, "whether " + meaning);
  out.add("", is_set ? 1 : 0);
}

void append_members(family_writer& out, const membership_snapshot& now, bool is_ready) {
  std::map<std::string_view, int> by_status;
  for (const auto status :
       {member_status::joining, member_status::up, member_status::suspect, member_status::leaving})
    by_status[to_string(status)] = 0;
  for (const auto& member : now.members)
    ++by_status[to_string(member.rec.status)];
  append_flag(out, "joined", "this node has joined a cluster", now.joined);
  append_flag(out, "ready", "this node is ready for traffic", is_ready);
  append_flag(out, "client", "this node is a client, and so no member",
              now.mode == node_mode::client);
  append_flag(out, "side_stopped", "this node votes, and its side has no majority",
              now.seats && now.seats->is_stopped);
  out.begin("seats", "seats of the voter set; 0 unless this node votes");
  out.add("", now.seats ? now.seats->seats : 0);
  out.begin("seat_absent", "a seat of the voter set whose member is not here");
  if (std::set<node_id> named; now.seats) // Two sets may have one seat at different addresses.
    for (const auto& seat : now.seats->absent)
      if (named.insert(seat.id).second)
        out.add(escaped_label("seat", seat.id), 1);
  out.begin("members", "members as this node sees them, by status");
  for (const auto& [status, count] : by_status)
    out.add(escaped_label("status", status), count);
}

} // namespace

std::string metrics_text(const member_access& node, const process_counters& more,
                         const extension_list& extensions) {
  std::string result;
  family_writer out{result};
  append_members(out, *node.snapshot(), node.is_ready() && !more.are_workers_stuck);
  append_flag(out, "workers_stuck", "all workers of CAF are stuck", more.are_workers_stuck);
  if (const auto membership = node.metrics())
    metric_writer{result, "membership", cluster_gauges}.write_fields(*membership);
  metric_writer{result, "state", cluster_gauges}.write_fields(node.state_metrics());
  if (const auto network = node.network())
    metric_writer{result, "network", cluster_gauges}.write_fields(*network);
  metric_writer{result, "actors"}.write("uncounted", more.actors_uncounted);
  metric_writer{result, "state"}.write("undecodable", node.undecodable());
  metric_writer{result, "state"}.write("subscriptions_refused", more.subscriptions_refused);
  metric_writer{result, "network"}.write("descriptor_shortages", net::descriptor_shortages());
  metric_writer{result, "admin"}.write("refused", more.admin_refused);
  for (const auto& layer : extensions)
    layer->write_metrics(result);
  return result;
}

// -- durations ------------------------------------------------------------------------------------

namespace {

double seconds_between(unix_time begin, unix_time end) {
  return std::chrono::duration<double>{std::max(end - begin, unix_time::duration{0})}.count();
}

} // namespace

void event_durations::add(const member_status_changed& what) {
  const auto& member = what.member.id;
  const auto at = what.stamp.observed_at;
  const std::lock_guard guard{mutex_};
  if (what.to == member_status::suspect) {
    if (silent_since_.size() < suspects_max)
      silent_since_.try_emplace(member, at - what.why.silent_for);
  } else if (what.to != member_status::joining
             // The end of a leave changes nothing any more.
             && (what.to != member_status::removed || what.from != member_status::leaving)) {
    // The topology is told later, perhaps when all members know the change already.
    changed_at_ = changed_at_.value_or(at);
    const auto suspect = silent_since_.extract(member);
    if (suspect && what.to == member_status::dead)
      detection_.add(seconds_between(suspect.mapped(), at));
  }
}

void event_durations::converged(unix_time now) {
  const std::lock_guard guard{mutex_};
  if (changed_at_)
    dissemination_.add(seconds_between(*changed_at_, now));
  changed_at_.reset();
}

std::string event_durations::text() const {
  const std::lock_guard guard{mutex_};
  std::string result;
  family_writer out{result};
  out.begin("detection_seconds", "time from last contact with a member until it was declared dead",
            "histogram");
  out.add("", detection_);
  out.begin("dissemination_seconds", "time from a membership change until all members confirmed it",
            "histogram");
  out.add("", dissemination_);
  return result;
}

} // namespace caf_gossip
