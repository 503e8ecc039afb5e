#include "actors/remoting/module/threading.hpp"

#include <algorithm>
#include <functional>
#include <thread>

#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/settings.hpp>

#include "actors/cluster/common/actor_thread.hpp"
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

} // namespace caf_gossip
