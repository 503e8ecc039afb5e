/// The retrier and the transaction coordinators of one node. Each is spawned at its first use.
#pragma once

#include <cstddef>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include <caf/actor.hpp>
#include <caf/fwd.hpp>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/entities/entity_notice.hpp"

namespace caf_gossip {

struct hosted_transaction;

/// Thread-safe. No region is locked under `mutex_`.
class call_services {
public:
  /// Returns a `call_retrier`; null after `clear`.
  [[nodiscard]] caf::actor retrier(caf::actor_system& sys);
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

  std::mutex mutex_;
  caf::actor retrier_;
  /// By the identity of the store.
  std::map<std::string, database> databases_;
  std::map<std::string, std::shared_ptr<const hosted_transaction>> transactions_;
  bool is_cleared_ = false;
};

} // namespace caf_gossip
