/// Bounds the memory that the state updates of one slow subscriber take.
///
/// Updates go to the subscriber's mailbox until `unread_bytes_max` are unread there. Later updates
/// are held back, and a newer version of a key replaces the held one.
///
/// The backlog tracks only one message in each `sample_bytes`. This *sample* stands for the
/// messages before it, until it has been read.
///
/// Invariants: keys are held in the order of their first arrival, with at most one update for each
/// member, key and decoder. So the held values take no more memory than the shared state. The
/// removal of a value that the subscriber may have is never dropped. Beyond `removals_max`, only
/// such removals are held, and the shared state's limits bound their number too.
#pragma once

#include <cstddef>
#include <cstdint>
#include <list>
#include <map>
#include <optional>
#include <string>
#include <tuple>

#include <caf/message.hpp>

#include "actors/cluster/events/unread_tracker.hpp"
#include "caf_gossip/base/member_ref.hpp"
#include "caf_gossip/state/event.hpp"
#include "caf_gossip/typed_state.hpp"

namespace caf_gossip {

class update_backlog {
public:
  /// Some 13 000 small updates, which a subscriber does not read between two polls.
  static constexpr std::size_t unread_bytes_max = 4U << 20U;
  static constexpr std::size_t sample_bytes = 64U << 10U;
  /// Keys that come and go while a subscriber is stuck have no other bound. This many take about
  /// 100 MB.
  static constexpr std::size_t default_removals_max = 1U << 18U;

  explicit update_backlog(std::size_t removals_max = default_removals_max)
      : removals_max_(removals_max) {}

  struct held_update {
    gossip_update update;
    update_decoder decode = nullptr;
    /// The subscriber may have a value that this update replaces.
    bool is_known = true;
  };

  /// May the next update go to the mailbox?
  [[nodiscard]] bool is_open() const { return held_.empty() && has_capacity(); }
  [[nodiscard]] bool has_capacity() const { return samples_.weight() < unread_bytes_max; }
  /// Is there nothing to poll for?
  [[nodiscard]] bool is_idle() const { return held_.empty() && samples_.empty(); }

  /// Will the message of this update be a sample? No other receiver may share that message.
  [[nodiscard]] bool is_sample(const gossip_update& update) const;
  /// Counts a message as unread.
  void sent(const gossip_update& update, const caf::message& message);
  /// Stops counting the messages that the subscriber has read.
  void release_read() { samples_.release_read(); }

  /// Holds an update back. Beyond the limit, a value and its removal cancel out.
  void hold(const gossip_update& update, update_decoder decode);
  /// Removes and returns the oldest held update.
  [[nodiscard]] std::optional<held_update> take();

private:
  /// Member, key, map key, and the address of the decoder.
  using update_key = std::tuple<node_id, std::string, std::optional<std::string>, std::uintptr_t>;

  [[nodiscard]] static update_key key_of(const gossip_update& update, update_decoder decode);
  void erase(const update_key& key);
  /// Returns whether the subscriber may have one of these entries.
  bool erase_replaced_map(const gossip_update& plain, update_decoder decode);

  std::size_t removals_max_;
  /// Weighted by the bytes that each sample stands for.
  unread_tracker samples_;
  std::size_t bytes_since_sample_ = 0;
  std::list<held_update> held_;
  std::map<update_key, std::list<held_update>::iterator> positions_;
  std::size_t removals_ = 0;
};

} // namespace caf_gossip
