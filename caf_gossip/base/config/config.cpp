#include "caf_gossip/base/config/config.hpp"

#include <algorithm>

#include "caf_gossip/base/authority.hpp"
#include "caf_gossip/base/config/list_settings.hpp"
#include "caf_gossip/base/config/settings.hpp"
#include "caf_gossip/base/labels.hpp"

namespace caf_gossip {

namespace {

auto refuse(std::string_view name, const std::string& value, const std::string& allowed_text) {
  return fail(errc::invalid_config, refusal_text(name, value, allowed_text));
}

expected<void> check_bounds(const config& cfg) {
  expected<void> result;
  for_each_setting(cfg, [&result](const setting& what, const auto& value) {
    if (result && !accepts(what, value))
      result = refuse(what.name, show(value),
                      allowed(what, value) + detail::invalid_entry_hint(what, value));
  });
  return result;
}

/// Rules between two settings that are both within their bounds.
expected<void> check_relations(const config& cfg) {
  if (cfg.profile != cfg.applied_profile)
    return fail(errc::invalid_config, "config::profile was assigned " + show(cfg.profile)
                                          + ", which changes no timing; call use_profile instead");
  // So that in each message there is room for any entry of this member and for any of the others.
  constexpr std::uint32_t key_and_overhead = 1024;
  const auto message_min = 2 * (cfg.state_value_bytes_max + key_and_overhead);
  if (cfg.state_message_bytes_max < message_min)
    return refuse("state-message-bytes-max", show(cfg.state_message_bytes_max),
                  "at least " + show(message_min)
                      + ", twice the sum of state-value-bytes-max and 1024");
  if (cfg.heartbeat_expiration && *cfg.heartbeat_expiration <= cfg.gossip_interval)
    return refuse("heartbeat-expiration", show(cfg.heartbeat_expiration),
                  "more than gossip.interval = " + show(cfg.gossip_interval) + ", or disabled");
  if (trust_of(cfg) != trust_kind::keys && cfg.state_dir.empty())
    return refuse("security-trust", show(cfg.security_trust),
                  "keys, unless gossip.state-dir is set, where the node stores its key");
  if (trust_of(cfg) == trust_kind::listed && cfg.security_nodes_file.empty())
    return refuse("security-trust", show(cfg.security_trust),
                  "another mode, unless gossip.security-nodes-file is set");
  if (is_client(cfg) && !cfg.actors_enabled)
    return fail(errc::invalid_config, "gossip.mode=client requires gossip.actors-enabled=true");
  if (is_client(cfg) && cfg.actors_message_bytes_max < note_bytes_max(cfg))
    return refuse("actors-message-bytes-max", show(cfg.actors_message_bytes_max),
                  "at least " + std::to_string(note_bytes_max(cfg)) + " with gossip.mode=client");
  const auto admin = parse_authority(cfg.admin_address);
  if (admin && !is_loopback(admin->host) && cfg.admin_token_file.empty())
    return refuse("admin-address", show(cfg.admin_address),
                  "a loopback address, unless gossip.admin-token-file is set");
  const auto labels = detail::parse_labels(cfg.labels);
  if (labels.size() < cfg.labels.size())
    return refuse("labels", show(cfg.labels), "each key only once");
  if (const auto texts = detail::format_labels(labels); !texts)
    return fail(errc::invalid_config, "gossip.labels: " + texts.error().text);
  if (cfg.join_retry_min > cfg.join_retry_max)
    return refuse("join-retry-min", show(cfg.join_retry_min),
                  "at most gossip.join-retry-max = " + show(cfg.join_retry_max));
  if (cfg.tombstone_ttl < cfg.quarantine_ttl)
    return refuse("tombstone-ttl", show(cfg.tombstone_ttl),
                  "at least gossip.quarantine-ttl = " + show(cfg.quarantine_ttl));
  return {};
}

} // namespace

trust_kind trust_of(const config& cfg) {
  const auto* name = std::find(trust_names.begin(), trust_names.end(), cfg.security_trust);
  return static_cast<trust_kind>(name - trust_names.begin());
}

tl::unexpected<error> not_for_clients(std::string_view what) {
  return fail(errc::invalid_state, "this node is a client, and cannot " + std::string{what}
                                       + "; that requires gossip.mode=member");
}

expected<void> validate(const config& cfg) {
  return check_bounds(cfg).and_then([&cfg] { return check_relations(cfg); });
}

config protoactor_go() {
  config result;
  result.gossip_interval = milliseconds{300};
  result.gossip_request_timeout = milliseconds{500};
  result.gossip_fan_out = 3;
  result.gossip_max_send = 50;
  result.heartbeat_expiration = milliseconds{20000};
  result.gossip_actor_name = "gossip";
  return result;
}

} // namespace caf_gossip
