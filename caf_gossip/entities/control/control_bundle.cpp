#include "caf_gossip/entities/control/control_bundle.hpp"

#include <algorithm>
#include <array>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <type_traits>
#include <unordered_map>
#include <utility>
#include <variant>

#include "caf_gossip/entities/control/byte_stream.hpp"

namespace caf_gossip::detail {

namespace {

/// The values travel: append only. A version takes two columns.
enum bundle_column : std::uint8_t {
  shard_column,
  count_column,
  claim_column,
  won_by_column,
  flag_column,
  version_column,
  base_column = version_column + 2,
  gap_column = base_column + 2,
  history_size_column,
  last_history_column,
  history_column = last_history_column + 2,
  member_column = history_column + 2,
  lost_column,
  bundle_columns = lost_column + 2,
};

template <class T>
using by_column = std::array<T, bundle_columns>;
template <class T>
using by_message_kind = std::array<T, std::variant_size_v<shard_message>>;

/// Larger numbers are epochs or hashes. A bundle spells each once, and columns have its index.
constexpr std::uint64_t column_literal_max = std::uint64_t{1} << 24U;

template <class T, class Plain>
concept maybe_const = std::same_as<std::remove_const_t<T>, Plain>;

/// The fields of each message, for both directions. States and their keys bypass the columns.
template <class Coder>
struct bundle_layout {
  Coder& coder;

  void version(unsigned column, auto& x) {
    coder.cell(column, x.epoch);
    coder.cell(column + 1, x.changes);
  }
  /// The last entry of an announcement is the gap, which has its own runs.
  void history(auto& versions) {
    coder.list(history_size_column, versions);
    for (auto& x : versions)
      version(&x == &versions.back() ? last_history_column : history_column, x);
  }
  void shards(auto& entries) {
    coder.list(count_column, entries);
    for (shard_id previous = 0; auto& entry : entries) {
      coder.shard_after(previous, entry.shard);
      previous = entry.shard;
      visit(entry);
    }
  }

  void visit(maybe_const<state_lineage> auto& x) {
    coder.raw(x.own.first, x.own.last, x.stored, x.gap_epoch, x.is_acknowledged,
              x.has_write_in_doubt);
    coder.sequence(x.earlier, [this](auto& range) { coder.raw(range.first, range.last); });
  }
  void visit(maybe_const<entity_states> auto& states) {
    coder.map(states, [this](auto& state) {
      coder.raw(state.version.epoch, state.version.changes, state.bytes);
      this->visit(state.lineage);
    });
  }
  void visit(maybe_const<shard_content> auto& x) {
    version(version_column, x.version);
    version(base_column, x.base);
    coder.cell(gap_column, x.gap_epoch);
    history(x.history);
    visit(x.states);
  }
  void visit(maybe_const<claimed_shard> auto& x) {
    coder.cell(claim_column, x.claim);
    coder.cell(won_by_column, x.won_by);
    coder.flags(x.is_replica, x.is_unused, x.is_use_unknown, x.is_deputy);
    version(version_column, x.version);
    version(base_column, x.base);
    history(x.history);
    version(lost_column, x.lost);
  }
  void visit(maybe_const<granted_shard> auto& x) {
    coder.cell(claim_column, x.claim);
    coder.flags(x.has_orphans, x.is_unused, x.is_use_unknown, x.has_inherited);
    version(version_column, x.newest);
  }
  void visit(maybe_const<replicated_shard> auto& x) { version(version_column, x.version); }

