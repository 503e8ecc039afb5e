#include "caf_gossip/entities/turn/reminder_rules.hpp"

#include <algorithm>
#include <cassert>
#include <cstdint>
#include <string>
#include <utility>

#include "caf_gossip/base/text/printable.hpp"

namespace caf_gossip {

namespace {

/// The end of the year 9999. Sums of two such times do not overflow.
constexpr wake_time last_reminder_time = 253'402'300'799'999;

bool is_reminder_due(const reminder_entry& reminder, wake_time now) {
  return reminder.due <= now
         || std::max(now, first_reminder_time)
                < detail::plausible_from(reminder.due, reminder.period);
}

bool is_among(const reminder_entry& reminder, std::span<const detail::reminder_id> ids) {
  return std::ranges::any_of(ids, [&](const detail::reminder_id& id) {
    return id.due == reminder.due && id.name == reminder.name;
  });
}

} // namespace

expected<void> put_reminder(record_header& header, reminder_entry reminder) {
  const auto refuse = [&](errc code, const std::string& text) {
    return fail(code, "cannot set the reminder " + in_quotes(reminder.name) + ": " + text);
  };
  if (reminder.name.empty() || reminder.name.size() > reminder_name_bytes_max)
    return refuse(errc::invalid_argument,
                  "its name must have 1 to " + std::to_string(reminder_name_bytes_max) + " bytes");
  if (reminder.message.size() > reminder_message_bytes_max)
    return refuse(errc::limit_reached, "its message has " + std::to_string(reminder.message.size())
                                           + " bytes; the limit is "
                                           + std::to_string(reminder_message_bytes_max));
  reminder.due = std::clamp(reminder.due, first_reminder_time, last_reminder_time);
  reminder.period = std::clamp<std::int64_t>(reminder.period, 0, last_reminder_time);
  if (const auto known = std::ranges::find(header.reminders, reminder.name, &reminder_entry::name);
      known != header.reminders.end())
    *known = std::move(reminder);
  else if (header.reminders.size() < reminders_max)
    header.reminders.push_back(std::move(reminder));
  else
    return refuse(errc::limit_reached,
                  "the entity has the maximum of " + std::to_string(reminders_max) + " reminders");
  return {};
}

bool remove_reminder(record_header& header, std::string_view name) {
  return std::erase_if(header.reminders, [&](const auto& entry) { return entry.name == name; }) > 0;
}

const reminder_entry* find_reminder(const record_header& header, std::string_view name) {
  const auto found = std::ranges::find(header.reminders, name, &reminder_entry::name);
  return found == header.reminders.end() ? nullptr : &*found;
}

const reminder_entry* due_reminder(const record_header& header, wake_time now,
                                   std::span<const detail::reminder_id> postponed) {
  const auto rank = [now](const reminder_entry& reminder) {
    return reminder.due <= now ? reminder.due : 0;
  };
  const reminder_entry* first = nullptr;
  for (const auto& reminder : header.reminders)
    if (is_reminder_due(reminder, now) && (first == nullptr || rank(reminder) < rank(*first))
        && !is_among(reminder, postponed))
      first = &reminder;
  return first;
}

wake_time first_due_time(const record_header& header, wake_time now,
                         std::span<const detail::reminder_id> postponed) {
  return due_reminder(header, now, postponed) != nullptr ? now : next_reminder_time(header, now);
}

wake_time next_reminder_time(const record_header& header, wake_time now) {
  auto next = no_wake;
  for (const auto& reminder : header.reminders)
    if (!is_reminder_due(reminder, now))
      next = std::min(next, reminder.due);
  return next;
}

void advance_reminder(record_header& header, std::string_view name, wake_time now) {
  const auto fired = std::ranges::find(header.reminders, name, &reminder_entry::name);
  assert(fired != header.reminders.end() && is_reminder_due(*fired, now));
  if (fired->due > now)
    fired->due = std::max(now + fired->period, first_reminder_time);
  else if (fired->period > 0)
    fired->due += ((now - fired->due) / fired->period + 1) * fired->period;
  else
    header.reminders.erase(fired);
}

} // namespace caf_gossip
