/// The current statistics of all hosts: from gossip in a small cluster, and otherwise from requests
/// to the hosts (`stats_schedule`).
#pragma once

#include <chrono>
#include <condition_variable>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>
#include <vector>

#include <caf/actor.hpp>
#include <caf/fwd.hpp>

#include "actors/entities/messages/inspection_messages.hpp"
#include "actors/remoting/directory/name_index.hpp"
#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/entities/stats_schedule.hpp"

namespace caf_gossip {

class actor_directory;
class cluster;

namespace detail {

[[nodiscard]] stats_readers stats_readers_of(const cluster& node, actor_directory& directory);

/// Thread-safe. It has one entry, and at most one request in flight, for each
/// host.
class stats_collector : public std::enable_shared_from_this<stats_collector> {
public:
  /// A response serves all reads for this long.
  static constexpr std::chrono::milliseconds cache_time{250};
  /// Reads wait for a response until its request is this old.
  static constexpr std::chrono::seconds wait_max{1};
  static constexpr std::chrono::seconds request_timeout{10};
  static constexpr std::size_t sample_size = 3;
  static constexpr std::chrono::seconds sample_interval{5};
  /// An older response may be from before an outage of the store.
  static constexpr std::chrono::seconds sample_age_max{3};

  void set_local(const entity_census& stats);
  /// Returns the statistics of the types that this node hosts, sorted by type.
  [[nodiscard]] std::vector<entity_census> local() const;
  [[nodiscard]] stats_response respond() const;

  /// As `cluster::entities_of`.
  [[nodiscard]] expected<std::vector<entity_census>> read(caf::actor_system& sys,
                                                          std::string_view type);
  /// Do the statistics of another host satisfy the condition? In a large cluster a call asks one
  /// such host again, or else a sample of the hosts in turn. The responses serve a later call.
  [[nodiscard]] bool has_other_host(caf::actor_system& sys, const std::string& type,
                                    bool (*condition)(const entity_census&));
  void on_response(const member_ref& host, const expected<stats_response>& response,
                   time_point now);
  /// Terminates the actor that sends the requests.
  void stop();

private:
  using stats_by_type = std::map<std::string, entity_census>;

  struct remote_host {
    /// Of the request in flight; otherwise `never`.
    time_point requested_at = never;
    time_point expires_at{};
    /// Why the last request has failed.
    std::string failure;
    stats_by_type types;

    [[nodiscard]] bool is_overdue(time_point now) const { return requested_at <= now - wait_max; }
  };

  /// Of one type, for `has_other_host`.
  struct host_sampling {
    std::size_t asked = 0;
    time_point next{};
  };

  void forget_former_members(const actor_listing& gates);
  void request(caf::actor_system& sys, const actor_listing& gates);
  void await_responses(caf::actor_system& sys);
  [[nodiscard]] caf::actor requester(caf::actor_system& sys);

  mutable std::mutex mutex_;
  std::condition_variable responded_;
  stats_by_type local_;
  std::map<member_ref, remote_host> hosts_;
  std::map<std::string, host_sampling> sampling_;
  caf::actor requester_;
  bool is_stopped_ = false;
};

} // namespace detail

} // namespace caf_gossip
