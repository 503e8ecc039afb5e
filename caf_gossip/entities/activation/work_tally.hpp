/// Counts the unfinished work that a host cuts off, for the result of its graceful stop.
#pragma once

#include <cstddef>
#include <map>
#include <string>

namespace caf_gossip::detail {

class work_tally {
public:
  void set_open(const std::string& key, std::size_t count) {
    if (count == 0)
      open_.erase(key);
    else
      open_[key] = count;
  }
  void deactivated(const std::string& key) {
    if (const auto found = open_.extract(key))
      cut_off_ += found.mapped();
  }
  void begin_leave() { cut_off_ = 0; }

  /// Includes the work that is still open.
  [[nodiscard]] std::size_t unfinished() const {
    auto sum = cut_off_;
    for (const auto& [key, count] : open_)
      sum += count;
    return sum;
  }

private:
  /// At most one entry for each activation.
  std::map<std::string, std::size_t> open_;
  std::size_t cut_off_ = 0;
};

} // namespace caf_gossip::detail
