/// The host's side of listing, describing and deleting entities.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include <caf/actor.hpp>
#include <caf/fwd.hpp>
#include <caf/response_promise.hpp>

#include "actors/entities/region/shard_region.hpp"
#include "actors/messages/entity_messages.hpp"
#include "actors/messages/inspection_messages.hpp"
#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/entity_inspection.hpp"

namespace caf_gossip {

/// A part of the `region_manager`. Only that actor's handlers call it, and each call responds to
/// the current request.
class host_inspection {
public:
  /// Batches that wait for the store. More are rejected, so that a hung store collects no jobs.
  static constexpr std::size_t store_jobs_max = 16;

  host_inspection(caf::event_based_actor& manager, std::shared_ptr<shard_region> region,
                  caf::actor proxy);

  caf::response_promise handle(const json_request& request);
  caf::response_promise handle(const key_batch_request& request);
  caf::response_promise handle(const describe_entity& request);
  caf::response_promise handle(const delete_entity& request);

  /// The batches that `store_jobs_max` has rejected.
  [[nodiscard]] std::uint64_t rejected() const { return rejected_; }

private:
  using key_list = std::vector<std::string>;

  /// An empty `key_type` fits every type.
  [[nodiscard]] expected<void> check_key_type(const std::string& key_type) const;
  [[nodiscard]] expected<std::string> key_of(const entity_selector& entity) const;
  caf::response_promise send_command(const entity_selector& entity, entity_command command,
                                     std::chrono::milliseconds timeout);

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
  /// What follows each job that is queued, in their order. A promise must stay on this thread.
  std::deque<std::function<void()>> continuations_;
  std::uint64_t rejected_ = 0;
};

} // namespace caf_gossip
