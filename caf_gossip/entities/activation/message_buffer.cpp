#include "caf_gossip/entities/activation/message_buffer.hpp"

#include <algorithm>
#include <chrono>
#include <string>
#include <utility>

namespace caf_gossip::detail {

namespace {

/// The origin of the buffer's recalls, and their number for shard 0. The router counts from 1.
constexpr std::uint64_t receipt_mark = std::uint64_t{1} << 63U;

/// The caller of a keyed request must learn of a store's outage within its default 30 s of retries,
/// and has sent the request again by this time.
constexpr std::chrono::seconds keyed_wait_max{12};

error missed_migration() {
  return {
      errc::already_stopped,
      "the entity was passivated for its migration, and its next owner cannot take the message"};
}

} // namespace

/// Beyond the limit each shard keeps a small share, so that one entity cannot use up the buffer.
std::optional<error> message_buffer::overflow_of(shard_id shard, std::size_t bytes) const {
  const auto& entry = shards_[shard];
  std::string waiting;
  if (buffered() >= config_.buffered_max
      && entry.messages.size() + gate_.size(shard) >= config_.buffered_max / shard_count)
    waiting = std::to_string(config_.buffered_max) + " messages and responses";
  else if (bytes > 0 && entry.message_bytes > config_.mailbox_bytes_max / 4 * 3)
    waiting = std::to_string(entry.message_bytes) + " bytes for this shard";
  else
    return std::nullopt;
  const auto cause = storage_.problem();
  waiting += " are already buffered at the entity's owner";
  return cause.empty() ? error{errc::limit_reached, waiting}
                       : config_.store_error(errc::limit_reached, waiting + ": " + cause);
}

std::size_t message_buffer::buffered_one_way() const {
  std::size_t count = 0;
  for (const auto& shard : shards_)
    for (const auto& entry : shard.messages)
      count += entry.message.payload->is_request() ? 0U : 1U;
  return count;
}

void message_buffer::buffer(shard_id shard, std::list<buffered_message>::iterator before,
                            entity_message message, time_point now) {
  ++size_;
  const auto deadline =
      now
      + (message.payload->call ? std::min<duration>(config_.wait, keyed_wait_max) : config_.wait);
  next_expiry_ = std::min(next_expiry_, deadline);
  const auto bytes = message.payload->bytes();
  shards_[shard].message_bytes += bytes;
  shards_[shard].messages.insert(before, {deadline, std::move(message), bytes});
}

void message_buffer::append(shard_id shard, entity_message message, time_point now) {
  buffer(shard, shards_[shard].messages.end(), std::move(message), now);
  placement_.prioritize(shard);
}

bool message_buffer::has_messages_before(const message_recall& request) const {
  const auto is_earlier = [&](const buffered_message& entry) {
    const auto& header = entry.message.header;
    return header.origin == request.origin && header.number < request.number;
  };
  return std::ranges::any_of(shards_, [&](const shard_entry& entry) {
    return std::ranges::any_of(entry.messages, is_earlier);
  });
}

std::vector<entity_message> message_buffer::recall(const message_recall& request) {
  if (last_recalls_.size() >= origins_max && !last_recalls_.contains(request.origin))
    last_recalls_.clear();
  std::vector<entity_message> recalled;
  // Messages sent after the first acknowledgment may have overtaken a retransmitted recall.
  if (!request.shards.empty()
      && std::exchange(last_recalls_[request.origin], request.number) == request.number)
    return recalled;
  for (const auto shard : request.shards)
    if (shard < shards_.size())
      unbuffer(shard, [&](buffered_message& entry) {
        const bool is_recalled = entry.message.header.origin == request.origin;
        if (is_recalled)
          recalled.push_back(std::move(entry.message));
        return is_recalled;
      });
  return recalled;
}

void message_buffer::reject(entity_message message, error reason) {
  ++rejected_;
  actions_.emplace_back(entity_action::reject{std::move(message), std::move(reason)});
}

void message_buffer::reject_all(shard_id shard, const error& reason) {
  unbuffer(shard, [&](buffered_message& entry) {
    reject(std::move(entry.message), reason);
    return true;
  });
}

// -- inherited messages ---------------------------------------------------------------------------

void message_buffer::return_unread(shard_id shard, std::vector<entity_message> unread,
                                   time_point now) {
  const auto later_messages = shards_[shard].messages.begin();
  for (auto& message : unread) {
    // Its origin may have recalled later messages already, so it must stay with the shard.
    message.header.origin = 0;
    message.header.number = placement_.content(shard).version.epoch;
    buffer(shard, later_messages, std::move(message), now);
  }
}

/// They were accepted before, so only the limit of the connection's bytes applies to them.
void message_buffer::inherit(shard_id shard, entity_message message, time_point now) {
  if (table_.is_local(shard)) // Later messages of its sender may have been delivered.
    return reject(std::move(message), missed_migration());
  append(shard, std::move(message), now);
}

void message_buffer::adopt_inherited(shard_id shard) {
  const auto& content = placement_.content(shard);
  auto& messages = shards_[shard].messages;
  std::list<buffered_message> inherited;
  for (auto next = messages.begin(); next != messages.end();) {
    const auto entry = next++;
    auto& header = entry->message.header;
    if (!header.is_inherited())
      continue;
    if (std::exchange(header.number, content.version.epoch) == content.base.epoch) {
      inherited.splice(inherited.end(), messages, entry);
      continue;
    }
    reject(std::move(entry->message), missed_migration());
    shards_[shard].message_bytes -= entry->bytes;
    messages.erase(entry);
    --size_;
  }
  messages.splice(messages.begin(), inherited);
}

std::size_t message_buffer::forward_inherited(shard_id shard, const member_ref* heir) {
  return unbuffer(shard, [&](buffered_message& buffered) {
    if (!buffered.message.header.is_inherited())
      return false;
    if (heir != nullptr)
      actions_.emplace_back(entity_action::forward{*heir, std::move(buffered.message)});
    else
      reject(std::move(buffered.message), missed_migration());
    return true;
  });
}

void message_buffer::redirect_inherited(shard_id shard, const member_ref& owner,
                                        std::uint64_t epoch) {
  if (shard >= shards_.size() || table_.is_local(shard) || shards_[shard].messages.empty())
    return;
  const auto precedes_owner = [epoch](const buffered_message& entry) {
    return entry.message.header.is_inherited() && entry.message.header.number < epoch;
  };
  if (placement_.can_inherit(owner) && std::ranges::any_of(shards_[shard].messages, precedes_owner))
    forward_inherited(shard, &owner);
}

/// A grant could overtake a long message, but a recall does not.
bool message_buffer::pass_on_inherited(shard_id shard, time_point now) {
  const auto* heir = placement_.heir(shard);
  auto& entry = shards_[shard];
  if (heir != nullptr && placement_.is_wanted(shard)) {
    // A claim that is pending may still take the shard.
    if (std::ranges::any_of(entry.messages, [](const buffered_message& buffered) {
          return buffered.message.header.is_inherited();
        }))
      placement_.note_inherited(shard);
    return true;
  }
  const auto count = forward_inherited(shard, heir);
  if (count > 0 && heir != nullptr) {
    actions_.emplace_back(entity_action::recall{*heir, {receipt_mark, receipt_mark | shard, {}}});
    entry.receipt_deadline = now + config_.wait / 2;
    placement_.note_inherited(shard);
  }
  if (now >= entry.receipt_deadline || heir == nullptr)
    return true;
  next_expiry_ = std::min(next_expiry_, entry.receipt_deadline);
  return false;
}

std::optional<shard_id> message_buffer::inherited_received(std::uint64_t number) {
  if (number < receipt_mark || number - receipt_mark >= shards_.size())
    return std::nullopt;
  const auto shard = static_cast<shard_id>(number - receipt_mark);
  shards_[shard].receipt_deadline = {};
  return shard;
}

// -- expiry ---------------------------------------------------------------------------------------

void message_buffer::set_bootstrap(bootstrap_wait stage, std::string refusal, time_point now) {
  bootstrap_.update(stage, now);
  bootstrap_refusal_ = std::move(refusal);
}

std::string message_buffer::expiry_reason(std::string reason) const {
  return bootstrap_refusal_.empty() ? std::move(reason)
                                    : "no entities run yet: " + bootstrap_refusal_;
}

/// A rebalance waits for a busy entity, and a load for a store that is away. Meanwhile requests
/// fail, because their senders can repeat them. Other messages would be lost.
bool message_buffer::may_wait_longer(shard_id shard, const buffered_message& entry) const {
  if (entry.is_extended)
    return false;
  if (placement_.is_running(shard)) {
    const auto& activations = table_.activations(shard);
    const auto found = activations.find(entry.message.header.key);
    return found != activations.end() && found->second->is == activation_phase::loading
           && !entry.message.payload->is_request();
  }
  const bool is_inherited = entry.message.header.is_inherited();
  return placement_.is_wanted(shard) ? is_inherited || !entry.message.payload->is_request()
                                     : is_inherited && placement_.is_draining(shard);
}

time_point message_buffer::expire_messages(shard_id shard, time_point now) {
  auto next = never;
  const auto& activations = table_.activations(shard);
  unbuffer(shard, [&](buffered_message& entry) {
    if (entry.deadline <= now && !placement_.is_running(shard))
      entry.deadline = std::max(entry.deadline, earliest_expiry(now));
    if (entry.deadline <= now && may_wait_longer(shard, entry)) {
      entry.is_extended = true;
      entry.deadline += config_.handoff_timeout;
    }
    if (entry.deadline > now) {
      next = std::min(next, entry.deadline);
      return false;
    }
    const auto found = activations.find(entry.message.header.key);
    error reason{errc::timeout,
                 "the entity has not migrated in time: a member does not respond, or an "
                 "entity of its shard is still busy"};
    if (found != activations.end() && found->second->is == activation_phase::loading)
      reason = config_.store_error(errc::timeout,
                                   "the entity was not loaded in time: " + storage_.delay_cause());
    else if (placement_.is_running(shard))
      reason.text = "the entity was not activated in time: it waits for an entity that does not "
                    "terminate, or does not load";
    else
      reason.text = expiry_reason(std::move(reason.text));
    reject(std::move(entry.message), std::move(reason));
    return true;
  });
  return next;
}

} // namespace caf_gossip::detail
