/// Measures the turns and failures of one entity type on this host, and names the entities that
/// stand out.
#pragma once

#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <variant>
#include <vector>

#include <caf/fwd.hpp>

#include "actors/entities/monitoring/entity_faults.hpp"
#include "actors/entities/monitoring/request_counters.hpp"
#include "actors/entities/monitoring/sliding_window.hpp"
#include "actors/entities/monitoring/top_sketch.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/entities/census.hpp"
#include "seam/entities/message_signature.hpp"

namespace caf_gossip {

class region_reports;
class state_access;

/// Thread-safe. Times are those of the actor system's clock. Its locks are leaves, but `end_turn`,
/// `count_failure` and `tick` may print an id and send a log line.
///
/// Entities are spread over *stripes* by the hash of their key, so that workers rarely share a
/// lock. Invariant: a probe is in its stripe's `watched` exactly while it is running or blocked.
class entity_monitor {
public:
  /// The periods of the sliding windows. Sizes change rarely, and matter for idle entities too.
  static constexpr std::chrono::seconds counter_period{10};
  static constexpr std::chrono::seconds ranking_period{30};
  static constexpr std::chrono::minutes size_period{10};
  /// Longer keys are ranked without their name.
  static constexpr std::size_t ranked_key_bytes_max = 1024;

  /// A member of each activation. Only the monitor touches its contents.
  class probe {
  public:
    /// `key` must outlive this object. So must the monitor, unless `remove` was called.
    explicit probe(const std::string& key);
    probe(const probe&) = delete;
    probe& operator=(const probe&) = delete;
    ~probe();

  private:
    friend class entity_monitor;
    static constexpr auto unwatched = std::numeric_limits<std::uint32_t>::max();

    const std::string& key_;
    const std::uint64_t hash_;
    /// The stripe's lock guards these. The monitor is set while the probe is watched.
    entity_monitor* monitor_ = nullptr;
    time_point running_since_ = never;
    time_point blocked_since_ = never;
    compat::message_signature message_;
    trace_context trace_;
    std::uint32_t position_ = unwatched;
    bool is_logged_as_stuck_ = false;
    bool is_removed_ = false;
    bool is_internal_ = false;
  };

  struct turn_sample {
    /// Set for a message that came through the region: how long it waited on this host.
    std::optional<duration> mailbox_time;
    /// The message stays in the mailbox, because the entity awaits a response or skips it. With a
    /// `mailbox_time` the entity counts as blocked, until it consumes such a message, or a turn
    /// ends with no `unread` message.
    bool is_skipped = false;
    /// Of the last serialized state.
    std::size_t state_bytes = 0;
    /// Unread messages from the region, after this turn. Skipped messages are unread.
    std::size_t unread = 0;
    /// No caller's timeout is running, so a long `mailbox_time` is no fault.
    bool is_durable = false;
  };

  struct ranked_key {
    /// Empty if it is too long.
    std::string key;
    std::uint64_t value = 0;
    compat::message_signature message{};
  };

  /// Each list starts with the highest value.
  struct rankings {
    /// Turns in `span`; lower bounds.
    std::vector<ranked_key> busiest;
    /// The longest turn in nanoseconds, with its message. A stuck entity counts too.
    std::vector<ranked_key> slowest;
    /// The largest state in bytes.
    std::vector<ranked_key> largest;
    duration span{};
  };

  struct measurements {
    /// Since the start of the process.
    request_counters total;
    /// Of the last `span`.
    request_counters recent;
    duration span{};
  };

  /// All references must outlive this object. `has_age_limit`: `request_age_max` is set.
  entity_monitor(caf::actor_system& sys, const std::string& type, region_reports& reports,
                 bool has_age_limit);

  /// A signal of the library or an operator's command `is_internal`, and counts only if it is slow.
  /// A second call replaces the first, as when a signal has carried a message of the program.
  void begin_turn(probe& source, const compat::message_signature& message, time_point now,
                  bool is_internal = false);
  void end_turn(probe& source, const turn_sample& sample, time_point now);
  /// The activation has terminated. Later calls with it are ignored.
  void remove(probe& source);
  /// A response has waited this long for the store or the replicas.
  void note_commit(duration elapsed, time_point now);
  /// Counts it. Logs `handler_failed`, `unhandled`, `mailbox_full` and `expired` with type, id and
  /// message type, rate-limited. `message` may be null. A durable message causes no finding here,
  /// because the `delivery_monitor` reports it for as long as it is delayed.
  void count_failure(request_failure kind, const std::string& key, const std::string& text,
                     const compat::message_signature* message, bool is_durable = false);
  /// The store has refused a write. Logs it, and holds a finding.
  void report_refusal(const std::string& key, const std::string& text) {
    faults_.report(entity_fault::refused_write, key, text, nullptr, now());
  }
  /// For an exception outside a turn. Only logs it, rate-limited.
  void log_exception(const std::string& key, const std::string& text) {
    faults_.log(entity_fault::handler_failed, key, text, nullptr, now());
  }
  /// Reports a reminder that the interface of a typed entity does not accept.
  void check_reminder(const caf::abstract_actor& entity, const std::string& key,
                      const std::string& name, const caf::message& content);

  /// The region manager calls it about twice a second while there are activations or inputs. It
  /// logs stuck entities, and publishes changed findings. Returns true if time alone changes them.
  bool tick(state_access& node, const host_notices& notices, time_point now);

  [[nodiscard]] time_point now() const;
  [[nodiscard]] std::string text_of(const compat::message_signature& message) const {
    return compat::to_text(system_, message);
  }
  [[nodiscard]] measurements measure(time_point now);
  [[nodiscard]] rankings rank(std::size_t limit, time_point now);
  [[nodiscard]] std::size_t stuck_count(time_point now) { return find_stuck(0, now).count; }

private:
  static constexpr std::size_t stripe_count = 8;

  struct stripe {
    std::mutex mutex;
    std::vector<probe*> watched;
    sliding_window<request_counters> counters{counter_period};
    /// The periods that have left `counters`.
    request_counters retired;
    sliding_window<top_sketch<std::monostate>> busiest{ranking_period};
    sliding_window<top_sketch<compat::message_signature>> slowest{ranking_period};
    sliding_window<top_sketch<std::monostate>> largest{size_period};

    [[nodiscard]] request_counters& counters_at(time_point now);
    void unwatch(probe& source);
  };

  struct stuck_entities {
    /// The longest stuck first.
    std::vector<stuck_entity> oldest;
    std::size_t count = 0;
    bool is_any_watched = false;
  };

  [[nodiscard]] stripe& stripe_of(std::uint64_t hash) { return stripes_[hash % stripe_count]; }
  /// Returns how long the entity has been stuck, or nothing.
  [[nodiscard]] static std::optional<duration> stuck_for(const probe& source, time_point now);
  [[nodiscard]] static stuck_entity as_stuck(const probe& source, duration elapsed, time_point now);
  [[nodiscard]] stuck_entities find_stuck(std::size_t limit, time_point now);
  void log_newly_stuck(time_point now);

  caf::actor_system& system_;
  const std::string& type_;
  const time_point start_;
  entity_faults faults_;
  /// All activations have the same interface. It is empty for an untyped entity.
  std::set<std::string> interface_;
  std::once_flag has_interface_;
  std::array<stripe, stripe_count> stripes_;
};

} // namespace caf_gossip
