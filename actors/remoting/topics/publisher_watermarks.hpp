/// The highest sequence number of each publishing process that a node has seen on one topic.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>

#include "actors/remoting/messages/topic_messages.hpp"

namespace caf_gossip {

/// Not thread-safe.
class publisher_watermarks {
public:
  /// Beyond this, the publisher that has been silent for longest is forgotten.
  static constexpr std::size_t publishers_max = 4096;

  /// Returns false if this message or a later one has been seen.
  bool advance(std::uint64_t origin, std::uint64_t sequence) {
    if (publishers_.size() >= publishers_max && !publishers_.contains(origin))
      publishers_.erase(std::ranges::min_element(
          publishers_, {}, [](const auto& item) { return item.second.last_use; }));
    auto& known = publishers_[origin];
    if (sequence <= known.sequence)
      return false;
    known = {sequence, ++uses_};
    return true;
  }

  [[nodiscard]] watermark_map snapshot() const {
    watermark_map result;
    for (const auto& [origin, known] : publishers_)
      result.emplace_hint(result.end(), origin, known.sequence);
    return result;
  }

private:
  struct publisher {
    std::uint64_t sequence = 0;
    std::uint64_t last_use = 0;
  };

  std::map<std::uint64_t, publisher> publishers_;
  std::uint64_t uses_ = 0;
};

} // namespace caf_gossip
