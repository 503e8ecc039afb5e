#include "actors/cluster/gossiper/consensus/consensus_registry.hpp"

#include <atomic>
#include <string>
#include <utility>

#include "actors/cluster/time/clocks.hpp"
#include "caf_gossip/consensus_handle.hpp"

namespace caf_gossip {

namespace {

std::uint64_t next_id() {
  static std::atomic<std::uint64_t> last{0};
  return ++last;
}

} // namespace

// What a check's owner handed over is neither copied nor destroyed under the lock: it may be a
// handle, or anything else that calls back.

expected<std::uint64_t> consensus_registry::refuse(errc code, std::string text) {
  ++refused_;
  return fail(code, std::move(text));
}

expected<std::uint64_t> consensus_registry::add(consensus_check check, callback tell) {
  // Only a registry knows what is allowed; the actor's must not be waited for.
  const auto valid = consensus_checks{}.add(0, check);
  item fresh;
  if (tell)
    fresh.tell = std::make_shared<const callback>(std::move(tell));
  const std::lock_guard guard{mutex_};
  if (!valid)
    return refuse(valid.error().code, valid.error().text);
  if (is_closed_)
    return refuse(errc::already_stopped, "the actor system is shutting down");
  if (items_.size() >= consensus_checks::checks_max)
    return refuse(errc::limit_reached, "the limit of "
                                           + std::to_string(consensus_checks::checks_max)
                                           + " consensus checks is reached");
  const auto id = next_id();
  items_.emplace(id, std::move(fresh));
  pending_.added.emplace(id, std::move(check));
  has_any_ = true;
  // Under the lock, so that the actor is still there: it closes the registry before it ends.
  wake_up_->request();
  return id;
}

void consensus_registry::remove(std::uint64_t id) {
  decltype(items_)::node_type known;
  decltype(pending_.added)::node_type unseen;
  const std::lock_guard guard{mutex_};
  known = items_.extract(id);
  if (known.empty())
    return;
  unseen = pending_.added.extract(id);
  if (unseen.empty())
    pending_.removed.push_back(id);
  changed_.notify_all();
  wake_up_->request();
}

consensus_registry::value_ptr consensus_registry::value(std::uint64_t id) const {
  const std::lock_guard guard{mutex_};
  const auto found = items_.find(id);
  return found == items_.end() ? nullptr : found->second.value;
}

consensus_registry::value_ptr consensus_registry::wait(std::uint64_t id, milliseconds limit) const {
  const auto deadline = deadline_after(limit);
  const auto is_stopped = [](const gossiper& core) {
    return core.state() == gossiper_state::stopped;
  };
  std::unique_lock guard{mutex_};
  for (bool is_late = false;;) {
    const auto found = items_.find(id);
    if (found == items_.end())
      return nullptr;
    if (found->second.value || is_late || state_->read(is_stopped))
      return found->second.value;
    ++waiting_;
    is_late = changed_.wait_until(guard, deadline) == std::cv_status::timeout;
    --waiting_;
  }
}

consensus_stats consensus_registry::stats() const {
  const std::lock_guard guard{mutex_};
  return {items_.size(), refused_, waiting_};
}

// -- for the consensus actor ----------------------------------------------------------------------

consensus_registry::changes consensus_registry::take() {
  const std::lock_guard guard{mutex_};
  has_any_ = !items_.empty();
  return std::exchange(pending_, {});
}

consensus_registry::delivery consensus_registry::set(std::uint64_t id, value_ptr now) {
  // These two take old values, which are so destroyed after the lock is released.
  auto replaced = now;
  value_ptr skipped;
  const std::lock_guard guard{mutex_};
  const auto found = items_.find(id);
  if (found == items_.end())
    return {};
  auto& check = found->second;
  check.value.swap(replaced);
  changed_.notify_all();
  if (!check.tell || (!replaced && !now))
    return {};
  if (!std::exchange(check.is_delivering, true))
    return {.first = notification{check.tell, std::move(now)}};
  if (check.undelivered.size() == notifications_max) {
    skipped = std::exchange(check.undelivered.back(), std::move(now));
    return {.has_overflowed = !std::exchange(check.has_overflowed, true)};
  }
  check.undelivered.push_back(std::move(now));
  return {};
}

std::optional<consensus_registry::notification>
consensus_registry::next_notification(std::uint64_t id) {
  const std::lock_guard guard{mutex_};
  const auto found = items_.find(id);
  if (found == items_.end())
    return std::nullopt;
  auto& check = found->second;
  if (check.undelivered.empty()) {
    check.is_delivering = check.has_overflowed = false;
    return std::nullopt;
  }
  notification next{check.tell, std::move(check.undelivered.front())};
  check.undelivered.pop_front();
  return next;
}

void consensus_registry::wake() {
  const std::lock_guard guard{mutex_};
  changed_.notify_all();
}

void consensus_registry::close() {
  decltype(items_) known;
  changes unseen;
  const std::lock_guard guard{mutex_};
  is_closed_ = true;
  known.swap(items_);
  unseen = std::exchange(pending_, {});
  changed_.notify_all();
}

// -- for the owner of a check ---------------------------------------------------------------------

consensus_registration::consensus_registration(std::shared_ptr<consensus_registry> registry,
                                               std::uint64_t id)
    : registry_(std::move(registry)), id_(id) {}

consensus_registration::consensus_registration(consensus_registration&& other) noexcept
    : registry_(std::move(other.registry_)), id_(std::exchange(other.id_, 0)) {}

consensus_registration& consensus_registration::operator=(consensus_registration&& other) noexcept {
  consensus_registration old{std::move(*this)};
  registry_ = std::move(other.registry_);
  id_ = std::exchange(other.id_, 0);
  return *this;
}

consensus_registration::~consensus_registration() {
  if (registry_)
    registry_->remove(id_);
}

std::uint64_t consensus_registration::release() {
  registry_ = nullptr;
  return std::exchange(id_, 0);
}

consensus_registration::value_ptr consensus_registration::current() const {
  return registry_ ? registry_->value(id_) : nullptr;
}

consensus_registration::value_ptr
consensus_registration::await(std::chrono::milliseconds limit) const {
  return registry_ ? registry_->wait(id_, limit) : nullptr;
}

} // namespace caf_gossip
