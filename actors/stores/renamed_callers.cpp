#include "actors/stores/renamed_callers.hpp"

#include <set>
#include <utility>

#include "actors/stores/renamed_types.hpp"
#include "caf_gossip/entities/message_kind.hpp"

namespace caf_gossip::detail {

expected<void> renamed_callers::redirect(conditional_store& store, std::span<commit_group> groups) {
  for (auto& group : groups)
    for (auto& change : group)
      for (auto& message : change.sent) {
        const bool has_stored_name = is_response(message.payload)
                                     || is_deferred_return(message.payload)
                                     || is_withdrawal(message.payload);
        if (message.receiver.type == change.type || !has_stored_name)
          continue;
        auto name = present_name(store, message.receiver.type);
        if (!name)
          return tl::unexpected<error>{name.error()};
        message.receiver.type = std::move(*name);
      }
  return {};
}

expected<std::string> renamed_callers::present_name(conditional_store& store,
                                                    const std::string& type) {
  std::unique_lock guard{mutex_};
  if (const auto known = names_.find(type); known != names_.end())
    return known->second;
  guard.unlock();
  auto name = type;
  for (std::set<std::string> visited; visited.insert(name).second;) {
    const auto key_type = store.load_key_type(name);
    if (!key_type)
      return tl::unexpected<error>{key_type.error()};
    if (*key_type && (*key_type)->starts_with(renamed_prefix))
      name = (*key_type)->substr(renamed_prefix.size());
  }
  guard.lock();
  return names_[type] = name;
}

} // namespace caf_gossip::detail
