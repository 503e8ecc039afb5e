/// What `message_versions` has declared in this process.
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <mutex>
#include <optional>
#include <string>

#include <caf/fwd.hpp>
#include <caf/message.hpp>

#include "actors/entities/serialization/state_schema.hpp"
#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/message_versions.hpp"

namespace caf_gossip {

struct message_schema {
  state_schema versions;
  detail::value_locator locate = nullptr;
  std::optional<std::uint32_t> assumed_version;
  /// Rises with the version, and when the downgrade is removed. 0 for version 0.
  std::uint64_t generation = 0;
};

/// Thread-safe; `mutex_` is a leaf lock.
///
/// Invariant: `find` always gives the same result for one type of the program. Otherwise a value of
/// the present version could be stored as version 0.
class message_schemas {
public:
  [[nodiscard]] static message_schemas& instance();

  /// Errors: those of `message_versions`.
  [[nodiscard]] expected<void> declare(const state_class& type, detail::value_locator locate,
                                       const message_options& options);
  /// Returns null for an undeclared type. `name` is the registered name of the value's type.
  [[nodiscard]] const message_schema* find(const caf::actor_system& sys, const std::string& name,
                                           const caf::message& values, std::size_t index);

  [[nodiscard]] bool has_declarations() const { return has_declarations_; }
  /// The sum for all types, modulo 256.
  [[nodiscard]] std::uint8_t generation() const { return generation_; }

  /// Lets a test become another release. No other call may run.
  void clear();

private:
  std::atomic<bool> has_declarations_ = false;
  std::atomic<std::uint8_t> generation_ = 0;
  std::mutex mutex_;
  std::deque<message_schema> declared_;
  /// A default value of each registered type for which `find` has returned null.
  std::map<std::string, caf::message> undeclared_;
};

/// Renames the option in a text of `state_schema`.
[[nodiscard]] std::string in_message_terms(std::string text);

} // namespace caf_gossip
