/// Which of the actors with one name gets a message, for `router` (cluster.hpp).
#pragma once

#include <chrono>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>

#include "caf_gossip/base/gossip/hashing.hpp"
#include "caf_gossip/base/labels.hpp"
#include "caf_gossip/caf_version.hpp"

namespace caf_gossip {

namespace route {

/// Each in turn.
struct round_robin {};

struct random {};

/// Of two random ones the one whose member is less loaded (Mitzenmacher: the power of two choices).
/// Each member publishes its load as a `double` under this key of the cluster's state. A member
/// that does not counts as not loaded.
struct least_loaded {
  std::string key = "load";
};

/// Messages with the same key go to the same actor. When an actor goes, only its keys move
/// (Thaler, Ravishankar: highest random weight).
struct by_key {
  /// Calculates the key of a message. It is called in the thread of the sender, or of the
  /// connection that brought the message. If it throws, the message fails as `not_delivered`.
  std::function<std::uint64_t(const detail::message_content&)> key;
};

/// All of them. To a request the first answer counts.
struct broadcast {};

/// One that has room; while none has, messages wait in order. A message takes room until its actor
/// answers it or ends. Each router counts its own messages, and is their sender for the actor.
struct idle {
  /// Messages that one actor has at a time, at least 1.
  std::size_t at_once = 1;
  /// A message that has taken room for so long fails, and its actor may still work on it. 0 =
  /// never.
  std::chrono::milliseconds limit{0};
};

[[nodiscard]] inline std::uint64_t hash_key(std::string_view key) {
  return hash_bytes(key.data(), key.size());
}

[[nodiscard]] inline std::uint64_t hash_key(std::integral auto key) {
  return mix(static_cast<std::uint64_t>(key), 0);
}

/// Returns `by_key` for messages that begin with a `Message`: `key_of` returns its text or number.
/// All other messages share one key.
template <class Message, class KeyOf>
[[nodiscard]] by_key by_key_of(KeyOf key_of) {
  return {[key_of = std::move(key_of)](const detail::message_content& what) -> std::uint64_t {
    return what.size() > 0 && what.match_element<Message>(0)
               ? hash_key(key_of(what.get_as<Message>(0)))
               : 0;
  }};
}

} // namespace route

using routing_policy = std::variant<route::round_robin, route::random, route::least_loaded,
                                    route::by_key, route::broadcast, route::idle>;

/// Applies a policy to the actors in the zone of this node (`gossip.zone`), and to all actors only
/// while that zone has none. With `route::idle`, other zones get the messages that the own zone has
/// no room for. It has no effect on a node without a zone, and is not for `route::broadcast`.
struct prefer_zone {
  routing_policy policy{};
};

/// Applies a policy only to the actors whose members have all these labels. While there are none,
/// messages wait as for a name without actors.
struct with_labels {
  label_map labels;
  routing_policy policy{};
  /// As with `prefer_zone`, among those actors.
  bool prefers_zone = false;
};

/// What happens to messages while no actor has the name.
struct routing_limits {
  /// A message fails after this time.
  std::chrono::milliseconds wait{5000};
  /// Messages that wait at most, with `route::idle` also for room. Further ones fail at once.
  std::size_t waiting_max = 1000;
};

} // namespace caf_gossip
