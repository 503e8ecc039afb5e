/// How the reminders in an entity's record are set, cancelled and fired.
#pragma once

#include <cstddef>
#include <optional>
#include <span>
#include <string_view>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/entities/entity_record.hpp"
#include "caf_gossip/entities/store_records.hpp"

namespace caf_gossip {

/// Of one entity. All its reminders are written with each change of its state.
inline constexpr std::size_t reminders_max = 1024;
inline constexpr std::size_t reminder_name_bytes_max = 256;
inline constexpr std::size_t reminder_message_bytes_max = std::size_t{64} << 10U;

/// Adds a reminder, or replaces the one with its name. Errors: invalid_argument, limit_reached.
[[nodiscard]] expected<void> put_reminder(record_header& header, reminder_entry reminder);

/// Returns whether there was such a reminder.
bool remove_reminder(record_header& header, std::string_view name);

/// Returns nullptr if there is none.
[[nodiscard]] const reminder_entry* find_reminder(const record_header& header,
                                                  std::string_view name);

/// Returns the earliest reminder that is due and not `postponed`; nullptr if there is none. A
/// periodic reminder is also due if the clock has been set back by more than its period
/// (`detail::plausible_from`).
[[nodiscard]] const reminder_entry*
due_reminder(const record_header& header, wake_time now,
             std::span<const detail::reminder_id> postponed = {});

/// Returns when the first of the reminders that are not `postponed` is due, and at least `now`.
[[nodiscard]] wake_time first_due_time(const record_header& header, wake_time now,
                                       std::span<const detail::reminder_id> postponed);

/// Returns the first time after `now` at which a reminder is due; `no_wake` if there is none.
[[nodiscard]] wake_time next_reminder_time(const record_header& header, wake_time now);

/// Removes a reminder that has fired, or moves a periodic one to its first time after `now`.
void advance_reminder(record_header& header, std::string_view name, wake_time now);

} // namespace caf_gossip
