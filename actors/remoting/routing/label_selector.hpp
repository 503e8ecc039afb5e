/// Selects members by their labels.
#pragma once

#include <chrono>
#include <cstdint>
#include <memory>
#include <string>
#include <utility>

#include "actors/cluster/membership/shared_view.hpp"
#include "actors/remoting/directory/member_memo.hpp"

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
    return [this, memo = member_memo{[this](const node_id& id) { return selects(id); }}](
               const node_id& member) mutable { return !is_enabled() || memo.holds_for(member); };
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
