#include "actors/clients/follower.hpp"

#include <algorithm>
#include <vector>

#include "caf_gossip/base/back_off.hpp"
#include "caf_gossip/base/gossip/hashing.hpp"
#include "caf_gossip/state/gossiper.hpp"
#include "caf_gossip/typed_state.hpp"

namespace caf_gossip {

void follower::add(const node_id& who, const std::shared_ptr<member_link>& link) {
  if (auto& known = contacts_[who]; known.link != link)
    known = {link, state_->now() + cfg_.probe_timeout};
}

time_point follower::look() {
  const auto now = state_->now();
  if (guide_
      && (now >= guide_->answers_until || guide_->link->is_parting()
          || guide_->link->first_stream() != guide_->stream))
    drop_guide(now);
  auto next = never;
  for (auto& [id, one] : contacts_) {
    keep_connected(one, now);
    for (const auto moment : {one.awaited_until, one.rests_until})
      if (moment > now)
        next = std::min(next, moment);
  }
  if (!guide_)
    choose_guide(now);
  bool begins_again = false;
  with_mirror([&](state_mirror& mirror) {
    begins_again = mirror.tick();
    next = std::min(next, mirror.compare_at());
  });
  if (guide_ && begins_again)
    ask(cfg_.gossip_request_timeout);
  return std::min(next, guide_ ? guide_->answers_until : never);
}

// -- connections ----------------------------------------------------------------------------------

void follower::keep_connected(contact& whom, time_point now) const {
  if (whom.link->is_connected() || whom.link->is_connecting())
    return;
  if (std::exchange(whom.is_called, false))
    rest(whom, now);
  if (now < whom.rests_until)
    return;
  whom.is_called = true;
  whom.link->use();
}

/// The pause doubles while failures follow each other.
void follower::rest(contact& who, time_point now) const {
  if (now > who.rests_until + cfg_.join_retry_max)
    who.pause = {};
  who.pause = back_off{cfg_.join_retry_min, cfg_.join_retry_max}.after(who.pause);
  who.rests_until = now + who.pause;
}

// -- the guide ------------------------------------------------------------------------------------

/// Whoever has failed last comes last. Each client has an order of its own for the others, so that
/// the members share the work. It waits for the first one as long as a probe would.
void follower::choose_guide(time_point now) {
  const auto rank = [this](const auto& one) {
    return std::pair{one.second.rests_until, content_hash{cfg_.node_id}.add(one.first).finish()};
  };
  const std::pair<const node_id, contact>* best = nullptr;
  for (const auto& one : contacts_) {
    const auto& link = *one.second.link;
    const bool is_there = link.is_connected() || now < one.second.awaited_until;
    if (is_there && !link.is_parting() && now >= one.second.rests_until
        && (best == nullptr || rank(one) < rank(*best)))
      best = &one;
  }
  const auto stream = best == nullptr ? nullptr : best->second.link->first_stream();
  if (!stream)
    return;
  guide_ = guide{best->first, best->second.link, stream};
  with_mirror([this](state_mirror& mirror) { mirror.follow(guide_->id); });
  ask(cfg_.gossip_request_timeout);
}

void follower::drop_guide(time_point now) {
  if (const auto known = contacts_.find(guide_->id); known != contacts_.end())
    rest(known->second, now);
  guide_.reset();
  with_mirror([](state_mirror& mirror) { mirror.follow({}); });
  inform_({}, [] {});
}

/// `limit` counts if the guide has something to say for certain.
void follower::ask(duration limit) {
  const auto question = state_->read([this](const gossiper& core) {
    return client_question{++asked_, guide_->roster, core.mirror().position(), core.state_hash()};
  });
  const bool is_due = question.roster == 0 || question.position.hash == 0;
  guide_->answers_until = is_due ? state_->now() + limit : never;
  guide_->link->write_note(to_bytes(question).value());
}

void follower::receive(const std::shared_ptr<member_link>& from, const byte_buffer& note) {
  if (!guide_)
    return;
  auto news = from_bytes<client_news>(note);
  if (news && news->dead == guide_->id && guide_->answers_until == never) {
    guide_->roster = 0; // It may be the other one that is cut off.
    return ask(2 * cfg_.probe_timeout);
  }
  if (from != guide_->link || (news && news->number != asked_))
    return;
  if (!news || news->roster == 0)
    return drop_guide(state_->now());
  if (news->members.empty())
    return take(*news);
  follow_guide members{guide_->id, std::move(news->members)};
  inform_(std::move(members), [this, state = std::move(*news)] { take(state); });
}

void follower::take(const client_news& what) {
  if (!guide_ || what.number != asked_)
    return;
  guide_->roster = what.roster;
  with_mirror([&](state_mirror& mirror) { mirror.take(what.page); });
  ask(cfg_.gossip_request_timeout);
}

void follower::with_mirror(const std::function<void(state_mirror&)>& call) {
  const auto view = view_->snapshot();
  state_->with([&](gossiper& core, time_point now) {
    if (!core.require_running())
      return;
    if (std::exchange(mirrored_, view) != view) {
      std::vector<member_ref> members;
      for (const auto& one : view->members)
        if (is_active(one.rec.status))
          members.push_back(ref_of(one.rec));
      core.mirror(now).set_members(members);
    }
    call(core.mirror(now));
  });
}

} // namespace caf_gossip
