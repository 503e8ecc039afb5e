/// The topics that one node uses, and the limits and counters that they share.
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include <caf/actor_control_block.hpp>
#include <caf/fwd.hpp>

#include "actors/remoting/topics/relay_quota.hpp"
#include "actors/remoting/topics/topic_relay.hpp"
#include "caf_gossip/base/errc.hpp"

namespace caf_gossip {

class actor_directory;
class topic_channel;

struct topic_limits {
  /// Their names are part of each write of the entity's state.
  std::size_t topics_per_entity = 256;
  /// On one host, of all types together. Migrating subscriptions are never rejected.
  std::size_t entity_subscriptions = 1'000'000;
  /// At one gateway, of all clients together.
  std::size_t client_subscriptions = 65'536;
};

/// See `actor_metrics`.
struct topic_counters {
  std::atomic<std::uint64_t> entity_subscriptions{0};
  std::atomic<std::uint64_t> client_subscriptions{0};
  std::atomic<std::uint64_t> subscriptions_refused{0};
};

/// Thread-safe. `key_mutex_` comes before the directory's locks, and `mutex_` is the innermost
/// lock. A name has at most one channel at a time.
class topic_registry : public std::enable_shared_from_this<topic_registry> {
public:
  /// No other process has the same `origin`.
  topic_registry(caf::actor_system& sys, std::uint64_t origin) : system_(sys), origin_(origin) {}

  /// Errors: invalid_argument.
  [[nodiscard]] expected<std::shared_ptr<topic_channel>> channel(const std::string& name);
  [[nodiscard]] std::vector<std::shared_ptr<topic_channel>> channels() const;

  /// Connects the topics to other nodes, until `detach`.
  void attach(std::weak_ptr<actor_directory> directory, std::size_t state_keys_max);
  void detach() { attach({}, 0); }
  /// The local subscribers of all topics.
  [[nodiscard]] std::vector<caf::strong_actor_ptr> subscribers() const;
  /// The module stops.
  void clear() const;

  /// `observer` is called in any thread when a topic may have gained its first subscriber on this
  /// client, or lost its last one.
  void observe(std::function<void()> observer);
  void notify_change() const;

  /// Both publish a relay (topic_relay.hpp), and count a refusal. Errors: limit_reached,
  /// authority_conflict, already_stopped.
  [[nodiscard]] expected<caf::strong_actor_ptr> open_plain_relay(const std::string& topic,
                                                                 relay_handler handler);
  [[nodiscard]] expected<caf::strong_actor_ptr>
  open_sequenced_relay(const std::string& topic, const std::string& role, relay_handler handler);

  /// These check the limits for one more subscription, and count a refusal. `topics` includes the
  /// new one. Errors: limit_reached.
  [[nodiscard]] expected<void> admit_client_subscription();
  [[nodiscard]] expected<void>
  admit_entity_subscription(const std::string& topic, const std::string& role, std::size_t topics);
  /// The relays that admitted subscriptions of entities have yet to open.
  [[nodiscard]] std::size_t reserved_relays();

  /// Counts one more topic of this client. Errors: limit_reached if its members cannot forward that
  /// many.
  [[nodiscard]] expected<void> add_client_topic(std::size_t members);
  void remove_client_topic();

  /// Null if the module does not run, or its settings are invalid. Topics are local then.
  [[nodiscard]] std::shared_ptr<actor_directory> directory() const;
  [[nodiscard]] caf::actor_system& system() const { return system_; }
  [[nodiscard]] std::uint64_t origin() const { return origin_; }
  [[nodiscard]] std::uint64_t next_sequence() { return ++last_sequence_; }
  [[nodiscard]] topic_counters& counters() { return counters_; }
  /// Change them only before the first subscription.
  [[nodiscard]] topic_limits& limits() { return limits_; }

private:
  [[nodiscard]] tl::unexpected<error> refuse(error reason);
  /// `take` is `relay_quota::reserve` or `relay_quota::open`. Counts a refusal.
  [[nodiscard]] expected<void> take_quota(decltype(&relay_quota::open) take,
                                          const relay_quota::relay_key& relay);

  caf::actor_system& system_;
  const std::uint64_t origin_;
  topic_limits limits_;
  topic_counters counters_;
  std::atomic<std::uint64_t> last_sequence_{0};

  /// Keeps other topics from taking a state key between its check and its use.
  std::mutex key_mutex_;
  mutable std::mutex mutex_;
  std::map<std::string, std::weak_ptr<topic_channel>> channels_;
  /// At this size the expired entries are removed.
  std::size_t sweep_at_ = 0;
  std::function<void()> observer_;
  std::weak_ptr<actor_directory> directory_;
  std::size_t state_keys_max_ = 0;
  std::size_t client_topics_ = 0;
  relay_quota relays_;
};

} // namespace caf_gossip
