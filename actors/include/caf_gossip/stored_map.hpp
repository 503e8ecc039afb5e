/// A map of an entity whose commits write only the changed entries. Docs: guide/large-states.md.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <caf/fwd.hpp>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/detail/serializable.hpp"
#include "caf_gossip/detail/state_class.hpp"
#include "caf_gossip/entity_options.hpp"
#include "caf_gossip/state_versions.hpp"

namespace caf_gossip {

/// For the values, as in `entity_options` for states. An entry is upgraded at each read, until it
/// is set again.
struct stored_map_options {
  std::uint32_t value_version = 0;
  std::vector<state_conversion> upgrades{};
  std::optional<state_conversion> downgrade{};
};

namespace detail {

/// A `stored_map` without its types.
class map_items {
public:
  virtual ~map_items() = default;
  /// Returns whether the entry exists. `value` may be null.
  virtual bool get(void* key, void* value) = 0;
  /// A null `value` erases the entry.
  virtual expected<void> set(void* key, void* value) = 0;
  /// Reads the entry after `position`, which starts empty. Returns false at the end.
  virtual bool next(std::string& position, void* key, void* value) = 0;
  virtual expected<void> clear() = 0;
  virtual std::size_t size() = 0;
};

/// What a process finds out once about the types of a map.
struct map_types {
  map_types(std::string key_structure, const state_class& keys, const state_class& values);

  std::string key_type;
  const state_class& key;
  const state_class& value;
  /// Fails if an `inspect` omits a member.
  expected<void> completeness;
};

[[nodiscard]] std::shared_ptr<map_items> open_map(caf::scheduled_actor* self,
                                                  const std::string& name, const map_types& types,
                                                  const stored_map_options& options);

} // namespace detail

/// A handle: create it in the entity's factory, and copy it into the handlers. Changes commit and
/// roll back with the turn. Any error fails the turn, so an unreadable value never counts as
/// absent.
template <class Key, class Value>
class stored_map {
  static_assert(serializable_element<Key> && serializable_element<Value>,
                "the keys and values of a stored_map need an `inspect` and a default constructor");

public:
  /// The name has 1 to 256 bytes. An actor that is no entity terminates with an error.
  stored_map(caf::scheduled_actor* self, const std::string& name,
             const stored_map_options& options = {}) {
    if constexpr (serializable_element<Key> && serializable_element<Value>) {
      static const detail::map_types types{key_type_of<Key>(), class_of_state<Key>,
                                           class_of_state<Value>};
      items_ = detail::open_map(self, name, types, options);
    }
  }

  /// Returns a copy.
  [[nodiscard]] std::optional<Value> get(Key key) const {
    Value value{};
    return items_->get(&key, &value) ? std::optional<Value>{std::move(value)} : std::nullopt;
  }
  [[nodiscard]] bool contains(Key key) const { return items_->get(&key, nullptr); }
  [[nodiscard]] std::size_t size() const { return items_->size(); }

  /// Outside the factory and the handlers of the activation, these three fail with invalid_state. A
  /// handler of `entity_ends` cannot change the map either.
  expected<void> set(Key key, Value value) const { return items_->set(&key, &value); }
  expected<void> erase(Key key) const { return items_->set(&key, nullptr); }
  expected<void> clear() const { return items_->clear(); }

  /// Calls `visit(key, value)` in an unspecified order. `visit` may change the map.
  template <class Visit>
  void for_each(const Visit& visit) const {
    for (std::string position;;) {
      Key key{};
      Value value{};
      if (!items_->next(position, &key, &value))
        return;
      visit(std::as_const(key), std::as_const(value));
    }
  }

private:
  std::shared_ptr<detail::map_items> items_;
};

} // namespace caf_gossip
