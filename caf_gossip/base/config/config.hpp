/// Every setting of a node, with its default. `settings.hpp` has name, bounds and meaning of each.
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

/// Names of the failure detectors to choose from; the first one is the default.
inline constexpr std::array<std::string_view, 4> detector_names{"overdue-heartbeat", "phi-accrual",
                                                                "fixed-timeout", "swim"};

/// Who is believed what it says of a node, the default first.
///
/// keys: whoever has the keys of the cluster. signing: the same, but this node signs. pinned: the
/// node itself, by the first key that came with its id. listed: the same, and only nodes on a list.
inline constexpr std::array<std::string_view, 4> trust_names{"keys", "signing", "pinned", "listed"};
enum class trust_kind : std::uint8_t { keys, signing, pinned, listed };

/// The values of the setting `in-partition`; the first is the default.
inline constexpr std::array<std::string_view, 3> partition_names{"everybody", "majority", "oldest"};

struct config {
  // -- identity and addresses -----------------------------------------------------------------

  /// Name of the node; empty = a random one.
  std::string node_id;
  std::string cluster_name = "caf-gossip";
  std::string bind_address = "127.0.0.1";
  /// 0 = the kernel chooses.
  std::uint16_t port = 0;
  /// Authority that others reach this node at; empty = the bound one.
  std::string advertise;
  /// Authorities of nodes to join through. The first one may form the cluster alone.
  std::vector<std::string> seeds;
  /// What this node is for; other members choose it by these words.
  std::vector<std::string> roles;
  /// "member", or "client": uses the cluster without being in it.
  std::string mode = "member";
  /// Clients that may be connected to this member. Each takes a descriptor, of usually 1024.
  std::uint32_t clients_max = 256;
  /// Start with the actor system.
  bool autostart = false;
  /// Folder where this node remembers who it was and where its cluster was; empty = nowhere.
  std::string state_dir;

  // -- security -------------------------------------------------------------------------------

  /// File with the secret keys of the cluster, the same ones on all nodes; empty = no encryption.
  std::string security_keyring_file;
  /// Files of TLS, all or none: the certificate of this node, its private key, and the authorities
  /// that it believes.
  std::string security_certificate_file;
  std::string security_certificate_key_file;
  std::string security_authorities_file;
  /// Listen on other addresses than loopback even without keys.
  bool security_insecure = false;
  /// Whether nodes sign what they say of themselves, and whose signatures count: one of
  /// `trust_names`.
  std::string security_trust{trust_names.front()};
  /// File with the nodes that may come, for `listed`.
  std::string security_nodes_file;
  /// Memory for frames that wait to be sent or read.
  std::uint32_t network_bytes_max = 256U << 20U;

  // -- administration -------------------------------------------------------------------------

  /// Where operators reach this node by HTTP; empty = nowhere.
  std::string admin_address;
  /// File with the token that each HTTP request has to carry; needed unless the address is a
  /// loopback one.
  std::string admin_token_file;
  /// Where the node writes what happens: a file, stdout or stderr; empty = nowhere.
  std::string log_file;
  /// text or json.
  std::string log_format = "text";

  // -- gossip loop ----------------------------------------------------------------------------

  milliseconds gossip_interval{500};
  milliseconds gossip_request_timeout{2000};
  std::uint32_t gossip_fan_out = 3;
  /// Member states per request.
  std::uint32_t gossip_max_send = 50;
  /// Nothing = disabled.
  std::optional<milliseconds> heartbeat_expiration = milliseconds{10000};
  std::string gossip_actor_name = "gossip";
  bool gossip_enabled = true;

  // -- key/value state ------------------------------------------------------------------------

  std::uint32_t state_value_bytes_max = 64U << 10U;
  /// Per member; entries of maps count, removed ones that are still remembered too.
  std::uint32_t state_keys_max = 4096;
  /// Keys and values of one member, as entry_bytes counts them.
  std::uint32_t state_member_bytes_max = 4U << 20U;
  /// Keys and values of all members.
  std::uint32_t state_bytes_max = 256U << 20U;
  /// Keys and values in one request or response; at least two of the largest entries.
  std::uint32_t state_message_bytes_max = 256U << 10U;

  // -- dissemination --------------------------------------------------------------------------

  /// Updates within this time leave in one message.
  milliseconds dissemination_batch{5};
  /// Bursts that repeat updates between two rounds. Each waits twice as long as the one before.
  std::uint32_t dissemination_bursts = 4;
  /// How often one node sends one update, times the binary logarithm of the number of members
  /// (memberlist: RetransmitMult).
  std::uint32_t dissemination_retransmit = 2;
  /// Two members whose roster hashes differ for this long compare their rosters.
  milliseconds reconciliation_delay{200};

