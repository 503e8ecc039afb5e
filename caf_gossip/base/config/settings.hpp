/// The one list of all settings: name, meaning and bounds, each with its field of `config`.
///
/// Validation, the options of the actor system and the table in the documentation all walk through
/// it, so a setting that is added here is checked, offered and documented.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "caf_gossip/base/config/config.hpp"

namespace caf_gossip {

/// The option group of the settings: their full names are "gossip." and the name.
inline constexpr std::string_view settings_group = "gossip";

/// Text that switches an optional setting off.
inline constexpr std::string_view disabled_text = "disabled";

/// What is known of one setting apart from its value.
struct setting {
  /// Lower-case words joined by '-'.
  std::string_view name;
  /// One sentence for people, without a full stop.
  std::string_view meaning;
  /// Bounds, both allowed: of a number, of a time in milliseconds, or of the count of a list.
  double min = 0;
  double max = 0;
  /// Texts, and every element of a list: the predicate and its description.
  bool (*accepts)(std::string_view) = nullptr;
  std::string_view allowed = {};
};

// -- what texts are accepted -------------------------------------------------------------------

[[nodiscard]] bool is_node_id_setting(std::string_view text);
[[nodiscard]] bool is_cluster_name(std::string_view text);
[[nodiscard]] bool is_bind_address(std::string_view text);
[[nodiscard]] bool is_optional_bind_address(std::string_view text);
[[nodiscard]] bool is_advertise_setting(std::string_view text);
[[nodiscard]] bool is_seed(std::string_view text);
[[nodiscard]] bool is_seed_setting(std::string_view text);
[[nodiscard]] bool is_admin_address(std::string_view text);
/// All roles together have to fit into one attribute of a member.
[[nodiscard]] bool is_role(std::string_view text);
/// An actor is registered under a CAF atom: at most 10 characters of [0-9A-Za-z_ ].
[[nodiscard]] bool is_actor_name(std::string_view text);
[[nodiscard]] bool is_detector_name(std::string_view text);
[[nodiscard]] std::string_view all_detector_names();
[[nodiscard]] bool is_trust_name(std::string_view text);
[[nodiscard]] bool is_log_format(std::string_view text);
[[nodiscard]] bool is_mode(std::string_view text);
[[nodiscard]] bool is_partition_name(std::string_view text);
[[nodiscard]] bool is_optional_path(std::string_view text);

// -- values as texts ---------------------------------------------------------------------------

/// A value of any setting.
using setting_value =
    std::variant<bool, std::uint16_t, std::uint32_t, double, milliseconds,
                 std::optional<milliseconds>, std::string, std::vector<std::string>>;

/// Returns the value as people write it: 500ms, 10s, 3, true, disabled, texts in quotes, lists in
/// brackets. In a configuration file `disabled` needs quotes too.
[[nodiscard]] std::string show(const setting_value& value);

/// Each reads a value where the text has only one meaning, and returns false otherwise. Upper and
/// lower case do not matter, numbers are decimal, and a time needs a unit: 250ms, 0.5 s, 2min, 1h.
[[nodiscard]] bool read_value(std::string_view text, bool& to);
[[nodiscard]] bool read_value(std::string_view text, std::uint16_t& to);
[[nodiscard]] bool read_value(std::string_view text, std::uint32_t& to);
[[nodiscard]] bool read_value(std::string_view text, double& to);
[[nodiscard]] bool read_value(std::string_view text, milliseconds& to);
[[nodiscard]] bool read_value(std::string_view text, std::optional<milliseconds>& to);

/// Tells whether the value is within the bounds of its setting.
[[nodiscard]] bool accepts(const setting& what, const setting_value& value);

/// Says what is allowed for a setting, as "1ms to 1h". Of the value only its type matters.
[[nodiscard]] std::string allowed(const setting& what, const setting_value& value);

/// Returns the text of an invalid_config: "gossip.interval = 0ms; allowed are 1ms to 1h". Long
/// values are cut, control characters replaced.
[[nodiscard]] std::string refusal_text(std::string_view name, const std::string& value,
                                       const std::string& allowed_text);

// -- the list ----------------------------------------------------------------------------------

inline constexpr double bytes_per_kibibyte = 1024;
inline constexpr double milliseconds_per_minute = 60'000;
inline constexpr double milliseconds_per_hour = 3'600'000;
inline constexpr double milliseconds_per_month = 720 * milliseconds_per_hour;

template <class Config, class F>
void for_each_identity_setting(Config& cfg, F& f) {
  f(setting{"node-id", "Name of the node; empty = a random one", 0, 0, is_node_id_setting,
            "empty, or 1 to 128 bytes of UTF-8 without control characters, but not '.' or '..'"},
    cfg.node_id);
  f(setting{"cluster-name", "Name of the cluster; nodes of other clusters are refused", 0, 0,
            is_cluster_name, "1 to 64 printable ASCII characters"},
    cfg.cluster_name);
  f(setting{"bind-address", "Local host name or address to listen on", 0, 0, is_bind_address,
            "a host name, an IPv4 address or an IPv6 address without brackets"},
    cfg.bind_address);
  f(setting{"port", "Local port to listen on; 0 = the kernel chooses", 0, 65535}, cfg.port);
  f(setting{"advertise", "Authority that others reach this node at; empty = the bound one", 0, 0,
            is_advertise_setting,
            "empty, or host:port, 1.2.3.4:port or [ipv6]:port with a port of 1 to 65535"},
    cfg.advertise);
  f(setting{"seeds", "Nodes to join through; the first one may form the cluster alone", 0, 256,
            is_seed_setting,
            "host:port, 1.2.3.4:port or [ipv6]:port with a port of 1 to 65535; or dns:host:port, "
            "srv:service or file:path, for all addresses there"},
    cfg.seeds);
  f(setting{"roles", "What this node is for; other members choose it by these words", 0, 8, is_role,
            "words of 1 to 15 letters, digits, '-' and '_'"},
    cfg.roles);
  f(setting{"mode", "Whether this node is in the cluster, or only uses it", 0, 0, is_mode,
            "member or client"},
    cfg.mode);
  f(setting{"clients-max", "Clients that may be connected to this member", 0, 65536},
    cfg.clients_max);
  f(setting{"autostart", "Start with the actor system"}, cfg.autostart);
  f(setting{"state-dir",
            "Folder where the node remembers who it was and where its cluster was; empty = nowhere",
            0, 0, is_optional_path, "empty, or a path without control characters"},
    cfg.state_dir);
}

template <class Config, class F>
void for_each_security_setting(Config& cfg, F& f) {
  f(setting{"security-keyring-file",
            "File with the secret keys of the cluster, one in each line; empty = no encryption", 0,
            0, is_optional_path, "empty, or a path without control characters"},
    cfg.security_keyring_file);
  f(setting{"security-certificate-file",
            "File with the certificate of this node, for TLS between the nodes; empty = no TLS", 0,
            0, is_optional_path, "empty, or a path without control characters"},
    cfg.security_certificate_file);
  f(setting{"security-certificate-key-file", "File with the private key of that certificate", 0, 0,
            is_optional_path, "empty, or a path without control characters"},
    cfg.security_certificate_key_file);
  f(setting{"security-authorities-file",
            "File with the authorities whose certificates this node believes", 0, 0,
            is_optional_path, "empty, or a path without control characters"},
    cfg.security_authorities_file);
  f(setting{"security-insecure", "Listen on other addresses than loopback even without keys"},
    cfg.security_insecure);
  f(
      setting{
          "security-trust",
          "Who is believed what it says of a node: all that have the keys, or only the node itself",
          0, 0, is_trust_name, "keys, signing, pinned or listed"},
      cfg.security_trust);
  f(setting{"security-nodes-file",
            "File with the keys of the nodes that may come, for security-trust=listed", 0, 0,
            is_optional_path, "empty, or a path without control characters"},
    cfg.security_nodes_file);
  f(setting{"network-bytes-max",
            "Memory for messages that wait to be sent or read; strangers cannot take more",
            1U << 20U, 1U << 31U},
    cfg.network_bytes_max);
}

template <class Config, class F>
void for_each_admin_setting(Config& cfg, F& f) {
  f(setting{"admin-address", "Where operators reach the node by HTTP; empty = nowhere", 0, 0,
            is_admin_address,
            "empty, or host:port, 1.2.3.4:port or [ipv6]:port; port 0 = the kernel chooses; or "
            "unix:/path"},
    cfg.admin_address);
  f(setting{"admin-token-file",
            "File with the word that operators have to know; needed beyond loopback", 0, 0,
            is_optional_path, "empty, or a path without control characters"},
    cfg.admin_token_file);
  f(setting{"log-file", "Where the node writes what happens; empty = nowhere", 0, 0,
            is_optional_path, "empty, stdout, stderr, or a path without control characters"},
    cfg.log_file);
  f(setting{"log-format", "Format of the log: one sentence or one JSON object in each line", 0, 0,
            is_log_format, "text or json"},
    cfg.log_format);
}

template <class Config, class F>
void for_each_actors_setting(Config& cfg, F& f) {
  f(setting{"actors-enabled", "Let the actors of this node and those of others reach each other"},
    cfg.actors_enabled);
  f(setting{"actors-message-bytes-max", "The longest message between actors of two nodes",
            1U << 10U, 1U << 30U},
    cfg.actors_message_bytes_max);
  // Those below had a meaning while actors had a port of their own.
  f(setting{"actors-bind-address", "Without effect: actors use the port of the node", 0, 0,
            is_optional_bind_address,
            "empty, a host name, an IPv4 address or an IPv6 address without brackets"},
    cfg.actors_bind_address);
  f(setting{"actors-port", "Without effect: actors use the port of the node", 0, 65535},
    cfg.actors_port);
  f(setting{"actors-advertise", "Without effect: actors use the port of the node", 0, 0,
            is_advertise_setting,
            "empty, or host:port, 1.2.3.4:port or [ipv6]:port with a port of 1 to 65535"},
    cfg.actors_advertise);
}

template <class Config, class F>
void for_each_gossip_setting(Config& cfg, F& f) {
  f(setting{"interval", "Time between two rounds of gossip", 1, milliseconds_per_hour},
    cfg.gossip_interval);
  f(setting{"request-timeout", "Time to wait for the answer to a request", 1,
            milliseconds_per_hour},
    cfg.gossip_request_timeout);
  f(setting{"fan-out", "Peers that one round goes to", 1, 1024}, cfg.gossip_fan_out);
  f(setting{"max-send", "Member states in one request", 1, 16384}, cfg.gossip_max_send);
  // The smallest interval is 1ms and the expiration must be longer.
  f(setting{"heartbeat-expiration", "Silence after which a member is blocked", 2,
            24 * milliseconds_per_hour},
    cfg.heartbeat_expiration);
  f(setting{"actor-name", "Name under which the gossiper is registered", 0, 0, is_actor_name,
            "1 to 10 characters of 0-9, A-Z, a-z, _ and space, no space at either end"},
    cfg.gossip_actor_name);
  f(setting{"enabled", "Send and receive at all"}, cfg.gossip_enabled);
}

template <class Config, class F>
void for_each_state_setting(Config& cfg, F& f) {
  f(setting{"state-value-bytes-max", "Bytes of one value", 64, 256.0 * bytes_per_kibibyte},
    cfg.state_value_bytes_max);
  f(setting{"state-keys-max", "Keys of one member, entries of maps included", 1, 1'000'000},
    cfg.state_keys_max);
  f(setting{"state-member-bytes-max", "Bytes of keys and values of one member, 128 more for each",
            1024, 4'000'000'000},
    cfg.state_member_bytes_max);
  f(setting{"state-bytes-max", "Bytes of keys and values of all members, 128 more for each", 1024,
            4'000'000'000},
    cfg.state_bytes_max);
  f(setting{"state-message-bytes-max", "Bytes of keys and values in one message, 128 more for each",
            2176, 768.0 * bytes_per_kibibyte},
    cfg.state_message_bytes_max);
}

template <class Config, class F>
void for_each_dissemination_setting(Config& cfg, F& f) {
  f(setting{"dissemination-batch", "Updates within this time leave in one message", 0,
            milliseconds_per_minute},
    cfg.dissemination_batch);
  f(setting{"dissemination-bursts",
            "Bursts that repeat updates between two rounds; each waits twice as long", 0, 16},
    cfg.dissemination_bursts);
  f(setting{"dissemination-retransmit",
            "How often one node sends one update, times the binary logarithm of the number of "
            "members",
            1, 16},
    cfg.dissemination_retransmit);
  f(setting{"reconciliation-delay",
            "Two members whose roster hashes differ for this long compare their rosters", 0,
            milliseconds_per_hour},
    cfg.reconciliation_delay);
}

template <class Config, class F>
void for_each_detection_setting(Config& cfg, F& f) {
  f(setting{"heartbeat-interval", "Time between two heartbeats; they go to the observers in turn",
            1, milliseconds_per_hour},
    cfg.heartbeat_interval);
  f(setting{"heartbeat-observers", "Members that get the heartbeats of one member", 1, 1024},
    cfg.heartbeat_observers);
  f(setting{"detector-poll-interval", "How often the suspicions are read", 1,
            milliseconds_per_minute},
    cfg.detector_poll_interval);
  f(setting{"detector", "Which failure detector observes the peers", 0, 0, is_detector_name,
            all_detector_names()},
    cfg.detector);
  f(setting{"detector-timeout", "Silence after which the fixed-timeout detector suspects a peer", 1,
            milliseconds_per_hour},
    cfg.detector_timeout);
  f(setting{"phi-threshold", "Phi from which on a peer is suspected", 0.01, 300},
    cfg.phi_threshold);
  f(setting{"phi-min-deviation", "Least standard deviation assumed of heartbeat intervals", 1,
            milliseconds_per_hour},
    cfg.phi_min_deviation);
  f(setting{"phi-acceptable-pause", "Pause that is tolerated on top of the mean interval", 0,
            milliseconds_per_hour},
    cfg.phi_acceptable_pause);
  f(setting{"phi-first-estimate", "Heartbeat interval assumed before one was measured", 1,
            milliseconds_per_hour},
    cfg.phi_first_estimate);
  f(setting{"phi-window", "Heartbeat intervals that are remembered", 2, 10'000}, cfg.phi_window);
  f(setting{"probe-interval", "With the detector swim: one member is probed in this time", 1,
            milliseconds_per_hour},
    cfg.probe_interval);
  f(setting{"probe-timeout",
            "How late a heartbeat may be, and how long a probe waits before others are asked", 1,
            milliseconds_per_hour},
    cfg.probe_timeout);
  f(setting{"probe-helpers", "Members that are asked to reach one that does not answer", 0, 64},
    cfg.probe_helpers);
  f(setting{"suspicion-timeout", "A suspect that does not refute within this time is dead", 1,
            milliseconds_per_hour},
    cfg.suspicion_timeout);
  f(setting{"suspicion-timeout-min",
            "Shortest time to refute, when enough observers report the suspicion and nothing at "
            "the address answers",
            1, milliseconds_per_hour},
    cfg.suspicion_timeout_min);
  f(setting{"suspicion-confirmations", "Further reporters that make the time the shortest", 0, 16},
    cfg.suspicion_confirmations);
  f(setting{"isolation-timeout", "How long a node that hears nobody declares nobody dead", 0,
            milliseconds_per_hour},
    cfg.isolation_timeout);
  f(setting{"flap-cut-off",
            "Suspicions of several members that one came back from, as of which it is flapping; "
            "0 = never",
            0, 1000},
    cfg.flap_cut_off);
  f(setting{"flap-half-life",
            "Half of the suspicions that count for flap-cut-off are forgotten in this time", 1,
            milliseconds_per_hour},
    cfg.flap_half_life);
}

template <class Config, class F>
void for_each_membership_setting(Config& cfg, F& f) {
  f(setting{"topology-emit-interval", "Changes within this time make one topology event", 0,
            milliseconds_per_minute},
    cfg.topology_emit_interval);
  f(setting{"quarantine-ttl",
            "How long a node that was declared dead is refused the first time; 0 = never", 0,
            milliseconds_per_month},
    cfg.quarantine_ttl);
  f(setting{"quarantine-ttl-max",
            "Longest quarantine, for members that are removed again and again", 0,
            milliseconds_per_month},
    cfg.quarantine_ttl_max);
  f(setting{"quarantine-max", "Entries in quarantine at most", 1, 1'000'000}, cfg.quarantine_max);
  f(setting{"tombstone-ttl", "How long dead and removed members are remembered", 1,
            milliseconds_per_month},
    cfg.tombstone_ttl);
  f(setting{"tombstones-max", "Dead and removed members remembered at most", 1, 1'000'000},
    cfg.tombstones_max);
  f(setting{"members-max", "Members of the cluster at most", 1, 1'000'000}, cfg.members_max);
  f(setting{"join-retry-min", "First pause between two rounds of join requests", 1,
            milliseconds_per_hour},
    cfg.join_retry_min);
  f(setting{"join-retry-max", "Longest pause between two rounds of join requests", 1,
            milliseconds_per_hour},
    cfg.join_retry_max);
  f(
      setting{
          "form-alone-after",
          "How long a node whose seeds stand for nobody yet waits before it forms a cluster alone",
          0, milliseconds_per_hour},
      cfg.form_alone_after);
  f(setting{"leave-timeout", "How long a graceful leave waits until others have it", 0,
            milliseconds_per_hour},
    cfg.leave_timeout);
  f(setting{"leaving-timeout", "How long a leaving member is kept before it counts as removed", 1,
            milliseconds_per_hour},
    cfg.leaving_timeout);
  f(setting{"reconnect-interval",
            "Time in which each dead member is pinged once, in case only the network had failed",
            10, milliseconds_per_month},
    cfg.reconnect_interval);
  f(setting{"rejoin-when-declared-dead",
            "A node that hears it was declared dead comes back as a new incarnation"},
    cfg.rejoin_when_declared_dead);
  f(
      setting{
          "stop-when-replaced",
          "A node whose name another process has taken stops, instead of waiting until it is gone"},
      cfg.stop_when_replaced);
  f(setting{"metrics-enabled", "Count what happens and answer queries for it"},
    cfg.metrics_enabled);
  f(setting{"ready-when-cut-off", "Say ready even while no other member of the cluster is heard"},
    cfg.ready_when_cut_off);
  f(setting{"in-partition", "Which side of a partition goes on to run singletons and entities", 0,
            0, is_partition_name, "everybody, majority or oldest"},
    cfg.in_partition);
}

/// Calls `f(what, field)` for every setting in the order of `config`. `Config` is `config` or
/// `const config`; `f` takes every type of field.
template <class Config, class F>
void for_each_setting(Config& cfg, F&& f) {
  for_each_identity_setting(cfg, f);
  for_each_security_setting(cfg, f);
  for_each_admin_setting(cfg, f);
  for_each_gossip_setting(cfg, f);
  for_each_state_setting(cfg, f);
  for_each_dissemination_setting(cfg, f);
  for_each_detection_setting(cfg, f);
  for_each_actors_setting(cfg, f);
  for_each_membership_setting(cfg, f);
}

/// The settings that can change while the node runs. All others are read once.
inline constexpr std::array<std::string_view, 8> live_settings{
    "suspicion-timeout",  "suspicion-timeout-min", "isolation-timeout",  "quarantine-ttl",
    "quarantine-ttl-max", "leaving-timeout",       "reconnect-interval", "ready-when-cut-off"};

/// Settings that had another name in an earlier version. The old names go on working. These are the
/// old names with the names of today, both without the group.
inline constexpr std::pair<std::string_view, std::string_view> renamed_settings[] = {
    {"isolation-patience", "isolation-timeout"},
    {"reunion-interval", "reconnect-interval"},
};

/// Returns the name of today; every other text stays as it is.
[[nodiscard]] constexpr std::string_view name_of_today(std::string_view name) {
  for (const auto& [before, now] : renamed_settings)
    if (name == before)
      return now;
  return name;
}

/// Returns all values by the names of their settings, as they are written in a configuration file.
[[nodiscard]] std::map<std::string, std::string> show_all(const config& cfg);

/// Checks that `wanted` is valid and differs from `now` in live settings only. Errors:
/// invalid_config; invalid_state for another setting.
[[nodiscard]] expected<void> allow_change(const config& now, const config& wanted);

} // namespace caf_gossip
