/// The settings of a node and their defaults. docs/reference/configuration.md lists their names and
/// ranges.
#pragma once

#include <array>
#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "caf_gossip/base/errc.hpp"

namespace caf_gossip {

using std::chrono::milliseconds;

/// The values of the setting `detector`; the first is the default.
inline constexpr std::array<std::string_view, 4> detector_names{"overdue-heartbeat", "phi-accrual",
                                                                "fixed-timeout", "swim"};

/// The node authentication modes; the first is the default.
///
/// keys: any holder of the cluster key is trusted. signing: as keys, and this node signs its own
/// records. pinned: signatures are required (trust on first use). listed: as pinned, and only the
/// nodes on an allowlist are admitted.
inline constexpr std::array<std::string_view, 4> trust_names{"keys", "signing", "pinned", "listed"};
enum class trust_kind : std::uint8_t { keys, signing, pinned, listed };

/// The values of the setting `in-partition`; the last is the default.
inline constexpr std::array<std::string_view, 4> partition_names{"everybody", "majority", "oldest",
                                                                 "auto"};

/// The values of the setting `profile`. The defaults of `config` are those of "lan".
inline constexpr std::array<std::string_view, 3> profile_names{"local", "lan", "wan"};

/// New fields go at the end, so that existing aggregate initializers keep their meaning.
struct config {
  // -- identity and addresses -----------------------------------------------------------------

  /// Unique name of the node; empty = random.
  std::string node_id;
  std::string cluster_name = "caf-gossip";
  std::string bind_address = "127.0.0.1";
  /// 0 = the kernel chooses.
  std::uint16_t port = 0;
  /// Address at which other nodes reach this node; empty = the bound address.
  std::string advertise;
  /// Addresses of the seed nodes. The first seed may form the cluster alone.
  std::vector<std::string> seeds;
  /// Labels by which `cluster::members` selects nodes.
  std::vector<std::string> roles;
  /// "member", or "client": uses the cluster without joining it.
  std::string mode = "member";
  /// Maximum number of connected clients. Each uses one file descriptor.
  std::uint32_t clients_max = 256;
  /// Start with the actor system.
  bool autostart = false;
  /// Directory that persists the node's identity and its last known peers; empty = none.
  std::string state_dir;

  // -- security -------------------------------------------------------------------------------

  /// File with the cluster's secret keys, identical on all nodes; empty = no encryption.
  std::string security_keyring_file;
  /// Mutual TLS, all three or none: this node's certificate, its private key, and the trusted CAs.
  std::string security_certificate_file;
  std::string security_certificate_key_file;
  std::string security_authorities_file;
  /// Without keys or certificates, allow other users, and listening on a non-loopback address.
  bool security_insecure = false;
  /// Node authentication: one of `trust_names`.
  std::string security_trust{trust_names.front()};
  /// Allowlist of nodes and their public keys, for `listed`.
  std::string security_nodes_file;
  /// Memory limit of the send and receive queues.
  std::uint32_t network_bytes_max = 256U << 20U;

  // -- administration -------------------------------------------------------------------------

  /// Address of the HTTP admin endpoint; empty = disabled.
  std::string admin_address;
  /// File with the bearer token of the admin endpoint; required on a non-loopback address.
  std::string admin_token_file;
  /// Log destination: a path, stdout (or "-") or stderr; empty = no log.
  std::string log_file;
  /// text or json.
  std::string log_format = "text";

  // -- gossip loop ----------------------------------------------------------------------------

  milliseconds gossip_interval{500};
  milliseconds gossip_request_timeout{2000};
  std::uint32_t gossip_fan_out = 3;
  /// Member states per request.
  std::uint32_t gossip_max_send = 50;
  /// `std::nullopt` = disabled.
  std::optional<milliseconds> heartbeat_expiration = milliseconds{10000};
  std::string gossip_actor_name = "gossip";
  bool gossip_enabled = true;

  // -- key/value state ------------------------------------------------------------------------

