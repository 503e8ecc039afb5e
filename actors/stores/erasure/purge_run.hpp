/// Runs the steps of a purge, and reports what remains. Docs: operate/erasure.md.
#pragma once

#include <atomic>
#include <chrono>
#include <string>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/erasure.hpp"
#include "caf_gossip/transactional_store.hpp"

namespace caf_gossip::detail {

/// Blocks. With a built-in store, it starts no further page once `is_cancelled` is set.
[[nodiscard]] expected<purge_report> run_purge(transactional_store& store, const std::string& type,
                                               std::chrono::milliseconds grace,
                                               const std::atomic<bool>& is_cancelled);

} // namespace caf_gossip::detail
