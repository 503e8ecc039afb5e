#include "caf_gossip/entities/placement/field_order.hpp"

#include <algorithm>
#include <cassert>
#include <iterator>
#include <vector>

#include "caf_gossip/base/text/printable.hpp"

namespace caf_gossip {

namespace {

struct listed_field {
  std::string_view name;
  std::string_view nested;
};

std::string join_up_to(std::size_t depth_max, std::span<const nested_name> names) {
  const auto without_syntax = [](char c) {
    return is_control(c) || c == ',' || c == '(' || c == ')' ? '_' : c;
  };
  std::string text;
  std::size_t open = 0;
  for (const auto& field : names) {
    if (field.depth > depth_max)
      continue;
    assert(field.depth <= open + 1);
    if (field.depth > open)
      text += '(';
    else if (&field != &names.front())
      text.append(open - field.depth, ')') += ',';
    open = field.depth;
    std::ranges::transform(detail::escape_invalid_utf8(field.name), std::back_inserter(text),
                           without_syntax);
  }
  return text.append(open, ')');
}

/// Accepts any string, because it may come from a peer or a database.
std::vector<listed_field> split_fields(std::string_view text) {
  std::vector<listed_field> fields;
  while (!text.empty()) {
    std::size_t end = 0;
    for (int open = 0; end < text.size() && (text[end] != ',' || open > 0); ++end)
      open += (text[end] == '(' ? 1 : 0) - (text[end] == ')' ? 1 : 0);
    const auto field = text.substr(0, end);
    const auto name = field.substr(0, field.find('('));
    const bool is_nested = name.size() < end && field.ends_with(')');
    fields.push_back({name, is_nested ? field.substr(name.size() + 1, end - name.size() - 2) : ""});
    text.remove_prefix(std::min(end + 1, text.size()));
  }
  return fields;
}

std::ptrdiff_t count_of(std::span<const listed_field> fields, std::string_view name) {
  return std::ranges::count(fields, name, &listed_field::name);
}

/// Finds `ours[index]` in `theirs`. A name can repeat, because the elements of an array, a tuple or
/// a map share one list. Its occurrences correspond in order, unless their numbers differ.
std::optional<std::size_t> position_in(std::span<const listed_field> theirs,
                                       std::span<const listed_field> ours, std::size_t index) {
  const auto name = ours[index].name;
  if (count_of(ours, name) != count_of(theirs, name))
    return std::nullopt;
  auto earlier = count_of(ours.first(index), name);
  std::size_t position = 0;
  while (theirs[position].name != name || earlier-- > 0)
    ++position;
  return position;
}

void add_leaves(const std::vector<listed_field>& fields, std::vector<listed_field>& leaves) {
  for (const auto& field : fields)
    if (field.nested.empty())
      leaves.push_back(field);
    else
      add_leaves(split_fields(field.nested), leaves);
}

/// The fields without nested fields, in the order of their bytes.
std::vector<listed_field> leaves_of(const std::vector<listed_field>& fields) {
  std::vector<listed_field> leaves;
  add_leaves(fields, leaves);
  return leaves;
}

/// Is a field of `flat` within a nested struct of `grouped`?
bool groups_field(const std::vector<listed_field>& flat, const std::vector<listed_field>& grouped) {
  return std::ranges::any_of(leaves_of(grouped), [&](const listed_field& leaf) {
    return count_of(flat, leaf.name) > count_of(grouped, leaf.name);
  });
}

std::optional<std::string> moved_within(const std::vector<listed_field>& ours,
                                        const std::vector<listed_field>& theirs,
                                        bool keeps_positions);

std::optional<std::string> moved_in_struct(std::string_view left, std::string_view right) {
  const auto ours = split_fields(left);
  const auto theirs = split_fields(right);
  return moved_within(ours, theirs,
                      ours.size() == theirs.size() && !groups_field(ours, theirs)
                          && !groups_field(theirs, ours));
}

/// Without `keeps_positions`, only the order of the common names counts.
std::optional<std::string> moved_within(const std::vector<listed_field>& ours,
                                        const std::vector<listed_field>& theirs,
                                        bool keeps_positions) {
  std::size_t earliest = 0;
  for (std::size_t index = 0; index < ours.size(); ++index) {
    const auto name = ours[index].name;
    const auto position = position_in(theirs, ours, index);
    if (position && (keeps_positions ? *position != index : *position < earliest))
      return std::string{name};
    earliest = position.value_or(earliest);
    if (!position && !keeps_positions)
      continue;
    // A renamed field has kept its position.
    if (auto moved = moved_in_struct(ours[index].nested, theirs[position.value_or(index)].nested))
      return std::string{name} + '.' + *moved;
  }
  return std::nullopt;
}

} // namespace

std::string join_field_names(std::span<const nested_name> names) {
  std::string text;
  for (std::size_t depth = 0;; ++depth) {
    auto deeper = join_up_to(depth, names);
    if (deeper == text || deeper.size() > field_names_bytes_max)
      return text.find(',') != std::string::npos ? text : "";
    text = std::move(deeper);
  }
}

std::optional<std::string> moved_field(std::string_view left, std::string_view right) {
  if (left == right || std::max(left.size(), right.size()) > field_names_bytes_max)
    return std::nullopt;
  if (auto moved = moved_in_struct(left, right))
    return moved;
  // A field may have moved into another struct.
  return moved_within(leaves_of(split_fields(left)), leaves_of(split_fields(right)), false);
}

std::optional<std::string> field_order_conflict(const versioned_field_names& own,
                                                const versioned_field_names& known,
                                                const std::string& source) {
  for (const auto& [version, names] : own)
    if (const auto other = known.find(version); other != known.end())
      if (const auto moved = moved_field(names, other->second))
        return "this host gets no shards: the field " + in_quotes(*moved) + " has moved in version "
               + std::to_string(version) + " of its state: `inspect` lists " + in_quotes(names)
               + ", but " + source + " has " + in_quotes(other->second)
               + "; restore that order, or raise `state_version` and add an upgrade from it";
  return std::nullopt;
}

} // namespace caf_gossip
