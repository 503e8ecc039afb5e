#include "caf_gossip/entities/entity_mail.hpp"

#include <algorithm>
#include <chrono>
#include <iterator>
#include <utility>

namespace caf_gossip {

namespace {

/// A recall gets lost with its connection.
constexpr std::chrono::milliseconds recall_again_after{50};
constexpr std::chrono::milliseconds ask_after{5}; // more letters may follow

time_point deadline_of(const entity_letter& what) {
  return time_point{duration{what.head.deadline}};
}

} // namespace

void entity_mail::send(std::string key, std::unique_ptr<parcel> what, time_point now) {
  const auto deadline = (now + cfg_.wait).time_since_epoch().count();
  entity_letter letter{{std::move(key), origin_, ++last_number_, deadline}, std::move(what)};
  if (!post(letter, now))
    hold(std::move(letter));
}

bool entity_mail::post(entity_letter& what, time_point now) {
  const auto slot = slot_of(what.head.key, cfg_.slots);
  const auto* owner = places_.owner(slot);
  if (owner == nullptr || recalled_[slot])
    return false;
  if (!used_[slot]) {
    used_.set(slot);
    destinations_[*owner].slots.set(slot);
  }
  if (what.head.number <= awaited_ && *owner != me_) {
    destinations_[*owner].question = ++last_number_;
    next_recall_ = std::min(next_recall_, now + ask_after);
  }
  if (*owner == me_)
    here_.receive(std::move(what), now);
  else
    out_.emplace_back(entity_step::post{*owner, std::move(what)});
  return true;
}

void entity_mail::post_waiting(time_point now) {
  for (auto one = waiting_.begin(); one != waiting_.end();)
    one = post(one->second, now) ? waiting_.erase(one) : std::next(one);
}

void entity_mail::hold(entity_letter what) {
  if (waiting_.size() >= cfg_.waiting_max)
    return here_.refuse(std::move(what),
                        {errc::limit_reached, std::to_string(cfg_.waiting_max)
                                                  + " messages wait for entities that move"});
  const auto number = what.head.number;
  waiting_.emplace(number, std::move(what));
}

void entity_mail::came_back(entity_letter what, time_point now) {
  const auto slot = slot_of(what.head.key, cfg_.slots);
  // The connection has learned before this class that the owner goes.
  if (const auto* owner = places_.owner(slot); used_[slot] && !recalled_[slot] && *owner != me_) {
    recalled_.set(slot);
    destinations_[*owner].recall = ++last_number_;
    next_recall_ = std::min(next_recall_, now + recall_again_after);
  }
  if (!post(what, now))
    hold(std::move(what));
}

// -- recalls --------------------------------------------------------------------------------------

void entity_mail::follow(const std::optional<member_ref>& me, const std::set<member_ref>& present,
                         time_point now) {
  for (auto& one : destinations_) {
    auto& where = one.second;
    for_each_slot(where.slots & ~recalled_, [&](slot_id slot) {
      if (const auto* owner = places_.owner(slot); owner == nullptr || *owner != one.first) {
        recalled_.set(slot);
        where.recall = ++last_number_;
      }
    });
    if (one.first == me_)
      for (auto& letter : here_.give_back(recall_from(where)))
        hold(std::move(letter));
    if (one.first == me_ || !present.contains(one.first))
      finish_recall(where);
  }
  std::erase_if(destinations_, [](const auto& one) { return one.second.slots.none(); });
  me_ = me;
  send_recalls(now);
  post_waiting(now);
}

void entity_mail::await_letters(time_point now) {
  awaited_ = last_number_;
  for (auto& [who, where] : destinations_)
    if (who != me_ && where.slots.any())
      where.question = ++last_number_;
  send_recalls(now);
}

bool entity_mail::is_empty() const {
  return waiting_.empty() && recalled_.none()
         && std::ranges::none_of(destinations_,
                                 [](const auto& one) { return one.second.question > 0; });
}

letter_recall entity_mail::recall_from(const destination& where) const {
  return {origin_, where.recall, slots_in(where.slots & recalled_)};
}

void entity_mail::send_recalls(time_point now) {
  next_recall_ = recalled_.any() ? now + recall_again_after : never;
  for (const auto& [who, where] : destinations_) {
    if (where.recall > 0) {
      out_.emplace_back(entity_step::recall{who, recall_from(where)});
    } else if (where.question > 0) {
      out_.emplace_back(entity_step::recall{who, {origin_, where.question, {}}});
      next_recall_ = now + recall_again_after;
    }
  }
}

void entity_mail::recalled(std::uint64_t number, time_point now) {
  for (auto& [who, where] : destinations_) {
    if (where.question == number)
      where.question = 0;
    if (where.recall == number) {
      finish_recall(where);
      return post_waiting(now);
    }
  }
}

void entity_mail::finish_recall(destination& where) {
  const auto others = ~(where.slots & recalled_);
  where.slots &= others;
  where = {where.slots, 0, where.slots.any() ? where.question : 0};
  used_ &= others;
  recalled_ &= others;
}

// -- time -----------------------------------------------------------------------------------------

void entity_mail::tick(time_point now) {
  while (!waiting_.empty() && deadline_of(waiting_.begin()->second) <= now)
    here_.refuse(std::move(waiting_.extract(waiting_.begin()).mapped()),
                 {errc::timeout, places_.has_hosts()
                                     ? "the last owner of the entity does not answer"
                                     : "no member runs entities of this kind"});
  if (now >= next_recall_)
    send_recalls(now);
}

time_point entity_mail::next_deadline() const {
  return std::min(next_recall_, waiting_.empty() ? never : deadline_of(waiting_.begin()->second));
}

} // namespace caf_gossip
