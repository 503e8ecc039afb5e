/// Finds out whether two nodes mean the same by the types of a message, and says so if they do not.
/// Docs: guide/serialization.md.
#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <unordered_set>

#include <caf/error.hpp>
#include <caf/fwd.hpp>

#include "actors/cluster/serialization/fingerprint.hpp"
#include "caf_gossip/base/member_ref.hpp"

namespace caf_gossip {

/// Takes the first name off a list such as "+@i32+order".
[[nodiscard]] inline std::string_view take_type_name(std::string_view& names) {
  const auto end = std::min(names.find('+', 1), names.size());
  const auto name = names.substr(1, end - 1);
  names.remove_prefix(end);
  return name;
}

/// The types that both versions of CAF have built in.
[[nodiscard]] inline bool is_type_of_caf(std::string_view name) {
  return name.starts_with('@') || name == "bool" || name == "double" || name == "float";
}

/// The types that the program has registered. The types of CAF and of this library do not count:
/// they stay compatible between releases. Immutable, so any thread may use it.
class message_types {
public:
  /// `self` names this node in errors.
  message_types(caf::actor_system& sys, node_id self);

  /// Collects the types of one message and its nested messages, while it is written or read.
  class trace {
  public:
    /// An error names at most this many types.
    static constexpr std::size_t named_max = 3;

    explicit trace(const message_types& types) : types_(types) {}

    /// Takes the list with which a message begins, such as "@<>+@i32+order".
    void add(std::string_view names);

    /// Identifies the table in the caches of threads. Never 0, and never used again.
    [[nodiscard]] std::uint64_t table_id() const { return types_.id_; }

    /// Not after a failure that says nothing about the fields.
    void set_fingerprint(std::uint64_t fingerprint) { fingerprint_ = fingerprint; }
    /// 0 for a message without a registered type.
    [[nodiscard]] std::uint64_t fingerprint() const { return name_count_ > 0 ? fingerprint_ : 0; }

    /// `sent` is the sender's fingerprint, or 0 if the sender knows none.
    [[nodiscard]] bool contradicts(std::uint64_t sent) const {
      return fingerprint_builder::is_known(sent) && fingerprint() != 0 && sent != fingerprint_;
    }

    /// Returns the error for a message that contradicts `sent`, or whose reading has failed.
    [[nodiscard]] caf::error explain(const caf::error& failure, std::uint64_t sent,
                                     const node_id& sender) const;

  private:
    void add_uncached(std::string_view names);
    void add_type(std::string_view name);
    [[nodiscard]] std::string subject() const;

    const message_types& types_;
    std::uint64_t fingerprint_ = 0;
    /// Keys of the table. The last one only shows that there are more.
    std::array<std::string_view, named_max + 1> names_{};
    std::size_t name_count_ = 0;
    std::string unregistered_;
  };

  /// Rewrites CAF's error for an unregistered type, and returns any other error unchanged.
  [[nodiscard]] caf::error explain_unsent(const caf::error& failure) const;

private:
  const std::uint64_t id_;
  const node_id self_;
  /// They refer to the configuration of the actor system.
  std::unordered_set<std::string_view> registered_;
};

} // namespace caf_gossip
