/// Decides which messages of one topic the entities of one type get on one host.
///
/// Only an entity's owner feeds it. An entity is in one of these states on each host:
///
/// * *active*: it gets each message that passes its cut.
/// * *released*: it has migrated away. The host logs the messages that it misses.
/// * *pending*: it has been adopted. The host logs messages, and waits `settle_time` until all
///   publishers know the host's relay. Then it sends a claim to each host with a relay, including
///   itself. The former owner responds with its backlog and its watermarks. The entity gets the
///   backlog, then the messages of this host's log above the watermarks, and becomes active.
///
/// Without exactly one former owner, as after a crash, it is unknown what the entity has handled.
/// It then gets only messages that no other host can have delivered.
///
/// Not thread-safe, and without a clock.
///
/// Invariants:
/// * An entity is never both active and pending. It can be both released and pending.
/// * At most one claim is open, and its keys have `is_claimed` for as long as they are pending.
/// * The backlog of a release is granted to at most one claim.
/// * A grant reaches the claimant after this host's deliveries to the granted entities.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "actors/remoting/messages/topic_messages.hpp"
#include "actors/remoting/topics/publisher_watermarks.hpp"
#include "caf_gossip/base/time.hpp"

namespace caf_gossip {

class subscription_feed {
public:
  /// A relay is known everywhere after some milliseconds. This also covers a publisher whose
  /// messages reach the former owner that much later than the new one.
  static constexpr std::chrono::milliseconds settle_time{500};
  /// A claim is lost with its connection.
  static constexpr std::chrono::seconds claim_retry{1};
  /// How long a backlog waits for its claim, and a cut for delayed messages. A connection that
  /// stalls for 10 s is closed.
  static constexpr std::chrono::seconds retention{30};
  /// The keys of one claim. Each host accepts messages of 2 MiB.
  static constexpr std::size_t claim_bytes_max = std::size_t{256} << 10U;

  using handover_message =
      std::variant<subscription_claim, subscription_backlog, subscription_grant>;

  /// Executes the decisions. It must not call the feed.
  class output {
  public:
    virtual ~output() = default;
    virtual void deliver(const std::string& key, const topic_publication& publication) = 0;
    /// Could deliveries to this entity still be routed again? With `claimant`, this includes
    /// deliveries that went to another host.
    virtual bool may_resend(const std::string& key, std::optional<relay_id> claimant) = 0;
    /// Keeps the order of the messages for one relay. A grant also follows the deliveries.
    virtual void send(relay_id to, handover_message message) = 0;
    virtual void report_loss(std::uint64_t count, const std::string& reason) = 0;
  };

  /// The log drops its oldest messages beyond `log_bytes_max`.
  explicit subscription_feed(std::size_t log_bytes_max) : log_bytes_max_(log_bytes_max) {}

  /// Until this host has a relay, no host can respond to it, and `poll` must get no hosts.
  void set_relay(relay_id self) { self_ = self; }

  // -- entities -----------------------------------------------------------------------------------

  /// A new subscription, which has missed nothing.
  void subscribe(const std::string& key);
  /// An existing subscription, which is neither active nor pending here.
  void adopt(const std::string& key, time_point now);
  /// The entity migrates gracefully.
  void release(const std::string& key, time_point now);
  /// The entity has unsubscribed, or this host has lost it.
  void remove(const std::string& key);

  // -- messages -----------------------------------------------------------------------------------

  /// `bytes` is the message's size in memory. `has_unknown_relay` says that the publisher has also
  /// sent it to a relay that is not in this host's directory, which may be that of a dead owner.
  void receive(const topic_publication& publication, std::size_t bytes, bool has_unknown_relay,
               time_point now, output& out);
  void receive(const subscription_claim& claim, output& out);
  void receive(subscription_backlog entry);
  void receive(subscription_grant grant, time_point now, output& out);

  /// Call it regularly while `is_handing_over`. `hosts` are the relays of this type and topic.
  void poll(const std::set<relay_id>& hosts, time_point now, output& out);

  [[nodiscard]] bool is_handing_over() const {
    return claim_ || !pending_.empty() || !released_.empty() || !log_.empty();
  }
  [[nodiscard]] bool has_released() const;
  /// Has this claim received entities before? Then its grant is late or lost.
  [[nodiscard]] bool has_granted(const subscription_claim& claim) const;
  /// If not, `has_unknown_relay` does not matter.
  [[nodiscard]] bool has_cuts() const { return !cuts_.empty(); }
  [[nodiscard]] bool empty() const { return active_.empty() && !is_handing_over(); }

private:
  /// Separates the messages that another host has taken care of from the rest.
  struct cut {
    watermark_map watermarks;
    /// The former owner is unknown, so each message that may have reached it raises a watermark.
    bool is_fenced = false;
    /// The publishers that have stopped sending to unknown relays.
    std::set<std::uint64_t> cleared{};
    time_point expiry{};

    void fence(const topic_publication& publication, bool has_unknown_relay);
  };

  struct log_entry {
    topic_publication publication;
    std::size_t bytes = 0;
  };

  struct pending_entity {
    time_point adopted_at;
    /// The end of the log at the adoption.
    std::uint64_t position = 0;
    bool is_claimed = false;
    /// It has migrated again. The open claim has to finish first, or its backlog would be lost.
    bool is_released = false;
  };

  struct released_entity {
    time_point expiry;
    /// The first message that it has missed.
    std::uint64_t position = 0;
    /// Null if it had none.
    std::shared_ptr<const cut> last_cut;
  };

  struct host_response {
    std::map<std::uint64_t, topic_publication> backlog;
    std::optional<subscription_grant> grant;
    /// The last poll has not listed the host. Its grant may be queued behind that poll.
    bool is_missing = false;
  };

  /// A host that has released an entity.
  struct former_owner {
    const host_response* response = nullptr;
    const released_subscribers* group = nullptr;
    std::shared_ptr<cut> limit;
  };

  struct open_claim {
    subscription_claim request;
    std::map<relay_id, host_response> hosts;
    time_point retry_at;
  };

  [[nodiscard]] std::uint64_t log_end() const { return log_start_ + log_.size(); }
  void drop_oldest();
  void expire(time_point now, output& out);
  [[nodiscard]] bool retains(const std::string& key, relay_id claimant, output& out) const;
  void begin_claim(const std::set<relay_id>& hosts, time_point now);
  void maybe_finish_claim(time_point now, output& out);
  /// Delivers what the entity has missed.
  void catch_up(const std::string& key, const former_owner& former, output& out);
  void expire_cuts(time_point now);
  [[nodiscard]] std::shared_ptr<cut> add_cut(watermark_map watermarks, bool is_fenced,
                                             time_point now);

  const std::size_t log_bytes_max_;
  relay_id self_ = 0;
  /// Each with its cut, until that expires.
  std::map<std::string, std::weak_ptr<cut>> active_;
  std::map<std::string, pending_entity> pending_;
  std::map<std::string, released_entity> released_;
  /// By expiry.
  std::deque<std::shared_ptr<cut>> cuts_;
  std::deque<log_entry> log_;
  /// The position of the log's first entry.
  std::uint64_t log_start_ = 0;
  std::size_t log_bytes_ = 0;
  publisher_watermarks watermarks_;
  /// For each listed host, the last grant that has released entities to it. It may have been lost.
  std::map<relay_id, subscription_grant> last_grants_;
  std::optional<open_claim> claim_;
  std::uint64_t last_claim_ = 0;
};

} // namespace caf_gossip
