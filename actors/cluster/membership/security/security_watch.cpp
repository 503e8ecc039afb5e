#include "actors/cluster/membership/security/security_watch.hpp"

#include <chrono>
#include <filesystem>
#include <system_error>
#include <utility>

#include "actors/cluster/messages/messages.hpp"
#include "caf_gossip/base/authority.hpp"
#include "seam/sending.hpp"

namespace caf_gossip {

namespace {

constexpr std::chrono::minutes check_interval{1};

} // namespace

std::vector<std::string> risks_of(const config& cfg) {
  std::vector<std::string> result;
  if (cfg.security_keyring_file.empty() && cfg.security_certificate_file.empty()
      && !is_loopback(cfg.bind_address))
    result.push_back("this node listens on " + cfg.bind_address
                     + " without encryption or authentication: anyone who can reach it can modify "
                       "the cluster; set gossip.security-keyring-file");
  if (!cfg.security_nodes_file.empty() && trust_of(cfg) != trust_kind::listed)
    result.push_back("nodes that are not in " + cfg.security_nodes_file
                     + " can also join; set gossip.security-trust=listed");
  std::error_code failure;
  const auto folder = std::filesystem::status(cfg.state_dir, failure);
  if (!cfg.state_dir.empty() && !failure
      && (folder.permissions() & std::filesystem::perms::others_write)
             != std::filesystem::perms::none)
    result.push_back(
        "the directory " + cfg.state_dir
        + " is world-writable, so any local user can impersonate this node; run chmod 700 on it");
  return result;
}

caf::behavior security_watch(caf::event_based_actor* self, std::vector<std::string> risks,
                             std::function<expected<void>()> reload_keys,
                             event_stream_actor_handle events) {
  const auto warn = [self, events = std::move(events)](const std::string& reason) {
    compat::send(self, events, publish_events{{security_warning{{}, reason}}});
  };
  for (const auto& risk : risks)
    warn(risk);
  // This actor gets no messages, so the idle handler works as a periodic timer.
  return compat::with_idle_handler(
      self, check_interval, [warn, risks = std::move(risks), reload_keys = std::move(reload_keys)] {
        for (const auto& risk : risks)
          warn(risk);
        if (auto read = reload_keys(); !read)
          warn(read.error().text);
      });
}

} // namespace caf_gossip
