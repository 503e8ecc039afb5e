#include "caf_gossip/entities/turn/unfinished_work.hpp"

#include <algorithm>
#include <cassert>

#include "caf_gossip/entities/request_format.hpp"

namespace caf_gossip::detail {

unfinished_work::unfinished_work(std::string_view inherited) {
  for (auto& mark : decode_work_marks(inherited))
    report(std::move(mark), "its activation or its host has stopped");
}

bool unfinished_work::begin(work_id id, work_mark mark) {
  assert(!open_.contains(id));
  auto encoded = encode_work_mark(mark);
  if (mark.receiver
      && (fallbacks_ >= fallbacks_max || fallback_bytes_ + encoded.size() > fallback_bytes_max))
    return false;
  if (!mark.receiver && bytes_ + encoded.size() > bytes_max)
    encoded.clear();
  (mark.receiver ? fallback_bytes_ : bytes_) += encoded.size();
  fallbacks_ += mark.receiver ? 1U : 0U;
  open_.emplace(id, open_work{std::move(mark), std::move(encoded)});
  begun_.push_back(id);
  has_changes_ = true;
  return true;
}

void unfinished_work::close(work_id id, const std::string* reason) {
  const auto found = open_.extract(id);
  if (!found)
    return;
  auto& [mark, encoded] = found.mapped();
  (mark.receiver ? fallback_bytes_ : bytes_) -= encoded.size();
  fallbacks_ -= mark.receiver ? 1U : 0U;
  closed_.push_back({id, {std::move(mark), reason != nullptr ? *reason : ""}, reason != nullptr});
  has_changes_ = true;
}

void unfinished_work::end(work_id id) {
  close(id, nullptr);
}

void unfinished_work::end_lazily(work_id id) {
  constexpr std::size_t open_per_stale = 8;
  const bool had_changes = has_changes_;
  end(id);
  has_changes_ = had_changes || ++stale_ * open_per_stale > fallbacks_;
}

void unfinished_work::interrupt(work_id id, const std::string& reason) {
  close(id, &reason);
}

void unfinished_work::interrupt_all(const std::string& reason) {
  while (has_open())
    interrupt(open_.begin()->first, reason);
}

void unfinished_work::report(work_mark mark, std::string reason) {
  interrupted_.push_back({std::move(mark), std::move(reason)});
  has_changes_ = true;
}

void unfinished_work::finish_turn(const std::string* failure) {
  if (failure != nullptr) {
    std::ranges::sort(begun_);
    for (const auto id : begun_)
      end(id);
    std::erase_if(closed_, [this](const closed_work& work) {
      return std::ranges::binary_search(begun_, work.id);
    });
  }
  for (auto& work : closed_)
    if (work.is_interrupted)
      interrupted_.push_back(std::move(work.report));
    else if (failure != nullptr && !work.report.work.receiver)
      report(std::move(work.report.work), "its last turn was rolled back: " + *failure);
  begun_.clear();
  closed_.clear();
}

unfinished_work::changes unfinished_work::take_changes() {
  assert(begun_.empty() && closed_.empty());
  has_changes_ = false;
  changes result{{}, std::exchange(interrupted_, {})};
  result.marks.reserve(bytes_ + fallback_bytes_);
  stale_ = 0;
  std::size_t counted = 0;
  for (const auto& [id, work] : open_)
    if (!work.encoded.empty())
      result.marks += work.encoded;
    else
      ++counted;
  if (counted > 0)
    result.marks +=
        encode_work_mark({"the work of " + std::to_string(counted) + " further messages",
                          request_without_values(0), true});
  return result;
}

} // namespace caf_gossip::detail
