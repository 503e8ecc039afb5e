/// What is stored and replicated of an entity: its state, the type of that state, its reminders and
/// its subscriptions. They are one value, so they change atomically. Format:
/// docs/internals/storage-format.md.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/entities/open_calls.hpp"
#include "caf_gossip/entities/store_records.hpp"

namespace caf_gossip {

struct state_type {
  std::uint32_t version = 0;
  /// A hash of the types of the serialized values; 0 = unknown.
  std::uint64_t fingerprint = 0;

  friend bool operator==(const state_type&, const state_type&) = default;
};

struct reminder_entry {
  std::string name;
  wake_time due = no_wake;
  /// Milliseconds; 0 = it fires once.
  std::int64_t period = 0;
  std::string message{};

  friend bool operator==(const reminder_entry&, const reminder_entry&) = default;
};

namespace detail {

/// Milliseconds by which the clocks of hosts may differ, or step back, without any effect.
inline constexpr wake_time clock_tolerance = 2000;

/// A periodic reminder is set at most one period ahead. Before the returned time it is more than
/// two periods ahead, so the clock has been set back since. Returns 0 for other reminders.
[[nodiscard]] wake_time plausible_from(wake_time due, std::int64_t period);

} // namespace detail

/// Everything but the state.
struct record_header {
  state_type type{};
  /// The entity is reactivated on each new owner.
  bool is_remembered = false;
  std::vector<reminder_entry> reminders{};
  std::vector<std::string> topics{};
  /// A hash of all changes of its items; 0 if it has never had one.
  std::uint64_t items_version = 0;
  detail::open_calls calls{};
  /// Internal: the marks of work that continues only in memory.
  std::string unfinished{};

  /// Has it nothing that a node of 7245f65 must not drop?
  [[nodiscard]] bool is_plain() const {
    return type.version == 0 && !is_remembered && reminders.empty() && topics.empty()
           && items_version == 0 && calls.empty() && unfinished.empty();
  }

  friend bool operator==(const record_header&, const record_header&) = default;
};

struct entity_record : record_header {
  /// A part of the bytes that it was decoded from.
  std::string_view state{};
};

/// Returns no bytes for a plain record without a state, which stands for "no entity".
[[nodiscard]] std::string encode_record(const record_header& header, std::string_view state);

namespace detail {

/// The size of the state that `decode_record` would return. It decodes no field of the header.
[[nodiscard]] std::size_t state_size_of(std::string_view bytes);

/// Would `encode_record` return `bytes`? It copies no state.
[[nodiscard]] bool is_record_of(std::string_view bytes, const record_header& header,
                                std::string_view state);

} // namespace detail

/// Bytes without a header are a state of version 0 with an unknown fingerprint.
/// Errors: invalid_argument, for a header of a later release.
[[nodiscard]] expected<entity_record> decode_record(std::string_view bytes);

/// Returns the length of a plain header, which can be split off for readers that know only states.
/// Returns 0 if the bytes have to stay whole.
[[nodiscard]] std::size_t plain_header_size(std::string_view bytes);

/// When the owner has to activate an entity without a message.
struct wake_times {
  /// Of the earliest reminder.
  wake_time reminder = no_wake;
  /// Also for unfinished work, which the next activation reports.
  bool is_remembered = false;
  /// If it is remembered or has subscriptions: a checksum of the header, as a time before
  /// `first_reminder_time`. So an owner can tell from the store's index that a record has changed.
  wake_time adoption_mark = no_wake;
  /// Before this time a periodic reminder is due too, because the clock has been set back.
  wake_time plausible_from = 0;
  /// Of `request_durable`. Their responses precede the reminders.
  bool has_open_requests = false;

  [[nodiscard]] bool on_adoption() const { return adoption_mark != no_wake; }
  /// The value of `store_write::wake_at`.
  [[nodiscard]] wake_time stored() const { return on_adoption() ? adoption_mark : reminder; }
};

/// Decodes no more than it needs.
[[nodiscard]] wake_times wake_times_of(std::string_view bytes);

namespace detail {

/// Is written before a wakeup and removed after it, so it outlasts only a crash. It uses spare
/// flags of the header. Earlier releases ignore these, but activate the entity on each new owner.
struct crash_mark {
  /// Wakeups that have not returned; at most 3.
  std::uint8_t attempts = 0;
  /// No reminder was due, so the last wakeup has only run the factory.
  bool is_in_factory = false;

  friend bool operator==(const crash_mark&, const crash_mark&) = default;
};

[[nodiscard]] bool has_items(std::string_view record);

[[nodiscard]] crash_mark crash_mark_of(std::string_view bytes);
/// Leaves a record with a plain header unchanged, because that entity gets no wakeups.
void set_crash_mark(std::string& bytes, crash_mark mark);

/// A reminder that is set again counts as another one.
struct reminder_id {
  std::string name;
  wake_time due = no_wake;

  friend bool operator==(const reminder_id&, const reminder_id&) = default;
};

} // namespace detail

} // namespace caf_gossip
