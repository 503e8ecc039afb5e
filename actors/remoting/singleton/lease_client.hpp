/// Makes the lease calls of one singleton without blocking its manager.
///
/// Threads: all functions are called by the manager. The store is called by a worker actor with its
/// own thread, and each callback is sent back to the manager as a `directory_call`. There are no
/// locks. The worker terminates after this object, when its last call has returned.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include <caf/actor.hpp>
#include <caf/fwd.hpp>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/conditional_store.hpp"

namespace caf_gossip {

class lease_client {
public:
  /// The token, or nothing if this node does not hold the lease after the call.
  using result = expected<std::optional<fencing_token>>;
  using callback = std::function<void(const result&)>;

  /// `node` becomes part of the holder's name, for those who read the database.
  lease_client(caf::actor_system& sys, std::shared_ptr<conditional_store> store, std::string name,
               const std::string& node, std::chrono::milliseconds length);

  [[nodiscard]] const conditional_store& database() const { return *store_; }

  void acquire(std::uint64_t tenure, caf::actor manager, callback done);
  void release(std::uint64_t tenure, caf::actor manager, callback done);

private:
  void call(std::function<result()> request, caf::actor manager, callback done);

  std::shared_ptr<conditional_store> store_;
  std::string name_;
  /// Differs between all managers, even if two processes have one node id.
  std::string holder_prefix_;
  std::chrono::milliseconds length_;
  caf::actor worker_;
};

} // namespace caf_gossip
