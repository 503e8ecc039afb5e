#include "caf_gossip/tables/row.hpp"

#include <algorithm>
#include <cassert>

namespace caf_gossip::data {

std::string_view to_string(table_kind kind) {
  switch (kind) {
    case table_kind::map:
      return "map";
    case table_kind::expiring_set:
      return "expiring_set";
    case table_kind::counters:
      return "counters";
  }
  return "unknown";
}

bool is_valid(const row& item, table_kind kind) {
  if (item.id.number == 0 || item.id.number > row_number_max || item.stamp > row_number_max
      || item.key.empty() || item.key.size() > row_key_bytes_max)
    return false;
  switch (item.form) {
    case row_form::value:
      return kind == table_kind::map && item.value.size() <= row_value_bytes_max;
    case row_form::tombstone:
      return kind == table_kind::map && item.value.empty();
    case row_form::element:
      return kind == table_kind::expiring_set && item.value.empty();
    case row_form::cell:
    case row_form::base:
      return kind == table_kind::counters && item.value.size() >= period_bytes
             && item.value.size() <= period_bytes + sizeof(std::uint64_t);
  }
  return false;
}

bool is_valid_table_name(std::string_view name) {
  return !name.empty() && name.size() <= table_name_bytes_max
         && std::ranges::all_of(name, [](char c) {
              return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9')
                     || c == '-' || c == '_';
            });
}

void row_list::add(const row& item) {
  assert(item.key.size() <= row_key_bytes_max && item.value.size() <= row_value_bytes_max);
  heads_.push_back({item.id, item.stamp, item.tag, contents_.size(),
                    static_cast<std::uint32_t>(item.value.size()),
                    static_cast<std::uint16_t>(item.key.size()), item.form});
  contents_.append(item.key).append(item.value);
}

row row_list::operator[](std::size_t index) const {
  const auto& item = heads_[index];
  const auto* key = contents_.data() + item.offset;
  return {item.id,
          item.form,
          item.stamp,
          item.tag,
          {key, item.key_bytes},
          {key + item.key_bytes, item.value_bytes}};
}

} // namespace caf_gossip::data
