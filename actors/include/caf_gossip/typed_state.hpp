/// Values of any type that CAF can inspect, as bytes of the cluster's state.
///
/// All members must know a type in the same form: there is no description of it in the bytes.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <caf/deserializer.hpp>
#include <caf/message.hpp>
#include <caf/serializer.hpp>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/base/member_ref.hpp"
#include "caf_gossip/caf_version.hpp"
#include "caf_gossip/detail/fields.hpp"
#include "caf_gossip/detail/serializable.hpp"
#include "caf_gossip/state/event.hpp"
#include "caf_gossip/state/message.hpp"

#if CAF_GOSSIP_CAF_1
#  include "caf_gossip/detail/caf_enums.hpp"
#  include "caf_gossip/detail/caf_fallbacks.hpp"
#  include "caf_gossip/detail/std_optional.hpp"
#endif

namespace caf_gossip {

/// Calls `write` with a serializer and returns the bytes. Errors: those of `to_bytes`.
[[nodiscard]] expected<byte_buffer>
written_by(const std::function<caf::error(caf::serializer&)>& write);

/// Calls `read` with a deserializer of `bytes`. `write` saves the result, for a check of its
/// bit vectors, and may be empty. Errors: those of `from_bytes`.
[[nodiscard]] expected<void> read_by(const std::function<caf::error(caf::deserializer&)>& read,
                                     const byte_buffer& bytes,
                                     const std::function<caf::error(caf::serializer&)>& write = {});

/// Errors: invalid_argument, when the type's own inspect fails or throws, and when the value holds
/// the handle of an actor, which no other node could read. CAF 0.17 omits a `caf::message` and
/// the context of a `caf::error` without an error; `cluster::set` detects both.
template <class T>
[[nodiscard]] expected<byte_buffer> to_bytes(const T& value) {
  return written_by([&](caf::serializer& sink) { return detail::apply(sink, value); });
}

/// Errors: invalid_argument, when `bytes` are not exactly one T, or CAF would change an empty
/// `std::vector<bool>` in it (internals/serialization.md).
template <class T>
[[nodiscard]] expected<T> from_bytes(const byte_buffer& bytes) {
  T result{};
  std::function<caf::error(caf::serializer&)> write;
  if constexpr (serializable<T>)
    write = [&](caf::serializer& sink) { return detail::apply(sink, result); };
  auto done = read_by([&](caf::deserializer& source) { return detail::apply(source, result); },
                      bytes, write);
  if (!done)
    return tl::unexpected<error>{done.error()};
  return result;
}

/// A member has changed a value that subscribers read as a T (`subscribe_state<T>`, `as<T>`).
template <class T>
struct state_changed {
  node_id member_id;
  std::string key;
  /// Only for an entry of a map.
  std::optional<std::string> map_key;
  /// Nothing when the value was removed, or its member is gone.
  std::optional<T> value;
};

template <class Inspector, class T>
detail::inspect_result<Inspector> inspect(Inspector& f, state_changed<T>& x) {
  return inspect_fields(f, "state_changed", "member_id, key, map_key, value", x.member_id, x.key,
                        x.map_key, x.value);
}

/// Selects batches in `subscribe_state` and `subscribe_prefix`.
struct in_batches_t {};
inline constexpr in_batches_t in_batches;

/// A value of one member, or an entry of its map.
struct state_entry {
  node_id member_id;
  std::string key;
  /// Only for an entry of a map.
  std::optional<std::string> map_key;
  /// Empty for a removed entry.
  byte_buffer value;

  friend bool operator==(const state_entry&, const state_entry&) = default;
};

/// The current state of some entries of all members, this node included. A batch names an entry at
/// most once. It may name an unchanged entry, or remove an entry that the subscriber never had.
struct entries_changed {
  /// The key or prefix of the subscription.
  std::string key;
  bool is_prefix = false;
  /// A snapshot begins, so the subscriber discards what it has from this subscription.
  bool starts_snapshot = false;
  /// The snapshot has ended, and this node has received the state of all members.
  bool is_loaded = false;
  std::vector<state_entry> changed{};
  /// A removed or replaced map, and a member that is gone, are listed entry by entry.
  std::vector<state_entry> removed{};

  /// Returns both lists as one. A removed entry has no value, and neither has an entry that is not
  /// a T, so that no outdated value stays. `from_bytes<T>` tells what is wrong with that entry.
  template <class T>
  [[nodiscard]] std::vector<state_changed<T>> as() const {
    std::vector<state_changed<T>> result;
    result.reserve(changed.size() + removed.size());
    for (const auto& entry : changed) {
      result.push_back({entry.member_id, entry.key, entry.map_key, std::nullopt});
      if (auto value = from_bytes<T>(entry.value))
        result.back().value = std::move(*value);
    }
    for (const auto& entry : removed)
      result.push_back({entry.member_id, entry.key, entry.map_key, std::nullopt});
    return result;
  }

  friend bool operator==(const entries_changed&, const entries_changed&) = default;
};

CAF_GOSSIP_FIELDS(state_entry, member_id, key, map_key, value)
CAF_GOSSIP_FIELDS(entries_changed, key, is_prefix, starts_snapshot, is_loaded, changed, removed)

/// Makes the message for a subscriber, an empty one when the value is of another type.
using update_decoder = caf::message (*)(const gossip_update&);

/// Returns nothing when the value is of another type.
template <class T>
[[nodiscard]] std::optional<state_changed<T>> change_in(const gossip_update& update) {
  state_changed<T> change{update.member_id, update.key, update.map_key, std::nullopt};
  if (!update.removed) {
    auto value = from_bytes<T>(update.value);
    if (!value)
      return std::nullopt;
    change.value = std::move(*value);
  }
  return change;
}

template <class T>
[[nodiscard]] caf::message decode_update(const gossip_update& what) {
#if CAF_GOSSIP_CAF_1
  static_assert(caf::has_type_id_v<state_changed<T>>,
                "add caf_gossip::state_changed<T> to a block of type ids, or use observe_state");
#endif
  auto change = change_in<T>(what);
  return change ? caf::make_message(std::move(*change)) : caf::message{};
}

} // namespace caf_gossip