  void visit(maybe_const<shard_claim> auto& x) {
    shards(x.shards);
    coder.cell(member_column, x.view_digest);
    coder.list(member_column, x.members);
    for (auto& hash : x.members)
      coder.cell(member_column, hash);
  }
  void visit(maybe_const<shard_grant> auto& x) {
    shards(x.shards);
    shards(x.contents);
    coder.map(x.orphans, [this](auto& states) { this->visit(states); });
  }
  void visit(maybe_const<shard_snapshots> auto& x) {
    coder.raw(x.number);
    shards(x.shards);
  }
  void visit(maybe_const<shard_change> auto& x) {
    coder.raw(x.shard, x.version.epoch, x.version.changes, x.key);
    if (auto* state = coder.optional(x.state)) {
      coder.raw(x.is_delta, *state);
      visit(x.lineage);
    }
  }
  void visit(maybe_const<replica_ack> auto& x) {
    coder.raw(x.number);
    shards(x.shards);
  }
  void visit(maybe_const<shard_echo> auto& x) { coder.raw(x.number, x.is_response); }
};

struct column_run {
  std::uint64_t value = 0;
  std::uint64_t length = 0;
};

class bundle_writer {
public:
  std::string write(const control_bundle& bundle) {
    constexpr std::size_t small_change_bytes = 240;
    output_.reserve(small_change_bytes);
    raw(bundle.from.id, bundle.from.incarnation);
    for (const auto& [type, message] : bundle.entries) {
      raw(type, message.index());
      const auto start = output_.size();
      std::visit([this](const auto& body) { bundle_layout<bundle_writer>{*this}.visit(body); },
                 message);
      output_.insert(start, take_columns(previous_[message.index()]));
    }
    return std::move(output_);
  }

  void raw(const auto&... fields) { (put(fields), ...); }
  void cell(unsigned column, std::uint64_t value) {
    if (runs_[column].value != value)
      end_run(column);
    runs_[column] = {value, runs_[column].length + 1};
  }
  void flags(auto... bits) {
    unsigned value = 0;
    unsigned position = 0;
    ((value |= unsigned{bits} << position++), ...);
    cell(flag_column, value);
  }
  void shard_after(shard_id previous, shard_id shard) {
    cell(shard_column, static_cast<shard_id>(shard - previous));
  }
  void list(unsigned column, const auto& items) { cell(column, items.size()); }
  void sequence(const auto& items, const auto& visit) {
    put(items.size());
    std::ranges::for_each(items, visit);
  }
  void map(const auto& items, const auto& visit) {
    cell(count_column, items.size());
    for (const auto& [key, value] : items) {
      put(key);
      visit(value);
    }
  }
  const std::string* optional(const std::optional<std::string>& value) {
    put(value.has_value());
    return value ? &*value : nullptr;
  }

private:
  void put(std::uint64_t number) { append_varint(output_, number); }
  void put(const std::string& bytes) { append_sized(output_, bytes); }

  /// Bit 0 says that a length follows, and bit 1 that the rest is an index.
  void end_run(unsigned column) {
    const auto [value, length] = std::exchange(runs_[column], {});
    if (length == 0)
      return;
    auto code = value << 2U;
    if (value > column_literal_max) {
      const auto [known, is_new] = indexes_.try_emplace(value, indexes_.size());
      if (is_new)
        append_varint(new_numbers_, value);
      code = known->second << 2U | 2U;
    }
    append_varint(columns_[column], code | (length > 1 ? 1U : 0U));
    if (length > 1)
      append_varint(columns_[column], length);
  }

  std::string take_columns(by_column<std::string>& previous) {
    std::uint64_t changed = 0;
    std::string contents;
    for (unsigned column = 0; column < bundle_columns; ++column) {
      if (runs_[column].value == 0) // A column continues with zeros.
        runs_[column] = {};
      end_run(column);
      if (columns_[column] != previous[column]) {
        changed |= 1U << column;
        append_sized(contents, columns_[column]);
        previous[column].swap(columns_[column]);
      }
      columns_[column].clear();
    }
    std::string result;
    append_varint(result, changed);
    if (changed != 0)
      append_sized(result, std::exchange(new_numbers_, {}));
    return result + contents;
  }

  std::string output_;
  by_column<column_run> runs_{};
  by_column<std::string> columns_;
  by_message_kind<by_column<std::string>> previous_;
  std::unordered_map<std::uint64_t, std::uint64_t> indexes_;
  std::string new_numbers_;
};

/// Makes `message` an empty message of that kind. Returns false if there is no such kind.
bool select_alternative(shard_message& message, std::uint64_t index) {
  const auto select = [&]<std::size_t... Indexes>(std::index_sequence<Indexes...>) {
    return ((index == Indexes && (message.emplace<Indexes>(), true)) || ...);
  };
  return select(std::make_index_sequence<std::variant_size_v<shard_message>>{});
}

class bundle_reader {
public:
  explicit bundle_reader(std::string_view bytes) : input_(bytes) {}

