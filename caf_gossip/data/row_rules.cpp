#include "caf_gossip/data/row_rules.hpp"

#include <algorithm>
#include <cassert>
#include <chrono>
#include <limits>
#include <map>
#include <utility>

namespace caf_gossip::data {

namespace {

constexpr std::uint64_t count_max = std::numeric_limits<std::uint64_t>::max();

/// A version is the time in milliseconds, followed by a counter of 16 bits (Kulkarni et al. 2014:
/// hybrid logical clocks).
constexpr unsigned version_counter_bits = 16;

/// The cells of today and yesterday stay, so a partition of up to a day loses no increment.
constexpr std::uint64_t unfolded_days = 2;

std::uint64_t day_of(unix_time wall) {
  constexpr std::chrono::milliseconds day = std::chrono::days{1};
  return to_stamp(wall) / static_cast<std::uint64_t>(day.count());
}

std::uint64_t decode_count(std::string_view bytes) {
  std::uint64_t count = 0;
  for (std::size_t index = 0; index < bytes.size(); ++index)
    count |= std::uint64_t{static_cast<unsigned char>(bytes[index])} << (8 * index);
  return count;
}

std::string encode_count(std::uint64_t count) {
  std::string bytes;
  for (; count != 0; count >>= 8U)
    bytes.push_back(static_cast<char>(count & 0xffU));
  return bytes;
}

std::uint64_t saturated_sum(std::uint64_t left, std::uint64_t right) {
  return left + std::min(right, count_max - left);
}

const stored_row* base_of(const table_state& state, std::string_view key) {
  return rival_of(state, {{}, row_form::base, 0, 0, key, {}});
}

/// Removes the base and the cells up to `day`, and returns their sum.
std::uint64_t take_sum(table_state& state, std::string_view key, std::uint64_t day) {
  std::uint64_t sum = 0;
  for (const auto* next = state.rows().find(key); next != nullptr;) {
    const auto& item = *std::exchange(next, row_store::find_next(*next));
    if (item.form != row_form::expiring_cell && item.stamp <= day) {
      sum = saturated_sum(sum, decode_count(item.value()));
      state.remove(item);
    }
  }
  return sum;
}

void write_base(table_state& state, std::string_view key, std::uint64_t day, std::uint64_t sum) {
  state.write({{}, row_form::base, day, 0, key, encode_count(sum)}, nullptr);
}

/// The sender may lack cells that this replica has counted, so the higher of both sums wins.
void adopt_base(table_state& state, const row& base) {
  const auto own_sum = take_sum(state, base.key, base.stamp);
  if (own_sum > decode_count(base.value))
    write_base(state, base.key, base.stamp, own_sum);
  else
    state.accept(base, nullptr);
}

bool supersedes(const row& item, const stored_row& rival) {
  if (item.stamp != rival.stamp)
    return item.stamp > rival.stamp;
  if (item.form == row_form::value || item.form == row_form::tombstone)
    return item.id > rival.id;
  return decode_count(item.value) > decode_count(rival.value());
}

tl::unexpected<error> table_is_full(std::size_t limit, std::string_view unit) {
  return fail(errc::limit_reached, "the table has reached its limit of " + std::to_string(limit)
                                       + " " + std::string{unit});
}

expected<void> write_checked(table_state& state, const row& item, const stored_row* replaced) {
  const auto& limits = state.limits();
  if (item.key.empty() || item.key.size() > row_key_bytes_max)
    return fail(errc::invalid_argument, "the key has " + std::to_string(item.key.size())
                                            + " bytes; expected 1 to "
                                            + std::to_string(row_key_bytes_max));
  if (item.value.size() > row_value_bytes_max)
    return fail(errc::invalid_argument, "the value has " + std::to_string(item.value.size())
                                            + " bytes; expected at most "
                                            + std::to_string(row_value_bytes_max));
  const auto freed = replaced == nullptr ? 0 : footprint(replaced->view());
  if (replaced == nullptr && state.rows().size() >= limits.rows_max)
    return table_is_full(limits.rows_max, "rows");
  if (footprint(item) > freed && state.rows().bytes() + footprint(item) - freed > limits.bytes_max)
    return table_is_full(limits.bytes_max, "bytes");
  if (state.vector().size() >= limits.writers_max && state.last_write().number == 0)
    return table_is_full(limits.writers_max, "writers");
  if (state.unsent_bytes() >= limits.queue_bytes_max)
    return table_is_full(limits.queue_bytes_max, "unsent bytes");
  state.write(item, replaced);
  return {};
}

tl::unexpected<error> expiry_has_passed(unix_time expiry, unix_time wall) {
  return fail(errc::invalid_argument, "the expiry passed "
                                          + std::to_string(to_stamp(wall) - to_stamp(expiry))
                                          + " ms ago by this node's clock; expected a future time");
}

} // namespace

std::uint64_t to_stamp(unix_time time) {
  return static_cast<std::uint64_t>(
      std::clamp<std::int64_t>(time.time_since_epoch().count(), 0, row_number_max));
}

// -- reads ----------------------------------------------------------------------------------------

bool has_element(const table_state& state, std::string_view key, unix_time wall) {
  const auto* found = state.rows().find(key);
  return found != nullptr && found->stamp > to_stamp(wall);
}

std::uint64_t total_of(const table_state& state, std::string_view key, unix_time wall) {
  std::uint64_t total = 0;
  for (const auto* item = state.rows().find(key); item != nullptr;
       item = row_store::find_next(*item))
    if (item->form != row_form::expiring_cell || item->stamp > to_stamp(wall))
      total = saturated_sum(total, decode_count(item->value()));
  return total;
}

std::optional<entry> find_entry(const table_state& state, std::string_view key, unix_time wall) {
  const auto* found = state.rows().find(key);
  if (found == nullptr || found->form == row_form::tombstone)
    return std::nullopt;
  entry result;
  result.key = key;
  switch (state.kind()) {
    case table_kind::map:
      result.value = found->value();
      result.type = found->tag;
      result.version = found->stamp;
      break;
    case table_kind::expiring_set:
      result.expiry = unix_time{std::chrono::milliseconds{found->stamp}};
      if (found->stamp <= to_stamp(wall))
        return std::nullopt;
      break;
    case table_kind::counters:
      result.total = total_of(state, key, wall);
      if (result.total == 0)
        return std::nullopt;
      break;
  }
  return result;
}

entry_page list_entries(const table_state& state, scan_cursor from, unix_time wall) {
  entry_page result{{}, std::min(from, scan_end)};
  std::size_t bytes = 0;
  const dot_index::visitor add = [&](const stored_row& item) {
    bytes += footprint(item.view());
    if (state.rows().find(item.key()) != &item)
      return;
    if (auto found = find_entry(state, item.key(), wall))
      result.entries.push_back(std::move(*found));
  };
  while (result.next < scan_end && bytes < entry_page_bytes)
    result.next = state.rows().scan(result.next, add);
  return result;
}

// -- writes ---------------------------------------------------------------------------------------

expected<void> write_value(table_state& state, std::string_view key,
                           std::optional<std::string_view> value, type_tag type, unix_time wall) {
  assert(state.kind() == table_kind::map);
  // Half of the range remains for the counter, however wrong the clock is.
  const auto time = std::min(to_stamp(wall), row_number_max >> (version_counter_bits + 1));
  const auto version = std::max(time << version_counter_bits, state.highest_version() + 1);
  if (version > row_number_max)
    return table_is_full(row_number_max, "versions");
  const auto form = value ? row_form::value : row_form::tombstone;
  return write_checked(state, {{}, form, version, type, key, value.value_or("")},
                       state.rows().find(key));
}

expected<void> write_element(table_state& state, std::string_view key, unix_time expiry,
                             unix_time wall) {
  assert(state.kind() == table_kind::expiring_set);
  if (expiry <= wall)
    return expiry_has_passed(expiry, wall);
  // An element that exists is written again, so that `await_stored` covers it.
  const auto* old = state.rows().find(key);
  const auto stamp = std::max(to_stamp(expiry), old == nullptr ? 0 : old->stamp);
  return write_checked(state, {{}, row_form::element, stamp, 0, key, {}}, old);
}

expected<void> write_increment(table_state& state, std::string_view key, std::uint64_t amount,
                               std::optional<unix_time> expiry, unix_time wall) {
  assert(state.kind() == table_kind::counters);
  if (expiry && *expiry <= wall)
    return expiry_has_passed(*expiry, wall);
  row cell{{}, row_form::cell, day_of(wall), state.last_write().writer, key, {}};
  if (expiry) {
    cell.form = row_form::expiring_cell;
    cell.stamp = to_stamp(*expiry);
  } else if (const auto* base = base_of(state, key)) {
    cell.stamp = std::max(cell.stamp, base->stamp + 1);
  }
  const auto* old = rival_of(state, cell);
  const auto before = old == nullptr ? 0 : decode_count(old->value());
  if (amount > count_max - before || cell.stamp > row_number_max)
    return fail(errc::limit_reached, "the count would exceed " + std::to_string(count_max));
  const auto count = encode_count(before + amount);
  cell.value = count;
  return write_checked(state, cell, old);
}

// -- replication ----------------------------------------------------------------------------------

const stored_row* rival_of(const table_state& state, const row& item) {
  const auto* found = state.rows().find(item.key);
  if (state.kind() != table_kind::counters)
    return found;
  for (; found != nullptr; found = row_store::find_next(*found))
    if (found->form == item.form
        && (item.form == row_form::base || (found->stamp == item.stamp && found->tag == item.tag)))
      break;
  return found;
}

void merge_row(table_state& state, const row& item) {
  const auto* rival = rival_of(state, item);
  if (rival != nullptr && !supersedes(item, *rival))
    return;
  if (item.form == row_form::base)
    return adopt_base(state, item);
  const auto* base = item.form == row_form::cell ? base_of(state, item.key) : nullptr;
  if (base == nullptr || item.stamp > base->stamp)
    state.accept(item, rival);
}

void sweep(table_state& state, unsigned part, std::optional<unix_time> wall) {
  assert(part < rounds_per_sweep);
  const auto expired = wall ? to_stamp(*wall - expiry_grace) : 0;
  const auto today = wall ? day_of(*wall) : 0;
  std::vector<const stored_row*> pruned;
  std::vector<const stored_row*> dropped;
  // A base gets the day of its latest cell, so a fast clock cannot move it into the future.
  std::map<std::string, std::uint64_t> folds;
  const dot_index::visitor classify = [&](const stored_row& item) {
    if (item.form == row_form::tombstone && std::exchange(item.is_marked, true)) {
      pruned.push_back(&item);
    } else if (item.form == row_form::element || item.form == row_form::expiring_cell) {
      if (item.stamp < expired)
        dropped.push_back(&item);
    } else if (item.form == row_form::cell && item.stamp + unfolded_days <= today) {
      auto& day = folds[std::string{item.key()}];
      day = std::max(day, item.stamp);
    }
  };
  constexpr auto width = scan_end / rounds_per_sweep;
  for (auto cursor = part * width; cursor < (part + 1) * width;)
    cursor = state.rows().scan(cursor, classify);
  for (const auto* item : pruned)
    state.remove(*item);
  for (const auto* item : dropped)
    state.expire(*item);
  for (const auto& [key, day] : folds)
    write_base(state, key, day, take_sum(state, key, day));
}

} // namespace caf_gossip::data
