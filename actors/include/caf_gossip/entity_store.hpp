/// The interface of a store that writes without conditions. Docs: reference/custom-stores.md.
#pragma once

#include <map>
#include <string>

#include "caf_gossip/base/errc.hpp"

namespace caf_gossip {

/// Keeps states beyond the end of the cluster. All hosts of an entity type must reach the same
/// data. Each type calls it from a thread of its own, which may block. Keys and states are bytes.
///
/// A direct subclass cannot fence a former owner, and offers only write-behind, so it needs
/// `entity_options::save_after`. Derive new stores from `conditional_store`.
class entity_store {
public:
  virtual ~entity_store() = default;

  /// Returns an empty state if there is none.
  virtual expected<std::string> load(const std::string& kind, const std::string& key) = 0;
  virtual expected<void> save(const std::string& kind, const std::string& key,
                              const std::string& state) = 0;
  /// It is no error if there is none.
  virtual expected<void> remove(const std::string& kind, const std::string& key) = 0;

  /// Saves many by their keys, and removes those that are empty. After an error all come again.
  /// Override it to use one transaction.
  virtual expected<void> save_all(const std::string& kind,
                                  const std::map<std::string, std::string>& states) {
    for (const auto& [key, state] : states)
      if (auto done = state.empty() ? remove(kind, key) : save(kind, key, state); !done)
        return done;
    return {};
  }
};

} // namespace caf_gossip
