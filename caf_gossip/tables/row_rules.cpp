#include "caf_gossip/tables/row_rules.hpp"

#include <algorithm>
#include <cassert>
#include <chrono>
#include <limits>
#include <map>
#include <tuple>
#include <utility>

namespace caf_gossip::data {

namespace {

constexpr std::uint64_t count_max = std::numeric_limits<std::uint64_t>::max();

/// A version is the time in milliseconds, followed by a counter of 16 bits (Kulkarni et al. 2014:
/// hybrid logical clocks).
constexpr unsigned version_counter_bits = 16;

/// The cells of today and yesterday stay, because a clock may be set back.
constexpr std::uint64_t unfolded_days = 2;

/// A period is a day, followed by a counter. The periods of expiring cells have no day.
constexpr unsigned period_counter_bits = 16;
constexpr std::uint64_t period_max = (std::uint64_t{1} << (8 * period_bytes)) - 1;

/// The expiry of an increment that never expires.
constexpr std::uint64_t no_expiry = row_number_max;

std::uint64_t day_of(unix_time wall) {
  constexpr std::chrono::milliseconds day = std::chrono::days{1};
  return std::min(to_stamp(wall) / static_cast<std::uint64_t>(day.count()),
                  period_max >> period_counter_bits);
}

std::uint64_t decode_number(std::string_view bytes) {
  std::uint64_t number = 0;
  for (std::size_t index = 0; index < bytes.size(); ++index)
    number |= std::uint64_t{static_cast<unsigned char>(bytes[index])} << (8 * index);
  return number;
}

std::uint64_t period_of(std::string_view value) {
  return decode_number(value.substr(0, period_bytes));
}

std::uint64_t count_of(std::string_view value) {
  return decode_number(value.substr(period_bytes));
}

std::string counter_value(std::uint64_t period, std::uint64_t count) {
  std::string bytes;
  for (; bytes.size() < period_bytes; period >>= 8U)
    bytes.push_back(static_cast<char>(period & 0xffU));
  for (; count != 0; count >>= 8U)
    bytes.push_back(static_cast<char>(count & 0xffU));
  return bytes;
}

std::uint64_t saturated_sum(std::uint64_t left, std::uint64_t right) {
  return left + std::min(right, count_max - left);
}

/// Returns the row that `item` competes with, or null. A folded cell competes with its base.
const stored_row* rival_of(const table_state& state, const row& item) {
  const auto* found = state.rows().find(item.key);
  if (state.kind() != table_kind::counters)
    return found;
  const auto period = period_of(item.value);
  for (; found != nullptr; found = row_store::find_next(*found)) {
    if (found->stamp != item.stamp)
      continue;
    if (found->form == row_form::base
            ? item.form == row_form::base || period <= period_of(found->value())
            : item.form == row_form::cell && found->tag == item.tag
                  && period_of(found->value()) == period)
      break;
  }
  return found;
}

/// A total order, so that all replicas keep the same row.
bool supersedes(const row& item, const stored_row& rival) {
  const auto rank = [](const row& of) -> std::tuple<std::uint64_t, std::uint64_t, dot> {
    if (of.form == row_form::cell || of.form == row_form::base)
      return {period_of(of.value), count_of(of.value), of.id};
    return {of.stamp, of.form == row_form::element ? of.tag : 0, of.id};
  };
  return (item.form != row_form::cell || rival.form != row_form::base)
         && rank(item) > rank(rival.view());
}

/// Removes the rows that `base` folds, and returns their sum.
std::uint64_t take_sum(table_state& state, const row& base) {
  std::uint64_t sum = 0;
  for (const auto* item : displaced_by(state, base)) {
    sum = saturated_sum(sum, count_of(item->value()));
    state.remove(*item);
  }
  return sum;
}

void write_base(table_state& state, const row& base, std::uint64_t sum) {
  const auto value = counter_value(period_of(base.value), sum);
  state.write({{}, row_form::base, base.stamp, 0, base.key, value}, nullptr);
}

/// Requires a cell up to `period`, so that the new base is later than the old base.
void fold(table_state& state, std::string_view key, std::uint64_t expiry, std::uint64_t period) {
  const auto value = counter_value(period, 0);
  const row base{{}, row_form::base, expiry, 0, key, value};
  write_base(state, base, take_sum(state, base));
}

/// The sender may lack cells that this replica has counted, so the higher of both sums wins.
void adopt_base(table_state& state, const row& base) {
  const auto own_sum = take_sum(state, base);
  if (own_sum > count_of(base.value))
    write_base(state, base, own_sum);
  else
    state.accept(base, nullptr);
}

/// The latest period of a key and an expiry.
struct open_period {
  std::uint64_t number = 0;
  std::size_t cells = 0;
  const stored_row* own_cell = nullptr;
  /// Includes the cells of earlier periods.
  std::size_t all_cells = 0;
};

open_period find_period(const table_state& state, std::string_view key, std::uint64_t expiry,
                        unix_time wall) {
  open_period result{expiry == no_expiry ? day_of(wall) << period_counter_bits : 0};
  for (const auto* item = state.rows().find(key); item != nullptr;
       item = row_store::find_next(*item)) {
    if (item->stamp != expiry)
      continue;
    const bool is_cell = item->form == row_form::cell;
    const auto period = period_of(item->value()) + (is_cell ? 0 : 1);
    if (period > result.number)
      result = {period, 0, nullptr, result.all_cells};
    result.all_cells += is_cell ? 1 : 0;
    if (is_cell && period == result.number) {
      ++result.cells;
      result.own_cell = item->tag == state.writer() ? item : result.own_cell;
    }
  }
  return result;
}

/// A writer that has seen a cell of a period adds to no earlier period.
bool have_all_reached(const table_state& state, std::string_view key, std::uint64_t expiry,
                      std::uint64_t period, const settled_writes& settled) {
  for (const auto* item = state.rows().find(key); item != nullptr;
       item = row_store::find_next(*item))
    if (item->stamp == expiry && item->form == row_form::cell && period_of(item->value()) == period
        && settled.covers(item->id))
      return true;
  return false;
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
  const bool exceeds_rows = replaced == nullptr && state.rows().size() >= limits.rows_max;
  const bool exceeds_bytes =
      footprint(item) > freed && state.node_bytes() + footprint(item) - freed > limits.bytes_max;
  // Only the tombstone of an absent key needs room, and that key has no value to delete.
  if ((exceeds_rows || exceeds_bytes) && item.form == row_form::tombstone)
    return {};
  if (exceeds_rows)
    return table_is_full(limits.rows_max, "rows");
  if (exceeds_bytes)
    return table_is_full(limits.bytes_max, "bytes, which the node's tables share");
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
    if (item->stamp > to_stamp(wall))
      total = saturated_sum(total, count_of(item->value()));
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

entry_page list_entries(const table_state& state, scan_cursor from, unix_time wall,
                        const entry_filter& filter) {
  entry_page result{{}, std::min(from, scan_end)};
  std::size_t bytes = 0;
  const dot_index::visitor add = [&](const stored_row& item) {
    bytes += footprint(item.view());
    if (!item.key().starts_with(filter.prefix) || state.rows().find(item.key()) != &item)
      return;
    if (auto found = find_entry(state, item.key(), wall))
      result.entries.push_back(std::move(*found));
  };
  while (result.next < scan_end && bytes < entry_page_bytes
         && result.entries.size() < filter.entries_max)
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
  const auto* old = state.rows().find(key);
  const auto form = value ? row_form::value : row_form::tombstone;
  return write_checked(state, {{}, form, version, type, key, value.value_or("")}, old);
}

expected<void> write_element(table_state& state, std::string_view key, unix_time expiry,
                             unix_time wall) {
  assert(state.kind() == table_kind::expiring_set);
  if (expiry <= wall)
    return expiry_has_passed(expiry, wall);
  // An element that exists is written again, so that `await_stored` covers it.
  const auto* old = state.rows().find(key);
  const auto stamp = std::max(to_stamp(expiry), old == nullptr ? 0 : old->stamp);
  const auto insertions = old == nullptr ? 0 : old->tag + 1;
  return write_checked(state, {{}, row_form::element, stamp, insertions, key, {}}, old);
}

expected<void> write_increment(table_state& state, std::string_view key, std::uint64_t amount,
                               std::optional<unix_time> expiry, unix_time wall,
                               std::size_t replicas,
                               const std::function<settled_writes()>& settled) {
  assert(state.kind() == table_kind::counters);
  if (expiry && *expiry <= wall)
    return expiry_has_passed(*expiry, wall);
  const auto stamp = expiry ? to_stamp(*expiry) : no_expiry;
  auto period = find_period(state, key, stamp, wall);
  const auto* old = period.own_cell;
  if (old != nullptr && amount == 0)
    return {};
  if (old == nullptr && period.cells >= replicas + state.limits().spare_cells) {
    // Other writers still add to the full period.
    if (period.all_cells > period.cells
        && have_all_reached(state, key, stamp, period.number, settled()))
      fold(state, key, stamp, period.number - 1);
    ++period.number;
  }
  const auto before = old == nullptr ? 0 : count_of(old->value());
  if (amount > count_max - before || period.number > period_max)
    return fail(errc::limit_reached, "the count would exceed " + std::to_string(count_max));
  const auto value = counter_value(period.number, before + amount);
  return write_checked(state, {{}, row_form::cell, stamp, state.writer(), key, value}, old);
}

// -- replication ----------------------------------------------------------------------------------

std::vector<const stored_row*> displaced_by(const table_state& state, const row& item) {
  std::vector<const stored_row*> result;
  if (item.form == row_form::base) {
    for (const auto* found = state.rows().find(item.key); found != nullptr;
         found = row_store::find_next(*found))
      if (found->stamp == item.stamp && period_of(found->value()) <= period_of(item.value))
        result.push_back(found);
  } else if (const auto* rival = rival_of(state, item)) {
    result.push_back(rival);
  }
  return result;
}

void merge_row(table_state& state, const row& item) {
  const auto* rival = rival_of(state, item);
  if (rival != nullptr && !supersedes(item, *rival))
    return;
  if (item.form == row_form::base)
    adopt_base(state, item);
  else
    state.accept(item, rival);
}

void sweep(table_state& state, unsigned part, std::optional<unix_time> wall,
           const settled_writes& settled) {
  assert(part < rounds_per_sweep);
  const auto expired = wall ? to_stamp(*wall - expiry_grace) : 0;
  const auto now = wall ? to_stamp(*wall) : 0;
  const auto today = wall ? day_of(std::min(*wall, settled.wall)) : 0;
  std::vector<const stored_row*> pruned;
  std::vector<const stored_row*> dropped;
  // A base gets the period of its latest cell, so a fast clock cannot move it into the future.
  std::map<std::string, std::uint64_t> folds;
  const dot_index::visitor classify = [&](const stored_row& item) {
    if (state.kind() == table_kind::map) {
      if (item.form == row_form::tombstone && std::exchange(item.is_marked, true)
          && settled.covers(item.id))
        pruned.push_back(&item);
    } else if (item.stamp < expired) {
      dropped.push_back(&item);
    } else if (item.stamp <= now) {
      if (!std::exchange(item.is_marked, true))
        state.report_expiry(item);
    } else if (item.form == row_form::cell && item.stamp == no_expiry
               && (period_of(item.value()) >> period_counter_bits) + unfolded_days <= today) {
      auto& period = folds[std::string{item.key()}];
      period = std::max(period, period_of(item.value()));
    }
  };
  constexpr auto width = scan_end / rounds_per_sweep;
  for (auto cursor = part * width; cursor < (part + 1) * width;)
    cursor = state.rows().scan(cursor, classify);
  for (const auto* item : pruned)
    state.prune(*item);
  for (const auto* item : dropped)
    state.expire(*item);
  for (const auto& [key, period] : folds)
    fold(state, key, no_expiry, period);
}

} // namespace caf_gossip::data
