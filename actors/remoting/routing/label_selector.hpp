/// Selects members by their labels.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <utility>

#include "actors/cluster/membership/shared_view.hpp"

namespace caf_gossip {

/// Thread-safe. Without labels it selects all members.
class label_selector {
public:
  /// Messages that wait for a selected member check this often, because the actor registry does not
  /// know of labels.
  static constexpr std::chrono::milliseconds poll_interval{20};

  label_selector() = default;
  label_selector(label_map labels, std::shared_ptr<const shared_view> view)
      : labels_(std::move(labels)), view_(std::move(view)) {}

  [[nodiscard]] bool is_enabled() const { return !labels_.empty(); }
  [[nodiscard]] bool selects(const node_id& member) const {
    return !is_enabled() || view_->has_labels(member, labels_);
  }
  /// Returns `selects` for one pass over many actors. It parses the labels of each member once.
  [[nodiscard]] auto memoized() const {
    return [this, known = std::map<node_id, bool>{}](const node_id& member) mutable {
      if (!is_enabled())
        return true;
      const auto [entry, is_new] = known.try_emplace(member);
      if (is_new)
        entry->second = selects(member);
      return entry->second;
    };
  }
  /// Equal revisions mean equal results of `selects`.
  [[nodiscard]] std::uint64_t revision() const {
    return is_enabled() ? view_->labels_revision() : 0;
  }
  /// Follows the name of an actor in an error.
  [[nodiscard]] std::string suffix() const {
    return is_enabled() ? " on a member with the router's labels" : "";
  }

private:
  label_map labels_;
  std::shared_ptr<const shared_view> view_;
};

} // namespace caf_gossip
