/// Finds out whether a member is alive (SWIM 3.1).
///
/// A probe begins with a ping. Without an answer within `probe-timeout` it asks helpers to ping the
/// member, and opens a stream to the member itself. How that stream fails is the evidence: refused,
/// unresponsive or silent.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "caf_gossip/base/random.hpp"
#include "caf_gossip/membership/dissemination/dissemination.hpp"
#include "caf_gossip/membership/node/node_context.hpp"
#include "caf_gossip/membership/self_check/self_check.hpp"

namespace caf_gossip {

struct probe {
  member_ref subject;
  /// Of the datagram, of the requests to helpers, and of the stream. 0 = not sent.
  std::uint64_t direct = 0;
  std::uint64_t indirect = 0;
  std::uint64_t stream = 0;
  /// Streams that were opened one after the other.
  std::size_t streams = 0;
  time_point deadline = never;
  /// Helpers that were asked, and those that said at least that they are alive.
  std::size_t asked = 0;
  std::size_t answered = 0;
  /// The helpers that the member has answered.
  std::set<node_id> reached_by;
  /// It only checks whether this node receives (self_check.hpp), so its failure is no evidence.
  bool is_self_check = false;
  /// How the stream failed; nothing while it has not.
  std::optional<evidence> found;
  /// Another member or a closed connection has caused it. It asks one random helper and not the
  /// observers, which would keep asking each other.
  bool is_confirmation = false;

  [[nodiscard]] bool is_widened() const { return stream != 0; }
};

/// Returns the time that a probe waits for its helpers and its stream. The network gives up to
/// connect after two probe timeouts, so a silent host is told from one that takes connections.
[[nodiscard]] constexpr duration widened_probe_time(duration probe_timeout) {
  return 5 * probe_timeout / 2;
}

/// How a probe goes about it.
enum class probe_mode : std::uint8_t {
  /// First a ping, then helpers and a stream.
  in_steps,
  /// All of them at once, with one helper: another member suspects the member already.
  at_once,
  /// In steps, but only to check whether this node receives. Its failure is no evidence.
  self_check,
  /// First a ping, then one helper and a stream: replaces `at_once` where a stream is expensive.
  ping_first,
};

/// Whom to probe next with the detector swim: all members in turn, in an order that is shuffled
/// anew for every turn, so that the time until somebody is probed is bounded (SWIM 4.3).
class probe_schedule {
public:
  /// A member that came since: takes a random place in the present turn.
  void add(const node_id& id, random_source& random) {
    if (std::find(ids_.begin(), ids_.end(), id) != ids_.end())
      return;
    const auto at = random.below(ids_.size() + 1);
    ids_.insert(ids_.begin() + static_cast<std::ptrdiff_t>(at), id);
    if (at < position_)
      ++position_;
  }
  /// Returns the next one; nothing when there is nobody. Those that `is_member` denies are dropped.
  template <class Predicate>
  std::optional<node_id> next(const Predicate& is_member, random_source& random) {
    for (std::size_t tries = ids_.size() + 1; tries > 0 && !ids_.empty(); --tries) {
      if (position_ >= ids_.size()) {
        random.sample(ids_, ids_.size()); // shuffles them
        position_ = 0;
      }
      if (is_member(ids_[position_]))
        return ids_[position_++];
      ids_.erase(ids_.begin() + static_cast<std::ptrdiff_t>(position_));
    }
    return std::nullopt;
  }
  void clear() { ids_.clear(); }

private:
  std::vector<node_id> ids_;
  std::size_t position_ = 0;
};

class probing final : public protocol {
public:
  /// More probes at once are refused: who has to doubt so many should doubt itself.
  static constexpr std::size_t probes_max = 64;

  probing(node_context& node, dissemination& updates, self_check& health)
      : node_(node), updates_(updates), health_(health) {}

  void start() override { next_turn_ = node_.now + node_.cfg.probe_interval; }
  void clear() override;
  /// Forgets the open probes.
  void cancel() { open_.clear(); }

  // -- inputs ---------------------------------------------------------------------------------

  void changed(const member_change& what) override;

  /// Begins to probe a member. Without effect when it is being probed or is not active, and while
  /// this node is leaving or declared dead; but `at_once` ends the wait of a `ping_first` probe. A
  /// client probes by a stream at once, because nobody helps it.
  void begin(const member_entry& entry, probe_mode mode);

  /// The member has answered, or sent something else.
  void answered(const node_id& who);

  /// A member has sent a message with this correlation id. Call it before `answered`.
  void note_channel(std::uint64_t correlation);
  void datagram_received(const node_id& sender) { stream_responses_.erase(sender); }

  /// A helper reports. Returns whether it has reached the member.
  bool handle(const envelope& head, const probe_report& what);

  /// Returns the members whose probes have waited long enough; `advance` each of them.
  [[nodiscard]] std::vector<node_id> due() const;
  /// Takes the next step of a probe. Returns the probe if that was the last one: it has failed.
  std::optional<probe> advance(const node_id& subject);

  /// With the detector swim: begins to probe the next member, if it is time (SWIM 4.3).
  /// Returns that member.
  std::optional<node_id> tick_turn();

  /// Does the message with this correlation id belong to a probe?
  [[nodiscard]] bool owns(std::uint64_t correlation) { return find(correlation) != nullptr; }
  /// Does a message with this number answer what a probe has sent to the address of the member?
  /// Nobody else has seen the number.
  [[nodiscard]] bool is_answer(std::uint64_t correlation) {
    const auto* item = find(correlation);
    return item != nullptr && correlation != item->indirect;
  }
  /// Does an answer with this correlation id prove to a client that the member is alive? Nobody
  /// else has seen the number.
  [[nodiscard]] bool has_asked_as_client(const node_id& who, std::uint64_t correlation) {
    const auto* item = find(correlation);
    return node_.is<life::client>() && item != nullptr && item->subject.id == who;
  }
  /// A message of a probe could not be delivered. Returns the probe if that ends it: it has failed.
  std::optional<probe> failed(std::uint64_t correlation, errc why, bool is_own_fault);

  // -- queries --------------------------------------------------------------------------------

  [[nodiscard]] time_point next_deadline() const override;
  /// Returns the members whose last probes have succeeded only by stream.
  [[nodiscard]] std::vector<node_id> stream_only_members() const;

private:
  /// The probes in a row that a member has answered by stream, after their ping had no answer.
  struct stream_run {
    std::uint64_t count = 0;
    time_point last{};
  };

  /// Finds the probe that one of its numbers is; 0 belongs to none.
  [[nodiscard]] probe* find(std::uint64_t correlation);
  /// Ends a probe. Returns it, if it was open.
  std::optional<probe> end(const node_id& subject);
  void widen(probe& item);
  void ask(probe& item, const std::vector<member_ref>& helpers);
  void call(probe& item);
  [[nodiscard]] shared_records self_of(const member_ref& subject) const;

  node_context& node_;
  dissemination& updates_;
  self_check& health_;
  /// By the member that is probed.
  std::map<node_id, probe> open_;
  probe_schedule schedule_;
  std::map<node_id, stream_run> stream_responses_;
  time_point next_turn_ = never;
};

} // namespace caf_gossip
