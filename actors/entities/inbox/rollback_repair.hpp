/// Resumes the requests and responses that a host of 0.5.0 has parked, because it could not handle
/// them. Only such a host parks a message without storing an error.
///
/// It passes over the type's messages once after this host's start. Without a parked message it
/// does not call the store.
#pragma once

#include <cstdint>
#include <memory>

#include "actors/entities/inspection/inspection_jobs.hpp"
#include "actors/stores/inbox_admin.hpp"

namespace caf_gossip::detail {

/// A part of the `region_manager` of a host. Only that actor's handlers call it.
class rollback_repair {
public:
  /// The references must outlive this object.
  rollback_repair(shard_region& region, inspection_jobs& jobs) : region_(region), jobs_(jobs) {}

  /// The store must offer an `inbox_admin`.
  void poll(std::uint64_t parked_messages);

private:
  void repair_page(const std::shared_ptr<inbox_range>& range);

  shard_region& region_;
  inspection_jobs& jobs_;
  bool is_due_ = true;
  bool is_running_ = false;
};

} // namespace caf_gossip::detail
