#include "caf_gossip/entities/inbox/sender_rotation.hpp"

#include <algorithm>
#include <cassert>

namespace caf_gossip::detail {

sender_rotation::~sender_rotation() {
  while (!lagging_.empty())
    remove(lagging_.begin());
}

void sender_rotation::add(const row_id& sender, const lagging_sender& state) {
  const auto [entry, is_new] = lagging_.try_emplace(sender, state);
  if (!is_new)
    return;
  lane_of(state).waiting.emplace(*state.due, entry);
  if (state.first)
    ++report_.delayed[static_cast<std::size_t>(state.first->reason)].count;
}

void sender_rotation::remove(sender_map::iterator sender) {
  if (sender == lagging_.end())
    return;
  const auto& state = sender->second;
  if (state.due)
    lane_of(state).waiting.erase({*state.due, sender});
  else
    lane_of(state).lap.erase({state.floor, sender});
  if (state.first)
    report_.delayed[static_cast<std::size_t>(state.first->reason)].remove(state.first->id);
  lagging_.erase(sender);
}

void sender_rotation::rewind() {
  for (auto& [sender, state] : lagging_)
    state.floor = 0;
  for (auto* rewound : {&busy_, &retries_}) {
    rewound->position = 0;
    for (const auto& [floor, sender] : std::exchange(rewound->lap, {}))
      rewound->lap.emplace(0, sender);
  }
  cursor_.position = round_.settled = round_.reached = 0;
  round_.is_void = is_front_due_ = true;
  next_rewind_ = never;
}

void sender_rotation::end_busy_lap(time_point now) {
  for (const auto& [floor, sender] : std::exchange(busy_.lap, {}))
    busy_.waiting.emplace(sender->second.due.emplace(now), sender);
}

void sender_rotation::recheck(time_point now) {
  for (auto next = lagging_.begin(); next != lagging_.end();) {
    const auto [sender, state] = *next;
    remove(next++);
    if (state.first && now < state.first->backoff_end)
      add(sender,
          {0, now,
           delayed_message{.id = state.first->id, .backoff_end = state.first->backoff_end}});
  }
  rewind();
}

const sender_rotation::delayed_message* sender_rotation::find(const inbox_message& message) const {
  const auto* first = find(message.sender);
  return first != nullptr && first->id == message.id ? first : nullptr;
}

const sender_rotation::delayed_message* sender_rotation::find(const row_id& sender) const {
  const auto found = lagging_.find(sender);
  return found != lagging_.end() && found->second.first ? &*found->second.first : nullptr;
}

// -- reads ----------------------------------------------------------------------------------------

time_point sender_rotation::due(lane_name name) const {
  if (name == lane_name::front)
    return is_front_due_ && lagging_.size() < lagging_max_ ? time_point{} : never;
  const auto& source = name == lane_name::busy ? busy_ : retries_;
  if (!source.lap.empty())
    return {};
  return source.waiting.empty() ? never : source.waiting.begin()->first;
}

time_point sender_rotation::next_read() const {
  return std::min({due(lane_name::front), due(lane_name::busy), due(lane_name::retries)});
}

read_kind sender_rotation::kind() const {
  if (reads_front())
    return read_kind::front;
  return turn_ == lane_name::busy && !busy_.waiting.empty() ? read_kind::rest_of_lap
                                                            : read_kind::lap;
}

sender_rotation::lane* sender_rotation::present_lane() {
  if (turn_ == lane_name::front)
    return nullptr;
  return turn_ == lane_name::busy ? &busy_ : &retries_;
}

bool sender_rotation::is_paused(time_point now) const {
  if (!reads_front() || due(lane_name::busy) == never)
    return false;
  return now < front_from_ || (!expects_message_ && now < browses_from_);
}

void sender_rotation::choose_lane(time_point now) {
  assert(next_read() <= now);
  const bool front_yields =
      reads_front() && due(lane_name::busy) != never
      && (!expects_message_ || (empty_pages_ >= hinted_pages && now >= turn_began_ + hinted_time));
  if (empty_pages_ % empty_pages_max == 0 || front_yields || is_paused(now) || due(turn_) > now) {
    empty_pages_ = 0;
    turn_began_ = now;
    do
      turn_ = static_cast<lane_name>((static_cast<int>(turn_) + 1) % 3);
    while (due(turn_) > now || is_paused(now));
  }
  ++empty_pages_;
  auto* const chosen = present_lane();
  if (chosen == nullptr || !chosen->lap.empty())
    return;
  chosen->position = 0;
  for (auto& waiting = chosen->waiting; !waiting.empty() && waiting.begin()->first <= now;
       waiting.erase(waiting.begin())) {
    const auto sender = waiting.begin()->second;
    sender->second.due.reset();
    chosen->lap.emplace(sender->second.floor, sender);
  }
}

void sender_rotation::begin_read(inbox_query& query, time_point now) {
  if (now >= next_rewind_ && due(lane_name::busy) == never)
    rewind();
  choose_lane(now);
  query.after = cursor_;
  if (const auto* chosen = present_lane())
    query.after.position =
        std::min(std::max(chosen->lap.begin()->first, chosen->position), cursor_.position);
  round_ = {.was_front_due = std::exchange(is_front_due_, false)};
  if (skipped_.size() > skipped_max)
    std::erase_if(skipped_, [&](const auto& seen) { return seen.second <= cursor_.position; });
  std::erase_if(skipped_, [&](const auto& seen) {
    const auto sender = lagging_.find(seen.first);
    if (sender != lagging_.end() && !has_turn(sender->second))
      query.skipped_senders.push_back(seen.first);
    return sender == lagging_.end();
  });
}

void sender_rotation::on_page(const inbox_page& page) {
  if (round_.is_void)
    return;
  // The store has ignored the start, so the page begins where the inbox does.
  if (page.next != inbox_cursor{}
      && std::exchange(cursor_.history, page.next.history) != page.next.history
      && (cursor_.position > 0 || !lagging_.empty())) {
    rewind();
    round_.is_void = false;
  }
  round_.has_page = true;
  round_.settled = page.next.position;
  round_.reached = page.has_more ? round_.settled : inbox_end;
  if (!page.messages.empty())
    round_.reached = std::max(round_.reached, page.messages.back().id.position);
}

// -- rounds ---------------------------------------------------------------------------------------

bool sender_rotation::admits(const inbox_message& message) {
  const auto sender = lagging_.find(message.sender);
  if (sender != lagging_.end() && !has_turn(sender->second)) {
    skipped_[message.sender] = message.id.position;
    return false;
  }
  if (sender == lagging_.end() && lagging_.size() >= lagging_max_) {
    ++report_.overflows;
    round_.settled = std::min(round_.settled, std::max(message.id.position - 1, cursor_.position));
    is_front_due_ = true;
    return false;
  }
  empty_pages_ = 0;
  return !round_.is_void;
}

void sender_rotation::served(const inbox_message& message) {
  remove(lagging_.find(message.sender));
  if (round_.served.empty() || round_.served.back() != message.sender)
    round_.served.push_back(message.sender);
}

void sender_rotation::delay(const row_id& sender, const delayed_message& message,
                            time_point until) {
  remove(lagging_.find(sender));
  add(sender, {round_.is_void ? 0 : message.id.position - 1, until, message});
  skipped_[sender] = message.id.position;
}

void sender_rotation::drop_from(std::int64_t position) {
  round_.settled = std::min(round_.settled, position - 1);
  round_.reached = std::min(round_.reached, position - 1);
}

void sender_rotation::end_round(time_point now) {
  const auto round = std::exchange(round_, {});
  const bool is_complete = round.reached == inbox_end;
  if (auto* const chosen = present_lane()) {
    // The front would serve them again and again while the store's cursor stands still.
    const bool keeps_busy = !is_complete && round.settled < round.reached;
    chosen->position = std::max(chosen->position, round.settled);
    // The remaining senders have caught up with the cursor, or their message has vanished.
    for (auto next = chosen->lap.begin(); (is_complete || round.settled >= cursor_.position)
                                          && next != chosen->lap.end()
                                          && next->first < round.reached;)
      if (const auto sender = (next++)->second;
          sender->second.first ? sender->second.first->id.position <= round.reached : !keeps_busy) {
        remove(sender);
        is_front_due_ |= !is_complete;
      }
  }
  // A lap that cannot reach its last senders must not hold up the others.
  if (turn_ == lane_name::busy
      && (!round.has_page
          || (empty_pages_ >= empty_pages_max && round.settled >= cursor_.position)))
    end_busy_lap(now);
  cursor_.position = std::max(cursor_.position, round.settled);
  if (is_complete) {
    expects_message_ &= is_front_due_;
    empty_pages_ = 0;
    next_rewind_ = std::min<time_point>(next_rewind_, now + rewind_interval);
    return;
  }
  is_front_due_ |= round.was_front_due;
  if (turn_ == lane_name::front && !round.served.empty() && due(lane_name::busy) == never)
    turn_ = lane_name::busy; // Its only senders have just had their turn.
  for (const auto& sender : round.served) {
    add(sender, {round.settled, now});
    skipped_[sender] = round.reached;
  }
}

} // namespace caf_gossip::detail
