#include "caf_gossip/planes/client_sync.hpp"

#include <algorithm>

#include "caf_gossip/base/back_off.hpp"
#include "caf_gossip/base/gossip/hashing.hpp"
#include "caf_gossip/state/mirror/state_mirror.hpp"

namespace caf_gossip {

client_sync_outcome client_sync::tick(const connections& link_to,
                                      const std::shared_ptr<const membership_snapshot>& roster,
                                      gossiper& state, time_point now) {
  if (upstream_ && is_upstream_gone(link_to, now))
    drop_upstream(now);
  for (auto& [id, one] : contacts_)
    keep_connected(id, one, link_to(id), now);
  if (!upstream_)
    choose_upstream(link_to, now);
  if (state.require_running()) {
    feed(state.mirror(now), roster);
    out_.next_deadline = std::min(out_.next_deadline, state.mirror(now).compare_at());
  }
  if (upstream_) {
    ask(state, now);
    out_.next_deadline = std::min(out_.next_deadline, upstream_->answers_until);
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

// -- the upstream ---------------------------------------------------------------------------------

bool client_sync::is_upstream_gone(const connections& link_to, time_point now) const {
  if (now >= upstream_->answers_until || !contacts_.contains(upstream_->id))
    return true;
  const auto link = link_to(upstream_->id);
  return link.is_parting || link.stream != upstream_->stream;
}

/// Whoever has failed last comes last. Each client has an order of its own for the others, so that
/// the members share the work. It waits for the first one as long as a probe would.
void client_sync::choose_upstream(const connections& link_to, time_point now) {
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
    upstream_ = upstream{best->first, std::move(stream)};
    upstream_->ask_within = cfg_.gossip_request_timeout;
    is_upstream_new_ = true;
  }
}

void client_sync::drop_upstream(time_point now) {
  if (const auto known = contacts_.find(upstream_->id); known != contacts_.end())
    rest(known->second, now);
  upstream_.reset();
  is_upstream_new_ = true;
  out_.members = follow_upstream{};
}

// -- questions and answers ------------------------------------------------------------------------

void client_sync::ask(const gossiper& state, time_point now) {
  const auto limit = std::exchange(upstream_->ask_within, std::nullopt);
  if (!limit)
    return;
  upstream_->answer.reset();
  const client_question what{++asked_, upstream_->roster, state.mirror().position(),
                             state.mirror_hash()};
  upstream_->answers_until = what.roster == 0 || what.position.hash == 0 ? now + *limit : never;
  out_.question = {upstream_->id, what};
}

void client_sync::receive(const node_id& from, std::optional<client_news> news, time_point now) {
  if (!upstream_)
    return;
  if (news && news->dead == upstream_->id && upstream_->answers_until == never) {
    upstream_->roster = 0; // It may be the other one that is cut off.
    upstream_->answer.reset();
    upstream_->ask_within = 2 * cfg_.probe_timeout;
    return;
  }
  if (from != upstream_->id || (news && news->number != asked_))
    return;
  if (!news || news->roster == 0)
    return drop_upstream(now);
  upstream_->is_followed = news->members.empty();
  if (!upstream_->is_followed)
    out_.members = follow_upstream{from, std::move(news->members), asked_};
  upstream_->answer = std::move(news);
}

void client_sync::followed(std::uint64_t number) {
  if (upstream_ && number == asked_)
    upstream_->is_followed = true;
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
  if (std::exchange(is_upstream_new_, false))
    mirror.follow(upstream_ ? upstream_->id : node_id{});
  const bool has_answer = upstream_ && upstream_->answer && upstream_->is_followed;
  if (has_answer) {
    upstream_->roster = upstream_->answer->roster;
    mirror.take(upstream_->answer->page);
  }
  if (const bool begins_again = mirror.tick(); upstream_ && (has_answer || begins_again))
    upstream_->ask_within = upstream_->ask_within.value_or(cfg_.gossip_request_timeout);
}

} // namespace caf_gossip
