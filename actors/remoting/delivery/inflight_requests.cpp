#include "actors/remoting/delivery/inflight_requests.hpp"

#include <algorithm>
#include <cassert>
#include <chrono>
#include <utility>

#include "actors/cluster/threads/ending.hpp"
#include "caf_gossip/base/gossip/hashing.hpp"
#include "seam/mailbox.hpp"

namespace caf_gossip {

namespace {

/// A number has the place in its lower bits, and random ones above. CAF uses 60 bits.
constexpr unsigned place_bits = 20;
constexpr std::uint64_t place_mask = (std::uint64_t{1} << place_bits) - 1;
static_assert(inflight_requests::size_max == place_mask + 1);

} // namespace

std::size_t inflight_requests::target_hash::operator()(const target_key& key) const noexcept {
  return mix(reinterpret_cast<std::uintptr_t>(key.first), key.second);
}

std::optional<caf::message_id> inflight_requests::add(request what) {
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
  auto& newest =
      newest_by_target_.try_emplace({what.over.get(), what.target}, no_place).first->second;
  places_[at] = {number, std::move(what), no_place, newest};
  if (newest != no_place)
    places_[newest].previous = at;
  newest = at;
  return caf::message_id{number}.with_category(category);
}

std::optional<inflight_requests::request> inflight_requests::take(caf::message_id number) {
  const auto wanted = number.request_id().integer_value();
  const auto at = wanted & place_mask;
  const std::lock_guard guard{mutex_};
  if (wanted == 0 || at >= places_.size() || places_[at].number != wanted)
    return std::nullopt;
  return vacate(static_cast<std::uint32_t>(at));
}

inflight_requests::request inflight_requests::vacate(std::uint32_t index) {
  auto vacated = std::exchange(places_[index], {});
  assert(vacated.number != 0);
  const target_key key{vacated.what.over.get(), vacated.what.target};
  if (vacated.next != no_place)
    places_[vacated.next].previous = vacated.previous;
  if (vacated.previous != no_place)
    places_[vacated.previous].next = vacated.next;
  else if (vacated.next != no_place)
    newest_by_target_.at(key) = vacated.next;
  else
    newest_by_target_.erase(key);
  free_.push_back(index);
  return std::move(vacated.what);
}

template <class Predicate>
std::vector<inflight_requests::request> inflight_requests::take_if(const Predicate& is_meant) {
  std::vector<request> result;
  const std::lock_guard guard{mutex_};
  for (std::size_t at = 0; at < places_.size(); ++at)
    if (places_[at].number != 0 && is_meant(places_[at].what))
      result.push_back(vacate(static_cast<std::uint32_t>(at)));
  return result;
}

std::vector<inflight_requests::request>
inflight_requests::take_all(const peer_connection* over, std::optional<std::uint64_t> target,
                            const caf::actor_control_block* asker) {
  const auto is_selected = [&](const request& candidate) {
    return candidate.over.get() == over && (asker == nullptr || candidate.asker == asker);
  };
  if (!target)
    return take_if(is_selected);
  std::vector<request> result;
  const std::lock_guard guard{mutex_};
  const auto newest = newest_by_target_.find({over, *target});
  for (auto next = newest == newest_by_target_.end() ? no_place : newest->second; next != no_place;)
    if (const auto index = std::exchange(next, places_[next].next);
        is_selected(places_[index].what))
      result.push_back(vacate(index));
  std::reverse(result.begin(), result.end());
  return result;
}

std::vector<inflight_requests::request>
inflight_requests::take_of_ended(const peer_connection* over) {
  return take_if([&](const request& one) {
    return one.over.get() == over && has_ended(*compat::requester_of(one.asker)->get());
  });
}

std::vector<inflight_requests::request> inflight_requests::take_stale(time_point now) {
  {
    const std::lock_guard guard{mutex_};
    if (now < next_sweep_)
      return {};
    next_sweep_ = now + std::chrono::seconds{1};
  }
  return take_if([&](const request& one) { return one.sent_at + std::chrono::minutes{1} <= now; });
}

void inflight_requests::add_returned(caf::message_id number, const request& returned) {
  if (!returned.stages.empty()) // They would keep their actors alive.
    return;
  const std::lock_guard guard{mutex_};
  returned_order_.push_back(number.request_id().integer_value());
  returned_[returned_order_.back()] = {caf::weak_actor_ptr{returned.asker.get()}, returned.id};
  if (returned_order_.size() > returned_max) {
    returned_.erase(returned_order_.front());
    returned_order_.pop_front();
  }
}

std::optional<inflight_requests::request> inflight_requests::find_returned(caf::message_id number) {
  const std::lock_guard guard{mutex_};
  const auto known = returned_.find(number.request_id().integer_value());
  auto asker = known == returned_.end() ? nullptr : known->second.first.lock();
  if (!asker)
    return std::nullopt;
  return request{std::move(asker), known->second.second, {}, nullptr, 0, true};
}

} // namespace caf_gossip
