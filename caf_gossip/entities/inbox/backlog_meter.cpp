#include "caf_gossip/entities/inbox/backlog_meter.hpp"

#include <algorithm>
#include <cassert>
#include <utility>

namespace caf_gossip::detail {

namespace {

void update_extremes(inbox_backlog& backlog, const inbox_tally& tally) {
  const auto& key = tally.receiver.key;
  const auto size = tally.sum.size;
  if (size.waiting > backlog.longest) {
    backlog.longest = size.waiting;
    backlog.longest_key = key;
  }
  if (is_sent_earlier(tally.sum.oldest_sent_at, backlog.oldest_sent_at)) {
    backlog.oldest_sent_at = tally.sum.oldest_sent_at;
    backlog.oldest_key = key;
  }
  if (tally.last_page.interrupted > 0 && !backlog.interrupted_key)
    backlog.interrupted_key = key;
  if (tally.last_page.parked > tally.last_page.interrupted
      && (backlog.parked.size() < inbox_backlog::listed_max || backlog.parked.contains(key)))
    backlog.parked[key] = std::max(backlog.parked[key], size.parked);
}

} // namespace

void backlog_meter::add_page(const std::string& type, const receiver_page& page) {
  assert(needs_page());
  for (const auto& receiver : page.receivers)
    counter_.add({{type, receiver.key}});
  after_key_ = page.resume_after;
  publish();
}

std::vector<std::string> backlog_meter::finish(const expected<effect_rows>& rows, time_point now) {
  std::vector<std::string> mixed;
  for (auto& tally : counter_.finish(rows, now)) {
    counting_.total.waiting += tally.last_page.waiting;
    counting_.total.parked += tally.last_page.parked;
    counting_.total.interrupted += tally.last_page.interrupted;
    update_extremes(counting_, tally);
    update_extremes(backlog_, tally);
    if (tally.sum.size.parked > 0 && tally.last_page.waiting > 0)
      mixed.push_back(tally.receiver.key);
    if (tally.sum.resume_after)
      counter_.add(std::move(tally));
  }
  publish();
  return mixed;
}

void backlog_meter::forget_parked(const std::string& key) {
  backlog_.parked.erase(key);
  counting_.parked.erase(key);
}

void backlog_meter::publish() {
  if (!is_measuring()) {
    backlog_ = std::exchange(counting_, {});
    return;
  }
  for (const auto number : {&inbox_size::waiting, &inbox_size::parked, &inbox_size::interrupted})
    if (counting_.total.*number > backlog_.total.*number) {
      backlog_.total.*number = counting_.total.*number;
      backlog_.is_partial = true;
    }
}

} // namespace caf_gossip::detail
