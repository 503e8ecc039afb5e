/// Sends this process's messages to the owners of their shards, in order.
///
/// A message is buffered where it arrives until its entity runs there. Only the unread messages of
/// a migrating activation are forwarded a second time, with their shard. When another member should
/// own the shard, this process recalls what the last owner still buffers, and holds new messages
/// for that shard until the recall is acknowledged. So no message overtakes an earlier one of its
/// sender, none is delivered twice, and a closed connection identifies the requests that will get
/// no response.
///
/// Invariants: `recalling_` is a subset of `used_`, and each used shard has one destination.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>

#include "caf_gossip/base/member_ref.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/entities/activation/shard_host.hpp"
#include "caf_gossip/entities/entity_action.hpp"
#include "caf_gossip/entities/entity_config.hpp"
#include "caf_gossip/entities/entity_message.hpp"
#include "caf_gossip/entities/placement/shard_placement.hpp"
#include "caf_gossip/entities/shard.hpp"

namespace caf_gossip {

class shard_router {
public:
  /// No other process has the same `origin`. All references must outlive this object.
  shard_router(std::uint64_t origin, const entity_config& config, const shard_placement& placement,
               detail::shard_host& local, entity_actions& actions)
      : origin_(origin), config_(config), placement_(placement), local_(local), actions_(actions) {}

  /// Continues the messages and recalls of `previous`, under its origin. Must be the first call,
  /// and `set_members` the second.
  void take_over(shard_router& previous);

  void send(std::string&& key, std::unique_ptr<entity_payload> payload, time_point now);
  [[nodiscard]] bool is_own(const entity_header& header) const { return header.origin == origin_; }
  /// An own message was recalled, or could not be sent.
  void requeue(entity_message message, time_point now);
  /// The router is not empty until all messages so far have reached their entities.
  void await_delivery(time_point now);
  void recall_acknowledged(std::uint64_t number, time_point now);

  /// The placement has a new view. `present` are the members that may still respond.
  void set_members(const std::optional<member_ref>& self, const std::set<member_ref>& present,
                   time_point now);
  /// With a reason, the router rejects its buffered messages and all later messages.
  void set_refusal(std::optional<error> reason, time_point now);
  void tick(time_point now);
  [[nodiscard]] time_point next_deadline() const;
  [[nodiscard]] std::size_t buffered() const { return buffer_.size(); }
  /// The buffered messages whose senders expect no response.
  [[nodiscard]] std::size_t buffered_one_way() const;
  [[nodiscard]] bool is_empty() const;
  /// Could earlier messages for the shard still be sent again? With `owner`, this includes messages
  /// that went to a member other than `owner`.
  [[nodiscard]] bool may_resend(shard_id shard, const member_ref* owner) const;

private:
  /// A member that messages have gone to.
  struct destination {
    shard_set shards;
    /// The number of the pending recall; 0 = none.
    std::uint64_t recall = 0;
    /// The number of the pending recall without shards; 0 = none.
    std::uint64_t barrier = 0;
  };

  /// Returns false if the message has to be buffered.
  bool try_route(entity_message& message, time_point now);
  void route_buffered(time_point now);
  void buffer(entity_message message);
  [[nodiscard]] message_recall recall_for(const destination& target) const;
  void send_recalls(time_point now);
  void finish_recall(destination& target);
  [[nodiscard]] time_point next_expiry() const;

  std::uint64_t origin_;
  const entity_config& config_;
  const shard_placement& placement_;
  detail::shard_host& local_;
  entity_actions& actions_;
  std::optional<member_ref> self_;
  std::optional<error> refusal_;
  std::map<member_ref, destination> destinations_;
  shard_set used_;
  shard_set recalling_;
  /// By sequence number.
  std::map<std::uint64_t, entity_message> buffer_;
  /// Of messages and recalls.
  std::uint64_t last_number_ = 0;
  /// Messages up to this number are awaited.
  std::uint64_t awaited_ = 0;
  time_point next_recall_ = never;
  /// `message_buffer::earliest_expiry` at the last tick.
  time_point earliest_expiry_{};
};

} // namespace caf_gossip
