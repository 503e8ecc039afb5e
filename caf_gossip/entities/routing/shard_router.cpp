#include "caf_gossip/entities/routing/shard_router.hpp"

#include <algorithm>
#include <cassert>
#include <chrono>
#include <iterator>
#include <utility>

namespace caf_gossip {

namespace {

/// A recall is lost with its connection.
constexpr std::chrono::milliseconds recall_retry{50};
/// More messages may follow the one that needs a barrier.
constexpr std::chrono::milliseconds barrier_delay{5};

time_point deadline_of(const entity_message& message) {
  return time_point{duration{message.header.deadline}};
}

} // namespace

void shard_router::take_over(shard_router& previous) {
  assert(last_number_ == 0);
  origin_ = previous.origin_;
  destinations_ = std::exchange(previous.destinations_, {});
  used_ = std::exchange(previous.used_, {});
  recalling_ = std::exchange(previous.recalling_, {});
  buffer_.swap(previous.buffer_);
  last_number_ = previous.last_number_;
  awaited_ = previous.awaited_;
}

void shard_router::send(std::string&& key, std::unique_ptr<entity_payload> payload,
                        time_point now) {
  const auto deadline = (now + config_.wait).time_since_epoch().count();
  entity_message message{{std::move(key), origin_, ++last_number_, deadline}, std::move(payload)};
  if (!try_route(message, now))
    buffer(std::move(message));
}

void shard_router::set_refusal(std::optional<error> reason, time_point now) {
  refusal_ = std::move(reason);
  if (refusal_)
    route_buffered(now);
}

bool shard_router::try_route(entity_message& message, time_point now) {
  if (refusal_) {
    local_.buffer().reject(std::move(message), *refusal_);
    return true;
  }
  const auto shard = shard_of(message.header.key, config_.shards);
  const auto* owner = placement_.owner(shard);
  if (owner == nullptr || recalling_[shard])
    return false;
  if (!used_[shard]) {
    used_.set(shard);
    destinations_[*owner].shards.set(shard);
  }
  if (message.header.number <= awaited_ && *owner != self_) {
    destinations_[*owner].barrier = ++last_number_;
    next_recall_ = std::min(next_recall_, now + barrier_delay);
  }
  if (*owner == self_)
    local_.receive(std::move(message), now);
  else
    actions_.emplace_back(entity_action::forward{*owner, std::move(message)});
  return true;
}

void shard_router::route_buffered(time_point now) {
  for (auto next = buffer_.begin(); next != buffer_.end();)
    next = try_route(next->second, now) ? buffer_.erase(next) : std::next(next);
}

void shard_router::buffer(entity_message message) {
  if (buffer_.size() >= config_.buffered_max)
    return local_.buffer().reject(
        std::move(message),
        {errc::limit_reached, std::to_string(config_.buffered_max)
                                  + " messages are already buffered for migrating entities"});
  const auto number = message.header.number;
  buffer_.emplace(number, std::move(message));
}

std::size_t shard_router::buffered_one_way() const {
  return static_cast<std::size_t>(std::ranges::count_if(
      buffer_, [](const auto& item) { return !item.second.payload->is_request(); }));
}

void shard_router::requeue(entity_message message, time_point now) {
  const auto shard = shard_of(message.header.key, config_.shards);
  // The connection has learned before this class that the owner is leaving.
  if (const auto* owner = placement_.owner(shard);
      used_[shard] && !recalling_[shard] && *owner != self_) {
    recalling_.set(shard);
    destinations_[*owner].recall = ++last_number_;
    next_recall_ = std::min(next_recall_, now + recall_retry);
  }
  if (!try_route(message, now))
    buffer(std::move(message));
}

// -- recalls --------------------------------------------------------------------------------------

void shard_router::set_members(const std::optional<member_ref>& self,
                               const std::set<member_ref>& present, time_point now) {
  for (auto& item : destinations_) {
    const auto& member = item.first;
    auto& target = item.second;
    for_each_shard(target.shards & ~recalling_, [&](shard_id shard) {
      if (const auto* owner = placement_.owner(shard); owner == nullptr || *owner != member) {
        recalling_.set(shard);
        target.recall = ++last_number_;
      }
    });
    if (member == self_)
      for (auto& message : local_.buffer().recall(recall_for(target)))
        buffer(std::move(message));
    if (member == self_ || !present.contains(member))
      finish_recall(target);
  }
  std::erase_if(destinations_, [](const auto& item) { return item.second.shards.none(); });
  self_ = self;
  send_recalls(now);
  route_buffered(now);
  assert((recalling_ & ~used_).none());
}

void shard_router::await_delivery(time_point now) {
  awaited_ = last_number_;
  for (auto& [member, target] : destinations_)
    if (member != self_ && target.shards.any())
      target.barrier = ++last_number_;
  send_recalls(now);
}

bool shard_router::is_empty() const {
  return buffer_.empty() && recalling_.none()
         && std::ranges::none_of(destinations_,
                                 [](const auto& item) { return item.second.barrier > 0; });
}

bool shard_router::may_resend(shard_id shard, const member_ref* owner) const {
  if (used_[shard])
    return recalling_[shard] || (owner != nullptr && placement_.owner(shard)->id != owner->id);
  return placement_.owner(shard) == nullptr && !buffer_.empty();
}

message_recall shard_router::recall_for(const destination& target) const {
  return {origin_, target.recall, shards_in(target.shards & recalling_)};
}

void shard_router::send_recalls(time_point now) {
  next_recall_ = recalling_.any() ? now + recall_retry : never;
  for (const auto& [member, target] : destinations_) {
    if (target.recall > 0) {
      actions_.emplace_back(entity_action::recall{member, recall_for(target)});
    } else if (target.barrier > 0) {
      actions_.emplace_back(entity_action::recall{member, {origin_, target.barrier, {}}});
      next_recall_ = now + recall_retry;
    }
  }
}

void shard_router::recall_acknowledged(std::uint64_t number, time_point now) {
  for (auto& [member, target] : destinations_) {
    if (target.barrier == number)
      target.barrier = 0;
    if (target.recall == number) {
      finish_recall(target);
      return route_buffered(now);
    }
  }
}

void shard_router::finish_recall(destination& target) {
  const auto remaining = ~(target.shards & recalling_);
  target.shards &= remaining;
  target = {target.shards, 0, target.shards.any() ? target.barrier : 0};
  used_ &= remaining;
  recalling_ &= remaining;
}

// -- time -----------------------------------------------------------------------------------------

void shard_router::tick(time_point now) {
  auto& local_buffer = local_.buffer();
  earliest_expiry_ = local_buffer.earliest_expiry(now);
  while (next_expiry() <= now) {
    auto reason = local_buffer.expiry_reason(
        placement_.has_hosts() ? "the entity's last owner does not respond"
                               : "no member hosts this entity type; see `gossipctl entities`, and "
                                 "for a cluster that is starting `gossipctl doctor`");
    local_buffer.reject(std::move(buffer_.extract(buffer_.begin()).mapped()),
                        {errc::timeout, std::move(reason)});
  }
  if (now >= next_recall_)
    send_recalls(now);
}

time_point shard_router::next_expiry() const {
  return buffer_.empty() ? never : std::max(earliest_expiry_, deadline_of(buffer_.begin()->second));
}

time_point shard_router::next_deadline() const {
  return std::min(next_recall_, next_expiry());
}

} // namespace caf_gossip
