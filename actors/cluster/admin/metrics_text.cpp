#include "actors/cluster/admin/metrics_text.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <map>
#include <string_view>
#include <utility>

#include "actors/remoting/links/remoting_counters.hpp"
#include "caf_gossip/actor_directory.hpp"
#include "caf_gossip/inspect.hpp"
#include "caf_gossip/net/transport.hpp"
#include "caf_gossip/tracing.hpp"

namespace caf_gossip {

using net::transport_stats;

CAF_GOSSIP_FIELDS(transport_stats, frames_sent, bytes_sent, frames_received, bytes_received,
                  decode_errors, wrong_cluster, wrong_key, repeated, sends_refused,
                  deliveries_failed, inbound_dropped, connections_refused, strangers_refused,
                  connections_timed_out, datagrams_sent, datagrams_received, connections_opened,
                  connections_accepted, rejects_sent, discarded_at_stop, connections_open,
                  probes_refused, lookups, lookups_refused)
CAF_GOSSIP_FIELDS(tracing_metrics, spans_exported, spans_dropped, spans_truncated,
                  traces_rate_limited, headers_malformed, contexts_dropped)

namespace {

/// What may fall as well as rise.
constexpr std::string_view gauges[] = {"members",
                                       "quarantined",
                                       "tombstones",
                                       "local_health",
                                       "entries",
                                       "bytes",
                                       "blocked",
                                       "waiting",
                                       "in_flight",
                                       "connections_open",
                                       "names",
                                       "clients",
                                       "client_subscriptions",
                                       "entity_subscriptions",
                                       "relayed_connections",
                                       "relay_circuits",
                                       "relay_bytes_in_flight"};

/// An inspector that writes each field as a metric with its name.
class metric_writer {
public:
  using result_type = void;

  metric_writer(std::string& to, std::string_view part) : to_(to), part_(part) {}

  template <class... Fields>
  void read(std::string_view names, const Fields&... fields) {
    (write(take_field_name(names), fields), ...);
  }

  void write(std::string_view field, std::uint64_t value) {
    to_.append(begin(field, "")).append(" ").append(std::to_string(value)).append("\n");
  }

private:
  /// Counters by reason. Those that are 0 are left out, because most always are.
  template <std::size_t Count>
  void write(std::string_view field, const std::array<std::uint64_t, Count>& values) {
    const auto name = begin(field, "reason");
    for (std::size_t i = 0; i < Count; ++i)
      if (values[i] > 0)
        to_.append(name)
            .append("{reason=\"")
            .append(reason<Count>(i))
            .append("\"} ")
            .append(std::to_string(values[i]) + "\n");
  }

  template <std::size_t Count>
  static std::string_view reason(std::size_t number) {
    if constexpr (Count == detail::protocol_errc_count)
      return to_string(static_cast<errc>(number));
    else
      return to_string(static_cast<wire::decode_error>(number));
  }

  /// Writes the lines in front of a metric, and returns its name.
  std::string begin(std::string_view field, std::string_view by) {
    const bool is_gauge = std::ranges::count(gauges, field) > 0;
    auto words = std::string{field};
    std::replace(words.begin(), words.end(), '_', ' ');
    auto name = "caf_gossip_" + std::string{part_} + "_" + std::string{field};
    name += is_gauge ? "" : "_total";
    to_.append("# HELP " + name + " " + words + " (" + std::string{part_} + ")")
        .append(by.empty() ? "" : ", by reason")
        .append("\n# TYPE " + name + (is_gauge ? " gauge\n" : " counter\n"));
    return name;
  }

  std::string& to_;
  std::string_view part_;
};

template <class Metrics>
void append(std::string& to, std::string_view part, Metrics what) {
  metric_writer writer{to, part};
  inspect(writer, what);
}

void append_flag(std::string& to, const std::string& name, const char* meaning, bool is_set) {
  const auto metric = "caf_gossip_" + name;
  to += "# HELP " + metric + " whether " + meaning + "\n# TYPE " + metric + " gauge\n" + metric
        + (is_set ? " 1\n" : " 0\n");
}

void append_members(std::string& to, const membership_snapshot& now, bool is_ready) {
  std::map<std::string_view, int> by_status;
  for (const auto status :
       {member_status::joining, member_status::up, member_status::suspect, member_status::leaving})
    by_status[to_string(status)] = 0;
  for (const auto& member : now.members)
    ++by_status[to_string(member.rec.status)];
  append_flag(to, "joined", "this node has joined a cluster", now.joined);
  append_flag(to, "ready", "this node is ready for traffic", is_ready);
  append_flag(to, "client", "this node is a client, and so no member",
              now.mode == node_mode::client);
  to += "# HELP caf_gossip_members members as this node sees them, by status\n"
        "# TYPE caf_gossip_members gauge\n";
  for (const auto& [status, count] : by_status)
    to.append("caf_gossip_members{status=\"")
        .append(status)
        .append("\"} ")
        .append(std::to_string(count) + "\n");
}

} // namespace

std::string metrics_text(const cluster& node, const process_counters& more) {
  std::string result;
  append_members(result, *node.snapshot(), node.is_ready() && !more.are_workers_stuck);
  append_flag(result, "workers_stuck", "all workers of CAF are stuck", more.are_workers_stuck);
  if (const auto membership = node.metrics())
    append(result, "membership", *membership);
  append(result, "state", node.state_metrics());
  if (const auto network = node.network())
    append(result, "network", *network);
  append(result, "actors", node.actor_metrics());
  metric_writer actors{result, "actors"};
  const auto* remote = more.remote_messages;
  actors.write("messages_sent", remote != nullptr ? remote->messages_sent.load() : 0);
  actors.write("messages_received", remote != nullptr ? remote->messages_received.load() : 0);
  actors.write("dials_deferred", remote != nullptr ? remote->dials_deferred.load() : 0);
  actors.write("relay_searches_deferred",
               remote != nullptr ? remote->relay_searches_deferred.load() : 0);
  actors.write("uncounted", more.actors_uncounted);
  metric_writer{result, "state"}.write("undecodable", node.undecodable());
  append(result, "tracing", tracing_metrics_of(node));
  metric_writer{result, "admin"}.write("refused", more.admin_refused);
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
  return detection_.text("caf_gossip_detection_seconds",
                         "time from last contact with a member until it was declared dead")
         + dissemination_.text("caf_gossip_dissemination_seconds",
                               "time from a membership change until all members confirmed it");
}

} // namespace caf_gossip
