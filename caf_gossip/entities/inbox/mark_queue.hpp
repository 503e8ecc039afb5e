/// The marks and failures that wait for the store. The last change of a message wins.
#pragma once

#include <cassert>
#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "caf_gossip/entities/effect_query.hpp"

namespace caf_gossip::detail {

class mark_queue {
public:
  void add(mark_change change) {
    auto& queued = queued_[{change.receiver.key, change.id}];
    if (!change.failure)
      change.failure = std::move(queued.failure);
    else if (change.failure->text.empty() && queued.failure)
      change.failure->text = std::move(queued.failure->text);
    queued = std::move(change);
  }

  void fill(effect_query& query, std::size_t limit) {
    assert(writing_.empty());
    while (!queued_.empty() && writing_.size() < limit)
      writing_.push_back(std::move(queued_.extract(queued_.begin()).mapped()));
    query.marks.insert(query.marks.end(), writing_.begin(), writing_.end());
  }

  /// Returns the entities whose changes are now all written.
  [[nodiscard]] std::vector<std::string> finish(bool is_written) {
    std::vector<std::string> keys;
    for (auto& change : std::exchange(writing_, {})) {
      if (!is_written) {
        const auto later = queued_.extract({change.receiver.key, change.id});
        add(std::move(change));
        if (later)
          add(std::move(later.mapped()));
      } else if (!is_queued(change.receiver.key)) {
        keys.push_back(std::move(change.receiver.key));
      }
    }
    return keys;
  }

  [[nodiscard]] bool is_queued(const std::string& key) const {
    const auto first = queued_.lower_bound({key, std::nullopt});
    return first != queued_.end() && first->first.first == key;
  }
  [[nodiscard]] bool has_queued() const { return !queued_.empty(); }
  [[nodiscard]] bool empty() const { return queued_.empty() && writing_.empty(); }

private:
  std::map<std::pair<std::string, std::optional<inbox_id>>, mark_change> queued_;
  std::vector<mark_change> writing_;
};

} // namespace caf_gossip::detail
