/// What the library's own stores offer beyond `conditional_store`. It is no interface for programs.
#pragma once

#include <atomic>
#include <chrono>
#include <cstddef>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/entities/store_records.hpp"
#include "caf_gossip/transactional_store.hpp"

namespace caf_gossip::detail {

class erasure_tables;
class feed_tables;
class inbox_admin;

/// The part of a batch that belongs to one entity type.
template <class Row>
struct typed_rows {
  std::string_view type;
  std::span<const Row> rows;
};

struct typed_query {
  std::string_view type;
  const wakeup_query* query = nullptr;
};

/// Serves several entity types in one round trip. The types of one call are distinct, and results
/// are in the order of the arguments. The contract of `conditional_store` applies. Thread-safe.
class batching_store {
public:
  /// How many calls for entities can make progress at once; at least 1.
  [[nodiscard]] virtual std::size_t concurrent_calls_max() const = 0;
  /// Do all writes wait for one lock, so that only reads can run beside a write?
  [[nodiscard]] virtual bool has_one_writer() const { return false; }

  /// Returns one row for each key of all parts. Without `with_states` only the tags are set.
  virtual expected<std::vector<stored_state>>
  load_batch(std::span<const typed_rows<std::string>> parts, bool with_states) = 0;

  /// Returns one result for each write of all parts, and uses one commit if possible.
  virtual std::vector<write_result> write_batch(std::span<const typed_rows<store_write>> parts) = 0;

  /// Returns one page for each query.
  virtual expected<std::vector<std::vector<wakeup>>>
  load_wakeup_pages(std::span<const typed_query> queries) = 0;

  /// Takes or renews the claim on each type for `term`, unless another cluster holds it. All hosts
  /// of a cluster share its claims. It writes, so its success shows that this host can write.
  /// It need not be durable, and its success says nothing about a synchronous standby.
  virtual expected<std::vector<type_claim>> claim_types(const std::string& cluster,
                                                        std::span<const std::string> types,
                                                        std::chrono::milliseconds term) = 0;

  /// Like `purge_tombstones`, but starts no further page once `is_cancelled` is set.
  virtual expected<purge_result> purge_until_cancelled(const std::string& type,
                                                       std::chrono::milliseconds grace,
                                                       const std::atomic<bool>& is_cancelled) = 0;
  /// Advances the type's epoch. Returns null if the purge comes too early.
  virtual expected<std::shared_ptr<erasure_tables>>
  begin_purge(const std::string& type, std::chrono::milliseconds grace) = 0;

  /// Returns the access for operators, or null. The result must not outlive this store.
  [[nodiscard]] virtual std::shared_ptr<inbox_admin> inboxes() { return nullptr; }
  /// The same for the event feed.
  [[nodiscard]] virtual std::shared_ptr<feed_tables> feed() { return nullptr; }

  /// Returns the warnings for the log that no earlier call has returned. Does not block.
  [[nodiscard]] virtual std::vector<std::string> take_warnings() { return {}; }

protected:
  ~batching_store() = default;
};

} // namespace caf_gossip::detail
