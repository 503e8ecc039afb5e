#include "caf_gossip/entities/entity_table.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

namespace caf_gossip {

// -- letters --------------------------------------------------------------------------------------

void entity_table::receive(entity_letter what, time_point now) {
  const auto slot = slot_of(what.head.key, cfg_.slots);
  const bool is_full = count_.waiting >= cfg_.waiting_max;
  // Entities whose answers do not wait go on, however many letters wait for others.
  if ((!is_full || slots_[slot].answers.empty()) && pass_on(slot, what, now))
    return;
  if (is_full)
    return refuse(std::move(what),
                  {errc::limit_reached, std::to_string(cfg_.waiting_max)
                                            + " messages wait at the owner of this entity"});
  slots_[slot].letters.push_back({begin_to_wait(now), std::move(what)});
  places_.urge(slot);
}

bool entity_table::pass_on(slot_id slot, entity_letter& what, time_point now) {
  if (!places_.runs(slot))
    return false;
  const auto& key = what.head.key;
  auto& entities = slots_[slot].entities;
  auto found = entities.find(key);
  if (found == entities.end()) {
    const auto& states = places_.content(slot).states;
    const auto known = states.find(key);
    const bool is_new = known == states.end();
    if (const auto kept = count_.states + count_.new_entities; is_new && kept >= cfg_.states_max) {
      refuse(std::move(what),
             {errc::limit_reached, "the owner takes no new entity, since it keeps "
                                       + std::to_string(kept) + " states; states_max is "
                                       + std::to_string(cfg_.states_max)});
      return true;
    }
    if (size() >= cfg_.running_max) {
      make_room(slot, now);
      return false;
    }
    const auto made =
        others_.insert(others_.end(), {key, phase::loading, is_new, take_seat(), never});
    count_.new_entities += is_new ? 1 : 0;
    found = entities.emplace(made->key, made).first;
    if (is_new && cfg_.has_store)
      out_.emplace_back(entity_step::load{key});
    else
      start(made, is_new ? std::string{} : known->second.bytes, now);
  }
  if (found->second->is != phase::running)
    return false;
  enter(found->second, phase::running, now + cfg_.idle);
  out_.emplace_back(entity_step::deliver{std::move(what), found->second->seat});
  return true;
}

void entity_table::pass_on_waiting(slot_id slot, time_point now) {
  count_.waiting -= slots_[slot].letters.remove_if(
      [&](waiting_letter& one) { return pass_on(slot, one.what, now); });
}

bool entity_table::keeps(const letter_recall& before) const {
  const auto is_meant = [&](const waiting_letter& one) {
    return one.what.head.origin == before.origin && one.what.head.number < before.number;
  };
  return std::ranges::any_of(
      slots_, [&](const slot_data& one) { return std::ranges::any_of(one.letters, is_meant); });
}

std::vector<entity_letter> entity_table::give_back(const letter_recall& which) {
  if (last_recalls_.size() >= origins_max && !last_recalls_.contains(which.origin))
    last_recalls_.clear();
  std::vector<entity_letter> result;
  // Letters that were sent after the first answer may have overtaken a repeated recall.
  if (!which.slots.empty()
      && std::exchange(last_recalls_[which.origin], which.number) == which.number)
    return result;
  for (const auto slot : which.slots)
    if (slot < slots_.size())
      count_.waiting -= slots_[slot].letters.remove_if([&](waiting_letter& one) {
        const bool is_meant = one.what.head.origin == which.origin;
        if (is_meant)
          result.push_back(std::move(one.what));
        return is_meant;
      });
  return result;
}

void entity_table::refuse(entity_letter what, error why) {
  ++count_.refused;
  out_.emplace_back(entity_step::refuse{std::move(what), std::move(why)});
}

time_point entity_table::begin_to_wait(time_point now) {
  ++count_.waiting;
  next_expiry_ = std::min(next_expiry_, now + cfg_.wait);
  return now + cfg_.wait;
}

// -- states and answers ---------------------------------------------------------------------------

void entity_table::changed(const std::string& key, std::string state, time_point now) {
  const auto slot = slot_of(key, cfg_.slots);
  if (const auto who = slots_[slot].entities.find(key); who != slots_[slot].entities.end())
    count_.new_entities -= std::exchange(who->second->is_new, false) ? 1 : 0;
  // An empty state hides that of the store, until this is removed.
  if (state.empty() && !cfg_.has_store)
    return set_state(slot, key, std::nullopt);
  set_state(slot, key, std::move(state));
  if (cfg_.has_store)
    unsaved_.add(slot, key, now);
}

void entity_table::set_state(slot_id slot, const std::string& key,
                             std::optional<std::string> state) {
  const auto& states = places_.content(slot).states;
  if (!state && !states.contains(key))
    return;
  count_.states -= states.size();
  places_.change(slot, key, std::move(state));
  count_.states += states.size();
}

void entity_table::answer(const std::string& key, std::unique_ptr<parcel> what, time_point now) {
  const auto slot = slot_of(key, cfg_.slots);
  if (!slots_[slot].is_here) { // Another actor answers for an entity that has moved on.
    out_.emplace_back(entity_step::answer{std::move(what), slots_[slot].was_copied});
    return;
  }
  slots_[slot].answers.push_back(
      {begin_to_wait(now), places_.content(slot).version.changes, std::move(what)});
  release_answers(slot, now);
}

void entity_table::release_answers(slot_id slot, time_point now) {
  for (auto& all = slots_[slot].answers; !all.empty(); all.pop_front()) {
    const bool is_safe = places_.is_copied(slot, all.front().changes);
    if (!is_safe && !places_.is_forfeit(slot) && now < all.front().deadline)
      return places_.urge(slot);
    --count_.waiting;
    out_.emplace_back(entity_step::answer{std::move(all.front().what), is_safe});
  }
}

// -- the store ------------------------------------------------------------------------------------

bool entity_table::shall_load(const std::string& key, time_point now) {
  const auto slot = slot_of(key, cfg_.slots);
  const auto& letters = slots_[slot].letters;
  const auto is_for_it = [&](const waiting_letter& one) { return one.what.head.key == key; };
  if (places_.runs(slot) && std::any_of(letters.begin(), letters.end(), is_for_it))
    return true;
  remove(slot, key, now);
  return false;
}

void entity_table::loaded(const std::string& key, expected<std::string> state, time_point now) {
  const auto slot = slot_of(key, cfg_.slots);
  if (state && places_.runs(slot)) {
    start(slots_[slot].entities.at(key), std::move(*state), now);
    pass_on_waiting(slot, now);
    if (!crowded_.empty())
      make_room(crowded_.front(), now);
    return;
  }
  if (!state)
    count_.waiting -= slots_[slot].letters.remove_if([&](waiting_letter& one) {
      const bool is_meant = one.what.head.key == key;
      if (is_meant)
        refuse(std::move(one.what), state.error());
      return is_meant;
    });
  remove(slot, key, now);
}

void entity_table::saved(bool is_done, time_point now) {
  const bool do_loads_wait = std::ranges::count(others_, phase::loading, &entity::is) > 0;
  for (const auto& [slot, keys] : unsaved_.saved(is_done, do_loads_wait, now))
    for (const auto& key : keys)
      forget_if_saved(slot, key);
  for (std::size_t slot = 0; slot < slots_.size(); ++slot)
    look_whether_ended(static_cast<slot_id>(slot), now);
}

void entity_table::forget_if_saved(slot_id slot, const std::string& key) {
  if (cfg_.has_store && !slots_[slot].entities.contains(key) && !unsaved_.contains(slot, key))
    set_state(slot, key, std::nullopt);
}

// -- entities -------------------------------------------------------------------------------------

entity_table::entity_list& entity_table::list_of(phase which) {
  return which == phase::running ? running_ : which == phase::ending ? ending_ : others_;
}

void entity_table::enter(entity_list::iterator which, phase next, time_point deadline) {
  list_of(next).splice(list_of(next).end(), list_of(which->is), which);
  which->is = next;
  which->deadline = deadline;
}

entity_seat entity_table::take_seat() {
  if (free_seats_.empty())
    return static_cast<entity_seat>(size());
  const auto result = free_seats_.back();
  free_seats_.pop_back();
  return result;
}

void entity_table::make_room(slot_id slot, time_point now) {
  constexpr std::size_t share = 64; // of all that end at a time, so that a slow one stops nobody
  if (!std::exchange(slots_[slot].is_crowded, true))
    crowded_.push_back(slot);
  if (!running_.empty() && ending_.size() <= cfg_.running_max / share)
    end(running_.begin(), false, now);
}

void entity_table::start(entity_list::iterator which, std::string state, time_point now) {
  enter(which, phase::running, now + cfg_.idle);
  out_.emplace_back(entity_step::start{which->key, std::move(state), which->seat});
}

/// It gets half of the time of the letters that wait for its successor.
void entity_table::end(entity_list::iterator which, bool at_once, time_point now) {
  if (which->is != phase::running && (which->is != phase::ending || !at_once))
    return;
  constexpr std::chrono::milliseconds moment{20}; // to work off a mailbox
  enter(which, at_once ? phase::hurried : phase::ending,
        std::min<time_point>(now + cfg_.wait / 2, std::max<time_point>(hurry_at_, now + moment)));
  out_.emplace_back(entity_step::end{which->key, at_once, which->seat});
}

void entity_table::hurry_at(time_point when) {
  hurry_at_ = when;
  for (auto& one : ending_)
    one.deadline = std::min(one.deadline, when);
}

void entity_table::ended(const std::string& key, std::vector<entity_letter> unread,
                         time_point now) {
  const auto slot = slot_of(key, cfg_.slots);
  auto& letters = slots_[slot].letters;
  const auto later = letters.begin();
  for (auto& one : unread)
    if (places_.runs(slot))
      letters.insert(later, {begin_to_wait(now), std::move(one)});
    else // Their origin may have sent later ones to the next owner.
      refuse(std::move(one),
             {errc::already_stopped, "the entity has ended while it moved to another member"});
  remove(slot, key, now);
}

void entity_table::remove(slot_id slot, const std::string& key, time_point now) {
  const auto gone = slots_[slot].entities.at(key);
  slots_[slot].entities.erase(key);
  count_.new_entities -= gone->is_new ? 1 : 0;
  free_seats_.push_back(gone->seat);
  list_of(gone->is).erase(gone);
  forget_if_saved(slot, key);
  while (!crowded_.empty() && size() < cfg_.running_max) {
    const auto next = crowded_.front();
    crowded_.pop_front();
    slots_[next].is_crowded = false;
    pass_on_waiting(next, now);
  }
  pass_on_waiting(slot, now);
  if (!crowded_.empty())
    make_room(crowded_.front(), now);
  look_whether_ended(slot, now);
}

// -- slots ----------------------------------------------------------------------------------------

void entity_table::follow(slot_id slot, time_point now) {
  auto& here = slots_[slot];
  if ((places_.runs(slot) || places_.is_ending(slot)) && !std::exchange(here.is_here, true)) {
    const auto& states = places_.content(slot).states;
    count_.states += states.size();
    if (cfg_.has_store)
      for (const auto& [key, state] : states)
        unsaved_.add(slot, key, now);
    pass_on_waiting(slot, now);
  }
  release_answers(slot, now);
  if (places_.is_ending(slot))
    for (const auto& [key, one] : here.entities)
      end(one, places_.is_forfeit(slot), now);
  look_whether_ended(slot, now);
}

void entity_table::look_whether_ended(slot_id slot, time_point now) {
  auto& here = slots_[slot];
  if (!places_.is_ending(slot) || !here.entities.empty() || !here.answers.empty())
    return;
  here.was_copied = places_.is_copied(slot, places_.content(slot).version.changes);
  if (!here.was_copied && !places_.is_forfeit(slot) && places_.has_hosts())
    return places_.urge(slot);
  if (!unsaved_.let_go(slot, now))
    return;
  here.is_here = false;
  here.entities.rehash(0);
  count_.states -= places_.content(slot).states.size();
  places_.ended(slot);
}

// -- time -----------------------------------------------------------------------------------------

void entity_table::tick(time_point now) {
  while (!running_.empty() && running_.front().deadline <= now)
    end(running_.begin(), false, now);
  while (!ending_.empty() && ending_.front().deadline <= now)
    end(ending_.begin(), true, now);
  if (now >= next_expiry_)
    expire(now);
  if (auto next = unsaved_.take_due(now); !next.states.empty())
    out_.emplace_back(std::move(next));
}

void entity_table::expire(time_point now) {
  auto next = never;
  for (std::size_t i = 0; i < slots_.size(); ++i) {
    const auto slot = static_cast<slot_id>(i);
    count_.waiting -= slots_[slot].letters.remove_if([&](waiting_letter& one) {
      if (one.deadline > now) {
        next = std::min(next, one.deadline);
        return false;
      }
      refuse(std::move(one.what),
             {errc::timeout, places_.runs(slot)
                                 ? "the entity has not started in time: it waits for its store, or "
                                   "for an entity that does not end"
                                 : "the entity has not moved in time: a member does not answer, or "
                                   "an entity does not end"});
      return true;
    });
    release_answers(slot, now);
    look_whether_ended(slot, now);
    if (!slots_[slot].answers.empty())
      next = std::min(next, slots_[slot].answers.front().deadline);
  }
  constexpr std::chrono::milliseconds pause{50}; // between two looks at all slots
  next_expiry_ = std::max(next, now + pause);
}

time_point entity_table::next_deadline() const {
  const auto first = [](const entity_list& of) { return of.empty() ? never : of.front().deadline; };
  return std::min({first(running_), first(ending_), next_expiry_, unsaved_.next_deadline()});
}

void entity_table::add_to(entity_census& result) const {
  result.running = size();
  result.states = count_.states;
  result.waiting += count_.waiting;
  result.refused = count_.refused;
}

} // namespace caf_gossip