  // -- failure detection ----------------------------------------------------------------------

  /// A member sends one heartbeat in this time, to one of its observers after the other.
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
  /// With the detector swim: one member is probed in this time.
  milliseconds probe_interval{1000};
  /// How late a heartbeat may be, and how long a probe waits before others are asked.
  milliseconds probe_timeout{200};
  /// Members that are asked to reach one that does not answer (SWIM: k).
  std::uint32_t probe_helpers = 3;
  /// A suspect that does not refute within this time is declared dead.
  milliseconds suspicion_timeout{6000};
  /// The same when enough observers report it and nothing at its address answers.
  milliseconds suspicion_timeout_min{1000};
  /// So many further reports make the time the shortest (Lifeguard: k).
  std::uint32_t suspicion_confirmations = 2;
  /// For this long a node that hears nobody declares nobody dead.
  milliseconds isolation_timeout{30000};
  /// A member that several suspected and that came back so often of late is flapping; 0 = never.
  double flap_cut_off = 6.0;
  /// Half of that is forgotten in this time.
  milliseconds flap_half_life{30000};

  // -- actors on other nodes ------------------------------------------------------------------

  /// Let the actors of this node and those of others reach each other.
  bool actors_enabled = true;
  /// The longest message between them.
  std::uint32_t actors_message_bytes_max = 64U << 20U;
  /// Where the receivers of remote messages run: "inline" on the thread that has read the message,
  /// or on CAF's "scheduler". "auto" is "scheduler" if `scheduler.max-threads` is set.
  std::string actors_dispatch = "auto";
  /// Threads that read and decode remote messages; 0 = one for every four CPUs, at most four.
  std::uint32_t actors_reader_threads = 0;
  /// Without effect, like the two below: actors use the port of the node.
  std::string actors_bind_address;
  std::uint16_t actors_port = 0;
  std::string actors_advertise;

  // -- membership -----------------------------------------------------------------------------

  milliseconds topology_emit_interval{100};
  /// How long a node that was declared dead is refused the first time; 0 = never.
  milliseconds quarantine_ttl{1000};
  /// The longest time, for members that are removed again and again.
  milliseconds quarantine_ttl_max{600000};
  std::uint32_t quarantine_max = 4096;
  milliseconds tombstone_ttl{std::chrono::hours{24}};
  std::uint32_t tombstones_max = 4096;
  std::uint32_t members_max = 16384;
  /// First and longest pause between two rounds of join requests.
  milliseconds join_retry_min{200};
  milliseconds join_retry_max{5000};
  /// How long a node waits for seeds that stand for nobody yet, before it forms a cluster alone.
  /// Kubernetes remembers for 5 s that a name had no address, and this node asks every 2 s.
  milliseconds form_alone_after{8000};
  /// How long a graceful leave waits until others have it.
  milliseconds leave_timeout{3000};
  /// How long a leaving member is kept before it counts as removed.
  milliseconds leaving_timeout{3000};
  /// Each dead member is pinged once in this time, in case only the network had failed. Those that
  /// have been dead for long are pinged less often.
  milliseconds reconnect_interval{1000};
  /// A node that hears it was declared dead comes back as a new incarnation.
  bool rejoin_when_declared_dead = true;
  /// A node whose name another process has taken stops, instead of waiting until it is gone.
  bool stop_when_replaced = false;
  bool metrics_enabled = true;
  /// A node that hears no other member of its cluster goes on to say that it is ready.
  bool ready_when_cut_off = false;
  /// Who goes on to run singletons and entities in a partition: one of `partition_names`.
  std::string in_partition{partition_names.front()};

  friend bool operator==(const config&, const config&) = default;
};

[[nodiscard]] inline bool is_client(const config& cfg) {
  return cfg.mode == "client";
}

/// Only for settings that are valid.
[[nodiscard]] trust_kind trust_of(const config& cfg);

/// Returns the error for what only members can do: invalid_state. `what` follows "cannot".
[[nodiscard]] tl::unexpected<error> not_for_clients(std::string_view what);

/// What a client is told in one message: a page of the state, and all members.
[[nodiscard]] inline std::size_t note_bytes_max(const config& cfg) {
  constexpr std::size_t for_members = std::size_t{1} << 19U;
  return 2 * std::size_t{cfg.state_message_bytes_max} + for_members;
}

/// Checks every setting against its bounds. Errors: invalid_config naming field, value and what
/// is allowed.
[[nodiscard]] expected<void> validate(const config& cfg);

/// Returns Proto.Actor's Go defaults: interval 300 ms, request timeout 500 ms, fan-out 3, max send
/// 50, heartbeat expiration 20 s, actor name "gossip".
[[nodiscard]] config protoactor_go();

} // namespace caf_gossip
