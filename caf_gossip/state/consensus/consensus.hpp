/// Consensus checks tell whether all active members have the same value under the same keys.
///
/// A check observes agreement, it does not create it. Its result holds for the entries that this
/// node has received.
#pragma once

#include <any>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/base/member_ref.hpp"
#include "caf_gossip/base/text/thrown.hpp"
#include "caf_gossip/state/message.hpp"

namespace caf_gossip {

/// The values of one active member under the keys of a check, in their order; nothing for a key
/// that it does not have.
struct member_values {
  node_id id;
  std::vector<std::optional<byte_buffer>> values;
};

/// The values of one member, one per key of the check, all present.
using consensus_values = std::vector<byte_buffer>;

/// A check with the type of its result erased; `make_consensus_check` makes one.
struct consensus_check {
  std::vector<std::string> keys;
  /// Returns the result for the values of one member; an empty one when they cannot be read. An
  /// exception counts as an empty result and is reported.
  std::function<std::any(const consensus_values&)> extract;
  /// Compares two results of `extract`, neither empty. May throw like `extract`.
  std::function<bool(const std::any&, const std::any&)> equal;
};

/// The types that members can agree on.
template <class T>
concept consensus_value = std::equality_comparable<T> && std::copyable<T>;

/// `extract` takes `const consensus_values&` and returns T or std::optional<T>. Every evaluation
/// calls it for every member, so it must have no side effects.
template <consensus_value T, class Extract>
consensus_check make_consensus_check(std::vector<std::string> keys, Extract extract) {
  consensus_check result;
  result.keys = std::move(keys);
  result.extract = [extract = std::move(extract)](const consensus_values& values) {
    std::optional<T> found = extract(values);
    return found ? std::any{std::in_place_type<T>, *std::move(found)} : std::any{};
  };
  result.equal = [](const std::any& left, const std::any& right) {
    return std::any_cast<const T&>(left) == std::any_cast<const T&>(right);
  };
  return result;
}

/// The same for one key: `extract` takes `const byte_buffer&`.
template <consensus_value T = std::uint64_t, std::convertible_to<std::string_view> Key,
          class Extract>
consensus_check make_consensus_check(const Key& key, Extract extract) {
  return make_consensus_check<T>(
      std::vector{std::string{std::string_view{key}}},
      [extract = std::move(extract)](const consensus_values& values) -> std::optional<T> {
        return extract(values.front());
      });
}

/// The result of one check.
struct consensus_result {
  /// True iff there is at least one member, all members have all keys, and all results are equal.
  bool agreed = false;
  /// The value that all members have; empty without agreement.
  std::any value;
  /// The exception of the extractor, and the first member for which it threw. There is no agreement
  /// then, and the members after that one were not evaluated.
  std::optional<std::pair<node_id, std::string>> thrown;
};

/// Evaluates one check for all active members, this node included. Has no side effects if the
/// functions of the check have none. Results that differ from themselves, such as NaN, are no
/// agreement.
[[nodiscard]] consensus_result check_consensus(const consensus_check& check,
                                               const std::vector<member_values>& members);

/// The registered checks with their last results.
class consensus_checks {
public:
  /// The members have reached agreement, agree on another value, or do not agree any more; or the
  /// extractor throws another exception than before.
  struct change {
    std::uint64_t id = 0;
    consensus_result now;
  };

  /// Returns the values of all active members under some keys.
  using reader = std::function<std::vector<member_values>(const std::vector<std::string>&)>;
  /// Returns a number that changes whenever the result of the `reader` for these keys does.
  using fingerprinter = std::function<std::uint64_t(const std::vector<std::string>&)>;

  /// Adds a check under an id that the caller chooses, or replaces the check with this id. Does not
  /// evaluate it yet. Errors: invalid_argument without keys, without functions or for an invalid
  /// key (reserved keys are allowed), limit_reached at `checks_max`. Nothing has changed then.
  expected<void> add(std::uint64_t id, consensus_check check);

  /// Removes a check. Returns whether there was one.
  bool remove(std::uint64_t id);

  /// Evaluates all checks and returns those whose result has changed since the last time, in the
  /// order of their ids. A new check starts without agreement. An exception in one check does not
  /// affect the others. With `fingerprint`, it skips the checks whose keys are unchanged.
  std::vector<change> evaluate(const reader& read, const fingerprinter& fingerprint = {});

  [[nodiscard]] std::size_t size() const { return checks_.size(); }

  static constexpr std::size_t checks_max = 1024;

private:
  struct entry {
    consensus_check check;
    consensus_result last;
    /// Of the values behind `last`; nothing = unknown.
    std::optional<std::uint64_t> fingerprint = std::nullopt;
  };

  std::map<std::uint64_t, entry> checks_;
};

} // namespace caf_gossip
