#include "caf_gossip/membership/members/record.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

#include "caf_gossip/base/gossip/hashing.hpp"

namespace caf_gossip {

namespace {

/// How far a member is on its way out. Statuses that may follow each other both ways share a rank.
int way_out(member_status status) {
  switch (status) {
    case member_status::joining:
      return 0;
    case member_status::up:
    case member_status::suspect:
      return 1;
    case member_status::leaving:
      return 2;
    case member_status::dead:
      return 3;
    case member_status::removed:
      return 4;
  }
  return 0;
}

auto precedence(const record& what) {
  return std::tuple{what.incarnation, way_out(what.status), what.version, what.status};
}

/// Earlier releases pass on a record only within the limits of attributes. So the labels are one
/// text, a line each, which is cut into the attributes "l0" to "l7".
constexpr std::size_t label_parts = labels_bytes_max / attribute_bytes_max;
static_assert(label_parts + 7 <= attributes_max,
              "roles, zone, tables, bootstrap, vote, seat and signature");

std::string label_attribute(std::size_t part) {
  return {'l', static_cast<char>('0' + part)};
}

std::vector<std::string> split_at(char separator, std::string_view text) {
  std::vector<std::string> parts;
  while (!text.empty()) {
    const auto& part = parts.emplace_back(text.substr(0, text.find(separator)));
    text.remove_prefix(std::min(part.size() + 1, text.size()));
  }
  return parts;
}

} // namespace

std::strong_ordering compare(const record& lhs, const record& rhs) {
  if (const auto order = precedence(lhs) <=> precedence(rhs); order != 0)
    return order;
  return std::tie(lhs.address, lhs.attrs) <=> std::tie(rhs.address, rhs.attrs);
}

bool in_conflict(const record& lhs, const record& rhs) {
  return lhs.id == rhs.id && precedence(lhs) == precedence(rhs)
         && (lhs.address != rhs.address || lhs.attrs != rhs.attrs);
}

member_ref ref_of(const record& what) {
  return {what.id, what.incarnation, what.address};
}

record with_status(record what, member_status status) {
  what.status = status;
  return what;
}

bool has_role(const record& what, std::string_view role) {
  const auto found = what.attrs.find(roles_attribute);
  if (found == what.attrs.end())
    return false;
  const auto all = "," + found->second + ",";
  return all.find("," + std::string{role} + ",") != std::string::npos;
}

std::vector<std::string> roles_of(const record& member) {
  const auto found = member.attrs.find(roles_attribute);
  return found == member.attrs.end() ? std::vector<std::string>{} : split_at(',', found->second);
}

label_map labels_of(const record& member) {
  std::string text;
  for (std::size_t part = 0; part < label_parts; ++part)
    if (const auto found = member.attrs.find(label_attribute(part)); found != member.attrs.end())
      text += found->second;
  return detail::parse_labels(split_at('\n', text));
}

bool has_labels(const record& member, const label_map& wanted) {
  return wanted.empty() || std::ranges::includes(labels_of(member), wanted);
}

void detail::write_labels(record& member, const std::vector<std::string>& texts) {
  std::string text;
  for (const auto& label : texts)
    text.append(label).append("\n");
  for (std::size_t part = 0; part < label_parts; ++part) {
    if (const auto start = part * attribute_bytes_max; start < text.size())
      member.attrs[label_attribute(part)] = text.substr(start, attribute_bytes_max);
    else
      member.attrs.erase(label_attribute(part));
  }
}

std::string_view zone_of(const record& member) {
  const auto found = member.attrs.find(zone_attribute);
  return found == member.attrs.end() ? std::string_view{} : std::string_view{found->second};
}

std::uint64_t hash_of(const record& what) {
  content_hash hash;
  hash.add(what.id).add(what.incarnation).add(what.version);
  hash.add(static_cast<std::uint64_t>(what.status));
  hash.add(what.address.host).add(std::uint64_t{what.address.port});
  for (const auto& [key, value] : what.attrs)
    hash.add(key).add(value);
  return hash.finish();
}

bool is_valid(const record& what) {
  const auto fits = [](const auto& item) {
    return !item.first.empty() && item.first.size() <= attribute_bytes_max
           && item.second.size() <= attribute_bytes_max;
  };
  return is_valid_node_id(what.id) && is_reachable(what.address) && what.incarnation != 0
         && what.attrs.size() <= attributes_max
         && std::all_of(what.attrs.begin(), what.attrs.end(), fits);
}

std::size_t estimated_bytes(const record& what) {
  std::size_t bytes = 64 + what.id.size() + what.address.host.size();
  for (const auto& [key, value] : what.attrs)
    bytes += 24 + key.size() + value.size();
  return bytes;
}

std::string to_string(const record& what) {
  return to_string(ref_of(what)) + " v" + std::to_string(what.version) + " "
         + std::string{to_string(what.status)};
}

std::uint64_t hash_of_id(const node_id& id) {
  return hash_bytes(id.data(), id.size());
}

std::uint64_t hash_of(const authority& where) {
  return mix(hash_bytes(where.host.data(), where.host.size()), where.port);
}

shared_record::shared_record(record what) {
  hashed made{std::move(what), 0, 0, 0};
  made.id_hash = hash_of_id(made.rec.id);
  made.address_hash = hash_of(made.rec.address);
  made.hash = hash_of(made.rec);
  held_ = shared_value<hashed>{std::move(made)};
}

} // namespace caf_gossip
