/// The database of a `test_cluster`, and the hosts' connections to it, which can fail.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "caf_gossip/entity_store.hpp"

namespace caf_gossip {
class sqlite_store;
enum class store_fault : std::uint8_t;
} // namespace caf_gossip

namespace caf_gossip::detail {

struct connection_hooks {
  /// Is checked before each call.
  std::function<std::optional<store_fault>()> fault;
  /// A singleton requests a lease of this duration.
  std::function<void(std::chrono::milliseconds)> on_lease;
  /// A write has reached the database. `fault` is checked again afterwards.
  std::function<void()> on_write;
};

struct parked_row {
  std::int64_t position = 0;
  std::string type;
  std::string key;
  std::string last_error;
  std::string payload;
};

class test_database {
public:
  explicit test_database(std::function<std::chrono::system_clock::time_point()> time_of_day);

  [[nodiscard]] std::shared_ptr<entity_store> store() const;
  [[nodiscard]] std::shared_ptr<entity_store> connect(connection_hooks hooks) const;
  [[nodiscard]] std::vector<std::vector<std::string>> query(const std::string& sql);
  [[nodiscard]] std::vector<parked_row> parked_messages();

private:
  /// The store caches prepared statements by the address of their text.
  std::set<std::string> queries_;
  std::shared_ptr<sqlite_store> store_;
};

} // namespace caf_gossip::detail
