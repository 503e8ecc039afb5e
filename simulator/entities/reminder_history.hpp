/// Checks the reminders of one simulated entity against the changes that its last state includes.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

namespace caf_gossip::test {

/// What a change of an entity's state has done to its only reminder.
struct reminder_step {
  enum class kind : std::uint8_t { none, set, cancel, fire };

  kind is = kind::none;
  /// The number of the change that has set the reminder, for `set` and `fire`.
  std::size_t reminder = 0;
};

/// Returns what is wrong with these steps, oldest first; nothing if each reminder has fired exactly
/// once, unless it was replaced or cancelled before.
[[nodiscard]] inline std::string check_reminder_history(const std::vector<reminder_step>& steps) {
  std::size_t pending = 0;
  for (const auto& [is, reminder] : steps) {
    if (is == reminder_step::kind::fire && reminder != pending)
      return "reminder " + std::to_string(reminder) + " has fired twice, or after its removal";
    if (is != reminder_step::kind::none)
      pending = is == reminder_step::kind::set ? reminder : 0;
  }
  return pending == 0 ? "" : "reminder " + std::to_string(pending) + " has never fired";
}

} // namespace caf_gossip::test