  std::uint32_t state_value_bytes_max = 64U << 10U;
  /// Per member, including map entries.
  std::uint32_t state_keys_max = 1U << 17U;
  /// Keys and values of one member, as entry_bytes counts them: room for 100 000 small entries and
  /// as many tombstones.
  std::uint32_t state_member_bytes_max = 48U << 20U;
  /// Keys and values of all members.
  std::uint32_t state_bytes_max = 256U << 20U;
  /// Keys and values in one request or response; at least two of the largest entries.
  std::uint32_t state_message_bytes_max = 256U << 10U;

  // -- dissemination --------------------------------------------------------------------------

  /// Updates within this window are batched into one message.
  milliseconds dissemination_batch{5};
  /// Bursts that repeat updates between two rounds. Each waits twice as long as the one before.
  std::uint32_t dissemination_bursts = 4;
  /// How often one node sends one update, times the binary logarithm of the number of members
  /// (memberlist: RetransmitMult).
  std::uint32_t dissemination_retransmit = 2;
  /// Two members whose member list hashes differ for this long start anti-entropy.
  milliseconds reconciliation_delay{200};

  // -- failure detection ----------------------------------------------------------------------

  /// Time between heartbeats, which go to the member's observers round-robin.
  milliseconds heartbeat_interval{800};
  std::uint32_t heartbeat_observers = 4;
  milliseconds detector_poll_interval{100};
  /// One of `detector_names`.
  std::string detector{detector_names.front()};
  /// Silence after which the fixed-timeout detector suspects a peer.
  milliseconds detector_timeout{5000};
  double phi_threshold = 8.0;
  milliseconds phi_min_deviation{100};
  milliseconds phi_acceptable_pause{1500};
  milliseconds phi_first_estimate{1000};
  std::uint32_t phi_window = 200;
  /// SWIM's protocol period, for the detector swim.
  milliseconds probe_interval{1000};
  /// Tolerated lateness of a heartbeat, and the timeout of a direct probe.
  milliseconds probe_timeout{200};
  /// Members asked for an indirect probe (SWIM: k).
  std::uint32_t probe_helpers = 3;
  /// A suspect that does not refute within this time is declared dead.
  milliseconds suspicion_timeout{6000};
  /// The suspicion timeout once enough observers confirm and the address does not respond.
  milliseconds suspicion_timeout_min{1000};
  /// Confirmations that reduce the suspicion timeout to its minimum (Lifeguard: k).
  std::uint32_t suspicion_confirmations = 2;
  /// For this long an isolated node declares no member dead.
  milliseconds isolation_timeout{30000};
  /// Recent refuted suspicions at which a member counts as flapping; 0 = never.
  double flap_cut_off = 6.0;
  /// Half-life of that count.
  milliseconds flap_half_life{30000};

  // -- actors on other nodes ------------------------------------------------------------------

  /// Enable messaging between the actors of different nodes.
  bool actors_enabled = true;
  /// Maximum size of a remote message.
  std::uint32_t actors_message_bytes_max = 64U << 20U;
  /// Where the receivers of remote messages run: "inline" on the thread that has read the message,
  /// or on CAF's "scheduler". "auto" is "scheduler" if `scheduler.max-threads` is set.
  std::string actors_dispatch = "auto";
  /// Threads that read and decode remote messages; 0 = one for every four CPUs, at most four.
  std::uint32_t actors_reader_threads = 0;

  // -- membership -----------------------------------------------------------------------------

  milliseconds topology_emit_interval{100};
  /// First quarantine of a member that was declared dead; 0 = none.
  milliseconds quarantine_ttl{1000};
  /// Maximum quarantine, for members that are removed repeatedly.
  milliseconds quarantine_ttl_max{600000};
  std::uint32_t quarantine_max = 4096;
  milliseconds tombstone_ttl{std::chrono::hours{24}};
  std::uint32_t tombstones_max = 4096;
  std::uint32_t members_max = 16384;
  /// Initial and maximum backoff between rounds of join requests.
  milliseconds join_retry_min{200};
  milliseconds join_retry_max{5000};
  /// How long a node whose seeds resolve to no address waits before it forms a cluster alone.
  /// Kubernetes caches negative DNS responses for 5 s, and the node retries every 2 s.
  milliseconds form_alone_after{8000};
  /// How long a leaving node waits for its peers to acknowledge.
  milliseconds leave_timeout{3000};
  /// How long a leaving member is kept before it counts as removed.
  milliseconds leaving_timeout{3000};
  /// Each dead member is pinged once in this time, in case only the network had failed. Those that
  /// have been dead for long are pinged less often.
  milliseconds reconnect_interval{1000};
  /// A node that was declared dead rejoins as a new incarnation.
  bool rejoin_when_declared_dead = true;
  /// Stop when another process takes over this node id, instead of waiting for it to exit.
  bool stop_when_replaced = false;
  bool metrics_enabled = true;
  /// Keep reporting ready while no other member is reachable.
  bool ready_when_cut_off = false;
  /// Split-brain strategy for singletons and entities: one of `partition_names`.
  std::string in_partition{partition_names.back()};

