#include "caf_gossip/entities/entity_record.hpp"

#include <algorithm>
#include <cassert>
#include <optional>
#include <utility>

#include "caf_gossip/base/gossip/hashing.hpp"
#include "caf_gossip/entities/byte_codec.hpp"

namespace caf_gossip {

namespace {

/// A record begins with a run of this byte, which is no valid length of a string or container. So a
/// reader of bare states fails if its type has such a length within the run.
constexpr char record_guard = '\xff';
constexpr std::size_t record_guard_min = 4;
/// The run of a record that must not be stripped grows with its state by up to this many bytes.
constexpr std::size_t record_guard_extra_max = 256;
/// Follows the run. Then come the length of the header's body, and a checksum of that body.
constexpr std::string_view record_magic{"\x7f\xc6gr"};

/// `with_items` is a full header followed by `items_version`. 0.4.0 refuses to run such an entity.
enum class header_format : std::uint8_t { plain = 0, full = 1, with_items = 2 };

bool is_full_format(header_format format) {
  return format == header_format::full || format == header_format::with_items;
}

constexpr std::uint8_t remembered_flag = 1;
constexpr std::uint8_t subscribed_flag = 2;
constexpr unsigned attempts_shift = 2;
constexpr std::uint8_t attempts_flags = 3U << attempts_shift;
constexpr std::uint8_t in_factory_flag = 16;
/// In the body of a full header, after the format and the fingerprint.
constexpr std::size_t flags_offset = 1 + sizeof(std::uint64_t);

/// The open calls are stored as a reminder that is never due, which earlier releases keep.
constexpr std::string_view open_calls_name = "caf.calls";

/// Unfinished work is stored as a reminder without a name. Earlier releases find it due, cannot
/// read a message that continues after this byte, and so keep it and warn.
constexpr char unfinished_prefix = '\0';

using detail::append_number;
using detail::append_text;
using header_reader = detail::byte_reader;

std::uint32_t header_checksum(std::string_view body) {
  return static_cast<std::uint32_t>(hash_bytes(body.data(), body.size()));
}

/// Returns nothing for a bare state. The checksum tells a header from a state that begins alike.
std::optional<std::string_view> header_body(std::string_view bytes) {
  const auto run = std::min(bytes.find_first_not_of(record_guard), bytes.size());
  header_reader reader{bytes.substr(run)};
  if (run < record_guard_min || reader.take(record_magic.size()) != record_magic)
    return std::nullopt;
  const auto length = reader.number<std::uint32_t>();
  const auto checksum = reader.number<std::uint32_t>();
  const auto body = reader.take(length);
  if (reader.has_failed() || body.empty() || checksum != header_checksum(body))
    return std::nullopt;
  return body;
}

/// `body` is a part of `bytes`.
std::size_t header_size(std::string_view bytes, std::string_view body) {
  return static_cast<std::size_t>(body.data() - bytes.data()) + body.size();
}

std::optional<std::string_view> full_header_body(std::string_view bytes) {
  const auto body = header_body(bytes);
  const bool is_full = body && body->size() > flags_offset
                       && is_full_format(header_reader{*body}.number<header_format>());
  return is_full ? body : std::nullopt;
}

void append_reminder(std::string& bytes, const reminder_entry& reminder) {
  append_text(bytes, reminder.name);
  append_number(bytes, reminder.due);
  append_number(bytes, reminder.period);
  append_text(bytes, reminder.message);
}

/// Returns false for a later format.
bool extract_open_calls(record_header& header) {
  const auto entry = std::ranges::find_if(header.reminders, [](const reminder_entry& reminder) {
    return reminder.due == no_wake && reminder.name == open_calls_name;
  });
  if (entry == header.reminders.end())
    return true;
  auto calls = detail::open_calls::decode(entry->message);
  header.reminders.erase(entry);
  if (calls)
    header.calls = std::move(*calls);
  return calls.has_value();
}

void append_full_header(std::string& bytes, const record_header& header) {
  const auto earliest = std::ranges::min_element(header.reminders, {}, &reminder_entry::due);
  append_number(bytes, static_cast<std::uint8_t>((header.is_remembered ? remembered_flag : 0)
                                                 | (header.topics.empty() ? 0 : subscribed_flag)));
  append_number(bytes, !header.unfinished.empty()           ? first_reminder_time
                       : earliest == header.reminders.end() ? no_wake
                                                            : earliest->due);
  append_number(bytes, header.type.version);
  append_number(bytes,
                static_cast<std::uint32_t>(header.reminders.size() + (header.calls.empty() ? 0 : 1)
                                           + (header.unfinished.empty() ? 0 : 1)));
  for (const auto& reminder : header.reminders)
    append_reminder(bytes, reminder);
  if (!header.calls.empty())
    append_reminder(bytes, {std::string{open_calls_name}, no_wake, 0, header.calls.encode()});
  if (!header.unfinished.empty())
    append_reminder(bytes, {"", first_reminder_time, 0, unfinished_prefix + header.unfinished});
  append_number(bytes, static_cast<std::uint32_t>(header.topics.size()));
  for (const auto& topic : header.topics)
    append_text(bytes, topic);
  if (header.items_version != 0)
    append_number(bytes, header.items_version);
}

void read_full_header(header_reader& reader, record_header& header) {
  header.is_remembered = (reader.number<std::uint8_t>() & remembered_flag) != 0;
  (void)reader.number<wake_time>();
  header.type.version = reader.number<std::uint32_t>();
  for (auto left = reader.number<std::uint32_t>(); left > 0 && !reader.has_failed(); --left)
    header.reminders.push_back({std::string{reader.text()}, reader.number<wake_time>(),
                                reader.number<std::int64_t>(), std::string{reader.text()}});
  for (auto left = reader.number<std::uint32_t>(); left > 0 && !reader.has_failed(); --left)
    header.topics.emplace_back(reader.text());
  if (const auto marks =
          std::ranges::find(header.reminders, std::string_view{}, &reminder_entry::name);
      marks != header.reminders.end() && marks->message.starts_with(unfinished_prefix)) {
    header.unfinished = marks->message.substr(1);
    header.reminders.erase(marks);
  }
}

/// Returns no bytes if the record is the bare state.
std::string encode_body(const record_header& header, std::string_view state) {
  const bool is_plain = header.is_plain();
  std::string body;
  if (is_plain && (state.empty() || (header.type.fingerprint == 0 && !header_body(state))))
    return body;
  const auto full = header.items_version == 0 ? header_format::full : header_format::with_items;
  append_number(body, is_plain ? header_format::plain : full);
  append_number(body, header.type.fingerprint);
  if (!is_plain)
    append_full_header(body, header);
  return body;
}

std::size_t guard_run(const record_header& header, std::string_view state) {
  return record_guard_min
         + (header.is_plain() ? 0 : std::min(state.size(), record_guard_extra_max));
}

} // namespace

std::size_t detail::state_size_of(std::string_view bytes) {
  const auto body = header_body(bytes);
  return bytes.size() - (body ? header_size(bytes, *body) : 0);
}

bool detail::is_record_of(std::string_view bytes, const record_header& header,
                          std::string_view state) {
  if (!bytes.ends_with(state))
    return false;
  const auto prefix = bytes.substr(0, bytes.size() - state.size());
  const auto body = encode_body(header, state);
  if (body.empty())
    return prefix.empty();
  const auto found = header_body(prefix);
  return found && *found == body && header_size(prefix, *found) == prefix.size()
         && prefix.find_first_not_of(record_guard) == guard_run(header, state);
}

std::string encode_record(const record_header& header, std::string_view state) {
  const auto body = encode_body(header, state);
  if (body.empty())
    return std::string{state};
  std::string bytes;
  const auto run = guard_run(header, state);
  bytes.reserve(run + record_magic.size() + 2 * sizeof(std::uint32_t) + body.size() + state.size());
  bytes.append(run, record_guard).append(record_magic);
  append_number(bytes, static_cast<std::uint32_t>(body.size()));
  append_number(bytes, header_checksum(body));
  bytes.append(body).append(state);
  return bytes;
}

expected<entity_record> decode_record(std::string_view bytes) {
  entity_record record;
  const auto body = header_body(bytes);
  record.state = bytes.substr(body ? header_size(bytes, *body) : 0);
  if (!body)
    return record;
  header_reader reader{*body};
  const auto format = reader.number<header_format>();
  record.type.fingerprint = reader.number<std::uint64_t>();
  if (is_full_format(format))
    read_full_header(reader, record);
  if (format == header_format::with_items)
    record.items_version = reader.number<std::uint64_t>();
  if (format > header_format::with_items || !reader.is_complete() || !extract_open_calls(record))
    return fail(errc::invalid_argument,
                "the record has format " + std::to_string(static_cast<unsigned>(format))
                    + ", which this release cannot read; upgrade caf_gossip on this host");
  return record;
}

std::size_t plain_header_size(std::string_view bytes) {
  const auto body = header_body(bytes);
  if (!body || header_reader{*body}.number<header_format>() != header_format::plain)
    return 0;
  const auto size = header_size(bytes, *body);
  return header_body(bytes.substr(size)) ? 0 : size;
}

wake_times wake_times_of(std::string_view bytes) {
  const auto body = header_body(bytes).value_or("");
  header_reader reader{body};
  if (!is_full_format(reader.number<header_format>()))
    return {};
  (void)reader.number<std::uint64_t>();
  const auto flags = reader.number<std::uint8_t>();
  wake_times times{.is_remembered = (flags & remembered_flag) != 0};
  (void)reader.number<wake_time>();
  (void)reader.number<std::uint32_t>();
  for (auto left = reader.number<std::uint32_t>(); left > 0 && !reader.has_failed(); --left) {
    const auto name = reader.text();
    const auto due = reader.number<wake_time>();
    const auto period = reader.number<std::int64_t>();
    const auto message = reader.text();
    if (message.starts_with(unfinished_prefix) && name.empty())
      times.is_remembered = true;
    else if (due == no_wake && name == open_calls_name)
      times.has_open_requests = detail::has_open_requests(message);
    else
      times.reminder = std::min(times.reminder, due);
    times.plausible_from = std::max(times.plausible_from, detail::plausible_from(due, period));
  }
  if (flags != 0 || times.is_remembered)
    times.adoption_mark = wake_on_adoption + header_checksum(body);
  return times;
}

bool detail::has_items(std::string_view record) {
  return header_reader{header_body(record).value_or("")}.number<header_format>()
         == header_format::with_items;
}

detail::crash_mark detail::crash_mark_of(std::string_view bytes) {
  const auto body = full_header_body(bytes);
  const unsigned flags = body ? static_cast<unsigned char>((*body)[flags_offset]) : 0U;
  return {static_cast<std::uint8_t>((flags & attempts_flags) >> attempts_shift),
          (flags & in_factory_flag) != 0};
}

void detail::set_crash_mark(std::string& bytes, crash_mark mark) {
  assert(mark.attempts <= attempts_flags >> attempts_shift);
  const auto body = full_header_body(bytes);
  if (!body)
    return;
  const auto begin = static_cast<std::size_t>(body->data() - bytes.data());
  unsigned flags = static_cast<unsigned char>(bytes[begin + flags_offset]);
  flags &= ~static_cast<unsigned>(attempts_flags | in_factory_flag);
  flags |= unsigned{mark.attempts} << attempts_shift | (mark.is_in_factory ? in_factory_flag : 0U);
  bytes[begin + flags_offset] = static_cast<char>(flags);
  std::string checksum;
  append_number(checksum, header_checksum(*body));
  bytes.replace(begin - checksum.size(), checksum.size(), checksum);
}

wake_time detail::plausible_from(wake_time due, std::int64_t period) {
  return period > 0 && period < due / 2 ? due - 2 * period - clock_tolerance : 0;
}

} // namespace caf_gossip
