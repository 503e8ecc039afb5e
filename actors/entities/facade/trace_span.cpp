#include <mutex>
#include <optional>
#include <utility>

#include "actors/entities/node/entity_services.hpp"
#include "actors/entities/tracing/trace_data.hpp"
#include "actors/entities/tracing/tracer.hpp"
#include "actors/entities/tracing/tracer_setup.hpp"
#include "actors/remoting/directory/actor_directory.hpp"
#include "actors/remoting/links/remoting.hpp"
#include "caf_gossip/cluster.hpp"
#include "caf_gossip/tracing.hpp"

namespace caf_gossip {

struct detail::tracing_access {
  static caf::actor_system& system_of(const cluster& node) { return node.system(); }

  /// Without the module, spans have contexts but are not recorded.
  static std::shared_ptr<tracer> tracer_of(caf::actor_system& sys) {
    const auto* services = entity_services::of(sys);
    return services != nullptr ? services->tracer() : std::make_shared<tracer>(tracer_setup{});
  }

  static std::shared_ptr<tracer> tracer_of(const cluster& node) { return tracer_of(node.system()); }
};

/// It may outlive the actor system.
class trace_span::state {
public:
  state(std::shared_ptr<detail::tracer> tracer, std::string name, const trace_context& parent)
      : tracer_(std::move(tracer)), span_(parent ? tracer_->start(parent) : tracer_->start_root()) {
    const bool is_incoming = detail::trace_data::of(parent).is_incoming;
    if (span_.is_recording)
      record_ = span_record{std::move(name), is_incoming ? span_kind::server : span_kind::internal};
  }
  ~state() { end(); }

  [[nodiscard]] const trace_context& context() const { return span_.context; }

  void change(const auto& apply) {
    if (const std::lock_guard guard{mutex_}; record_)
      apply(*record_);
  }

  void end() {
    std::unique_lock guard{mutex_};
    auto record = std::exchange(record_, std::nullopt);
    guard.unlock();
    if (record)
      tracer_->finish(span_, start_, tracer_->now(), std::move(*record));
  }

private:
  const std::shared_ptr<detail::tracer> tracer_;
  const detail::open_span span_;
  const time_point start_ = tracer_->now();
  std::mutex mutex_;
  /// Empty after the end, and if the span is not recorded.
  std::optional<span_record> record_;
};

trace_span::trace_span(const cluster& node, std::string name, const trace_context& parent)
    : trace_span(detail::tracing_access::system_of(node), std::move(name), parent) {}

trace_span::trace_span(caf::actor_system& sys, std::string name, const trace_context& parent)
    : state_(
        std::make_shared<state>(detail::tracing_access::tracer_of(sys), std::move(name), parent)) {}

trace_context trace_span::context() const {
  return state_->context();
}

void trace_span::set_attribute(std::string key, span_value value) const {
  state_->change(
      [&](span_record& record) { record.attributes[std::move(key)] = std::move(value); });
}

void trace_span::set_error(std::string message) const {
  state_->change([&](span_record& record) { record.error = std::move(message); });
}

void trace_span::end() const {
  state_->end();
}

void set_span_sink(const cluster& node, span_sink sink) {
  detail::tracing_access::tracer_of(node)->set_sink(std::move(sink));
}

void trace_entity_ids(const cluster& node, bool is_wanted) {
  detail::tracing_access::tracer_of(node)->record_entity_ids(is_wanted);
}

tracing_metrics tracing_metrics_of(const cluster& node) {
  auto metrics = detail::tracing_access::tracer_of(node)->metrics();
  if (const auto* module = entity_services::of(detail::tracing_access::system_of(node));
      module != nullptr && module->directory() && module->directory()->wire())
    metrics.contexts_dropped = module->directory()->wire()->counters().contexts_dropped;
  return metrics;
}

} // namespace caf_gossip
