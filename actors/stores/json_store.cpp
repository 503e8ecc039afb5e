#include "caf_gossip/detail/json_store.hpp"

namespace caf_gossip::detail {

void json_renderers::add(const std::string& type, const json_renderer& renderer) {
  const std::lock_guard guard{mutex_};
  renderers_.emplace(type, &renderer);
}

void json_renderers::remove(const json_renderer& renderer) {
  const std::lock_guard guard{mutex_};
  std::erase_if(renderers_, [&](const auto& entry) { return entry.second == &renderer; });
}

void json_renderers::swap(json_renderers& other) noexcept {
  const std::scoped_lock guard{mutex_, other.mutex_};
  renderers_.swap(other.renderers_);
}

std::optional<json_row> json_renderers::render(std::string_view type,
                                               const store_write& write) const {
  const std::shared_lock guard{mutex_};
  const auto found = renderers_.find(type);
  if (found == renderers_.end() || write.state.empty())
    return std::nullopt;
  return (*found->second)(write.key, write.state);
}

} // namespace caf_gossip::detail
