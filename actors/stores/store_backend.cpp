#include "actors/stores/store_backend.hpp"

#include <utility>

#include "actors/stores/conditional_backend.hpp"
#include "actors/stores/plain_backend.hpp"
#include "caf_gossip/base/text/thrown.hpp"

namespace caf_gossip {

store_traits store_traits::of(entity_store* store) {
  return {dynamic_cast<conditional_store*>(store), dynamic_cast<transactional_store*>(store),
          dynamic_cast<detail::batching_store*>(store), dynamic_cast<detail::json_store*>(store)};
}

std::shared_ptr<conditional_store>
conditional_store_of(const std::shared_ptr<entity_store>& store) {
  return std::dynamic_pointer_cast<conditional_store>(store);
}

std::string describe_store(const conditional_store& store) {
  std::string description = "the store";
  (void)thrown_by([&] { description = store.description(); });
  return description;
}

std::shared_ptr<store_backend> store_backend::of(std::shared_ptr<entity_store> store) {
  if (auto conditional = conditional_store_of(store))
    return std::make_shared<conditional_backend>(std::move(conditional));
  return std::make_shared<plain_backend>(std::move(store));
}

} // namespace caf_gossip
