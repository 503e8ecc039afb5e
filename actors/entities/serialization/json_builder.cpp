#include "actors/entities/serialization/json_builder.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <limits>
#include <set>
#include <utility>

#include <boost/algorithm/hex.hpp>
#include <boost/algorithm/string/join.hpp>
#include <nlohmann/json.hpp>

#include "caf_gossip/base/text/printable.hpp"

namespace caf_gossip::detail {

namespace {

constexpr const char* unbalanced_scopes_text =
    "its `inspect` does not end each list and object that it begins";

std::string json_string(std::string_view bytes) {
  return nlohmann::json(escape_invalid_utf8(bytes.substr(0, json_builder::bytes_max))).dump();
}

/// PostgreSQL casts the strings to numbers. Most parsers reject a number beyond `double`.
template <class Float>
std::string json_number(Float number) {
  if (std::isnan(number))
    return json_string("NaN");
  if (std::isinf(number))
    return json_string(number < 0 ? "-Infinity" : "Infinity");
  std::array<char, 64> digits{};
  const std::string text{digits.data(),
                         std::to_chars(digits.data(), digits.data() + digits.size(), number).ptr};
  return std::abs(number) > std::numeric_limits<double>::max() ? json_string(text) : text;
}

} // namespace

// -- values ---------------------------------------------------------------------------------------

bool json_builder::add(float number) {
  return add_json(json_number(number));
}

bool json_builder::add(double number) {
  return add_json(json_number(number));
}

bool json_builder::add(long double number) {
  return add_json(json_number(number));
}

bool json_builder::add(std::string_view text) {
  return add_json(json_string(text));
}

bool json_builder::add(std::u16string_view text) {
  std::u32string codes;
  for (const std::uint32_t unit : text.substr(0, bytes_max))
    if (unit >> 10U == 0x37 && !codes.empty() && codes.back() >> 10U == 0x36) // A surrogate pair.
      codes.back() = 0x10000 + ((codes.back() & 0x3FFU) << 10U) + (unit & 0x3FFU);
    else
      codes += static_cast<char32_t>(unit);
  return add(codes);
}

bool json_builder::add(std::u32string_view text) {
  std::string bytes;
  for (const auto code : text.substr(0, bytes_max))
    detail::append_code_point(bytes, code);
  return add(bytes);
}

bool json_builder::add_bytes(std::string_view bytes) {
  return add(boost::algorithm::hex_lower(std::string{bytes.substr(0, bytes_max)}));
}

bool json_builder::add_json(std::string_view value, std::string_view name) {
  // Each earlier item will need a separator.
  if (text_.size() + items_.size() + name.size() + value.size() > bytes_max)
    return refuse("its JSON has more than " + std::to_string(bytes_max) + " bytes");
  items_.push_back({static_cast<std::uint32_t>(text_.size()),
                    static_cast<std::uint32_t>(text_.size() + name.size())});
  text_.append(name).append(value);
  return !has_failed();
}

bool json_builder::refuse(std::string reason) {
  if (!has_failed())
    failure_ = std::move(reason);
  return false;
}

// -- scopes ---------------------------------------------------------------------------------------

std::string_view json_builder::name_at(std::size_t index) const {
  return std::string_view{text_}.substr(items_[index].name,
                                        items_[index].value - items_[index].name);
}

/// The equal keys of a multimap are adjacent, and a struct has few fields.
bool json_builder::repeats_name(std::size_t index) const {
  constexpr std::size_t compared_max = 32;
  for (auto other = index - std::min(index - scopes_.back(), compared_max); other < index; ++other)
    if (name_at(other) == name_at(index))
      return true;
  return false;
}

std::string_view json_builder::value_at(std::size_t index) const {
  const auto end = index + 1 < items_.size() ? items_[index + 1].name : text_.size();
  return std::string_view{text_}.substr(items_[index].value, end - items_[index].value);
}

std::string json_builder::join_as_objects(std::size_t first, std::size_t end) const {
  std::vector<std::string> values;
  std::set<std::string_view> names; // of the last value, if that is an object
  for (auto index = first; index < end; ++index) {
    const auto name = name_at(index);
    if (name.empty() || names.contains(name))
      names.clear();
    if (name.empty()) {
      values.emplace_back(value_at(index));
      continue;
    }
    if (names.empty())
      values.emplace_back("{");
    else
      values.back().back() = ',';
    values.back().append(name).append(":").append(value_at(index)) += '}';
    names.insert(name);
  }
  return values.size() == 1 ? values.front() : '[' + boost::algorithm::join(values, ",") + ']';
}

std::string json_builder::join(std::size_t first, std::size_t end) const {
  if (infers_objects_ && first < end)
    return join_as_objects(first, end);
  if (end - first <= 1)
    return std::string{first == end ? "null" : value_at(first)};
  std::string json;
  for (auto index = first; index < end; ++index)
    json.append(index == first ? "[" : ",").append(value_at(index));
  json += ']';
  return json;
}

bool json_builder::begin() {
  if (scopes_.size() > depth_max)
    return refuse("it is nested more than " + std::to_string(depth_max) + " levels deep");
  scopes_.push_back(items_.size());
  return !has_failed();
}

bool json_builder::drop_scope() {
  if (scopes_.size() == 1)
    return refuse(unbalanced_scopes_text);
  if (scopes_.back() < items_.size())
    text_.resize(items_[scopes_.back()].name);
  items_.resize(scopes_.back());
  scopes_.pop_back();
  return !has_failed();
}

bool json_builder::end_with(const std::string& value, const std::string& name) {
  return drop_scope() && add_json(value, name);
}

bool json_builder::end_value() {
  return end_with(join(scopes_.back(), items_.size()));
}

bool json_builder::end_member() {
  const auto first = scopes_.back();
  if (first == items_.size())
    return end_value();
  const auto name = value_at(first);
  return end_with(join(first + 1, items_.size()),
                  name.starts_with('"') ? std::string{name} : json_string(name));
}

bool json_builder::end_member_unless_empty() {
  return items_.size() - scopes_.back() > 1 ? end_member() : drop_scope();
}

bool json_builder::end_object() {
  const auto first = scopes_.back();
  std::string json{'{'};
  for (auto index = first; index < items_.size(); ++index) {
    json.append(index == first ? "" : ",");
    if (const auto name = name_at(index); name.empty())
      json += json_string(std::to_string(index - first));
    else if (repeats_name(index))
      json.append(name, 0, name.size() - 1).append("#").append(std::to_string(index - first)) +=
          '"';
    else
      json += name;
    json.append(":").append(value_at(index));
  }
  json += '}';
  return end_with(json);
}

bool json_builder::end_array(std::size_t elements) {
  const auto first = scopes_.back();
  const auto count = items_.size() - first;
  const auto share = has_equal_shares(elements) ? count / elements : 1;
  std::string json{'['};
  for (auto index = first; index < items_.size(); index += share)
    json.append(index == first ? "" : ",").append(join(index, index + share));
  json += ']';
  return end_with(json);
}

expected<std::string> json_builder::finish() {
  if (scopes_.size() > 1)
    refuse(unbalanced_scopes_text);
  scopes_.push_back(0);
  if (has_failed() || !end_value())
    return fail(errc::invalid_argument, failure_);
  return std::move(text_);
}

} // namespace caf_gossip::detail
