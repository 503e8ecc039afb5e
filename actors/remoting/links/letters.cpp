#include "actors/remoting/links/letters.hpp"

#include <algorithm>
#include <functional>
#include <thread>

#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/settings.hpp>

#include "actors/cluster/threads/actor_thread.hpp"
#include "caf_gossip/wire/compact_envelope.hpp"
#include "seam/runtime.hpp"

namespace caf_gossip {

void configure_threads(caf::actor_system& sys, const config& cfg, net::letter_config& connections) {
  // Decoding a message takes about a quarter of the time of a small request.
  constexpr unsigned cpus_per_reader = 4;
  constexpr unsigned automatic_readers_max = 4;
  connections.reader_threads =
      cfg.actors_reader_threads != 0
          ? cfg.actors_reader_threads
          : std::clamp(std::thread::hardware_concurrency() / cpus_per_reader, 1U,
                       automatic_readers_max);
  // A handler on a reader thread runs in addition to those on the workers.
  const bool has_thread_limit =
      caf::get_if(&sys.config().content, compat::option_name("scheduler.max-threads")) != nullptr;
  connections.runs_work_inline =
      cfg.actors_dispatch == "inline" || (cfg.actors_dispatch == "auto" && !has_thread_limit);
  connections.wrap_thread = [&sys](const std::function<void()>& body) {
    run_as_caf_thread(sys, body);
  };
}

std::shared_ptr<net::letter_network> make_letters(const letters_context& with) {
  const auto& cfg = with.cfg;
  net::letter_config how;
  how.cluster_name = cfg.cluster_name;
  how.is_encrypted = !cfg.security_keyring_file.empty() || !cfg.security_certificate_file.empty();
  how.self = with.self;
  how.is_client = is_client(cfg);
  how.signatures = with.keys;
  how.message_bytes_max = cfg.actors_message_bytes_max;
  how.all_waiting_bytes_max = cfg.network_bytes_max / 2;
  how.waiting_bytes_max = cfg.network_bytes_max / 4;
  if (cfg.security_keyring_file.empty() && !with.keys)
    how.features |= wire::link_hello::tls_only;
  how.features |= wire::detail::compact_feature | wire::link_hello::error_fields;
  configure_threads(with.system, cfg, how);
  return net::make_letter_network(with.network, std::move(how));
}

} // namespace caf_gossip
