/// Messages that list, describe and delete entities from any member or client, and their responses.
/// Actors send them to `cluster.entity_inspector()`; threads call the functions of `cluster` with
/// the same names, which also name the errors. Docs: guide/entities.md.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <type_traits>
#include <utility>
#include <vector>

#include <caf/fwd.hpp>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/caf_version.hpp"
#include "caf_gossip/detail/fields.hpp"
#include "caf_gossip/entity_info.hpp"
#include "caf_gossip/entity_options.hpp"
#include "caf_gossip/typed_state.hpp"

namespace caf_gossip {

/// Longer than the default of `entity_options::wait`, whose error says more about the cause.
inline constexpr std::chrono::milliseconds default_inspection_timeout{8000};

// -- one entity -----------------------------------------------------------------------------------

struct entity_selector {
  std::string type;
  /// `key_type_of<Key>()`, and `id` is serialized. Empty for tools that do not know the key type:
  /// then `id` is a `listed_entity::text`.
  std::string key_type;
  /// Nothing if the id cannot be serialized.
  std::optional<std::string> id;
};

template <class Key>
[[nodiscard]] entity_selector select_entity(std::string type, const std::type_identity_t<Key>& id) {
  entity_selector result{std::move(type), key_type_of<Key>(), std::nullopt};
  if (const auto bytes = to_bytes(id))
    result.id.emplace(bytes->begin(), bytes->end());
  return result;
}

/// The response is an `entity_info`.
struct describe_entity {
  entity_selector entity;
  std::chrono::milliseconds timeout = default_inspection_timeout;
};

struct delete_entity {
  entity_selector entity;
  std::chrono::milliseconds timeout = default_inspection_timeout;
};

// -- all ids of a type ----------------------------------------------------------------------------

/// The response is an `entity_key_page`.
struct list_entities {
  static constexpr std::uint32_t default_page_size = 1000;
  static constexpr std::uint32_t page_size_max = 10'000;

  std::string type;
  /// `key_type_of<Key>()`. Empty for tools that do not know the key type: they get texts as well.
  std::string key_type;
  /// Empty for the first page, then the `next` of the previous page.
  std::string cursor{};
  std::uint32_t page_size = default_page_size;
  std::chrono::milliseconds timeout = default_inspection_timeout;
};

struct listed_entity {
  /// The serialized id.
  std::string key;
  /// Only for tools: a string or integer as it is, any other id as "hex:" and its bytes.
  std::string text{};
  /// Only for tools, and only beside "hex:": the id as the hosts' program prints it.
  std::string label{};
};

template <class Key>
struct entity_page {
  std::vector<Key> ids;
  /// The cursor of the next page; empty after the last page. Any page may be short or empty.
  std::string next;
  /// Stored keys that are no `Key`, such as those of an earlier key type. `gossipctl` can delete
  /// them.
  std::vector<std::string> foreign_keys{};
};

struct entity_key_page {
  std::vector<listed_entity> entities;
  std::string next;

  template <class Key>
  [[nodiscard]] entity_page<Key> decode() const {
    entity_page<Key> page{{}, next};
    for (const auto& entity : entities) {
      if (auto id = from_bytes<Key>({entity.key.begin(), entity.key.end()}))
        page.ids.push_back(std::move(*id));
      else
        page.foreign_keys.push_back(entity.key);
    }
    return page;
  }
};

using entity_inspector_handle = caf::typed_actor<compat::signature<list_entities, entity_key_page>,
                                                 compat::signature<describe_entity, entity_info>,
                                                 compat::signature<delete_entity>>;

CAF_GOSSIP_FIELDS(entity_selector, type, key_type, id)
CAF_GOSSIP_FIELDS(describe_entity, entity, timeout)
CAF_GOSSIP_FIELDS(delete_entity, entity, timeout)
CAF_GOSSIP_FIELDS(list_entities, type, key_type, cursor, page_size, timeout)
CAF_GOSSIP_FIELDS(listed_entity, key, text, label)
CAF_GOSSIP_FIELDS(entity_key_page, entities, next)

} // namespace caf_gossip
