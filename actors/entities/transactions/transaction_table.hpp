/// The transactions that one node has registered, with a coordinator for each database.
#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <caf/actor.hpp>
#include <caf/fwd.hpp>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/entities/entity_notice.hpp"

namespace caf_gossip {

class shard_region;
class store_executor;
struct hosted_transaction;

/// Thread-safe. No region is locked under `mutex_`.
class transaction_table {
public:
  /// Gets a retained region.
  using executor_source = std::function<std::shared_ptr<store_executor>(shard_region&)>;

  explicit transaction_table(executor_source executor_of) : executor_of_(std::move(executor_of)) {}

  /// Publishes the transaction. Errors: already_started, already_stopped, and those of `publish`.
  [[nodiscard]] expected<void> add(caf::actor_system& sys,
                                   const std::shared_ptr<const hosted_transaction>& transaction);
  /// Returns the identity of its store; empty unless this node has registered the transaction.
  [[nodiscard]] std::string database_of(const std::string& transaction);
  /// Set if this node has registered the transaction, and has the wrong store for a participant.
  [[nodiscard]] std::optional<error> refusal_of(const std::string& transaction);
  void granted(const std::string& type, const std::vector<detail::loan_ref>& loans);
  void clear();

private:
  struct database {
    caf::actor coordinator;
    /// See `coordinator_candidate`.
    std::size_t number = 0;
  };

  const executor_source executor_of_;
  std::mutex mutex_;
  /// By the identity of the store.
  std::map<std::string, database> databases_;
  std::map<std::string, std::shared_ptr<const hosted_transaction>> transactions_;
  bool is_cleared_ = false;
};

} // namespace caf_gossip
