#include "caf_gossip/base/config/settings.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <limits>
#include <memory>

#include "caf_gossip/base/authority.hpp"
#include "caf_gossip/base/config/settings_file.hpp"
#include "caf_gossip/base/labels.hpp"
#include "caf_gossip/base/member_ref.hpp"
#include "caf_gossip/base/text/lines.hpp"
#include "caf_gossip/base/text/printable.hpp"

namespace caf_gossip {

namespace {

constexpr std::size_t cluster_name_bytes_max = 64;
constexpr std::size_t actor_name_bytes_max = 10;

template <class Number>
std::string digits(Number value) {
  std::array<char, 32> buffer{};
  const auto written = std::to_chars(buffer.data(), buffer.data() + buffer.size(), value);
  return {buffer.data(), written.ptr};
}

std::string show_time(milliseconds value) {
  constexpr std::array<std::pair<milliseconds::rep, std::string_view>, 3> greater_units{
      {{3'600'000, "h"}, {60'000, "min"}, {1000, "s"}}};
  const auto count = value.count();
  for (const auto& [size, suffix] : greater_units)
    if (count != 0 && count % size == 0)
      return digits(count / size).append(suffix);
  return digits(count) + "ms";
}

template <class... Visitors>
struct overloaded : Visitors... {
  using Visitors::operator()...;
};

template <class... Visitors>
overloaded(Visitors...) -> overloaded<Visitors...>;

/// Written so that NaN is out of every bound.
bool within(const setting& what, double value) {
  return value >= what.rule.min && value <= what.rule.max;
}

std::string span(const std::string& from, const std::string& to) {
  return from + " to " + to;
}

std::string whole(double bound) {
  return digits(static_cast<std::uint64_t>(bound));
}

milliseconds as_time(double bound) {
  return milliseconds{static_cast<milliseconds::rep>(bound)};
}

bool is_atom_char(char c) {
  return (c >= '0' && c <= '9') || (c >= 'A' && c <= 'Z') || (c >= 'a' && c <= 'z') || c == '_'
         || c == ' ';
}

/// Units with their size in milliseconds. "m" is none: it could be minutes or the beginning of
/// "ms".
constexpr std::array<std::pair<std::string_view, double>, 9> units{{{"ns", 1e-6},
                                                                    {"us", 1e-3},
                                                                    {"ms", 1},
                                                                    {"s", 1000},
                                                                    {"sec", 1000},
                                                                    {"min", 60'000},
                                                                    {"h", 3'600'000},
                                                                    {"d", 86'400'000},
                                                                    {"days", 86'400'000}}};

/// Numbers with a fraction are rounded on their way; whoever writes 0.5s means 500ms.
constexpr double rounding = 1e-6;
constexpr double time_max = 1e15;

std::string in_lower_case(std::string_view text) {
  std::string result{trimmed(text)};
  std::transform(result.begin(), result.end(), result.begin(), [](char c) {
    return c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
  });
  return result;
}

bool is_one_of(const std::string& word, std::initializer_list<std::string_view> those) {
  return std::find(those.begin(), those.end(), word) != those.end();
}

/// Reads a number as CAF does (sign, 0x, 0b, exponent), except that a leading zero is not octal.
/// Returns the text after the number, or nothing if `text` does not start with a number.
std::optional<std::string_view> read_number(std::string_view text, double& to) {
  const bool is_negative = text.starts_with('-');
  if (is_negative || text.starts_with('+'))
    text.remove_prefix(1);
  if (text.starts_with('-'))
    return std::nullopt;
  const auto* begin = std::to_address(text.begin());
  const auto* end = begin + text.size();
  std::from_chars_result read{};
  if (text.starts_with("0x") || text.starts_with("0b")) {
    std::uint64_t whole = 0;
    read = std::from_chars(begin + 2, end, whole, text[1] == 'x' ? 16 : 2);
    to = static_cast<double>(whole);
  } else {
    read = std::from_chars(begin, end, to);
  }
  if (read.ec != std::errc{} || !std::isfinite(to))
    return std::nullopt;
  to = is_negative ? -to : to;
  return std::string_view{read.ptr, end};
}

/// A decimal point is rejected, because "1.000" may mean a thousand.
template <class Integer>
bool read_whole(std::string_view text, Integer& to) {
  double value = 0;
  if (text.find('.') != std::string_view::npos || !read_value(text, value) || value < 0
      || value > std::numeric_limits<Integer>::max() || value != std::floor(value))
    return false;
  to = static_cast<Integer>(value);
  return true;
}

/// Errors: invalid_config, with the text of `duration_problem`.
expected<milliseconds> read_duration(std::string_view text) {
  const auto word = in_lower_case(text);
  double number = 0;
  const auto rest = read_number(word, number);
  if (!rest)
    return fail(errc::invalid_config, "");
  const auto* const unit =
      std::find_if(units.begin(), units.end(),
                   [name = trimmed(*rest)](const auto& entry) { return entry.first == name; });
  if (unit == units.end())
    return fail(errc::invalid_config, "a duration needs a unit: ms, s, min or h");
  const auto time = number * unit->second;
  if (std::abs(time) > time_max)
    return fail(errc::invalid_config, "the duration is too long");
  if (std::abs(time - std::round(time)) > rounding)
    return fail(errc::invalid_config, "a duration must be a whole number of milliseconds");
  return milliseconds{static_cast<milliseconds::rep>(std::round(time))};
}

/// The names as one text and its length. The compiler joins them, because the core has no state.
constexpr auto joined_names = [] {
  std::array<char, 256> text{};
  std::size_t size = 0;
  const auto add = [&](std::string_view part) {
    for (const char c : part)
      text.at(size++) = c;
  };
  for (const auto name : detector_names) {
    add(size == 0 ? "" : name == detector_names.back() ? " or " : ", ");
    add(name);
  }
  return std::pair{text, size};
}();

constexpr std::string_view detectors_in_words{joined_names.first.data(), joined_names.second};

// -- what texts are accepted -------------------------------------------------------------------

bool is_node_id_setting(std::string_view text) {
  return text.empty() || is_usable_node_id(node_id{text});
}

bool is_cluster_name(std::string_view text) {
  return !text.empty() && text.size() <= cluster_name_bytes_max
         && std::all_of(text.begin(), text.end(), [](char c) { return c >= 0x20 && c < 0x7f; });
}

bool is_bind_address(std::string_view text) {
  const authority where{std::string{text}, 1};
  // The way there and back refuses what only looks like a host, such as "host:1".
  return is_reachable(where) && parse_authority(to_string(where)) == where;
}

bool is_optional_path(std::string_view text) {
  constexpr std::size_t path_bytes_max = 4095;
  return text.size() <= path_bytes_max
         && std::none_of(text.begin(), text.end(), [](unsigned char c) { return c < ' '; });
}

/// All roles together have to fit into one attribute of a member.
bool is_role(std::string_view text) {
  constexpr std::size_t role_bytes_max = 15;
  return !text.empty() && text.size() <= role_bytes_max
         && std::all_of(text.begin(), text.end(), [](char c) {
              return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z')
                     || c == '-' || c == '_';
            });
}

/// The characters and the length of a Kubernetes label value, such as topology.kubernetes.io/zone.
bool is_zone(std::string_view text) {
  constexpr std::size_t zone_bytes_max = 63;
  return text.size() <= zone_bytes_max && std::all_of(text.begin(), text.end(), [](char c) {
           return c == '-' || c == '.' || (c != ' ' && is_atom_char(c));
         });
}

bool is_seed(std::string_view text) {
  const auto where = parse_authority(text);
  return where && is_reachable(*where);
}

bool is_advertise_setting(std::string_view text) {
  return text.empty() || is_seed(text);
}

bool is_seed_setting(std::string_view text) {
  return is_seed(text) || parse_seed_source(text).has_value();
}

bool is_admin_address(std::string_view text) {
  constexpr std::size_t socket_name_bytes_max = 107; // sockaddr_un
  if (text.starts_with("unix:/"))
    return is_optional_path(text)
           && text.size() - std::string_view{"unix:"}.size() <= socket_name_bytes_max;
  return text.empty() || parse_authority(text).has_value();
}

/// An actor is registered under a CAF atom: at most 10 characters of [0-9A-Za-z_ ].
bool is_actor_name(std::string_view text) {
  return !text.empty() && text.size() <= actor_name_bytes_max && text.front() != ' '
         && text.back() != ' ' && std::all_of(text.begin(), text.end(), is_atom_char);
}

template <const auto& Names>
bool is_among(std::string_view text) {
  return std::find(Names.begin(), Names.end(), text) != Names.end();
}

constexpr std::array<std::string_view, 2> modes{"member", "client"};
constexpr std::array<std::string_view, 2> log_formats{"text", "json"};
constexpr std::array<std::string_view, 3> dispatch_modes{"auto", "inline", "scheduler"};

// -- the list -------------------------------------------------------------------------------------

constexpr double kibibyte = 1024;
// In milliseconds.
constexpr double one_minute = 60'000;
constexpr double one_hour = 60 * one_minute;
constexpr double one_month = 720 * one_hour;

constexpr setting_rule from_to(double min, double max) {
  return {min, max};
}

constexpr setting_rule a_list(double most, bool (*takes)(std::string_view),
                              std::string_view which) {
  return {0, most, takes, which};
}

/// The shortest label takes three bytes.
constexpr std::size_t labels_max = labels_bytes_max / 3;

constexpr setting_rule a_text(bool (*takes)(std::string_view), std::string_view which) {
  return {0, 0, takes, which};
}

constexpr auto a_path = a_text(is_optional_path, "empty, or a printable path");
constexpr auto an_address = a_text(is_advertise_setting, "empty, or host:port (port 1 to 65535)");

using enum setting_section;

constexpr setting settings_table[] = {
    {"node-id", &config::node_id, "Unique name of the node; empty = random",
     a_text(is_node_id_setting,
            "empty, or 1 to 128 bytes of printable UTF-8 other than '.' and '..'"),
     everyday},
    {"cluster-name", &config::cluster_name,
     "Name of the cluster; nodes of other clusters are rejected",
     a_text(is_cluster_name, "1 to 64 printable ASCII characters"), everyday},
    {"bind-address", &config::bind_address, "Local address to listen on",
     a_text(is_bind_address, "a host name or an IP address without brackets"), everyday},
    {"port", &config::port, "TCP and UDP port to listen on; 0 = any free port", from_to(0, 65535),
     everyday},
    {"advertise", &config::advertise,
     "Address at which other nodes reach this node; empty = the bound address", an_address,
     everyday},
    {"seeds", &config::seeds, "Nodes to join through; the first seed may form the cluster alone",
     a_list(256, is_seed_setting,
            "host:port (port 1 to 65535), dns:host:port, srv:service or file:path"),
     everyday},
    {"roles", &config::roles, "Names by which programs select members, with cluster::members(role)",
     a_list(8, is_role, "1 to 15 letters, digits, '-' and '_'"), everyday},
    {"labels", &config::labels,
     "Keys and values that describe this member, 1024 bytes in all; they can change",
     a_list(labels_max, detail::is_label, detail::label_syntax), everyday},
    {"zone", &config::zone, "Availability zone of this node; empty = the unnamed zone",
     a_text(is_zone, "empty, or up to 63 letters, digits, '-', '_' and '.'"), everyday},
    {"profile", &config::profile, "Preset for all timing settings",
     a_text(is_among<profile_names>, "local, lan or wan"), everyday},
    {"state-dir", &config::state_dir,
     "Directory that persists the node's identity and last known peers", a_path, everyday},
    {"security-keyring-file", &config::security_keyring_file,
     "File with the cluster's secret keys; empty = no encryption", a_path, everyday},
    {"admin-address", &config::admin_address,
     "Address of the HTTP admin endpoint; empty = disabled",
     a_text(is_admin_address, "empty, host:port (port 0 = any) or unix:/path"), everyday},
    {"admin-token-file", &config::admin_token_file,
     "File with the admin bearer token; required beyond loopback", a_path, everyday},
    {"log-file", &config::log_file, "Log destination; empty = no log",
     a_text(is_optional_path, "empty, stdout, -, stderr or a path"), everyday},
    {"in-partition", &config::in_partition,
     "Split-brain strategy: which side keeps running singletons and entities",
     a_text(is_among<partition_names>, "auto, everybody, majority or oldest"), everyday},
    {"bootstrap-expect", &config::bootstrap_expect,
     "Members that a new cluster needs before it runs entities and singletons; 0 = not set",
     from_to(0, 16384), everyday},
    {"shutdown-timeout", &config::shutdown_timeout,
     "Upper bound for the whole graceful shutdown; 0 = up to 25s while the drain makes "
     "progress",
     from_to(0, one_hour), everyday},

    {"security-certificate-file", &config::security_certificate_file,
     "This node's certificate for mutual TLS; empty = no TLS", a_path, security},
    {"security-certificate-key-file", &config::security_certificate_key_file,
     "Private key of the certificate", a_path, security},
    {"security-authorities-file", &config::security_authorities_file, "Trusted CA certificates",
     a_path, security},
    {"security-insecure",
     &config::security_insecure,
     "Without keys, allow other users, and listening beyond loopback",
     {},
     security},
    {"security-trust", &config::security_trust,
     "Node authentication: shared cluster key (keys) or per-node signatures",
     a_text(is_among<trust_names>, "keys, signing, pinned or listed"), security},
    {"security-nodes-file", &config::security_nodes_file,
     "Allowlist of node keys, for security-trust=listed", a_path, security},
    {"admin-certificate-file", &config::admin_certificate_file,
     "Certificate of the admin endpoint; empty = no TLS", a_path, security},
    {"admin-certificate-key-file", &config::admin_certificate_key_file,
     "Private key of the admin endpoint's certificate", a_path, security},
    {"admin-insecure",
     &config::admin_insecure,
     "Serve the admin API in plain text beyond loopback, and without a token to all local users",
     {},
     security},
    {"admin-public-metrics",
     &config::admin_public_metrics,
     "Serve /metrics without the token, to all users, and in plain text",
     {},
     security},

    {"mode", &config::mode, "Join as a member, or use the cluster as a client",
     a_text(is_among<modes>, "member or client"), behavior},
    {"autostart", &config::autostart, "Start the node with the actor system", {}, behavior},
    {"log-format", &config::log_format, "Format of a log line",
     a_text(is_among<log_formats>, "text or json"), behavior},
    {"rejoin-when-declared-dead",
     &config::rejoin_when_declared_dead,
     "Rejoin as a new incarnation after being declared dead",
     {},
     behavior},
    {"stop-when-replaced",
     &config::stop_when_replaced,
     "Stop when another process takes over this node id",
     {},
     behavior},
    {"ready-when-cut-off",
     &config::ready_when_cut_off,
     "Keep reporting ready while no other member is reachable",
     {},
     behavior},
    {"actors-enabled",
     &config::actors_enabled,
     "Enable messaging between the actors of different nodes",
     {},
     behavior},
    {"wakeups-paused",
     &config::wakeups_paused,
     "Start without firing reminders or reactivating remembered entities on this host",
     {},
     behavior},
    {"host-weight", &config::host_weight,
     "Share of the shards that this host starts with, relative to the other hosts",
     from_to(1, 10'000), behavior},
    {"host-share-capped",
     &config::host_share_capped,
     "Own at most an eighth more shards than the share; rebalancing moves more shards",
     {},
     behavior},
    {"feed-retention", &config::feed_retention,
     "Age at which events leave the feed, once all followers have passed them; 0 = never",
     from_to(0, 120 * one_month), behavior},
    {"metrics-enabled", &config::metrics_enabled, "Collect and serve metrics", {}, behavior},
    {"enabled", &config::gossip_enabled, "Enable gossip", {}, behavior},

    {"members-max", &config::members_max, "Members of the cluster", from_to(1, 1'000'000), limits},
    {"clients-max", &config::clients_max, "Clients connected to this member", from_to(0, 65536),
     limits},
    {"network-bytes-max", &config::network_bytes_max, "Memory of the send and receive queues",
     from_to(1U << 20U, 1U << 31U), limits},
    {"datagram-bytes-max", &config::datagram_bytes_max,
     "Size of a UDP datagram before encryption; at most the network's MTU minus 96",
     from_to(576, 8900), limits},
    {"actors-message-bytes-max", &config::actors_message_bytes_max, "Size of one remote message",
     from_to(1U << 10U, 1U << 30U), limits},
    {"state-value-bytes-max", &config::state_value_bytes_max, "Size of one state value",
     from_to(64, 256.0 * kibibyte), limits},
    {"state-keys-max", &config::state_keys_max, "State keys per member, including map entries",
     from_to(1, 1'000'000), limits},
    {"state-member-bytes-max", &config::state_member_bytes_max, "State size per member",
     from_to(1024, 4'000'000'000), limits},
    {"state-bytes-max", &config::state_bytes_max, "State size of all members",
     from_to(1024, 4'000'000'000), limits},
    {"state-message-bytes-max", &config::state_message_bytes_max, "State size per gossip message",
     from_to(2176, 768.0 * kibibyte), limits},
    {"table-bytes-max", &config::table_bytes_max, "Size of all replicated tables",
     from_to(1024, 768U << 20U), limits},
    {"quarantine-max", &config::quarantine_max, "Quarantine entries", from_to(1, 1'000'000),
     limits},
    {"tombstones-max", &config::tombstones_max, "Tombstones of dead and removed members",
     from_to(1, 1'000'000), limits},

    {"interval", &config::gossip_interval, "Time between gossip rounds", from_to(1, one_hour),
     timing},
    {"request-timeout", &config::gossip_request_timeout, "Timeout of a protocol request",
     from_to(1, one_hour), timing},
    // The smallest interval is 1ms and the expiration must be longer.
    {"heartbeat-expiration", &config::heartbeat_expiration,
     "Silence after which a member is blocked", from_to(2, 24 * one_hour), timing},
    {"dissemination-batch", &config::dissemination_batch, "Batching window for updates",
     from_to(0, one_minute), timing},
    {"reconciliation-delay", &config::reconciliation_delay,
     "How long member lists may differ before anti-entropy starts", from_to(0, one_hour), timing},
    {"heartbeat-interval", &config::heartbeat_interval,
     "Time between heartbeats, sent to the observers round-robin", from_to(1, one_hour), timing},
    {"detector-poll-interval", &config::detector_poll_interval,
     "Polling period of the failure detector", from_to(1, one_minute), timing},
    {"detector-timeout", &config::detector_timeout, "Timeout of the fixed-timeout detector",
     from_to(1, one_hour), timing},
    {"phi-min-deviation", &config::phi_min_deviation,
     "Minimum standard deviation of heartbeat intervals", from_to(1, one_hour), timing},
    {"phi-acceptable-pause", &config::phi_acceptable_pause,
     "Pause tolerated beyond the mean heartbeat interval", from_to(0, one_hour), timing},
    {"phi-first-estimate", &config::phi_first_estimate,
     "Initial estimate of the heartbeat interval", from_to(1, one_hour), timing},
    {"probe-interval", &config::probe_interval, "Protocol period of the swim detector",
     from_to(1, one_hour), timing},
    {"probe-timeout", &config::probe_timeout,
     "Tolerated heartbeat lateness, and timeout of a direct probe", from_to(1, one_hour), timing},
    {"suspicion-timeout", &config::suspicion_timeout,
     "Time for a suspect to refute before it is declared dead", from_to(1, one_hour), timing},
    {"suspicion-timeout-min", &config::suspicion_timeout_min,
     "Suspicion timeout once observers confirm and the address does not respond",
     from_to(1, one_hour), timing},
    {"isolation-timeout", &config::isolation_timeout,
     "How long an isolated node declares no member dead", from_to(0, one_hour), timing},
    {"flap-half-life", &config::flap_half_life, "Half-life of the flap count", from_to(1, one_hour),
     timing},
    {"topology-emit-interval", &config::topology_emit_interval,
     "Batching window for changes of the topology", from_to(0, one_minute), timing},
    {"quarantine-ttl", &config::quarantine_ttl, "First quarantine of a dead member; 0 = none",
     from_to(0, one_month), timing},
    {"quarantine-ttl-max", &config::quarantine_ttl_max,
     "Maximum quarantine after repeated removals", from_to(0, one_month), timing},
    {"tombstone-ttl", &config::tombstone_ttl,
     "Retention of the tombstones of dead and removed members", from_to(1, one_month), timing},
    {"join-retry-min", &config::join_retry_min,
     "Initial backoff between join attempts, and time between beacons to an absent seed",
     from_to(1, one_hour), timing},
    {"join-retry-max", &config::join_retry_max, "Maximum backoff between join attempts",
     from_to(1, one_hour), timing},
    {"form-alone-after", &config::form_alone_after,
     "Wait before forming a cluster alone if the seeds resolve to no address", from_to(0, one_hour),
     timing},
    {"leave-timeout", &config::leave_timeout,
     "Wait for progress of the drain, and again for peers to acknowledge the leave",
     from_to(0, one_hour), timing},
    {"leaving-timeout", &config::leaving_timeout, "Time until a leaving member is removed",
     from_to(1, one_hour), timing},
    {"reconnect-interval", &config::reconnect_interval,
     "Time between pings to a dead member, to heal partitions", from_to(10, one_month), timing},

    {"fan-out", &config::gossip_fan_out, "Peers per gossip round", from_to(1, 1024), tuning},
    {"max-send", &config::gossip_max_send, "Member states per gossip request", from_to(1, 16384),
     tuning},
    {"actor-name", &config::gossip_actor_name, "Registry name of the gossip actor",
     a_text(is_actor_name, "1 to 10 letters, digits, '_' and inner spaces"), tuning},
    {"dissemination-bursts", &config::dissemination_bursts,
     "Retransmission bursts between rounds, with exponential backoff", from_to(0, 16), tuning},
    {"dissemination-retransmit", &config::dissemination_retransmit,
     "Transmissions per update, multiplied by log2(members)", from_to(1, 16), tuning},
    {"detector", &config::detector, "Failure detector",
     a_text(is_among<detector_names>, detectors_in_words), tuning},
    {"heartbeat-observers", &config::heartbeat_observers, "Members that monitor each member",
     from_to(1, 1024), tuning},
    {"phi-threshold", &config::phi_threshold, "Phi at which a peer is suspected",
     from_to(0.01, 300), tuning},
    {"phi-window", &config::phi_window, "Heartbeat intervals sampled by phi-accrual",
     from_to(2, 10'000), tuning},
    {"probe-helpers", &config::probe_helpers, "Members asked for an indirect probe", from_to(0, 64),
     tuning},
    {"suspicion-confirmations", &config::suspicion_confirmations,
     "Confirmations that reduce the suspicion timeout to its minimum", from_to(0, 16), tuning},
    {"flap-cut-off", &config::flap_cut_off,
     "Recent refuted suspicions at which a member is flapping; 0 = never", from_to(0, 1000),
     tuning},
    {"actors-dispatch", &config::actors_dispatch,
     "Where handlers of remote messages run; auto = inline unless scheduler.max-threads is set",
     a_text(is_among<dispatch_modes>, "auto, inline or scheduler"), tuning},
    {"actors-reader-threads", &config::actors_reader_threads,
     "Threads that decode remote messages; 0 = one per 4 CPUs, at most 4", from_to(0, 64), tuning},
};

} // namespace

std::span<const setting> all_settings() {
  return settings_table;
}

const setting* find_setting(std::string_view name) {
  const auto* found = std::ranges::find(settings_table, name, &setting::name);
  return found == std::end(settings_table) ? nullptr : found;
}

std::string_view all_detector_names() {
  return detectors_in_words;
}

// -- values as texts ---------------------------------------------------------------------------

std::string show(const setting_value& value) {
  const auto shown = overloaded{
      [](bool is_on) -> std::string { return is_on ? "true" : "false"; },
      [](milliseconds time) { return show_time(time); },
      [](const std::optional<milliseconds>& time) {
        return time ? show_time(*time) : std::string{disabled_text};
      },
      [](const std::string& text) { return "\"" + text + "\""; },
      [](const std::vector<std::string>& list) {
        std::string result = "[";
        for (const auto& item : list)
          result.append(result.size() > 1 ? ", " : "").append(show(item));
        return result + "]";
      },
      [](auto number) { return digits(number); },
  };
  return std::visit(shown, value);
}

bool read_value(std::string_view text, bool& to) {
  const auto word = in_lower_case(text);
  const bool is_true = is_one_of(word, {"true", "yes", "on", "1"});
  if (!is_true && !is_one_of(word, {"false", "no", "off", "0"}))
    return false;
  to = is_true;
  return true;
}

bool read_value(std::string_view text, std::uint16_t& to) {
  return read_whole(text, to);
}

bool read_value(std::string_view text, std::uint32_t& to) {
  return read_whole(text, to);
}

bool read_value(std::string_view text, double& to) {
  const auto word = in_lower_case(text);
  double value = 0;
  const auto rest = read_number(word, value);
  if (!rest || !rest->empty())
    return false;
  to = value;
  return true;
}

bool read_value(std::string_view text, milliseconds& to) {
  const auto value = read_duration(text);
  if (value)
    to = *value;
  return value.has_value();
}

std::string duration_problem(std::string_view text) {
  const auto value = read_duration(text);
  return value ? std::string{} : value.error().text;
}

bool read_value(std::string_view text, std::optional<milliseconds>& to) {
  if (is_one_of(in_lower_case(text), {disabled_text, "off"})) {
    to.reset();
    return true;
  }
  milliseconds value{};
  if (!read_value(text, value))
    return false;
  to = value;
  return true;
}

// -- what is allowed ---------------------------------------------------------------------------

bool accepts(const setting& what, const setting_value& value) {
  const auto accepted = overloaded{
      [](bool) { return true; },
      [&](milliseconds time) { return within(what, static_cast<double>(time.count())); },
      [&](const std::optional<milliseconds>& time) { return !time || accepts(what, *time); },
      [&](const std::string& text) { return what.rule.accepts(text); },
      [&](const std::vector<std::string>& list) {
        return within(what, static_cast<double>(list.size()))
               && std::all_of(list.begin(), list.end(), what.rule.accepts);
      },
      [&](auto number) { return within(what, number); },
  };
  return std::visit(accepted, value);
}

std::string allowed(const setting& what, const setting_value& value) {
  const auto times = [&what] {
    return span(show(as_time(what.rule.min)), show(as_time(what.rule.max)));
  };
  const auto described = overloaded{
      [](bool) -> std::string { return "true or false"; },
      [&](double) { return span(digits(what.rule.min), digits(what.rule.max)); },
      [&](milliseconds) { return times(); },
      [&](const std::optional<milliseconds>&) {
        return times() + ", or " + std::string{disabled_text};
      },
      [&](const std::string&) { return std::string{what.rule.allowed}; },
      [&](const std::vector<std::string>&) {
        return "at most " + whole(what.rule.max) + " of: " + std::string{what.rule.allowed};
      },
      [&](auto) { return span(whole(what.rule.min), whole(what.rule.max)); },
  };
  return std::visit(described, value);
}

std::string refusal_text(std::string_view name, const std::string& value,
                         const std::string& allowed_text) {
  return std::string{settings_group} + "." + std::string{name} + " = " + printable(value)
         + "; expected " + allowed_text + lookalike_hint(value);
}

// -- changing them -----------------------------------------------------------------------------

std::map<std::string, std::string> show_all(const config& cfg) {
  std::map<std::string, std::string> result;
  for_each_setting(cfg, [&result](const setting& what, const auto& value) {
    result.emplace(what.name, show(value));
  });
  return result;
}

expected<void> allow_change(const config& now, const config& wanted) {
  const auto before = show_all(now);
  for (const auto& [name, value] : show_all(wanted))
    if (value != before.at(name)
        && std::find(live_settings.begin(), live_settings.end(), name) == live_settings.end())
      return fail(errc::invalid_state, std::string{settings_group}.append(".").append(name)
                                           + " cannot be changed at run time; restart the node");
  return validate(wanted);
}

// -- seeds ----------------------------------------------------------------------------------------

std::optional<seed_source> parse_seed_source(std::string_view text) {
  const auto end = text.find(':');
  if (end == std::string_view::npos)
    return std::nullopt;
  const auto from = text.substr(0, end);
  const auto rest = text.substr(end + 1);
  if (rest.empty() || !is_optional_path(rest))
    return std::nullopt;
  if (from == "file")
    return seed_source{seed_source::kind::file, std::string{rest}};
  if (from == "srv" && rest.find_first_of(": /") == std::string_view::npos)
    return seed_source{seed_source::kind::srv, std::string{rest}};
  const auto where = parse_authority(rest);
  if (from == "dns" && where && is_reachable(*where))
    return seed_source{seed_source::kind::dns, where->host, where->port};
  return std::nullopt;
}

} // namespace caf_gossip
