#include "caf_gossip/base/config/settings.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>

#include "caf_gossip/base/authority.hpp"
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

/// Returns where the number ends, or nullptr when there is none.
const char* read_number(const std::string& text, double& to) {
  const auto* end = text.data() + text.size();
  const auto read = std::from_chars(text.data(), end, to, std::chars_format::fixed);
  return read.ec == std::errc{} && std::isfinite(to) ? read.ptr : nullptr;
}

template <class Integer>
bool read_whole(std::string_view text, Integer& to) {
  const auto digits = trimmed(text);
  Integer value{};
  const auto read = std::from_chars(digits.data(), digits.data() + digits.size(), value);
  if (read.ec != std::errc{} || read.ptr != digits.data() + digits.size())
    return false;
  to = value;
  return true;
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
    add(size == 0 ? "" : name == detector_names.back() ? " and " : ", ");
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

bool is_optional_bind_address(std::string_view text) {
  return text.empty() || is_bind_address(text);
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

constexpr setting_rule a_text(bool (*takes)(std::string_view), std::string_view which) {
  return {0, 0, takes, which};
}

constexpr auto a_path = a_text(is_optional_path, "empty, or a path without control characters");
constexpr auto an_address =
    a_text(is_advertise_setting,
           "empty, or host:port, 1.2.3.4:port or [ipv6]:port with a port of 1 to 65535");

constexpr setting settings_table[] = {
    {"node-id", &config::node_id, "Name of the node; empty = a random one",
     a_text(is_node_id_setting,
            "empty, or 1 to 128 bytes of UTF-8 without control characters, but not '.' or '..'")},
    {"cluster-name", &config::cluster_name,
     "Name of the cluster; nodes of other clusters are refused",
     a_text(is_cluster_name, "1 to 64 printable ASCII characters")},
    {"bind-address", &config::bind_address, "Local host name or address to listen on",
     a_text(is_bind_address, "a host name, an IPv4 address or an IPv6 address without brackets")},
    {"port", &config::port, "Local port to listen on; 0 = the kernel chooses", from_to(0, 65535)},
    {"advertise", &config::advertise,
     "Authority that others reach this node at; empty = the bound one", an_address},
    {"seeds", &config::seeds, "Nodes to join through; the first one may form the cluster alone",
     a_list(256, is_seed_setting,
            "host:port, 1.2.3.4:port or [ipv6]:port with a port of 1 to 65535; or dns:host:port, "
            "srv:service or file:path, for all addresses there")},
    {"roles", &config::roles, "What this node is for; other members choose it by these words",
     a_list(8, is_role, "words of 1 to 15 letters, digits, '-' and '_'")},
    {"mode", &config::mode, "Whether this node is in the cluster, or only uses it",
     a_text(is_among<modes>, "member or client")},
    {"clients-max", &config::clients_max, "Clients that may be connected to this member",
     from_to(0, 65536)},
    {"autostart", &config::autostart, "Start with the actor system"},
    {"state-dir", &config::state_dir,
     "Folder where the node remembers who it was and where its cluster was; empty = nowhere",
     a_path},

    {"security-keyring-file", &config::security_keyring_file,
     "File with the secret keys of the cluster, one in each line; empty = no encryption", a_path},
    {"security-certificate-file", &config::security_certificate_file,
     "File with the certificate of this node, for TLS between the nodes; empty = no TLS", a_path},
    {"security-certificate-key-file", &config::security_certificate_key_file,
     "File with the private key of that certificate", a_path},
    {"security-authorities-file", &config::security_authorities_file,
     "File with the authorities whose certificates this node believes", a_path},
    {"security-insecure", &config::security_insecure,
     "Listen on other addresses than loopback even without keys"},
    {"security-trust", &config::security_trust,
     "Who is believed what it says of a node: all that have the keys, or only the node itself",
     a_text(is_among<trust_names>, "keys, signing, pinned or listed")},
    {"security-nodes-file", &config::security_nodes_file,
     "File with the keys of the nodes that may come, for security-trust=listed", a_path},
    {"network-bytes-max", &config::network_bytes_max,
     "Memory for messages that wait to be sent or read; strangers cannot take more",
     from_to(1U << 20U, 1U << 31U)},

    {"admin-address", &config::admin_address,
     "Where operators reach the node by HTTP; empty = nowhere",
     a_text(is_admin_address, "empty, or host:port, 1.2.3.4:port or [ipv6]:port; port 0 = the "
                              "kernel chooses; or unix:/path")},
    {"admin-token-file", &config::admin_token_file,
     "File with the word that operators have to know; needed beyond loopback", a_path},
    {"log-file", &config::log_file, "Where the node writes what happens; empty = nowhere",
     a_text(is_optional_path, "empty, stdout, stderr, or a path without control characters")},
    {"log-format", &config::log_format,
     "Format of the log: one sentence or one JSON object in each line",
     a_text(is_among<log_formats>, "text or json")},

    {"interval", &config::gossip_interval, "Time between two rounds of gossip",
     from_to(1, one_hour)},
    {"request-timeout", &config::gossip_request_timeout, "Time to wait for the answer to a request",
     from_to(1, one_hour)},
    {"fan-out", &config::gossip_fan_out, "Peers that one round goes to", from_to(1, 1024)},
    {"max-send", &config::gossip_max_send, "Member states in one request", from_to(1, 16384)},
    // The smallest interval is 1ms and the expiration must be longer.
    {"heartbeat-expiration", &config::heartbeat_expiration,
     "Silence after which a member is blocked", from_to(2, 24 * one_hour)},
    {"actor-name", &config::gossip_actor_name, "Name under which the gossiper is registered",
     a_text(is_actor_name,
            "1 to 10 characters of 0-9, A-Z, a-z, _ and space, no space at either end")},
    {"enabled", &config::gossip_enabled, "Send and receive at all"},

    {"state-value-bytes-max", &config::state_value_bytes_max, "Bytes of one value",
     from_to(64, 256.0 * kibibyte)},
    {"state-keys-max", &config::state_keys_max, "Keys of one member, entries of maps included",
     from_to(1, 1'000'000)},
    {"state-member-bytes-max", &config::state_member_bytes_max,
     "Bytes of keys and values of one member, 128 more for each", from_to(1024, 4'000'000'000)},
    {"state-bytes-max", &config::state_bytes_max,
     "Bytes of keys and values of all members, 128 more for each", from_to(1024, 4'000'000'000)},
    {"state-message-bytes-max", &config::state_message_bytes_max,
     "Bytes of keys and values in one message, 128 more for each", from_to(2176, 768.0 * kibibyte)},

    {"dissemination-batch", &config::dissemination_batch,
     "Updates within this time leave in one message", from_to(0, one_minute)},
    {"dissemination-bursts", &config::dissemination_bursts,
     "Bursts that repeat updates between two rounds; each waits twice as long", from_to(0, 16)},
    {"dissemination-retransmit", &config::dissemination_retransmit,
     "How often one node sends one update, times the binary logarithm of the number of members",
     from_to(1, 16)},
    {"reconciliation-delay", &config::reconciliation_delay,
     "Two members whose roster hashes differ for this long compare their rosters",
     from_to(0, one_hour)},

    {"heartbeat-interval", &config::heartbeat_interval,
     "Time between two heartbeats; they go to the observers in turn", from_to(1, one_hour)},
    {"heartbeat-observers", &config::heartbeat_observers,
     "Members that get the heartbeats of one member", from_to(1, 1024)},
    {"detector-poll-interval", &config::detector_poll_interval, "How often the suspicions are read",
     from_to(1, one_minute)},
    {"detector", &config::detector, "Which failure detector observes the peers",
     a_text(is_among<detector_names>, detectors_in_words)},
    {"detector-timeout", &config::detector_timeout,
     "Silence after which the fixed-timeout detector suspects a peer", from_to(1, one_hour)},
    {"phi-threshold", &config::phi_threshold, "Phi from which on a peer is suspected",
     from_to(0.01, 300)},
    {"phi-min-deviation", &config::phi_min_deviation,
     "Least standard deviation assumed of heartbeat intervals", from_to(1, one_hour)},
    {"phi-acceptable-pause", &config::phi_acceptable_pause,
     "Pause that is tolerated on top of the mean interval", from_to(0, one_hour)},
    {"phi-first-estimate", &config::phi_first_estimate,
     "Heartbeat interval assumed before one was measured", from_to(1, one_hour)},
    {"phi-window", &config::phi_window, "Heartbeat intervals that are remembered",
     from_to(2, 10'000)},
    {"probe-interval", &config::probe_interval,
     "With the detector swim: one member is probed in this time", from_to(1, one_hour)},
    {"probe-timeout", &config::probe_timeout,
     "How late a heartbeat may be, and how long a probe waits before others are asked",
     from_to(1, one_hour)},
    {"probe-helpers", &config::probe_helpers,
     "Members that are asked to reach one that does not answer", from_to(0, 64)},
    {"suspicion-timeout", &config::suspicion_timeout,
     "A suspect that does not refute within this time is dead", from_to(1, one_hour)},
    {"suspicion-timeout-min", &config::suspicion_timeout_min,
     "Shortest time to refute, when enough observers report the suspicion and nothing at the "
     "address answers",
     from_to(1, one_hour)},
    {"suspicion-confirmations", &config::suspicion_confirmations,
     "Further reporters that make the time the shortest", from_to(0, 16)},
    {"isolation-timeout", &config::isolation_timeout,
     "How long a node that hears nobody declares nobody dead", from_to(0, one_hour)},
    {"flap-cut-off", &config::flap_cut_off,
     "Suspicions of several members that one came back from, as of which it is flapping; 0 = never",
     from_to(0, 1000)},
    {"flap-half-life", &config::flap_half_life,
     "Half of the suspicions that count for flap-cut-off are forgotten in this time",
     from_to(1, one_hour)},

    {"actors-enabled", &config::actors_enabled,
     "Let the actors of this node and those of others reach each other"},
    {"actors-message-bytes-max", &config::actors_message_bytes_max,
     "The longest message between actors of two nodes", from_to(1U << 10U, 1U << 30U)},
    {"actors-dispatch", &config::actors_dispatch,
     "Where handlers of remote messages run; auto = inline unless scheduler.max-threads is set",
     a_text(is_among<dispatch_modes>, "auto, inline or scheduler")},
    {"actors-reader-threads", &config::actors_reader_threads,
     "Threads that read and decode remote messages; 0 = one for every 4 CPUs, at most 4",
     from_to(0, 64)},
    // Those below had a meaning while actors had a port of their own.
    {"actors-bind-address", &config::actors_bind_address,
     "Without effect: actors use the port of the node",
     a_text(is_optional_bind_address,
            "empty, a host name, an IPv4 address or an IPv6 address without brackets")},
    {"actors-port", &config::actors_port, "Without effect: actors use the port of the node",
     from_to(0, 65535)},
    {"actors-advertise", &config::actors_advertise,
     "Without effect: actors use the port of the node", an_address},

    {"topology-emit-interval", &config::topology_emit_interval,
     "Changes within this time make one topology event", from_to(0, one_minute)},
    {"quarantine-ttl", &config::quarantine_ttl,
     "How long a node that was declared dead is refused the first time; 0 = never",
     from_to(0, one_month)},
    {"quarantine-ttl-max", &config::quarantine_ttl_max,
     "Longest quarantine, for members that are removed again and again", from_to(0, one_month)},
    {"quarantine-max", &config::quarantine_max, "Entries in quarantine at most",
     from_to(1, 1'000'000)},
    {"tombstone-ttl", &config::tombstone_ttl, "How long dead and removed members are remembered",
     from_to(1, one_month)},
    {"tombstones-max", &config::tombstones_max, "Dead and removed members remembered at most",
     from_to(1, 1'000'000)},
    {"members-max", &config::members_max, "Members of the cluster at most", from_to(1, 1'000'000)},
    {"join-retry-min", &config::join_retry_min, "First pause between two rounds of join requests",
     from_to(1, one_hour)},
    {"join-retry-max", &config::join_retry_max, "Longest pause between two rounds of join requests",
     from_to(1, one_hour)},
    {"form-alone-after", &config::form_alone_after,
     "How long a node whose seeds stand for nobody yet waits before it forms a cluster alone",
     from_to(0, one_hour)},
    {"leave-timeout", &config::leave_timeout,
     "How long a graceful leave waits until others have it", from_to(0, one_hour)},
    {"leaving-timeout", &config::leaving_timeout,
     "How long a leaving member is kept before it counts as removed", from_to(1, one_hour)},
    {"reconnect-interval", &config::reconnect_interval,
     "Time in which each dead member is pinged once, in case only the network had failed",
     from_to(10, one_month)},
    {"rejoin-when-declared-dead", &config::rejoin_when_declared_dead,
     "A node that hears it was declared dead comes back as a new incarnation"},
    {"stop-when-replaced", &config::stop_when_replaced,
     "A node whose name another process has taken stops, instead of waiting until it is gone"},
    {"metrics-enabled", &config::metrics_enabled, "Count what happens and answer queries for it"},
    {"ready-when-cut-off", &config::ready_when_cut_off,
     "Say ready even while no other member of the cluster is heard"},
    {"in-partition", &config::in_partition,
     "Which side of a partition goes on to run singletons and entities",
     a_text(is_among<partition_names>, "everybody, majority or oldest")},
};

} // namespace

std::span<const setting> all_settings() {
  return settings_table;
}

const setting* find_setting(std::string_view name) {
  for (const auto& [before, now] : renamed_settings)
    if (name == before)
      name = now;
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
  const std::string number{trimmed(text)};
  double value = 0;
  if (read_number(number, value) != number.data() + number.size())
    return false;
  to = value;
  return true;
}

bool read_value(std::string_view text, milliseconds& to) {
  const auto word = in_lower_case(text);
  double number = 0;
  const auto* end = read_number(word, number);
  if (end == nullptr)
    return false;
  const auto unit = trimmed({end, static_cast<std::size_t>(word.data() + word.size() - end)});
  const auto* const known =
      std::find_if(units.begin(), units.end(), [&](const auto& one) { return one.first == unit; });
  if (known == units.end())
    return false;
  const auto time = number * known->second;
  if (std::abs(time) > time_max || std::abs(time - std::round(time)) > rounding)
    return false;
  to = milliseconds{static_cast<milliseconds::rep>(std::round(time))};
  return true;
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
      [](bool) -> std::string { return "true, false"; },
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
         + "; allowed are " + allowed_text;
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
                                           + " cannot change while the process runs");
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
