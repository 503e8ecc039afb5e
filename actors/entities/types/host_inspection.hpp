/// The host's side of listing, describing and deleting entities.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <caf/actor.hpp>
#include <caf/fwd.hpp>
#include <caf/response_promise.hpp>

#include "actors/entities/inbox/inbox_commands.hpp"
#include "actors/entities/inbox/parked_error.hpp"
#include "actors/entities/inbox/rollback_repair.hpp"
#include "actors/entities/inspection/inspection_jobs.hpp"
#include "actors/entities/inspection/snapshot_tracker.hpp"
#include "actors/entities/messages/entity_messages.hpp"
#include "actors/entities/messages/feed_messages.hpp"
#include "actors/entities/messages/inspection_messages.hpp"
#include "actors/entities/region/shard_region.hpp"
#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/entity_inspection.hpp"

namespace caf_gossip {

/// A part of the `region_manager`. Only that actor's handlers call it, and each call responds to
/// the current request.
class host_inspection {
public:
  host_inspection(caf::event_based_actor& manager, std::shared_ptr<shard_region> region,
                  caf::actor proxy);

  /// Call it once, when the manager runs. `on_change` follows each change of `old_snapshot`.
  void start(std::function<void()> on_change);
  [[nodiscard]] const std::optional<finding>& old_snapshot() const { return old_snapshot_; }
  /// Call it with each new count of this host's parked messages, and the receiver of one of them.
  const detail::parked_error& note_parked(std::uint64_t messages,
                                          const std::optional<std::string>& receiver);
  /// The same for the reports of interrupted work among those messages.
  const detail::parked_error& note_interrupted(std::uint64_t reports,
                                               const std::optional<std::string>& entity);

  caf::response_promise handle(const detail::feed_request& request);
  caf::response_promise handle(const inbox_request& request);
  caf::response_promise handle(const json_request& request);
  caf::response_promise handle(const key_batch_request& request);
  caf::response_promise handle(const describe_entity& request);
  caf::response_promise handle(const delete_entity& request);

  /// The requests that `inspection_jobs` has rejected.
  [[nodiscard]] std::uint64_t rejected() const { return jobs_.rejected(); }

private:
  using key_list = std::vector<std::string>;
  using report_poll =
      std::function<void(shard_region&, detail::inspection_jobs&, std::function<void()> done)>;

  /// Each poll repeats the election of the database's reporter.
  void schedule_report(const report_poll& poll);
  void poll_snapshots(const std::function<void()>& done);
  /// Null unless the database has such snapshots.
  [[nodiscard]] std::shared_ptr<detail::snapshot_probe> snapshot_probe() const;

  /// An empty `key_type` fits every type.
  [[nodiscard]] expected<void> check_key_type(const std::string& key_type) const;
  [[nodiscard]] expected<std::string> key_of(const entity_selector& entity) const;
  void send_command(std::string key, entity_command command, std::chrono::milliseconds timeout,
                    const std::function<void(expected<entity_info>)>& finish);
  void erase(const inbox_request& request, bool clears_inbox,
             const detail::inbox_commands::completion& finish);

  void list_memory(const key_batch_request& request, caf::response_promise promise);
  void list_store(const key_batch_request& request, caf::response_promise promise);
  /// Runs `job` on a thread of the store, and then `finish` in the manager unless the job has
  /// failed.
  void query_store(std::function<expected<key_list>(store_adapter&)> job,
                   caf::response_promise promise, std::function<key_batch(key_list)> finish);
  [[nodiscard]] std::vector<listed_entity> entries_for(key_list keys, bool with_texts) const;

  caf::event_based_actor& manager_;
  const std::shared_ptr<shard_region> region_;
  const caf::actor proxy_;
  detail::inspection_jobs jobs_{manager_, *region_};
  detail::inbox_commands inboxes_{manager_, *region_, jobs_};
  detail::rollback_repair repair_{*region_, jobs_};
  detail::parked_error parked_error_{*region_, jobs_, detail::parked_error::subject::message};
  detail::parked_error report_text_{*region_, jobs_, detail::parked_error::subject::work_report};
  detail::snapshot_tracker snapshots_;
  std::optional<finding> old_snapshot_;
  std::function<void()> on_change_;
};

} // namespace caf_gossip
