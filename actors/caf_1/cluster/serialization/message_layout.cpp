#include "actors/caf_1/cluster/serialization/message_layout.hpp"

#include <algorithm>
#include <array>
#include <functional>
#include <map>
#include <mutex>

#include <caf/sec.hpp>

#include "caf_gossip/caf_error.hpp"
#include "seam/errors.hpp"

namespace caf_gossip::compat {

namespace {

using list_of = message_layout::list_of;

/// The last three have no id in CAF 1.x, but a program may give them one under these names.
constexpr std::array<std::pair<std::string_view, std::string_view>, 31> built_in_names{
    {{"int8_t", "@i8"},
     {"int16_t", "@i16"},
     {"int32_t", "@i32"},
     {"int64_t", "@i64"},
     {"uint8_t", "@u8"},
     {"uint16_t", "@u16"},
     {"uint32_t", "@u32"},
     {"uint64_t", "@u64"},
     {"ldouble", "@ldouble"},
     {"std::string", "@str"},
     {"std::u16string", "@u16str"},
     {"std::u32string", "@u32str"},
     {"std::set<std::string>", "@strset"},
     {"caf::actor", "@actor"},
     {"caf::actor_addr", "@addr"},
     {"caf::strong_actor_ptr", "@strong_actor_ptr"},
     {"caf::weak_actor_ptr", "@weak_actor_ptr"},
     {"std::vector<caf::actor>", "@actorvec"},
     {"std::vector<caf::actor_addr>", "@addrvec"},
     {"caf::down_msg", "@down"},
     {"caf::error", "@error"},
     {"caf::exit_msg", "@exit"},
     {"caf::message", "@message"},
     {"caf::message_id", "@message_id"},
     {"caf::node_id", "@node"},
     {"caf::timespan", "@timespan"},
     {"caf::timestamp", "@timestamp"},
     {"caf::unit_t", "@unit"},
     {"std::map<std::string, std::string>", "@strmap"},
     {"std::vector<char>", "@charbuf"},
     {"std::vector<std::string>", "@strvec"}}};

/// These hold type ids or code, or are timers and stream messages within one node.
bool steers_caf(std::string_view name) {
  return name.starts_with("caf::stream_") || name == "caf::timeout_msg" || name == "caf::action"
         || name == "caf::async::batch" || name == "caf::shared_action_ptr";
}

/// CAF tells nothing about a type but its name and its size.
list_of numbers_in(const caf::detail::meta_object& meta) {
  constexpr std::array<std::pair<std::string_view, list_of>, 12> elements{
      {{"double>", list_of::f64},
       {"float>", list_of::f32},
       {"int64_t>", list_of::i64},
       {"uint64_t>", list_of::u64},
       {"int32_t>", list_of::i32},
       {"int>", list_of::i32},
       {"uint32_t>", list_of::u32},
       {"int16_t>", list_of::i16},
       {"uint16_t>", list_of::u16},
       {"char>", list_of::bytes},
       {"uint8_t>", list_of::bytes},
       {"byte>", list_of::bytes}}};
  auto name = meta.type_name;
  if (name == "caf::byte_buffer")
    return list_of::bytes;
  const auto drop = [&name](std::string_view prefix) {
    return name.starts_with(prefix) && (name.remove_prefix(prefix.size()), true);
  };
  if (meta.simple_size != sizeof(std::vector<char>) || !drop("std::vector<"))
    return list_of::other;
  (void)drop("std::");
  const auto* found = std::ranges::find(elements, name, &decltype(elements)::value_type::first);
  return found == elements.end() ? list_of::other : found->second;
}

/// `mutex` is a leaf.
struct layout_table {
  struct by_ids {
    using is_transparent = void;
    bool operator()(std::span<const caf::type_id_t> left,
                    std::span<const caf::type_id_t> right) const {
      return std::ranges::lexicographical_compare(left, right);
    }
  };

