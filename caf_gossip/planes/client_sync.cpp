#include "caf_gossip/planes/client_sync.hpp"

#include <algorithm>

#include "caf_gossip/base/back_off.hpp"
#include "caf_gossip/base/gossip/hashing.hpp"
#include "caf_gossip/state/mirror/state_mirror.hpp"

namespace caf_gossip {

client_sync_outcome client_sync::tick(const connections& link_to,
                                      const std::shared_ptr<const membership_snapshot>& roster,
                                      gossiper& state, time_point now) {
  if (guide_ && is_guide_gone(link_to, now))
    drop_guide(now);
  for (auto& [id, one] : contacts_)
    keep_connected(id, one, link_to(id), now);
  if (!guide_)
    choose_guide(link_to, now);
  if (state.require_running()) {
    feed(state.mirror(now), roster);
    out_.next_deadline = std::min(out_.next_deadline, state.mirror(now).compare_at());
  }
  if (guide_) {
    ask(state, now);
    out_.next_deadline = std::min(out_.next_deadline, guide_->answers_until);
  }
  return std::exchange(out_, {});
}

// -- connections ----------------------------------------------------------------------------------

void client_sync::keep_connected(const node_id& who, contact& whom, const connection_view& link,
                                 time_point now) {
  if (!link.stream && !link.is_connecting) {
    if (whom.is_called)
      rest(whom, now);
    whom.is_called = now >= whom.rests_until;
    if (whom.is_called)
      out_.calls.push_back(who);
  }
  for (const auto moment : {whom.awaited_until, whom.rests_until})
    if (moment > now)
      out_.next_deadline = std::min(out_.next_deadline, moment);
}

/// The pause doubles while failures follow each other.
void client_sync::rest(contact& who, time_point now) const {
  if (now > who.rests_until + cfg_.join_retry_max)
    who.pause = {};
  who.pause = back_off{cfg_.join_retry_min, cfg_.join_retry_max}.after(who.pause);
  who.rests_until = now + who.pause;
}

// -- the guide ------------------------------------------------------------------------------------

bool client_sync::is_guide_gone(const connections& link_to, time_point now) const {
  if (now >= guide_->answers_until || !contacts_.contains(guide_->id))
    return true;
  const auto link = link_to(guide_->id);
  return link.is_parting || link.stream != guide_->stream;
}

/// Whoever has failed last comes last. Each client has an order of its own for the others, so that
/// the members share the work. It waits for the first one as long as a probe would.
void client_sync::choose_guide(const connections& link_to, time_point now) {
  const auto rank = [this](const auto& one) {
    return std::pair{one.second.rests_until, content_hash{cfg_.node_id}.add(one.first).finish()};
  };
  const std::pair<const node_id, contact>* best = nullptr;
  for (const auto& one : contacts_) {
    const auto link = link_to(one.first);
    const bool is_there = link.stream || now < one.second.awaited_until;
    if (is_there && !link.is_parting && now >= one.second.rests_until
        && (best == nullptr || rank(one) < rank(*best)))
      best = &one;
  }
  if (auto stream = best == nullptr ? nullptr : link_to(best->first).stream) {
    guide_ = guide{best->first, std::move(stream)};
    guide_->ask_within = cfg_.gossip_request_timeout;
    is_guide_new_ = true;
  }
}

void client_sync::drop_guide(time_point now) {
  if (const auto known = contacts_.find(guide_->id); known != contacts_.end())
    rest(known->second, now);
  guide_.reset();
  is_guide_new_ = true;
  out_.members = follow_guide{};
}

// -- questions and answers ------------------------------------------------------------------------

void client_sync::ask(const gossiper& state, time_point now) {
  const auto limit = std::exchange(guide_->ask_within, std::nullopt);
  if (!limit)
    return;
  guide_->answer.reset();
  const client_question what{++asked_, guide_->roster, state.mirror().position(),
                             state.mirror_hash()};
  guide_->answers_until = what.roster == 0 || what.position.hash == 0 ? now + *limit : never;
  out_.question = {guide_->id, what};
}

void client_sync::receive(const node_id& from, std::optional<client_news> news, time_point now) {
  if (!guide_)
    return;
  if (news && news->dead == guide_->id && guide_->answers_until == never) {
    guide_->roster = 0; // It may be the other one that is cut off.
    guide_->answer.reset();
    guide_->ask_within = 2 * cfg_.probe_timeout;
    return;
  }
  if (from != guide_->id || (news && news->number != asked_))
    return;
  if (!news || news->roster == 0)
    return drop_guide(now);
  guide_->is_followed = news->members.empty();
  if (!guide_->is_followed)
    out_.members = follow_guide{from, std::move(news->members), asked_};
  guide_->answer = std::move(news);
}

void client_sync::followed(std::uint64_t number) {
  if (guide_ && number == asked_)
    guide_->is_followed = true;
}

void client_sync::feed(state_mirror& mirror,
                       const std::shared_ptr<const membership_snapshot>& roster) {
  if (std::exchange(mirrored_, roster) != roster) {
    std::vector<member_ref> members;
    for (const auto& one : roster->members)
      if (is_active(one.rec.status))
        members.push_back(ref_of(one.rec));
    mirror.set_members(members);
  }
  if (std::exchange(is_guide_new_, false))
    mirror.follow(guide_ ? guide_->id : node_id{});
  const bool has_answer = guide_ && guide_->answer && guide_->is_followed;
  if (has_answer) {
    guide_->roster = guide_->answer->roster;
    mirror.take(guide_->answer->page);
  }
  if (const bool begins_again = mirror.tick(); guide_ && (has_answer || begins_again))
    guide_->ask_within = guide_->ask_within.value_or(cfg_.gossip_request_timeout);
}

} // namespace caf_gossip
