#include "actors/links/open_requests.hpp"

#include <chrono>
#include <utility>

#include "actors/ending.hpp"

namespace caf_gossip {

namespace {

/// A number has the place in its lower bits, and random ones above. CAF uses 60 bits.
constexpr unsigned place_bits = 20;
constexpr std::uint64_t place_mask = (std::uint64_t{1} << place_bits) - 1;
static_assert(open_requests::size_max == place_mask + 1);

} // namespace

std::optional<caf::message_id> open_requests::add(request what) {
  const std::lock_guard guard{mutex_};
  if (free_.empty()) {
    if (places_.size() >= size_max)
      return std::nullopt;
    free_.push_back(static_cast<std::uint32_t>(places_.size()));
    places_.emplace_back();
  }
  const auto at = free_.back();
  free_.pop_back();
  const auto category = what.id.category();
  const auto secret = numbers_.next() | std::uint64_t{1} << place_bits; // never 0
  const auto number = ((secret & ~place_mask) | at) & caf::message_id::request_id_mask;
  places_[at] = {number, std::move(what)};
  return caf::message_id{number}.with_category(category);
}

std::optional<open_requests::request> open_requests::take(caf::message_id number) {
  const auto wanted = number.request_id().integer_value();
  const auto at = wanted & place_mask;
  const std::lock_guard guard{mutex_};
  if (wanted == 0 || at >= places_.size() || places_[at].number != wanted)
    return std::nullopt;
  free_.push_back(static_cast<std::uint32_t>(at));
  return std::exchange(places_[at], {}).what;
}

template <class Predicate>
std::vector<open_requests::request> open_requests::take_if(const Predicate& is_meant) {
  std::vector<request> result;
  const std::lock_guard guard{mutex_};
  for (std::size_t at = 0; at < places_.size(); ++at)
    if (places_[at].number != 0 && is_meant(places_[at].what)) {
      free_.push_back(static_cast<std::uint32_t>(at));
      result.push_back(std::exchange(places_[at], {}).what);
    }
  return result;
}

std::vector<open_requests::request> open_requests::take_all(const member_link* over,
                                                            std::optional<std::uint64_t> target,
                                                            const caf::actor_control_block* asker) {
  return take_if([&](const request& one) {
    return one.over.get() == over && (!target || one.target == *target)
           && (asker == nullptr || one.asker == asker);
  });
}

std::vector<open_requests::request> open_requests::take_of_ended(const member_link* over) {
  return take_if(
      [&](const request& one) { return one.over.get() == over && has_ended(*one.asker->get()); });
}

std::vector<open_requests::request> open_requests::take_stale(time_point now) {
  {
    const std::lock_guard guard{mutex_};
    if (now < next_sweep_)
      return {};
    next_sweep_ = now + std::chrono::seconds{1};
  }
  return take_if([&](const request& one) { return one.sent_at + std::chrono::minutes{1} <= now; });
}

} // namespace caf_gossip
