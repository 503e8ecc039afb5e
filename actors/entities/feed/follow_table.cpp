#include "actors/entities/feed/follow_table.hpp"

#include <utility>

#include "actors/entities/serialization/stored_messages.hpp"
#include "actors/entities/serialization/stored_value.hpp"
#include "actors/stores/feed/follower_table.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/entities/feed/event_format.hpp"

namespace caf_gossip::detail {

namespace {

bool is_wanted(const follow_rules& rules, const event_payload& event) {
  return rules.wanted.empty() || rules.wanted.contains(event.name);
}

/// True for a corrupt event, which no registration would make readable.
bool has_registered_type(const caf::actor_system& sys, const inbox_message& event) {
  const auto labels = durable_type_names(event.payload);
  return !labels || labels->empty() || is_registered_label(sys, labels->front());
}

} // namespace

expected<void> follow_table::check_unique(const row_id& follower, const std::string& source_type,
                                          const follow_rules& rules) const {
  const std::lock_guard guard{mutex_};
  for (const auto& [entity, sources] : entries_)
    for (const auto& [source, earlier] : sources) {
      const bool is_same_follower = entity == follower && source == source_type;
      if (is_same_follower && earlier.rules.name != rules.name)
        return fail(errc::invalid_argument, "its entity already gets these events as "
                                                + in_quotes(earlier.rules.name)
                                                + "; use another entity id");
      const bool has_same_name =
          earlier.rules.name == rules.name && earlier.rules.database == rules.database;
      if (!is_same_follower && has_same_name)
        return fail(errc::invalid_argument,
                    "it already exists with another source or target; use a new name");
    }
  return {};
}

followed_sources follow_table::sources_of(const row_id& entity) const {
  followed_sources sources;
  const std::lock_guard guard{mutex_};
  if (const auto found = entries_.find(entity); found != entries_.end())
    for (const auto& [source_type, followed] : found->second)
      (followed.rules.needs_history ? sources.with_history : sources.only_new_events)
          .push_back(source_type);
  return sources;
}

void follow_table::add(const row_id& follower, const std::string& source_type, follow_rules rules) {
  const std::lock_guard guard{mutex_};
  entries_[follower][source_type] = {std::move(rules)};
}

const follow_rules* follow_table::find(const row_id& follower,
                                       const std::string& source_type) const {
  const auto sources = entries_.find(follower);
  if (sources == entries_.end())
    return nullptr;
  const auto found = sources->second.find(source_type);
  return found != sources->second.end() ? &found->second.rules : nullptr;
}

event_action follow_table::before_handler(const caf::actor_system& sys, const row_id& follower,
                                          const inbox_message& event) const {
  const auto fields = decode_event(event.payload);
  std::unique_lock guard{mutex_};
  const auto* const rules = find(follower, event.sender.type);
  if (rules == nullptr)
    return event_action::wait;
  if (!fields) // Its attempts fail, so it is parked as corrupt.
    return event_action::handle;
  // A list that forgets deletions must not hide erasures from their handler.
  if (fields->is_deletion || is_wanted(*rules, *fields))
    return event_action::handle;
  if (rules->skips_unhandled)
    return event_action::skip;
  guard.unlock();
  return has_registered_type(sys, event) ? event_action::skip : event_action::wait_for_type;
}

event_action follow_table::without_handler(const row_id& follower,
                                           const inbox_message& message) const {
  const auto event = decode_event(message.payload);
  const std::lock_guard guard{mutex_};
  const auto* const rules = event ? find(follower, message.sender.type) : nullptr;
  if (!event || rules == nullptr)
    return event_action::wait;
  if (!is_wanted(*rules, *event))
    return event_action::skip;
  const bool is_unnamed_deletion = event->is_deletion && rules->wanted.empty();
  return rules->skips_unhandled || is_unnamed_deletion ? event_action::skip_and_warn
                                                       : event_action::wait;
}

std::vector<std::string> follow_table::note_quit(const row_id& entity) {
  std::vector<std::string> names;
  const std::lock_guard guard{mutex_};
  if (const auto sources = entries_.find(entity); sources != entries_.end())
    for (auto& [source_type, follow] : sources->second)
      if (follow.rules.needs_history && ++follow.quits <= quit_reports_max)
        names.push_back(follow.rules.name);
  return names;
}

} // namespace caf_gossip::detail
