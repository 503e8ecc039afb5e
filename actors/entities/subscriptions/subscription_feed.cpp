#include "actors/entities/subscriptions/subscription_feed.hpp"

#include <algorithm>
#include <cassert>

namespace caf_gossip {

namespace {

bool is_above(const watermark_map& watermarks, const topic_publication& publication) {
  const auto known = watermarks.find(publication.origin);
  return known == watermarks.end() || publication.sequence > known->second;
}

void raise_watermarks(watermark_map& watermarks, const watermark_map& others) {
  for (const auto& [origin, sequence] : others)
    watermarks[origin] = std::max(watermarks[origin], sequence);
}

/// Withholds the grant while deliveries may be resent. The claimant retries.
void repeat_grant(const subscription_grant& grant, relay_id claimant,
                  subscription_feed::output& out) {
  for (const auto& group : grant.released)
    for (const auto& [key, position] : group.positions)
      if (out.may_resend(key, std::nullopt))
        return;
  out.send(claimant, grant);
}

} // namespace

void subscription_feed::cut::fence(const topic_publication& publication, bool has_unknown_relay) {
  if (!is_fenced || cleared.contains(publication.origin))
    return;
  if (has_unknown_relay)
    raise_watermarks(watermarks, {{publication.origin, publication.sequence}});
  else if (cleared.size() < publisher_watermarks::publishers_max)
    cleared.insert(publication.origin);
}

// -- entities -------------------------------------------------------------------------------------

void subscription_feed::subscribe(const std::string& key) {
  remove(key);
  active_[key];
}

void subscription_feed::adopt(const std::string& key, time_point now) {
  assert(!active_.contains(key));
  pending_.try_emplace(key, pending_entity{now, log_end()}).first->second.is_released = false;
}

void subscription_feed::release(const std::string& key, time_point now) {
  if (const auto active = active_.extract(key))
    released_[key] = {now + retention, log_end(), active.mapped().lock()};
  const auto pending = pending_.find(key);
  if (pending == pending_.end())
    return;
  if (pending->second.is_claimed)
    pending->second.is_released = true;
  else
    pending_.erase(pending); // The former owner still has the whole backlog.
}

void subscription_feed::remove(const std::string& key) {
  active_.erase(key);
  pending_.erase(key);
  released_.erase(key);
}

bool subscription_feed::has_released() const {
  return !released_.empty()
         || std::ranges::any_of(pending_, [](const auto& item) { return item.second.is_released; });
}

// -- published messages ---------------------------------------------------------------------------

void subscription_feed::receive(const topic_publication& publication, std::size_t bytes,
                                bool has_unknown_relay, time_point now, output& out) {
  if (!watermarks_.advance(publication.origin, publication.sequence))
    return;
  expire_cuts(now);
  for (const auto& limit : cuts_)
    limit->fence(publication, has_unknown_relay);
  for (const auto& [key, known_cut] : active_)
    if (const auto limit = known_cut.lock(); !limit || is_above(limit->watermarks, publication))
      out.deliver(key, publication);
  if (pending_.empty() && released_.empty())
    return;
  log_.push_back({publication, bytes});
  log_bytes_ += bytes;
  while (log_bytes_ > log_bytes_max_ && log_.size() > 1) {
    drop_oldest();
    out.report_loss(1, "the backlog for migrating entities exceeds "
                           + std::to_string(log_bytes_max_) + " bytes");
  }
}

void subscription_feed::drop_oldest() {
  log_bytes_ -= log_.front().bytes;
  log_.pop_front();
  ++log_start_;
}

void subscription_feed::expire(time_point now, output& out) {
  auto first_needed = log_end();
  auto first_lost = log_end();
  std::erase_if(released_, [&](const auto& item) {
    const bool is_expired = item.second.expiry <= now;
    auto& first = is_expired ? first_lost : first_needed;
    first = std::min(first, item.second.position);
    return is_expired;
  });
  if (const auto count = log_end() - std::max(first_lost, log_start_); count > 0)
    out.report_loss(count, "no host has adopted a migrated subscriber within "
                               + std::to_string(retention.count()) + " s");
  for (const auto& [key, entity] : pending_)
    first_needed = std::min(first_needed, entity.position);
  while (log_start_ < first_needed)
    drop_oldest();
}

// -- the former owner -----------------------------------------------------------------------------

bool subscription_feed::has_granted(const subscription_claim& claim) const {
  const auto last = last_grants_.find(claim.claimant);
  return last != last_grants_.end() && last->second.claim == claim.number;
}

bool subscription_feed::retains(const std::string& key, relay_id claimant, output& out) const {
  const auto pending = pending_.find(key);
  return claimant != self_
         && (active_.contains(key) || (pending != pending_.end() && pending->second.is_released)
             || (released_.contains(key) && out.may_resend(key, claimant)));
}

void subscription_feed::receive(const subscription_claim& claim, output& out) {
  if (has_granted(claim))
    return repeat_grant(last_grants_.at(claim.claimant), claim.claimant, out);
  subscription_grant grant{claim.number, self_, {}, {}, watermarks_.snapshot()};
  std::map<std::shared_ptr<const cut>, released_subscribers> groups;
  auto first = log_end();
  for (const auto& key : claim.keys) {
    if (retains(key, claim.claimant, out)) {
      grant.retained.push_back(key);
    } else if (const auto released = released_.extract(key)) {
      groups[released.mapped().last_cut].positions.emplace(key, released.mapped().position);
      first = std::min(first, released.mapped().position);
    }
  }
  for (auto& [last_cut, group] : groups) {
    if (last_cut)
      group.handled = last_cut->watermarks;
    grant.released.push_back(std::move(group));
  }
  for (auto position = std::max(first, log_start_); position < log_end(); ++position)
    out.send(claim.claimant, subscription_backlog{claim.number, self_, position,
                                                  log_[position - log_start_].publication});
  if (!grant.released.empty())
    last_grants_[claim.claimant] = grant;
  out.send(claim.claimant, std::move(grant));
}

// -- the new owner --------------------------------------------------------------------------------

void subscription_feed::poll(const std::set<relay_id>& hosts, time_point now, output& out) {
  expire(now, out);
  std::erase_if(last_grants_, [&](const auto& item) { return !hosts.contains(item.first); });
  if (!claim_)
    begin_claim(hosts, now);
  if (!claim_)
    return;
  for (auto host = claim_->hosts.begin(); host != claim_->hosts.end();) {
    const bool is_missing = !host->second.grant && !hosts.contains(host->first);
    const bool was_missing = std::exchange(host->second.is_missing, is_missing);
    host = is_missing && was_missing ? claim_->hosts.erase(host) : std::next(host);
  }
  if (now >= claim_->retry_at) {
    claim_->retry_at = now + claim_retry;
    for (const auto& [host, response] : claim_->hosts)
      if (!response.grant)
        out.send(host, claim_->request);
  }
  maybe_finish_claim(now, out);
}

void subscription_feed::begin_claim(const std::set<relay_id>& hosts, time_point now) {
  constexpr std::size_t key_overhead = 16;
  const bool is_alone = hosts.size() == hosts.count(self_);
  std::vector<std::string> keys;
  std::size_t bytes = 0;
  for (auto& [key, entity] : pending_) {
    assert(!entity.is_claimed && !entity.is_released);
    if (bytes >= claim_bytes_max)
      break;
    if (!is_alone && now < entity.adopted_at + settle_time)
      continue;
    entity.is_claimed = true;
    bytes += key.size() + key_overhead;
    keys.push_back(key);
  }
  if (keys.empty())
    return;
  claim_ = open_claim{{++last_claim_, self_, std::move(keys)}, {}, now};
  for (const auto host : hosts)
    claim_->hosts[host];
}

void subscription_feed::receive(subscription_backlog entry) {
  if (!claim_ || claim_->request.number != entry.claim)
    return;
  if (const auto host = claim_->hosts.find(entry.grantor); host != claim_->hosts.end())
    host->second.backlog.emplace(entry.position, std::move(entry.publication));
}

void subscription_feed::receive(subscription_grant grant, time_point now, output& out) {
  if (!claim_ || claim_->request.number != grant.claim)
    return;
  const auto host = claim_->hosts.find(grant.grantor);
  if (host == claim_->hosts.end() || host->second.grant)
    return;
  host->second.grant = std::move(grant);
  maybe_finish_claim(now, out);
}

void subscription_feed::maybe_finish_claim(time_point now, output& out) {
  if (!std::ranges::all_of(claim_->hosts, [](const auto& item) { return !!item.second.grant; }))
    return;
  const auto claim = *std::exchange(claim_, std::nullopt);
  const auto fence = add_cut({}, true, now);
  std::set<std::string> retained;
  std::multimap<std::string, former_owner> former;
  for (const auto& [host, response] : claim.hosts) {
    retained.insert(response.grant->retained.begin(), response.grant->retained.end());
    raise_watermarks(fence->watermarks, response.grant->watermarks);
    for (const auto& group : response.grant->released) {
      const auto limit = add_cut(response.grant->watermarks, false, now);
      raise_watermarks(limit->watermarks, group.handled);
      raise_watermarks(fence->watermarks, group.handled);
      for (const auto& [key, position] : group.positions)
        former.emplace(key, former_owner{&response, &group, limit});
    }
  }
  for (const auto& key : claim.request.keys) {
    const auto pending = pending_.find(key);
    if (pending == pending_.end() || !std::exchange(pending->second.is_claimed, false))
      continue;
    const bool is_released = pending->second.is_released;
    if (!retained.contains(key)) {
      const auto* owner = former.count(key) == 1 ? &former.find(key)->second : nullptr;
      if (owner != nullptr)
        catch_up(key, *owner, out);
      active_[key] = owner != nullptr ? owner->limit : fence;
      pending_.erase(pending);
    }
    if (is_released)
      release(key, now);
  }
}

void subscription_feed::catch_up(const std::string& key, const former_owner& former, output& out) {
  const auto& backlog = former.response->backlog;
  for (auto entry = backlog.lower_bound(former.group->positions.at(key)); entry != backlog.end();
       ++entry)
    if (is_above(former.group->handled, entry->second))
      out.deliver(key, entry->second);
  for (auto position = std::max(pending_.at(key).position, log_start_); position < log_end();
       ++position)
    if (const auto& logged = log_[position - log_start_].publication;
        is_above(former.limit->watermarks, logged))
      out.deliver(key, logged);
}

void subscription_feed::expire_cuts(time_point now) {
  while (!cuts_.empty() && cuts_.front()->expiry <= now)
    cuts_.pop_front();
}

std::shared_ptr<subscription_feed::cut> subscription_feed::add_cut(watermark_map watermarks,
                                                                   bool is_fenced, time_point now) {
  expire_cuts(now);
  return cuts_.emplace_back(
      std::make_shared<cut>(cut{std::move(watermarks), is_fenced, {}, now + retention}));
}

} // namespace caf_gossip
