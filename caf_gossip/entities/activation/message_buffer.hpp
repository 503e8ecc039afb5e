/// The messages that wait at an owner until their entity is active, their origin recalls them, or
/// they expire.
///
/// Invariant: inherited messages come before all others of their entity, and are delivered only in
/// the epoch that they were left in or in its direct successor.
#pragma once

#include <cstddef>
#include <cstdint>
#include <list>
#include <optional>
#include <unordered_map>
#include <utility>
#include <vector>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/entities/activation/activation_table.hpp"
#include "caf_gossip/entities/entity_action.hpp"
#include "caf_gossip/entities/entity_config.hpp"
#include "caf_gossip/entities/entity_message.hpp"
#include "caf_gossip/entities/placement/shard_placement.hpp"
#include "caf_gossip/entities/storage/storage_queue.hpp"
#include "caf_gossip/entities/turn/output_gate.hpp"
#include "caf_gossip/membership/bootstrap_pause.hpp"

namespace caf_gossip::detail {

class message_buffer {
public:
  /// The last recall of this many processes is remembered. One more clears the table.
  static constexpr std::size_t origins_max = 4096;

  /// All references must outlive this object.
  message_buffer(const entity_config& config, shard_placement& placement, storage_queue& storage,
                 entity_actions& actions, const activation_table& table, const output_gate& gate)
      : config_(config),
        placement_(placement),
        storage_(storage),
        actions_(actions),
        table_(table),
        gate_(gate),
        shards_(config.shards) {}

  /// Returns why nothing more is buffered for this shard.
  [[nodiscard]] std::optional<error> overflow_of(shard_id shard, std::size_t bytes) const;
  void append(shard_id shard, entity_message message, time_point now);
  /// Removes the messages for which `take` returns true.
  template <class Take>
  void take_if(shard_id shard, const Take& take) {
    unbuffer(shard, [&](buffered_message& entry) { return take(entry.message); });
  }
  [[nodiscard]] std::vector<entity_message> recall(const message_recall& request);
  /// Is a message of that origin with a lower number buffered here?
  [[nodiscard]] bool has_messages_before(const message_recall& request) const;
  void reject(entity_message message, error reason);
  void reject_all(shard_id shard, const error& reason);

  /// An activation has left these messages unread, so they are inherited.
  void return_unread(shard_id shard, std::vector<entity_message> unread, time_point now);
  void inherit(shard_id shard, entity_message message, time_point now);
  /// Moves the inherited messages of a shard that has arrived to the front, or rejects them.
  void adopt_inherited(shard_id shard);
  /// Returns whether the shard can follow its inherited messages now.
  bool pass_on_inherited(shard_id shard, time_point now);
  /// Returns the shard whose inherited messages have arrived, if the recall with this number was
  /// the buffer's.
  [[nodiscard]] std::optional<shard_id> inherited_received(std::uint64_t number);
  /// `owner` announces a shard that this member was expected to get. Its inherited messages follow
  /// the shard, ahead of the confirmation that lets it run.
  void redirect_inherited(shard_id shard, const member_ref& owner, std::uint64_t epoch);

  /// `refusal` says why the new cluster keeps this node from hosting; empty if it does not.
  void set_bootstrap(bootstrap_wait stage, std::string refusal, time_point now);
  /// No message that waits for a shard to start expires before this time.
  [[nodiscard]] time_point earliest_expiry(time_point now) const {
    return bootstrap_.earliest_expiry(config_.wait, now);
  }
  /// Returns the text for such a message: the bootstrap's refusal, or else `reason`.
  [[nodiscard]] std::string expiry_reason(std::string reason) const;
  /// Returns the shard's next deadline.
  time_point expire_messages(shard_id shard, time_point now);
  /// The earliest deadline that was added since `take_expiry`.
  [[nodiscard]] time_point next_expiry() const { return next_expiry_; }
  time_point take_expiry() { return std::exchange(next_expiry_, never); }

  [[nodiscard]] bool has_messages(shard_id shard) const { return !shards_[shard].messages.empty(); }
  /// Messages and responses.
  [[nodiscard]] std::size_t buffered() const { return size_ + gate_.size(); }
  /// The buffered messages whose senders expect no response.
  [[nodiscard]] std::size_t buffered_one_way() const;
  [[nodiscard]] std::uint64_t rejected() const { return rejected_; }

private:
  struct buffered_message {
    time_point deadline{};
    entity_message message;
    std::size_t bytes = 0;
    /// It has outlasted `wait` while its entity migrates, or waits for the store.
    bool is_extended = false;
  };

  struct shard_entry {
    std::list<buffered_message> messages;
    std::size_t message_bytes = 0;
    /// Its inherited messages may be in transit until then.
    time_point receipt_deadline{};
  };

  /// Returns how many messages were taken.
  template <class Take>
  std::size_t unbuffer(shard_id shard, const Take& take) {
    auto& source = shards_[shard];
    const auto count = source.messages.remove_if([&](buffered_message& entry) {
      const bool is_taken = take(entry);
      source.message_bytes -= is_taken ? entry.bytes : 0;
      return is_taken;
    });
    size_ -= count;
    return count;
  }

  void buffer(shard_id shard, std::list<buffered_message>::iterator before, entity_message message,
              time_point now);
  /// Rejects them without an heir. Returns their number.
  std::size_t forward_inherited(shard_id shard, const member_ref* heir);
  [[nodiscard]] bool may_wait_longer(shard_id shard, const buffered_message& entry) const;

  const entity_config& config_;
  shard_placement& placement_;
  storage_queue& storage_;
  entity_actions& actions_;
  const activation_table& table_;
  const output_gate& gate_;
  std::vector<shard_entry> shards_;
  bootstrap_pause bootstrap_;
  std::string bootstrap_refusal_;
  /// The number of the last recall, by origin.
  std::unordered_map<std::uint64_t, std::uint64_t> last_recalls_;
  std::size_t size_ = 0;
  std::uint64_t rejected_ = 0;
  time_point next_expiry_ = never;
};

} // namespace caf_gossip::detail
