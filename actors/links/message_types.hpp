/// Finds out whether two nodes mean the same by the types of a message, and says so if they do not.
/// Docs: serialization.md.
#pragma once

#include <array>
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <unordered_map>

#include <caf/error.hpp>
#include <caf/fwd.hpp>

#include "caf_gossip/base/member_ref.hpp"

namespace caf_gossip {

/// The types that the program has registered. The types of CAF and of this library do not count:
/// they stay compatible between releases. Thread-safe without locks; the table is immutable, and
/// threads that compute a fingerprint at once store the same value.
class message_types {
public:
  /// `self` names this node in errors.
  message_types(caf::actor_system& sys, node_id self);

  /// Collects the types of one message and its nested messages, while it is written or read.
  class trace {
  public:
    /// An error names at most this many types.
    static constexpr std::size_t named_max = 3;

    explicit trace(message_types& types) : types_(types) {}

    /// Takes the list with which a message begins, such as "@<>+@i32+order".
    void add(std::string_view names);

    /// Covers the structures of these types in their order; 0 if there are none.
    [[nodiscard]] std::uint64_t fingerprint() const { return fingerprint_; }

    /// `sent` is the sender's fingerprint; nodes of 7245f65 send 0.
    [[nodiscard]] bool contradicts(std::uint64_t sent) const {
      return sent != 0 && fingerprint_ != 0 && sent != fingerprint_;
    }

    /// Returns the error for a message that contradicts `sent`, or whose reading has failed.
    [[nodiscard]] caf::error explain(const caf::error& failure, std::uint64_t sent,
                                     const node_id& sender) const;

  private:
    void add_type(std::string_view name);
    [[nodiscard]] std::string subject() const;

    message_types& types_;
    std::uint64_t fingerprint_ = 0;
    /// Keys of the table. The last one only shows that there are more.
    std::array<std::string_view, named_max + 1> names_{};
    std::size_t name_count_ = 0;
    std::string unregistered_;
  };

  /// Rewrites CAF's error for an unregistered type, and returns any other error unchanged.
  [[nodiscard]] caf::error explain_unsent(const caf::error& failure) const;

private:
  caf::actor_system& system_;
  const node_id self_;
  /// 0 until a type's first use, because computing a fingerprint runs the program's code. The keys
  /// refer to the configuration of the actor system.
  std::unordered_map<std::string_view, std::atomic<std::uint64_t>> fingerprints_;
};

} // namespace caf_gossip
