/// The settings of one entity type on one node.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <optional>
#include <string>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/entities/shard.hpp"

namespace caf_gossip {

/// The values travel in host profiles: append only.
enum class store_kind : std::uint8_t { none = 0, unconditional = 1, conditional = 2 };

namespace detail {

/// Of a `call_queue`. The defaults are those of transactions.
struct call_settings {
  std::size_t concurrency = 256;
  duration timeout = std::chrono::seconds{30};
  duration retry_max = std::chrono::seconds{30};
  /// An attempt keeps its slot after its timeout, until it returns.
  bool is_blocking = false;
  /// Of one queue in memory. Further calls wait in the store.
  std::size_t calls_max = 500'000;
  /// 0 is no limit.
  double calls_per_second = 0;
  /// A migration waits so long for the attempts of a service, so that quick calls need no lease.
  duration handoff_grace = std::chrono::milliseconds{500};
};

} // namespace detail

/// docs/reference/entities.md explains the settings that users choose.
struct entity_config {
  duration idle = std::chrono::minutes{2};
  duration wait = std::chrono::seconds{5};
  duration handoff_timeout = std::chrono::minutes{1};
  /// Must be 0 in write-through mode.
  std::size_t replicas = 0;
  bool wait_for_replicas = true;
  /// `entity_options::accept_loss`.
  bool accepts_loss = false;
  store_kind store = store_kind::none;
  /// Names the store in errors.
  std::string store_name = "the store";
  /// The store has standby servers.
  bool has_failover = false;
  /// The delay of write-behind. Nothing selects write-through, which needs a conditional store.
  std::optional<duration> save_after{};
  bool stale_reads = false;
  bool remember = false;
  bool restart_on_exception = true;
  std::size_t checked_bytes_max = std::numeric_limits<std::size_t>::max();
  std::size_t running_max = 100'000;
  std::size_t states_max = 10'000'000;
  /// Messages buffered at their origin; and messages and responses buffered at an owner.
  std::size_t buffered_max = 100'000;
  /// Of one activation. The bytes are those of the contents.
  std::size_t mailbox_max = 1'000'000;
  std::size_t mailbox_bytes_max = std::size_t{64} << 20U;
  std::optional<duration> request_age_max{};
  std::size_t running_bytes_max = std::numeric_limits<std::size_t>::max();
  /// A shard with more bytes does not fit into a message.
  std::size_t shard_bytes_max = std::numeric_limits<std::size_t>::max();
  /// Equal on all members, and at most `shard_count`.
  std::size_t shards = shard_count;
  std::string type{};
  /// The store is a `transactional_store`.
  bool has_groups = false;
  std::size_t inbox_max = 100'000;
  std::uint32_t message_attempts = 10;
  /// `poison_policy::block_sender`.
  bool blocks_behind_poison = false;
  /// `entity_options::events`.
  bool has_events = false;
  bool restart_after_transaction = true;
  /// Simulations lower these two, so that five hosts act like many. The first is the number of
  /// members that a host always informs; beyond the second, members batch (`placement_pace`).
  std::size_t witnesses = 3;
  std::size_t small_cluster = 6;
  /// Set for the type of a service, which has no entities.
  std::optional<detail::call_settings> service{};

  [[nodiscard]] bool has_store() const { return store != store_kind::none; }
  [[nodiscard]] bool is_write_through() const { return has_store() && !save_after; }
  [[nodiscard]] bool waits_for_replicas() const { return replicas > 0 && wait_for_replicas; }
  /// Does a used shard without a copy refuse requests, instead of starting empty?
  [[nodiscard]] bool refuses_lost_shards() const {
    return replicas > 0 && !has_store() && !accepts_loss;
  }
  [[nodiscard]] bool has_effects() const { return has_groups && is_write_through(); }
  /// Errors: invalid_argument, with what `feature` needs.
  [[nodiscard]] expected<void> require_effects(const char* feature) const {
    if (has_effects())
      return {};
    return fail(errc::invalid_argument,
                feature
                    + (has_groups ? " needs write-through; remove save_after from the entity type '"
                                        + type + "'"
                                  : " needs sqlite_store, postgres_store or another "
                                    "transactional_store for the entity type '"
                                        + type + "'"));
  }
  /// Does the core need each change and each response of an activation?
  [[nodiscard]] bool tracks_changes() const { return has_store() || replicas > 0; }
  /// Returns the error of a request that has waited for the store in vain.
  [[nodiscard]] error store_error(errc code, std::string text) const {
    return {code, std::move(text), failure_cause::store, call_outcome::unknown, has_failover};
  }
  /// Returns "STORE has failed: CAUSE", and names the store only once.
  [[nodiscard]] std::string store_failure(const std::string& cause) const {
    const auto name = store_name + ": ";
    return store_name + " has failed: " + cause.substr(cause.starts_with(name) ? name.size() : 0);
  }
};

} // namespace caf_gossip
