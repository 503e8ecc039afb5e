#include "caf_gossip/entities/token_items.hpp"

#include <set>
#include <utility>

#include "caf_gossip/entities/byte_codec.hpp"
#include "caf_gossip/entities/token_search.hpp"

namespace caf_gossip::detail {

namespace {

/// No map has an empty name. The item with only this prefix stays until the entity is deleted,
/// because a host refuses to run an entity that has had items and has none.
constexpr std::string_view token_item_prefix{"\0", 1};

std::string token_item_name(call_number token) {
  std::string name{token_item_prefix};
  append_number(name, token);
  return name;
}

std::optional<waiting_caller> read_token_item(const item_map& items, call_number token) {
  const auto item = items.find(token_item_name(token));
  return item == items.end() ? std::nullopt : decode_token(item->second);
}

token_map read_token_items(const item_map& items) {
  token_map tokens;
  for (auto item = items.upper_bound(std::string{token_item_prefix});
       item != items.end() && item->first.starts_with(token_item_prefix); ++item) {
    byte_reader name{std::string_view{item->first}.substr(token_item_prefix.size())};
    if (auto caller = decode_token(item->second))
      tokens.emplace(name.number<call_number>(), std::move(*caller));
  }
  return tokens;
}

void move_to_record(open_calls& calls, call_number token, waiting_caller caller,
                    item_changes& changes) {
  calls.in_items.remove(caller);
  calls.tokens.emplace(token, std::move(caller));
  changes[token_item_name(token)] = std::nullopt;
}

/// `in_state` stays in the record anyway.
bool needs_token_items(const open_calls& calls, const std::set<call_number>& in_state) {
  auto movable = calls.in_items;
  for (const auto& [token, caller] : calls.tokens)
    if (!in_state.contains(token))
      movable.add(caller);
  // The gap keeps a number that hovers at a limit from moving all tokens again and again.
  const std::size_t divisor = calls.in_items.count > 0 ? 2 : 1;
  return movable.count > record_tokens_max / divisor
         || movable.bytes + movable.trace_bytes > record_token_bytes_max / divisor;
}

} // namespace

std::optional<waiting_caller> find_token(const open_calls& calls, const item_map& items,
                                         call_number token) {
  if (const auto found = calls.tokens.find(token); found != calls.tokens.end())
    return found->second;
  return read_token_item(items, token);
}

token_map all_tokens(const open_calls& calls, const item_map& items) {
  auto tokens = read_token_items(items);
  tokens.insert(calls.tokens.begin(), calls.tokens.end());
  return tokens;
}

bool has_all_tokens(const open_calls& calls, const item_map& items) {
  token_totals found;
  for (const auto& [token, caller] : read_token_items(items))
    found.add(caller);
  return found == calls.in_items;
}

bool may_move_tokens(const open_calls& calls) {
  return calls.in_items.count > 0 || needs_token_items(calls, {});
}

item_changes recall_token(open_calls& calls, const item_map& items, call_number token) {
  item_changes changes;
  if (auto caller = read_token_item(items, token))
    move_to_record(calls, token, std::move(*caller), changes);
  return changes;
}

item_changes place_tokens(open_calls& calls, const item_map& items, std::string_view state) {
  token_search in_state{calls};
  in_state.scan(state);
  item_changes changes;
  if (!needs_token_items(calls, in_state.found())) {
    for (auto& [token, caller] : read_token_items(items))
      move_to_record(calls, token, std::move(caller), changes);
    return changes;
  }
  changes[std::string{token_item_prefix}] = "";
  std::erase_if(calls.tokens, [&](const auto& entry) {
    const auto& [token, caller] = entry;
    if (in_state.found().contains(token))
      return false;
    calls.in_items.add(caller);
    changes[token_item_name(token)] = encode_token(caller);
    return true;
  });
  for (const auto token : in_state.found())
    changes.merge(recall_token(calls, items, token));
  return changes;
}

} // namespace caf_gossip::detail
