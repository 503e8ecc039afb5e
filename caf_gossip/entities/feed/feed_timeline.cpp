#include "caf_gossip/entities/feed/feed_timeline.hpp"

#include <algorithm>
#include <cassert>
#include <locale>
#include <sstream>

namespace caf_gossip::detail {

feed_timeline::feed_timeline(milliseconds now, const std::string& checkpoints) : now_(now) {
  std::istringstream numbers{checkpoints};
  numbers.imbue(std::locale::classic());
  for (std::int64_t position = 0, time = 0; numbers >> position >> time;)
    checkpoints_.push_back({position, milliseconds{time}});
}

std::string feed_timeline::encode() const {
  std::string text;
  for (const auto& [position, time] : checkpoints_)
    text += std::to_string(position) + ' ' + std::to_string(time.count()) + ' ';
  return text;
}

feed_timeline::milliseconds feed_timeline::age_of(std::int64_t position) const {
  const auto covering = std::ranges::lower_bound(checkpoints_, position, {}, &checkpoint::position);
  return covering == checkpoints_.end() ? milliseconds{} : now_ - covering->time;
}

std::int64_t feed_timeline::last_aged(milliseconds age) const {
  const auto young = std::ranges::upper_bound(checkpoints_, now_ - age, {}, &checkpoint::time);
  return young == checkpoints_.begin() ? 0 : std::prev(young)->position;
}

void feed_timeline::add(std::int64_t position, milliseconds age, milliseconds retention) {
  assert(age.count() >= 0);
  auto time = now_ - age;
  if (!checkpoints_.empty()) {
    if (position <= checkpoints_.back().position)
      return;
    time = std::max(time, checkpoints_.back().time);
  }
  const auto count = checkpoints_.size();
  if (count >= 2 && time - checkpoints_[count - 2].time <= retention / resolution)
    checkpoints_.pop_back();
  checkpoints_.push_back({position, time});
}

void feed_timeline::trim(std::int64_t start, std::int64_t head, milliseconds retention) {
  std::erase_if(checkpoints_, [&](const checkpoint& entry) {
    return entry.position <= start || entry.position > head;
  });
  // The first checkpoint tells how long a follower has held the expiry back.
  const auto young =
      std::ranges::upper_bound(checkpoints_, now_ - retention, {}, &checkpoint::time);
  if (young - checkpoints_.begin() > 2)
    checkpoints_.erase(checkpoints_.begin() + 1, young - 1);
}

} // namespace caf_gossip::detail