  // -- deployment -----------------------------------------------------------------------------

  /// Availability zone of this node; empty = the unnamed zone.
  std::string zone{};
  /// Upper bound of the whole graceful shutdown; 0 = derived from `leave_timeout` and
  /// `gossip_request_timeout`.
  milliseconds shutdown_timeout{0};
  /// One of `profile_names`. Change it with `use_profile`; `validate` rejects a plain assignment.
  std::string profile = "lan";
  /// Not a setting: the profile that `use_profile` last applied to the timing fields.
  std::string applied_profile = "lan";
  /// A new cluster runs no entities or singletons until it has this many members; 0 = not set.
  std::uint32_t bootstrap_expect = 0;
  /// This host starts without firing reminders or reactivating remembered entities.
  bool wakeups_paused = false;
  /// This host's share of the shards of each entity type, relative to the other hosts' weights.
  std::uint32_t host_weight = 100;
  /// This host owns at most an eighth more shards than its share. Rebalancing then moves more.
  bool host_share_capped = false;
  /// This host deletes older events from the feed, once all followers have passed them; 0 = never.
  milliseconds feed_retention{0};
  /// "KEY=VALUE" each; see base/labels.hpp.
  std::vector<std::string> labels{};
  /// A larger frame travels by TCP. Encryption adds 48 bytes.
  std::uint32_t datagram_bytes_max = 1400;
  /// TLS for the admin endpoint, both or none: its certificate chain and its private key.
  std::string admin_certificate_file{};
  std::string admin_certificate_key_file{};
  /// Serve the admin API in plain text beyond loopback, and without a token to all local users.
  bool admin_insecure = false;
  /// Serve /metrics without the token, to all users, and in plain text.
  bool admin_public_metrics = true;
  /// The rows of all replicated tables, as tables/row.hpp counts them.
  std::uint32_t table_bytes_max = 256U << 20U;

  friend bool operator==(const config&, const config&) = default;
};

[[nodiscard]] inline bool is_client(const config& cfg) {
  return cfg.mode == "client";
}

/// Selects a profile and overwrites every timing field with the profile's value, so assign
/// overrides afterwards. Errors: invalid_config for an unknown name; `cfg` is unchanged then.
[[nodiscard]] expected<void> use_profile(config& cfg, std::string_view name);

/// Precondition: `cfg` is valid.
[[nodiscard]] trust_kind trust_of(const config& cfg);

/// Returns the invalid_state error of a member-only operation. `what` follows "cannot".
[[nodiscard]] tl::unexpected<error> not_for_clients(std::string_view what);

/// Maximum size of a client sync message: one page of the state, and all members.
[[nodiscard]] inline std::size_t note_bytes_max(const config& cfg) {
  constexpr std::size_t for_members = std::size_t{1} << 19U;
  return 2 * std::size_t{cfg.state_message_bytes_max} + for_members;
}

/// Checks each setting's range and the constraints between settings. Errors: invalid_config,
/// naming the setting, its value and the expected values.
[[nodiscard]] expected<void> validate(const config& cfg);

/// Returns Proto.Actor's Go defaults: interval 300 ms, request timeout 500 ms, fan-out 3, max send
/// 50, heartbeat expiration 20 s, actor name "gossip".
[[nodiscard]] config protoactor_go();

} // namespace caf_gossip