  std::optional<control_bundle> read() {
    control_bundle bundle;
    raw(bundle.from.id, bundle.from.incarnation);
    while (!input_.is_exhausted() && admit(1)) {
      auto& [type, message] = bundle.entries.emplace_back();
      raw(type);
      if (!select_alternative(message, input_.varint()))
        return std::nullopt;
      read_columns(previous_[message.index()]);
      std::visit([this](auto& body) { bundle_layout<bundle_reader>{*this}.visit(body); }, message);
    }
    if (input_.has_failed())
      return std::nullopt;
    return bundle;
  }

  void raw(auto&... fields) { (get(fields), ...); }
  void cell(unsigned column, auto& field) { narrow(next(column), field); }
  void flags(auto&... bits) {
    auto value = next(flag_column);
    ((bits = (value & 1U) != 0, value >>= 1U), ...);
  }
  void shard_after(shard_id previous, shard_id& shard) {
    shard = static_cast<shard_id>(previous + next(shard_column));
  }
  void list(unsigned column, auto& items) {
    if (const auto size = next(column); admit(size))
      items.resize(size);
  }
  void sequence(auto& items, const auto& visit) {
    for (auto size = input_.varint(); size > 0 && !input_.has_failed(); --size)
      visit(items.emplace_back());
  }
  template <class Map>
  void map(Map& items, const auto& visit) {
    for (auto size = next(count_column); size > 0 && !input_.has_failed(); --size) {
      typename Map::key_type key{};
      get(key);
      visit(items.try_emplace(items.end(), std::move(key))->second);
    }
  }
  std::string* optional(std::optional<std::string>& value) {
    return input_.varint() != 0 ? &value.emplace() : nullptr;
  }

private:
  void get(std::integral auto& field) { narrow(input_.varint(), field); }
  void get(std::string& field) { field = input_.sized(); }

  template <class Number>
  void narrow(std::uint64_t number, Number& field) {
    field = static_cast<Number>(number);
    if (std::uint64_t{field} != number)
      input_.fail();
  }

  bool admit(std::uint64_t items) {
    if (items > spare_items_)
      input_.fail();
    else
      spare_items_ -= items;
    return !input_.has_failed();
  }

  void read_columns(by_column<std::string_view>& previous) {
    const auto changed = input_.varint();
    byte_source numbers{changed != 0 ? input_.sized() : std::string_view{}};
    while (!numbers.is_exhausted())
      numbers_.push_back(numbers.varint());
    if (numbers.has_failed() || changed >> bundle_columns != 0)
      input_.fail();
    for (unsigned column = 0; column < bundle_columns; ++column) {
      if ((changed >> column & 1U) != 0)
        previous[column] = input_.sized();
      columns_[column] = byte_source{previous[column]};
    }
    runs_ = {};
  }

  std::uint64_t next(unsigned column) {
    auto& run = runs_[column];
    if (auto& source = columns_[column]; run.length == 0) {
      if (source.is_exhausted())
        return 0;
      const auto code = source.varint();
      run = {code >> 2U, (code & 1U) != 0 ? source.varint() : 1};
      const bool is_index = (code & 2U) != 0;
      if (run.length == 0 || source.has_failed() || (is_index && run.value >= numbers_.size())) {
        input_.fail();
        return 0;
      }
      run.value = is_index ? numbers_[run.value] : run.value;
    }
    --run.length;
    return run.value;
  }

  byte_source input_;
  by_column<column_run> runs_{};
  by_column<byte_source> columns_;
  by_message_kind<by_column<std::string_view>> previous_;
  std::vector<std::uint64_t> numbers_;
  std::size_t spare_items_ = control_bundle::items_max;
};

} // namespace

std::string encode_bundle(const control_bundle& bundle) {
  return bundle_writer{}.write(bundle);
}

std::optional<control_bundle> decode_bundle(std::string_view bytes) {
  return bundle_reader{bytes}.read();
}

} // namespace caf_gossip::detail
