#include "caf_gossip/entities/placement.hpp"

#include <algorithm>
#include <chrono>
#include <functional>
#include <variant>

#include "caf_gossip/base/gossip/hashing.hpp"

namespace caf_gossip {

namespace {

/// About as long as news of a member need to reach everybody.
constexpr std::chrono::milliseconds echo_after{25};

/// The lower bits of an epoch name its owner.
constexpr std::uint64_t epoch_step = std::uint64_t{1} << 24U;

std::uint64_t hash_of_run(const member_ref& who) {
  return mix(hash_bytes(who.id.data(), who.id.size()), who.incarnation);
}

std::vector<std::uint64_t> sorted_hashes(const std::vector<placement_member>& all) {
  std::vector<std::uint64_t> result;
  result.reserve(all.size());
  for (const auto& one : all)
    result.push_back(hash_of_run(one.who));
  std::sort(result.begin(), result.end());
  return result;
}

/// A member that the claimant does not know may run its slots.
bool knows_all(const std::vector<std::uint64_t>& claimant, const std::vector<std::uint64_t>& all) {
  return std::includes(claimant.begin(), claimant.end(), all.begin(), all.end());
}

std::size_t bytes_of_states(const entity_states& all) {
  std::size_t result = 0;
  for (const auto& [key, one] : all)
    result += key.size() + sizeof one.version + one.bytes.size();
  return result;
}

void apply_change(slot_states& to, const std::string& key, std::optional<std::string> state) {
  ++to.version.changes;
  if (state)
    to.states.insert_or_assign(key, entity_state{to.version, std::move(*state)});
  else
    to.states.erase(key);
}

} // namespace

placement::placement(const entity_config& cfg, entity_outcome& out)
    : cfg_(cfg), out_(out), slots_(cfg.slots) {
  for (std::size_t i = 0; i < slots_.size(); ++i)
    slots_[i].content.slot = static_cast<slot_id>(i);
}

// -- who should run what --------------------------------------------------------------------------

void placement::set_members(const std::vector<placement_member>& all,
                            const std::optional<member_ref>& me, bool may_run) {
  const bool was_dead = view_.me && view_.me != me;
  view_ = {me, me && may_run, sorted_hashes(all), {}, {}};
  auto before = std::exchange(others_, {});
  for (const auto& [who, is_host] : all) {
    if (is_host)
      view_.hosts.emplace_back(who, hash_bytes(who.id.data(), who.id.size()));
    if (who == me)
      continue;
    if (auto known = before.extract(who.id); known && known.mapped().who == who)
      others_.insert(std::move(known));
    auto& other = others_[who.id];
    other.who = who;
    other.asked = other.granted;
  }
  choose_owners();
  if (was_dead || !view_.may_run)
    for_each_slot(in_.owned, [this](slot_id slot) { forfeit(slot); });
  if (was_dead && cfg_.has_store)
    for (const auto& one : slots_)
      forget(one.content.slot);
  if (view_.hosts.empty())
    for_each_slot(in_.owned, [this](slot_id slot) { end(slot); });
  // An owner that is gone may have sent copies to those who have agreed already.
  for_each_slot(in_.claimed, [this](slot_id slot) { give_up(slot); });
  for_each_slot(in_.owned, [this](slot_id slot) { renew_copies(slot); });
  for (auto& [from, what] : std::exchange(early_, {}))
    receive(from, std::move(what));
  has_news_ = true;
}

/// The highest random weight wins (Thaler, Ravishankar 1998), so that a member that comes or goes
/// moves only its own slots.
void placement::choose_owners() {
  in_.wanted.reset();
  if (view_.hosts.empty())
    return;
  view_.owners.resize(slots_.size());
  for (std::size_t slot = 0; slot < slots_.size(); ++slot) {
    std::uint64_t best = 0;
    for (std::uint32_t i = 0; i < view_.hosts.size(); ++i)
      if (const auto weight = mix(view_.hosts[i].second, slot); weight > best) {
        best = weight;
        view_.owners[slot] = i;
      }
    in_.wanted[slot] = view_.may_run && view_.hosts[view_.owners[slot]].first == view_.me;
  }
}

const member_ref* placement::owner(slot_id slot) const {
  return view_.hosts.empty() ? nullptr : &view_.hosts[view_.owners[slot]].first;
}

placement::member* placement::find(const member_ref& who) {
  const auto found = others_.find(who.id);
  return found != others_.end() && found->second.who == who ? &found->second : nullptr;
}

void placement::tell(const member& whom, slot_message what) {
  out_.emplace_back(entity_step::tell{*view_.me, whom.who, std::move(what)});
}

// -- claims ---------------------------------------------------------------------------------------

std::vector<slot_id> placement::proceed(time_point now) {
  while (std::exchange(has_news_, false)) {
    for (auto& [id, other] : others_)
      answer(other);
    claim_more();
    begin(granted(in_.claimed));
    for_each_slot(granted(in_.unconfirmed), [this](slot_id slot) { run(slot); });
    for (auto& [id, other] : others_) {
      send_copies(other);
      ask(other);
    }
  }
  if (std::exchange(has_sent_, false))
    next_echo_ = std::min(next_echo_, now + echo_after);
  return std::exchange(stirred_, {});
}

void placement::urge(slot_id slot) {
  if (in_.urged[slot] || (in_.running[slot] && !in_.unconfirmed[slot]))
    return;
  in_.urged.set(slot);
  has_news_ = true;
}

void placement::claim_more() {
  const auto moving = (in_.claimed | (in_.owned & ~in_.running & ~in_.ending)).count();
  auto room = 2 * moving > moving_max ? 0 : moving_max - moving;
  const auto open = in_.wanted & ~in_.claimed & ~in_.owned & ~in_.ending;
  for_each_slot(room > 0 ? open : open & in_.urged, [&](slot_id slot) {
    if (room > 0)
      --room;
    else if (!in_.urged[slot])
      return;
    in_.claimed.set(slot);
    ask_anew(slot);
  });
}

void placement::give_up(slot_id slot) {
  in_.claimed.reset(slot);
  if (slots_[slot].kept_as == role::none)
    forget(slot);
}

void placement::ask_anew(slot_id slot) {
  slots_[slot].claim = ++last_number_;
  for (auto& [id, other] : others_) {
    other.asked.reset(slot);
    other.granted.reset(slot);
    other.unanswered.reset(slot);
  }
}

/// Whoever hears of an owner forgets its copy, so the new ones have to be complete before.
slot_set placement::open_at(const member& whom) const {
  return (in_.claimed | (in_.owned & ~in_.uncopied)) & ~whom.granted;
}

void placement::ask(member& whom) {
  const auto open = open_at(whom) & ~whom.asked;
  if (open.none())
    return;
  slot_claim claim{{}, view_.hashes};
  for_each_slot(open, [&](slot_id slot) {
    const auto& what = slots_[slot];
    claim.slots.push_back(
        {slot, what.claim, in_.owned[slot] ? what.copied_since : what.content.version,
         in_.owned[slot] ? what.won_by : 0, what.content.base, copy_at(whom, slot) != nullptr});
  });
  whom.asked |= open;
  has_sent_ = true;
  tell(whom, std::move(claim));
}

void placement::on(member& from, slot_grant& what) {
  const auto is_claimed = [this](slot_id slot) {
    return slot < slots_.size() && in_.claimed[slot];
  };
  for (auto& one : what.contents)
    if (is_claimed(one.slot))
      take(std::move(one));
  for (auto& [slot, states] : what.remains)
    if (is_claimed(slot))
      add_remains(slot, std::move(states));
  for (const auto& one : what.slots) {
    if (one.slot >= slots_.size() || slots_[one.slot].claim != one.claim)
      continue;
    auto& slot = slots_[one.slot];
    slot.newest = std::max(slot.newest, one.newest);
    from.granted.set(one.slot);
    if (in_.owned[one.slot] && one.newest.epoch > slot.content.version.epoch)
      forfeit(one.slot);
    else if (in_.owned[one.slot] && one.has_remains)
      end(one.slot);
  }
  has_news_ = true;
}

slot_set placement::granted(slot_set which) const {
  for (const auto& [id, other] : others_)
    which &= other.granted;
  return which;
}

void placement::begin(const slot_set& which) {
  entity_step::lost lost;
  for_each_slot(which, [&](slot_id slot) {
    auto& what = slots_[slot];
    auto& content = what.content;
    if (content.version < what.newest)
      lost.slots.push_back(slot);
    if (auto rest = remains_.extract(slot))
      merge(slot, content.states, std::move(rest.mapped().states));
    const auto round = std::max(content.version, what.newest).epoch / epoch_step + 1;
    what.copied_since = what.newest = {round * epoch_step + hash_of_run(*view_.me) % epoch_step, 0};
    content.base = std::exchange(content.version, what.newest);
    what.kept_as = role::source;
    what.won_by = what.claim;
    in_.claimed.reset(slot);
    in_.owned.set(slot);
    in_.unconfirmed.set(slot);
    ask_anew(slot);
    renew_copies(slot);
  });
  if (!lost.slots.empty())
    out_.emplace_back(std::move(lost));
  if (forked_.any())
    out_.emplace_back(entity_step::lost{slots_in(std::exchange(forked_, {})), true});
}

/// All know of this owner now. If it dies, they know that states are lost.
void placement::run(slot_id slot) {
  in_.unconfirmed.reset(slot);
  in_.urged.reset(slot);
  in_.running[slot] = !in_.ending[slot];
  stirred_.push_back(slot);
  has_news_ = true;
}

// -- the claims of others -------------------------------------------------------------------------

void placement::on(member& from, slot_claim& what) {
  for (const auto& one : what.slots) {
    if (one.slot >= slots_.size())
      continue;
    from.waiting.insert_or_assign(one.slot, one);
    if (one.won_by > 0 && in_.owned[one.slot] && one.has > content(one.slot).version)
      forfeit(one.slot);
  }
  from.knows = std::move(what.members);
  has_news_ = true;
}

void placement::answer(member& to) {
  if (to.waiting.empty() || !view_.may_run || !knows_all(to.knows, view_.hashes))
    return;
  slot_grant grant;
  std::size_t bytes = 0;
  std::erase_if(to.waiting, [&](const auto& item) {
    const auto& one = item.second;
    const auto known = slots_[one.slot].newest;
    if (one.won_by > 0 ? !confirm(to, one) : !let_go(to, one.slot))
      return false;
    if (one.won_by == 0 && !grant.slots.empty() && is_large(one.slot)) {
      tell(to, std::exchange(grant, {}));
      bytes = 0;
    }
    grant.slots.push_back({one.slot, one.claim, known, remains_.contains(one.slot)});
    if (one.won_by == 0)
      bytes += hand_out(to, one, grant);
    if (bytes >= batch_bytes) {
      tell(to, std::exchange(grant, {}));
      bytes = 0;
    }
    return true;
  });
  if (!grant.slots.empty())
    tell(to, std::move(grant));
}

/// It travels alone, because its message may be refused.
bool placement::is_large(slot_id slot) const {
  return bytes_of_states(content(slot).states) >= batch_bytes;
}

bool placement::let_go(const member& to, slot_id slot) {
  if (const auto* wanted = owner(slot); in_.owned[slot] && wanted != nullptr && *wanted == to.who)
    end(slot);
  return !in_.claimed[slot] && !in_.owned[slot] && !in_.ending[slot];
}

std::size_t placement::hand_out(const member& to, const claimed_slot& what, slot_grant& grant) {
  std::size_t bytes = 0;
  if (const auto& own = content(what.slot); own.version > what.has)
    bytes += bytes_of_states(grant.contents.emplace_back(own).states);
  if (const auto rest = remains_.find(what.slot); rest != remains_.end()) {
    rest->second.sent_to = to.who;
    rest->second.claim = what.claim;
    bytes += bytes_of_states(grant.remains[what.slot] = rest->second.states);
  }
  return bytes;
}

bool placement::confirm(const member& to, const claimed_slot& what) {
  auto& slot = slots_[what.slot];
  if (what.has.epoch < slot.newest.epoch)
    return true; // The answer tells it of the newer owner.
  slot.newest = std::max(slot.newest, what.has);
  if (in_.owned[what.slot])
    forfeit(what.slot);
  if (in_.ending[what.slot])
    return false;
  if (const auto rest = remains_.find(what.slot);
      rest != remains_.end() && rest->second.sent_to == to.who && rest->second.claim == what.won_by)
    remains_.erase(rest);
  if (!what.is_copied && slot.content.version.epoch > 0
      && slot.content.version.epoch <= what.has.epoch) {
    supersede(what.slot, what.base);
    forget(what.slot);
    in_.claimed.reset(what.slot); // Others must learn that it has nothing.
  }
  return true;
}

std::optional<slot_message>
placement::answer_without_slots(const member_ref& from, const slot_message& what,
                                const std::vector<placement_member>& members) {
  if (std::none_of(members.begin(), members.end(),
                   [&](const auto& one) { return one.who == from; }))
    return std::nullopt;
  if (const auto* echo = std::get_if<slot_echo>(&what); echo != nullptr && !echo->is_answer)
    return slot_echo{echo->number, true};
  const auto* claim = std::get_if<slot_claim>(&what);
  if (claim == nullptr || !knows_all(claim->members, sorted_hashes(members)))
    return std::nullopt;
  slot_grant result;
  for (const auto& one : claim->slots)
    result.slots.push_back({one.slot, one.claim, {}, false});
  return result;
}

// -- letting go -----------------------------------------------------------------------------------

void placement::end(slot_id slot) {
  if (in_.running[slot]) {
    in_.running.reset(slot);
    in_.ending.set(slot);
    stirred_.push_back(slot);
  } else if (!in_.ending[slot]) {
    disown(slot);
  }
}

void placement::forfeit(slot_id slot) {
  end(slot);
  disown(slot);
  stirred_.push_back(slot);
}

void placement::ended(slot_id slot) {
  in_.ending.reset(slot);
  disown(slot);
  if (slots_[slot].kept_as == role::outdated)
    forget(slot);
}

void placement::disown(slot_id slot) {
  in_.owned.reset(slot);
  in_.uncopied.reset(slot);
  in_.unconfirmed.reset(slot);
  renew_copies(slot);
  has_news_ = true;
}

void placement::forget(slot_id slot) {
  slots_[slot].kept_as = in_.ending[slot] ? role::outdated : role::none;
  if (!in_.ending[slot])
    slots_[slot].content = {slot, {}, {}, {}};
}

void placement::supersede(slot_id slot, slot_version base) {
  auto& what = slots_[slot];
  if (what.kept_as != role::source)
    return;
  what.kept_as = role::holder;
  auto states = std::exchange(what.content.states, {});
  if (base.epoch == what.content.version.epoch)
    std::erase_if(states, [&](const auto& one) { return one.second.version <= base; });
  if (!states.empty())
    add_remains(slot, std::move(states));
}

void placement::add_remains(slot_id slot, entity_states states) {
  merge(slot, remains_[slot].states, std::move(states));
  remains_[slot].claim = 0;
}

void placement::merge(slot_id slot, entity_states& into, entity_states from) {
  into.merge(from);
  for (auto& [key, one] : from) {
    auto& known = into[key];
    if (one.version.epoch != known.version.epoch)
      forked_.set(slot);
    if (one.version > known.version)
      known = std::move(one);
  }
  has_news_ = true;
}

void placement::take(slot_states&& what) {
  const auto slot = what.slot;
  if (what.version <= content(slot).version)
    return;
  supersede(slot, what.base);
  slots_[slot].content = std::move(what);
}

// -- copies of the own slots ----------------------------------------------------------------------

std::vector<member_ref> placement::holders(slot_id slot) const {
  if (cfg_.copies == 0 || !in_.owned[slot])
    return {};
  std::vector<std::pair<std::uint64_t, const member_ref*>> ranked;
  for (const auto& [who, hash] : view_.hosts)
    if (who != view_.me)
      ranked.emplace_back(mix(hash, slot), &who);
  const auto count = std::min(cfg_.copies, ranked.size());
  std::partial_sort(ranked.begin(), ranked.begin() + static_cast<std::ptrdiff_t>(count),
                    ranked.end(), std::greater<>{});
  std::vector<member_ref> result;
  result.reserve(count);
  for (std::size_t i = 0; i < count; ++i)
    result.push_back(*ranked[i].second);
  return result;
}

placement::copy* placement::copy_at(const member& holder, slot_id slot) {
  for (auto& one : slots_[slot].copies)
    if (one.holder == holder.who)
      return &one;
  return nullptr;
}

/// An owner that is cut off could choose holders that nobody else reaches. So all have to agree.
void placement::renew_copies(slot_id slot) {
  const auto wanted = holders(slot);
  auto& what = slots_[slot];
  if (std::equal(wanted.begin(), wanted.end(), what.copies.begin(), what.copies.end(),
                 [](const member_ref& who, const copy& one) { return who == one.holder; }))
    return;
  for (const auto& one : std::exchange(what.copies, {}))
    if (auto* other = find(one.holder))
      other->lacking[slot] = other->to_copy[slot] = other->stalled[slot] = false;
  if (!in_.owned[slot])
    return;
  for (const auto& who : wanted) {
    what.copies.push_back({who, 0});
    auto& other = others_.at(who.id);
    other.lacking[slot] = other.to_copy[slot] = true;
  }
  ++what.content.version.changes;
  what.copied_since = what.content.version;
  in_.unconfirmed.set(slot);
  ask_anew(slot);
  look_whether_copied(slot);
  stirred_.push_back(slot);
}

void placement::look_whether_copied(slot_id slot) {
  const auto& all = slots_[slot].copies;
  in_.uncopied[slot] =
      std::any_of(all.begin(), all.end(), [](const copy& one) { return one.next == 0; });
}

/// One batch at a time, except for slots that somebody waits for.
void placement::send_copies(member& to) {
  slot_contents batch;
  std::size_t bytes = 0;
  const auto add = [&](slot_id slot) {
    if (bytes >= batch_bytes || (batch.number > 0 && is_large(slot)))
      return;
    if (batch.number == 0)
      batch.number = ++last_number_;
    bytes += bytes_of_states(batch.slots.emplace_back(content(slot)).states);
    to.to_copy.reset(slot);
    to.stalled.reset(slot);
  };
  for_each_slot(to.to_copy & in_.urged, add);
  if (to.contents == 0) {
    for_each_slot(to.to_copy, add);
    to.contents = batch.number;
  }
  has_sent_ |= to.lacking.any();
  if (batch.number > 0)
    tell(to, std::move(batch));
}

void placement::change(slot_id slot, const std::string& key, std::optional<std::string> state) {
  auto& what = slots_[slot];
  const slot_version next{what.content.version.epoch, what.content.version.changes + 1};
  for (const auto& one : what.copies) {
    auto& to = others_.at(one.holder.id);
    to.lacking.set(slot);
    has_sent_ = true;
    if (!to.to_copy[slot])
      tell(to, slot_change{slot, next, key, state});
  }
  apply_change(what.content, key, std::move(state));
}

void placement::on(member& from, const slots_copied& what) {
  if (what.number > 0) {
    has_news_ = true;
    if (what.number >= from.contents)
      from.contents = 0;
  }
  for (const auto& [slot, version] : what.slots) {
    auto* one = slot < slots_.size() ? copy_at(from, slot) : nullptr;
    if (one == nullptr)
      continue;
    const auto own = content(slot).version;
    if (version.epoch > own.epoch) {
      forfeit(slot);
    } else if (version >= slots_[slot].copied_since && version.changes >= one->next) {
      one->next = version.changes + 1;
      from.lacking[slot] = version < own;
      from.stalled.reset(slot);
      look_whether_copied(slot);
      stirred_.push_back(slot);
    }
  }
}

bool placement::is_copied(slot_id slot, std::uint64_t changes) const {
  const auto& all = slots_[slot].copies;
  return in_.owned[slot] && !in_.unconfirmed[slot]
         && std::all_of(all.begin(), all.end(),
                        [&](const copy& one) { return one.next > changes; });
}

// -- copies for others ----------------------------------------------------------------------------

/// An owner that reads of a newer epoch stops.
copied_slot placement::copy_of(slot_id slot) const {
  return {slot, std::max(content(slot).version, slot_version{slots_[slot].newest.epoch, 0})};
}

void placement::on(member& from, slot_contents& what) {
  slots_copied result{what.number, {}};
  for (auto& one : what.slots) {
    const auto slot = one.slot;
    if (slot >= slots_.size())
      continue;
    from.waiting.erase(slot); // It may say that this member keeps no copy.
    if (one.version.epoch >= copy_of(slot).version.epoch) {
      if (in_.owned[slot])
        forfeit(slot);
      if (in_.ending[slot])
        continue;
      take(std::move(one));
      slots_[slot].kept_as = role::holder;
    }
    result.slots.push_back(copy_of(slot));
  }
  tell(from, std::move(result));
}

void placement::on(member& from, slot_change& what) {
  if (what.slot >= slots_.size())
    return;
  auto& known = slots_[what.slot].content;
  if (what.version == slot_version{known.version.epoch, known.version.changes + 1})
    apply_change(known, what.key, std::move(what.state));
  tell(from, slots_copied{0, {copy_of(what.slot)}});
}

// -- messages that come too early, or never -------------------------------------------------------

void placement::receive(const member_ref& from, slot_message what) {
  if (auto* known = find(from); known != nullptr && view_.me)
    return std::visit([&](auto& one) { on(*known, one); }, what);
  if (early_.size() >= early_max)
    early_.pop_front();
  early_.emplace_back(from, std::move(what));
}

void placement::tick(time_point now) {
  if (now < next_echo_)
    return;
  next_echo_ = never;
  for (auto& [id, other] : others_) {
    const auto open = open_at(other);
    if (open.none() && other.lacking.none())
      continue;
    if (other.echo == 0) {
      other.echo = ++last_number_;
      other.unanswered = open;
      other.stalled = other.lacking;
    }
    tell(other, slot_echo{other.echo, false});
    has_sent_ = true;
  }
}

void placement::on(member& from, const slot_echo& what) {
  if (!what.is_answer)
    return tell(from, slot_echo{what.number, true});
  if (what.number != from.echo)
    return;
  from.asked &= ~from.unanswered;
  from.to_copy |= from.stalled;
  if (from.contents < from.echo)
    from.contents = 0;
  from.echo = 0;
  has_news_ = true;
}

// -- questions ------------------------------------------------------------------------------------

bool placement::is_empty() const {
  if ((in_.claimed | in_.owned | in_.ending).any())
    return false;
  const auto is_needed = [](const slot_data& one) { return one.kept_as != role::none; };
  return !view_.may_run || view_.hosts.empty()
         || (remains_.empty() && std::none_of(slots_.begin(), slots_.end(), is_needed));
}

void placement::add_to(entity_census& result) const {
  result.slots = in_.running.count();
  result.coming = slots_in(in_.wanted & ~in_.running);
  result.going = slots_in((in_.owned | in_.ending) & ~in_.wanted);
}

} // namespace caf_gossip
