#include "actors/remoting/relay/relay_circuits.hpp"

#include <algorithm>
#include <cassert>
#include <utility>

#include "caf_gossip/net/end_to_end_session.hpp"

namespace caf_gossip {

bool relay_circuits::circuit::admit(relay_frame_type type, std::size_t size, std::size_t in) {
  if (type == relay_frame_type::handshake) {
    handshake_bytes[in] += size;
    return size <= relay_payload_bytes_min
           && handshake_bytes[in] <= net::end_to_end_session::handshake_bytes_max;
  }
  if (type != relay_frame_type::data)
    return size <= relay_tag_bytes;
  unacknowledged_bytes[in] += size;
  return size <= window_bytes / relay_window_payloads && unacknowledged_bytes[in] <= window_bytes;
}

bool relay_circuits::open(const relay_frame& offer, std::span<const std::uint8_t> payload,
                          std::shared_ptr<net::letter_stream> origin,
                          std::shared_ptr<net::letter_stream> target) {
  assert(offer.value <= relay_payload_bytes_max);
  const std::lock_guard guard{mutex_};
  if (origin == target || circuits_.size() >= circuits_max || circuits_.contains(offer.circuit)
      || !send_frame(*target, offer, {payload.begin(), payload.end()}))
    return false;
  circuits_.emplace(offer.circuit, circuit{{std::move(origin), std::move(target)},
                                           relay_window_payloads * offer.value});
  return true;
}

bool relay_circuits::forward(const relay_frame& frame, std::span<const std::uint8_t> payload,
                             const net::letter_stream* from) {
  const std::lock_guard guard{mutex_};
  const auto found = circuits_.find(frame.circuit);
  if (found == circuits_.end())
    return false;
  auto& entry = found->second;
  const std::size_t in = entry.hops[0].get() == from ? 0 : 1;
  const std::size_t out = 1 - in;
  if (entry.hops[in].get() != from)
    return false;
  if (frame.type == relay_frame_type::credit)
    entry.unacknowledged_bytes[out] -= std::min(frame.value, entry.unacknowledged_bytes[out]);
  const bool is_forwarded =
      entry.admit(frame.type, payload.size(), in)
      && send_frame(*entry.hops[out], frame, {payload.begin(), payload.end()});
  forwarded_bytes_ += is_forwarded ? payload.size() : 0;
  if (!is_forwarded)
    send_close(frame.circuit, entry);
  if (!is_forwarded || frame.type == relay_frame_type::close)
    circuits_.erase(found);
  return true;
}

void relay_circuits::close_all(const net::letter_stream* hop) {
  const std::lock_guard guard{mutex_};
  std::erase_if(circuits_, [hop](const auto& item) {
    const bool uses_hop = item.second.hops[0].get() == hop || item.second.hops[1].get() == hop;
    if (uses_hop)
      send_close(item.first, item.second);
    return uses_hop;
  });
}

void relay_circuits::send_close(std::uint64_t number, const circuit& entry) {
  for (const auto& hop : entry.hops)
    send_frame(*hop, {relay_frame_type::close, number});
}

void relay_circuits::clear() {
  const std::lock_guard guard{mutex_};
  circuits_.clear();
}

relay_circuits::statistics relay_circuits::stats() const {
  const std::lock_guard guard{mutex_};
  statistics result{circuits_.size(), forwarded_bytes_};
  for (const auto& [number, entry] : circuits_)
    result.unacknowledged_bytes += entry.unacknowledged_bytes[0] + entry.unacknowledged_bytes[1];
  return result;
}

} // namespace caf_gossip
