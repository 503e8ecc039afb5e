#include "actors/entities/monitoring/region_reports.hpp"

#include <algorithm>
#include <cassert>
#include <utility>

#include <caf/actor_system.hpp>

#include "actors/cluster/events/operator_action.hpp"
#include "actors/cluster/time/virtual_time.hpp"
#include "actors/entities/ids/id_text.hpp"
#include "actors/entities/messages/type_ids.hpp"
#include "actors/entities/node/entity_services.hpp"
#include "actors/entities/serialization/stored_messages.hpp"
#include "actors/entities/tracing/trace_data.hpp"
#include "actors/remoting/directory/actor_directory.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/base/text/thrown.hpp"
#include "caf_gossip/base/text/trace_label.hpp"
#include "caf_gossip/base/text/type_label.hpp"
#include "caf_gossip/entities/call_queue_key.hpp"
#include "caf_gossip/entities/request_format.hpp"
#include "caf_gossip/entities/trace_suffix.hpp"
#include "caf_gossip/entities/work_report.hpp"
#include "seam/sending.hpp"

namespace caf_gossip {

void region_reports::set_manager(caf::actor manager) {
  const std::lock_guard guard{mutex_};
  manager_.swap(manager);
}

void region_reports::publish(cluster_event event) const {
  // An activation may outlive the module.
  if (const auto* module = entity_services::of(system_))
    compat::tell(module->event_stream(), publish_events{{std::move(event)}});
}

void region_reports::warn(const std::string& text) const {
  publish(gossip_input_refused{{}, {}, name_, text});
}

void region_reports::warn(const std::string& key, const std::string& text) const {
  warn(detail::with_trace_id(label(key) + text, current_context()));
}

void region_reports::note_operator_action(const std::string& text) const {
  publish(gossip_input_refused{{}, {}, detail::operator_action, text});
}

void region_reports::warn_of_loss(const std::string& key, const std::string& text) const {
  warn(key, text);
  if (const auto* module = entity_services::of(system_))
    module->directory()->print_loss(detail::with_trace_id(label(key) + text, current_context()));
}

void region_reports::print_loss(const std::string& text) const {
  if (const auto* module = entity_services::of(system_))
    module->directory()->print_loss(detail::type_text(name_) + ": " + text);
}

void region_reports::note_unfinished_work(const std::string& key, const std::string& origin) {
  if (!has_unfinished_work_.exchange(true))
    warn_of_loss(key, origin
                          + " can be left half done by a crash or a rollback; use request_durable "
                            "and reply_token instead");
}

void region_reports::note_skipped_event(const std::string& key, const std::string& signature) {
  ++skipped_events_;
  std::unique_lock guard{mutex_};
  const bool is_new = skipped_signatures_.insert(signature).second;
  guard.unlock();
  if (is_new)
    warn_of_loss(key, "no handler matches the event " + signature
                          + ", so such events are skipped; add a handler, even an empty one");
}

std::string region_reports::label(const std::string& key) const {
  if (detail::is_call_queue(key))
    return (detail::service_name(name_) ? "" : "calls of ") + detail::type_label(name_) + ": ";
  return "entity " + name_ + " " + printed_id(key) + ": ";
}

std::string region_reports::printed_id(const std::string& key) const {
  std::string id;
  if (detail::is_call_queue(key))
    id = format_entity_id({}, key);
  else if (type_.print_key == nullptr || thrown_by([&] { id = type_.print_key(key); }))
    id = "?";
  return printable(id);
}

std::string region_reports::formatted_id(const std::string& key) const {
  return format_entity_id(type_.key_type, key);
}

void region_reports::report_load(const std::string& key, state_type stored,
                                 const expected<void>& result) {
  if (result)
    return clear_unreadable(key);
  const auto& reason = result.error().text;
  publish(entity_state_unreadable{{},
                                  name_,
                                  printed_id(key),
                                  stored.version,
                                  type_.state_version,
                                  detail::with_trace_id(reason, current_context())});
  const std::lock_guard guard{mutex_};
  if (unreadable_.size() < unreadable_max || unreadable_.contains(key))
    unreadable_[key] = reason;
  has_unreadable_ = true;
}

void region_reports::clear_unreadable(const std::string& key) {
  if (!has_unreadable_)
    return;
  const std::lock_guard guard{mutex_};
  unreadable_.erase(key);
  has_unreadable_ = !unreadable_.empty();
}

std::string region_reports::unreadable_reason(const std::string& key) const {
  const std::lock_guard guard{mutex_};
  const auto found = unreadable_.find(key);
  return found == unreadable_.end() ? std::string{} : found->second;
}

void region_reports::release(shard_id shard) {
  const std::lock_guard guard{mutex_};
  std::erase_if(unreadable_,
                [shard](const auto& item) { return shard_of(item.first, shard_count) == shard; });
  has_unreadable_ = !unreadable_.empty();
}

void region_reports::report_dropped_states(const std::vector<std::string>& keys,
                                           const std::string& reason) {
  assert(!keys.empty());
  if (const std::lock_guard guard{mutex_}; !manager_)
    return;
  states_dropped_ += keys.size();
  entity_states_lost event{{}, name_, {}, label(keys.front()) + reason};
  for (const auto& key : keys)
    if (const auto shard = shard_of(key, shard_count); std::ranges::count(event.slots, shard) == 0)
      event.slots.push_back(shard);
  publish(std::move(event));
}

void region_reports::report_missed(const std::string& key, std::size_t count,
                                   const std::string& text) {
  std::unique_lock guard{mutex_};
  const auto manager = manager_;
  if (!manager)
    return;
  const auto total = missed_ += count;
  const auto now = system_.clock().now();
  if (now < next_log_)
    return;
  next_log_ = now + log_interval;
  guard.unlock();
  warn_of_loss(key,
               text + (count == 0 ? "" : " (" + std::to_string(total) + " so far for this type)"));
  compat::tell(manager, caf::timespan{(now + log_interval).time_since_epoch()}, caf::update_atom{});
}

void region_reports::report_interrupted(const std::string& key, std::string text,
                                        const std::string& payload) const {
  // The origin of traced work ends with its trace id, which a log line has at its end.
  const auto work = detail::decode_work_report(payload)->work;
  std::string trace_suffix;
  if (const auto id = detail::trace_id_in(work.origin); !id.empty()) {
    trace_suffix.append(detail::trace_id_label).append(id);
    if (const auto position = text.find(trace_suffix); position != std::string::npos)
      text.erase(position, trace_suffix.size());
  }
  const char* separator = "; its message type is ";
  for (const auto& name : durable_type_names(payload).value_or(std::vector<std::string>{}))
    text.append(std::exchange(separator, ",")).append(printable(name));
  if (!detail::is_response(work.message) && !work.origin.starts_with(detail::follower_quit_origin))
    text += "; use request_durable for work that must finish";
  warn_of_loss(key, text + "; see `gossipctl messages list " + name_ + "`" + trace_suffix);
  detail::report_test_defect(system_, label(key) + text);
}

void region_reports::note_serialized(std::size_t bytes) {
  constexpr std::size_t costly_bytes = std::size_t{256} << 10U;
  if (bytes >= costly_bytes && !config_.tracks_changes() && bytes <= config_.checked_bytes_max
      && !has_costly_state_.exchange(true))
    warn("entity type " + in_quotes(name_) + " serializes " + std::to_string(bytes)
         + " bytes after each message; if that is too slow, set entity_options::checked_bytes_max");
}

void region_reports::add_to(entity_census& stats) const {
  const std::lock_guard guard{mutex_};
  stats.unreadable = unreadable_.size();
  stats.dropped = missed_;
}

} // namespace caf_gossip
