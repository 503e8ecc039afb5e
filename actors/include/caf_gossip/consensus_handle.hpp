/// The owner's side of a consensus check.
#pragma once

#include <any>
#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <type_traits>
#include <utility>

#include "caf_gossip/durations.hpp"
#include "caf_gossip/state/consensus/consensus.hpp"

namespace caf_gossip {

class consensus_registry;

/// Gets the value agreed upon, or nothing when agreement is lost. Its parameter is no place to
/// deduce T from, so that a lambda will do.
template <class T>
using consensus_callback = std::function<void(const std::optional<std::type_identity_t<T>>&)>;

/// A registered check without the type of its value. Its destruction, and assignment to it, removes
/// the check.
class consensus_registration {
public:
  consensus_registration() = default;
  consensus_registration(std::shared_ptr<consensus_registry> registry, std::uint64_t id);
  consensus_registration(consensus_registration&& other) noexcept;
  consensus_registration& operator=(consensus_registration&& other) noexcept;
  ~consensus_registration();

  /// Unique in this process.
  [[nodiscard]] std::uint64_t id() const { return id_; }

  /// Keeps the check without the handle. Returns its id, to remove it by.
  std::uint64_t release();

protected:
  using value_ptr = std::shared_ptr<const std::any>;

  /// Both return nullptr without agreement.
  [[nodiscard]] value_ptr current() const;
  [[nodiscard]] value_ptr await(std::chrono::milliseconds limit) const;

private:
  std::shared_ptr<consensus_registry> registry_;
  std::uint64_t id_ = 0;
};

/// A registered check. All calls but assignment, destruction and `release` are thread-safe. A
/// handle may outlive the actor system; there is no agreement then. A handle without a check, as
/// it is left by moving from it, has the id 0 and never agreement.
template <consensus_value T>
class consensus_handle : public consensus_registration {
public:
  consensus_handle() = default;
  explicit consensus_handle(consensus_registration check)
      : consensus_registration(std::move(check)) {}

  /// Returns the value that all active members agree upon now.
  [[nodiscard]] std::optional<T> value() const { return read(current()); }

  /// Waits until there is agreement, and returns the value. Returns nothing after `limit`, and at
  /// once when the check was removed or the gossiper has stopped; before `start` it waits. Not for
  /// the handlers of actors and not for callbacks, which it would keep from being called.
  [[nodiscard]] std::optional<T> wait(detail::any_duration limit) const {
    return read(await(limit));
  }

private:
  static std::optional<T> read(const value_ptr& value) {
    return value ? std::optional<T>{std::any_cast<const T&>(*value)} : std::nullopt;
  }
};

} // namespace caf_gossip
