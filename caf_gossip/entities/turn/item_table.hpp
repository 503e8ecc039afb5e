/// The items of one activation, with an undo log for the running turn.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "caf_gossip/entities/turn_effects.hpp"

namespace caf_gossip::detail {

/// The *prefix* of a name ends with its first zero byte.
class item_table {
public:
  /// One load reads all items of an entity.
  static constexpr std::size_t bytes_max = std::size_t{256} << 20U;

  explicit item_table(item_map items) : items_(std::move(items)) {
    for (const auto& [name, value] : items_) {
      bytes_ += bytes_of(name, value);
      ++count_for(name);
    }
  }

  /// No value erases the item.
  void set(const std::string& name, std::optional<std::string> value) {
    undo_.try_emplace(name, replace(name, std::move(value)));
  }
  /// Rewrites a change that erases most items, so that it clears all and sets the remaining ones.
  /// A list of the erased names could exceed what a store accepts.
  void compact(entity_change& change) const {
    constexpr std::size_t changes_min = 256;
    if (change.items.size() < changes_min
        || 2 * bytes_ > change.items.size() * turn_effects::overhead)
      return;
    change.clears_items = true;
    change.cleared_items = change.items.size() + items_.size();
    change.items = {items_.begin(), items_.end()};
  }
  void commit() { undo_.clear(); }
  void roll_back() {
    for (auto& [name, value] : std::exchange(undo_, {}))
      replace(name, std::move(value));
  }

  [[nodiscard]] const item_map& all() const { return items_; }
  /// The earlier values of the items that the running turn has changed.
  [[nodiscard]] const auto& replaced() const { return undo_; }
  /// Returns nullptr if there is none.
  [[nodiscard]] const std::string* find(const std::string& name) const {
    const auto found = items_.find(name);
    return found == items_.end() ? nullptr : &found->second;
  }
  [[nodiscard]] std::size_t count(const std::string& prefix) const {
    return counts_.contains(prefix) ? counts_.at(prefix) : 0;
  }
  [[nodiscard]] std::size_t bytes() const { return bytes_; }

private:
  static std::size_t bytes_of(const std::string& name, const std::string& value) {
    return turn_effects::overhead + name.size() + value.size();
  }

  std::size_t& count_for(const std::string& name) {
    return counts_[name.substr(0, name.find('\0') + 1)];
  }

  /// Returns the previous value.
  std::optional<std::string> replace(const std::string& name, std::optional<std::string> value) {
    std::optional<std::string> previous;
    if (const auto node = items_.extract(name)) {
      bytes_ -= bytes_of(name, node.mapped());
      --count_for(name);
      previous = std::move(node.mapped());
    }
    if (value) {
      bytes_ += bytes_of(name, *value);
      ++count_for(name);
      items_.emplace(name, std::move(*value));
    }
    return previous;
  }

  item_map items_;
  std::map<std::string, std::size_t> counts_;
  std::map<std::string, std::optional<std::string>> undo_;
  std::size_t bytes_ = 0;
};

} // namespace caf_gossip::detail
