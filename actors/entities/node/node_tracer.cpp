#include "actors/entities/node/node_tracer.hpp"

#include <cstdlib>
#include <iostream>
#include <utility>

#include "actors/cluster/admin/log/loss_output.hpp"
#include "actors/cluster/threads/spawn_blocking.hpp"
#include "actors/cluster/time/virtual_time.hpp"
#include "actors/entities/tracing/tracer_setup.hpp"
#include "caf_gossip/net/tls/https_files.hpp"

namespace caf_gossip::detail {

std::shared_ptr<tracer> make_node_tracer(caf::actor_system& sys, const config& cfg) {
  tracer_setup setup{cfg.node_id};
  if (is_deterministic(sys)) {
    setup.settings.sampler.roots.reset();
    setup.virtual_clock = [&sys] { return sys.clock().now(); };
    setup.virtual_epoch = virtual_epoch;
    if (const auto* kit = test_kit_of(sys); kit != nullptr && kit->hooks.on_span)
      setup.test_sink = [kit](const span_record& span) {
        if (!kit->is_killed)
          kit->hooks.on_span(span);
      };
    return std::make_shared<tracer>(std::move(setup));
  }
  setup.settings = read_otel_settings([](const std::string& name) {
    const char* value = std::getenv(name.c_str());
    return std::string{value != nullptr ? value : ""};
  });
  if (const auto& files = setup.settings.certificates;
      files.any() && setup.settings.endpoint && setup.settings.endpoint->origin.is_https)
    if (const auto usable = net::check_https_files(files); !usable)
      setup.settings.warnings.push_back(
          usable.error().text + "; no spans are exported until the files of OTEL_EXPORTER_OTLP_"
          + "CERTIFICATE, _CLIENT_CERTIFICATE and _CLIENT_KEY are valid");
  for (const auto& warning : setup.settings.warnings)
    std::cerr << "caf_gossip: " << warning << '\n';
  setup.settings.resource.try_emplace("service.name", cfg.cluster_name);
  setup.settings.resource.try_emplace("service.instance.id", cfg.node_id);
  setup.warn = [cfg](const std::string& text) { write_loss(cfg, text); };
  return std::make_shared<tracer>(std::move(setup));
}

} // namespace caf_gossip::detail
