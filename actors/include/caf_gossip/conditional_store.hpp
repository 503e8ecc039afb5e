/// The interface of a database that fences writers by compare-and-set. Docs:
/// reference/custom-stores.md.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/entities/store_records.hpp"
#include "caf_gossip/entity_store.hpp"

namespace caf_gossip {

/// Increases each time a lease gets a new holder. The first token is at least 1.
using fencing_token = std::uint64_t;

/// A store in which the database decides who may write; the membership only proposes an owner.
///
/// Implementations must be thread-safe: each entity type and each singleton calls from its own
/// thread. A call may block, but must return within a deadline. Every call must be linearizable, so
/// never read from an asynchronous replica. The keys of one call are distinct, and results are in
/// the order of the arguments. No error text may contain a password.
class conditional_store : public entity_store {
public:
  /// Is equal on all hosts that reach the same data, and differs otherwise. Must not block.
  [[nodiscard]] virtual std::string identity() const = 0;

  /// Names the database in logs and errors, for example "SQLite file users.db". Must not block.
  [[nodiscard]] virtual std::string description() const = 0;

  /// True if a standby server takes over after a failure. Keyed requests then outlast an outage for
  /// longer.
  [[nodiscard]] virtual bool has_failover() const { return false; }

  /// Returns the rows of these keys as written; `stored_state{}` for a key that was never written.
  virtual expected<std::vector<stored_state>> load_rows(const std::string& type,
                                                        std::span<const std::string> keys) = 0;

  /// Returns only the tags. The default calls `load_rows`.
  virtual expected<std::vector<write_tag>> load_tags(const std::string& type,
                                                     std::span<const std::string> keys);

  /// Applies each write whose condition holds, preferably in one commit. A conflict or refusal of
  /// one write must not affect the others.
  virtual std::vector<write_result> write_rows(const std::string& type,
                                               std::span<const store_write> writes) = 0;

  /// Returns one page of the rows that have a wake time. Each host calls it about once a second,
  /// so it must not read rows outside the range of times.
  virtual expected<std::vector<wakeup>> load_wakeups(const std::string& type,
                                                     const wakeup_query& query) = 0;

  /// Returns up to `limit` keys that have a state, in any order that is the same for all calls.
  /// `after` is the last key of the previous page; its row need not exist any more.
  virtual expected<std::vector<std::string>> list_keys(const std::string& type,
                                                       const std::optional<std::string>& after,
                                                       std::size_t limit) = 0;

  /// Returns the key type that is recorded for this entity type, if any.
  virtual expected<std::optional<std::string>> load_key_type(const std::string& type) = 0;

  /// Records the key type unless this entity type has one already. Returns the recorded key type.
  virtual expected<std::string> record_key_type(const std::string& type,
                                                const std::string& key_type) = 0;

  /// Acquires or renews a lease for `duration`, measured by the database's clock. Returns the
  /// token, or nothing while another holder's lease has not expired. Renewing an unexpired lease
  /// keeps the token; every other acquisition returns a higher token than all earlier ones.
  virtual expected<std::optional<fencing_token>>
  acquire_lease(const std::string& name, const std::string& holder,
                std::chrono::milliseconds duration) = 0;

  /// Lets the lease expire now if `holder` has it. Otherwise it does nothing.
  virtual expected<void> release_lease(const std::string& name, const std::string& holder) = 0;

  /// The library never calls it, and the default does nothing.
  virtual expected<void> unfence(const std::string& type, std::span<const std::uint16_t> shards);

  // The unconditional calls, for imports and tools. Use them while the entity is not active.
  // `load` returns a bare state, or the whole record if that has more than a fingerprint. `save`
  // accepts both.
  expected<std::string> load(const std::string& type, const std::string& key) override;
  expected<void> save(const std::string& type, const std::string& key,
                      const std::string& state) override;
  expected<void> remove(const std::string& type, const std::string& key) override;
};

} // namespace caf_gossip
