/// What an operator should know about the database, although the store works with it.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <mutex>
#include <string>
#include <utility>
#include <vector>

namespace caf_gossip::postgres {

/// Keeps the first warning of each topic for the log. Thread-safe; `mutex_` is a leaf lock.
class schema_warnings {
public:
  enum class topic : std::uint8_t {
    outdated_guard,
    outdated_feed,
    follower_view,
    feed_encoding,
    end
  };

  void add(topic subject, std::string text) {
    const std::lock_guard guard{mutex_};
    if (!std::exchange(has_warned_[static_cast<std::size_t>(subject)], true))
      unlogged_.push_back(std::move(text));
  }

  [[nodiscard]] bool has_warned(topic subject) const {
    const std::lock_guard guard{mutex_};
    return has_warned_[static_cast<std::size_t>(subject)];
  }

  [[nodiscard]] std::vector<std::string> take() {
    const std::lock_guard guard{mutex_};
    return std::exchange(unlogged_, {});
  }

private:
  mutable std::mutex mutex_;
  std::array<bool, static_cast<std::size_t>(topic::end)> has_warned_{};
  std::vector<std::string> unlogged_;
};

} // namespace caf_gossip::postgres
