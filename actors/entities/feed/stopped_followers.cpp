#include "actors/entities/feed/stopped_followers.hpp"

#include <algorithm>
#include <map>
#include <string_view>

#include "actors/entities/hosts/published_stats.hpp"
#include "caf_gossip/state_access.hpp"
#include "caf_gossip/typed_state.hpp"

namespace caf_gossip::detail {

namespace {

constexpr std::string_view stopped_followers_key = "caf.stopped_followers";

using follower_texts = std::vector<std::map<std::string, std::string>>;

} // namespace

void publish_stopped_followers(state_access& node, const std::string& database,
                               const std::vector<stopped_follower>& followers) {
  follower_texts texts;
  for (const auto& [name, target_type, problem] : followers)
    texts.push_back({{"name", name}, {"target_type", target_type}, {"problem", problem}});
  for (; !texts.empty(); texts.resize(texts.size() / 2))
    if (publish_if_changed(node, stopped_followers_key, database,
                           to_bytes(texts).value_or(byte_buffer{})))
      return;
  publish_if_changed(node, stopped_followers_key, database, std::nullopt);
}

std::vector<stopped_follower> published_stopped_followers(const state_access& node,
                                                          const std::string& database) {
  auto entries = node.get_merged_map_state(stopped_followers_key).value_or(merged_map{});
  std::vector<stopped_follower> followers;
  for (const auto& [host, bytes] : entries[database])
    for (auto& texts : from_bytes<follower_texts>(bytes).value_or(follower_texts{}))
      if (std::ranges::count(followers, texts["name"], &stopped_follower::name) == 0)
        followers.push_back({texts["name"], texts["target_type"], texts["problem"]});
  std::ranges::sort(followers, {}, &stopped_follower::name);
  return followers;
}

} // namespace caf_gossip::detail