  std::mutex mutex;
  std::map<std::vector<caf::type_id_t>, message_layout, by_ids> layouts;
  std::map<std::string, caf::type_id_t, std::less<>> ids_by_name;
  std::size_t received_ids = 0;

  /// Returns `caf::invalid_type_id` for a type that is unknown or cannot travel.
  caf::type_id_t id_named(std::string_view name) {
    if (const auto known = ids_by_name.find(name); known != ids_by_name.end())
      return known->second;
    const auto types = caf::detail::global_meta_objects();
    for (caf::type_id_t id = 0; id < types.size(); ++id)
      if (const auto own = types[id].type_name;
          !own.empty() && !steers_caf(own) && wire_name_of(own) == name)
        return ids_by_name.emplace(name, id).first->second;
    return caf::invalid_type_id;
  }

  const message_layout& find_or_add(std::span<const caf::type_id_t> ids) {
    if (const auto known = layouts.find(ids); known != layouts.end())
      return known->second;
    return layouts.try_emplace({ids.begin(), ids.end()}, ids).first->second;
  }
};

/// Never destroyed, because messages may outlive static objects.
layout_table& table() {
  static auto* const result = new layout_table;
  return *result;
}

/// Each thread remembers some layouts, so that most messages take no lock.
using layout_cache = std::array<const message_layout*, 64>;

} // namespace

std::string_view wire_name_of(std::string_view name) {
  const auto* found =
      std::ranges::find(built_in_names, name, &decltype(built_in_names)::value_type::first);
  return found == built_in_names.end() ? name : found->second;
}

message_layout::message_layout(std::span<const caf::type_id_t> types)
    : ids_{static_cast<caf::type_id_t>(types.size())} {
  for (const auto id : types) {
    const auto& meta = caf::detail::global_meta_object(id);
    ids_.push_back(id);
    numbers_.push_back(numbers_in(meta));
    names_.append(1, '+').append(wire_name_of(meta.type_name));
    has_atom_ |= id == caf::type_id_v<wire_atom>;
    if (steers_caf(meta.type_name))
      local_type_ = meta.type_name;
  }
}

const message_layout& message_layout::of(std::span<const caf::type_id_t> types) {
  thread_local layout_cache cache{};
  std::size_t hash = 0;
  for (const auto id : types)
    hash = 31 * hash + id;
  const auto*& cached = cache[hash % cache.size()];
  if (cached == nullptr || !std::ranges::equal(cached->ids(), types)) {
    const std::lock_guard guard{table().mutex};
    cached = &table().find_or_add(types);
  }
  return *cached;
}

caf::expected<const message_layout*> message_layout::named(std::string_view names) {
  thread_local layout_cache cache{};
  const auto*& cached = cache[std::hash<std::string_view>{}(names) % cache.size()];
  if (cached != nullptr && cached->names() == names)
    return cached;
  if (names != "@<>" && !names.starts_with("@<>+"))
    return caf::error{caf::sec::unknown_type};
  auto& known = table();
  const std::lock_guard guard{known.mutex};
  std::vector<caf::type_id_t> ids;
  for (auto begin = names.find('+'); begin < names.size() && ids.size() <= values_max;) {
    const auto end = std::min(names.find('+', begin + 1), names.size());
    const auto name = names.substr(begin + 1, end - begin - 1);
    if (ids.emplace_back(known.id_named(name)) == caf::invalid_type_id)
      return caf::make_error(caf::sec::unknown_type, std::string{name});
    begin = end;
  }
  if (ids.size() > values_max)
    return to_caf(
        {errc::limit_reached, "a message has more than " + std::to_string(values_max) + " values"});
  if (!known.layouts.contains(ids)) {
    if (known.received_ids + ids.size() + 1 > received_ids_max)
      return to_caf({errc::limit_reached, "this process has received too many distinct lists of "
                                          "message types, and accepts no new one"});
    known.received_ids += ids.size() + 1;
  }
  return cached = &known.find_or_add(ids);
}

} // namespace caf_gossip::compat
