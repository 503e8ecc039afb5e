/// Compares the key type and the field order of a host with those of the rows in its store.
#pragma once

#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>

#include <caf/actor.hpp>
#include <caf/fwd.hpp>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/conditional_store.hpp"
#include "caf_gossip/entities/placement/field_order.hpp"

namespace caf_gossip {

class store_monitor;

struct host_key_type {
  std::string entity_type;
  std::string key_type;
  /// Are these bytes a serialized key?
  bool (*is_key)(const std::string&) = nullptr;
  versioned_field_names field_names{};
};

/// This many stored keys are parsed before a key type is recorded.
inline constexpr std::size_t parsed_keys_max = 4096;

/// Records the key type if the store has none and its keys parse. Blocks. Errors: wrong_interface
/// for another key type, and those of `check_not_rejected`.
[[nodiscard]] expected<void> verify_key_type(conditional_store& store, const host_key_type& host);

/// For one version of a state. Each release that renames or adds a field takes one list.
inline constexpr std::size_t recorded_name_lists_max = 64;

/// Compares `names` with each list that the store has for the same version, and records new lists.
/// `original_name` is the first name of the entity type. Blocks. Errors: invalid_config for a
/// field that has moved, and those of the store.
[[nodiscard]] expected<void> verify_field_order(conditional_store& store,
                                                const std::string& original_name,
                                                const versioned_field_names& names);

/// Runs both checks as a job of the store until they succeed, so an operator's correction and a
/// database that returns need no restart. Thread-safe; `mutex_` is a leaf lock.
///
/// Invariants: at most one such job is queued or running, and none after the success.
class key_type_check : public std::enable_shared_from_this<key_type_check> {
public:
  static constexpr std::chrono::seconds retry_interval{1};

  struct status {
    bool is_verified = false;
    /// Empty before the first result.
    std::string problem;
    /// Only for a renamed type.
    std::optional<std::string> original_name{};
    /// `problem` is the error of `check_not_rejected`, or names a field that has moved.
    bool is_rejected = false;
  };

  /// Queues a job on a thread that may block.
  using job_queue = std::function<void(std::function<void()>)>;

  /// `monitor` must outlive the jobs.
  key_type_check(std::shared_ptr<conditional_store> store, host_key_type host,
                 store_monitor& monitor, job_queue submit);

  /// Starts a job if one is due. `manager` gets a tick after it, and when the next one is due.
  status poll(caf::event_based_actor& manager);

  /// Queues `record_rejection` at the first call. `manager` gets a tick after the job.
  void reject(std::string required, caf::event_based_actor& manager);
  [[nodiscard]] bool is_rejecting() const { return rejection_ == job_state::running; }

private:
  enum class job_state : std::uint8_t { unused, running, done };

  void run(const caf::actor& manager);

  const std::shared_ptr<conditional_store> store_;
  const host_key_type host_;
  store_monitor& monitor_;
  const job_queue submit_;
  std::atomic<job_state> rejection_ = job_state::unused;

  std::mutex mutex_;
  status status_;
  /// `never` while a job is queued or running, and after the success.
  time_point next_attempt_ = time_point::min();
};

} // namespace caf_gossip
