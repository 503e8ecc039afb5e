/// Copies an SQLite store to PostgreSQL, in batches and resumably. Docs: operate/stores.md.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>

#include "tools/gossip_store/copied_row.hpp"

namespace caf_gossip::tools {

struct copy_options {
  /// Discards an unfinished copy instead of resuming it.
  bool restarts = false;
  /// A batch ends with the row that reaches either limit.
  std::size_t batch_rows = 10'000;
  std::size_t batch_bytes = std::size_t{8} << 20U;
  /// Of consecutive transient failures. The defaults outlast a usual failover.
  unsigned retries = 30;
  std::chrono::milliseconds retry_delay{2000};
  /// Gets the committed and the total rows: before the first batch, and after each batch.
  std::function<void(std::uint64_t, std::uint64_t)> on_progress = [](auto, auto) {};
  std::function<void(const char*)> on_retry = [](const char*) {};
};

/// Returns when the database has all rows of the file, through this call or an earlier one.
/// Otherwise it throws `std::runtime_error`.
source_summary copy_store(const std::string& path, const std::string& connection_string,
                          const copy_options& options);

} // namespace caf_gossip::tools
