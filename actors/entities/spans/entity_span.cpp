#include "actors/entities/spans/entity_span.hpp"

#include <atomic>
#include <utility>

#include "actors/entities/ids/id_text.hpp"
#include "actors/entities/node/entity_services.hpp"
#include "actors/entities/tracing/tracer.hpp"

namespace caf_gossip {

struct entity_span::recording {
  recording(std::shared_ptr<detail::tracer> owner, detail::open_span opened, time_point begun)
      : tracer(std::move(owner)),
        span(std::move(opened)),
        start(begun == never ? tracer->now() : begun) {}
  ~recording() {
    if (!record.error)
      record.error = "abandoned";
    finish(never);
  }

  static entity_span open(const std::shared_ptr<detail::tracer>& tracer, detail::open_span span,
                          time_point start) {
    entity_span result;
    result.context_ = span.context;
    if (span.is_recording)
      result.recording_ = std::make_shared<recording>(tracer, std::move(span), start);
    return result;
  }

  void finish(time_point end) {
    if (!is_finished.exchange(true) && !record.name.empty())
      tracer->finish(span, start, end == never ? tracer->now() : end, std::move(record));
  }

  const std::shared_ptr<detail::tracer> tracer;
  const detail::open_span span;
  const time_point start;
  std::string subject;
  span_record record;
  std::atomic<bool> is_finished = false;
};

entity_span::entity_span(caf::actor_system& sys, const trace_context& parent, time_point start) {
  if (const auto* module = parent ? entity_services::of(sys) : nullptr)
    *this = recording::open(module->tracer(), module->tracer()->start(parent), start);
}

entity_span entity_span::root(caf::actor_system& sys, const trace_context& cause) {
  const auto* module = entity_services::of(sys);
  if (module == nullptr || (!cause && !module->tracer()->is_enabled()))
    return {};
  auto span = recording::open(module->tracer(), module->tracer()->start_root(cause), never);
  if (span.recording_)
    span.recording_->record.link = cause;
  return span.recording_ || cause ? span : entity_span{};
}

void entity_span::describe(std::string_view operation, std::string_view subject,
                           span_kind kind) const {
  if (!recording_)
    return;
  recording_->subject = subject;
  recording_->record.name.assign(operation).append(" ").append(subject);
  recording_->record.kind = kind;
}

void entity_span::describe(std::string_view operation, const std::string& type,
                           const std::string& key_type, const std::string& key,
                           span_kind kind) const {
  if (!recording_)
    return;
  describe(operation, type, kind);
  set_attribute("caf.entity.type", type);
  if (recording_->tracer->records_entity_ids())
    set_attribute("caf.entity.id", format_entity_id(key_type, key));
}

void entity_span::append_to_name(const std::string& text) const {
  if (recording_)
    recording_->record.name.append(" ").append(text);
}

void entity_span::set_attribute(const char* key, span_value value) const {
  if (recording_)
    recording_->record.attributes.insert_or_assign(key, std::move(value));
}

/// The library's texts name entities, so by default only the text of an exception is exported.
void entity_span::fail(const error& failure, bool is_exception) const {
  if (!recording_ || recording_->record.error)
    return;
  auto& text = recording_->record.error.emplace(to_string(failure.code));
  set_attribute("error.type", text);
  if (is_exception || recording_->tracer->records_entity_ids())
    text = failure.text;
}

void entity_span::finish(time_point end) const {
  if (recording_)
    recording_->finish(end);
}

entity_span entity_span::child(std::string_view operation, time_point start) const {
  if (!recording_)
    return *this;
  auto span = recording::open(recording_->tracer, recording_->tracer->start(context_), start);
  span.describe(operation, recording_->subject, span_kind::internal);
  if (span.recording_)
    span.recording_->record.attributes = recording_->record.attributes;
  return span;
}

} // namespace caf_gossip
