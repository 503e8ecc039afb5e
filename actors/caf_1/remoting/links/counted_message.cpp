#include "seam/links/counted_message.hpp"

#include <map>
#include <utility>
#include <vector>

#include "seam/messages.hpp"

namespace caf_gossip::compat {

namespace {

/// The receivers that have samples. `mutex` is a leaf.
struct sampled_receivers {
  std::mutex mutex;
  std::map<const unread_messages*, std::weak_ptr<unread_messages>> all;

  void add(const std::shared_ptr<unread_messages>& receiver) {
    const std::lock_guard guard{mutex};
    all[receiver.get()] = receiver;
  }
};

/// Never destroyed, because an actor system may be a static object.
sampled_receivers& receivers() {
  static auto* const result = new sampled_receivers;
  return *result;
}

} // namespace

bool unread_messages::has_room(std::size_t limit) {
  constexpr std::size_t samples_at_limit = 256;
  bytes_per_sample_.store(limit / samples_at_limit, std::memory_order_relaxed);
  return count_->has_room(limit) || (release_read(), count_->has_room(limit));
}

caf::mailbox_element_ptr unread_messages::add(caf::strong_actor_ptr sender, caf::message_id id,
                                              caf::message content, bool may_be_seen,
                                              std::size_t size) {
  const auto pending = bytes_since_sample_ += size + byte_count::overhead;
  if (pending >= bytes_per_sample_.load(std::memory_order_relaxed) && !content.empty()) {
    release_read();
    if (!content.unique()) // The sample of another subscriber would keep this one unread for ever.
      content = concat_copies(content, {});
    if (const auto taken = bytes_since_sample_.exchange(0); taken > 0) {
      const std::lock_guard guard{mutex_};
      samples_.push_back({content, {count_, taken - byte_count::overhead}});
    }
    receivers().add(shared_from_this());
  }
  auto element = make_element(std::move(sender), id, std::move(content));
  element_mark{element_mark::passed(may_be_seen), size}.put_on(*element);
  return element;
}

bool unread_messages::release_read() {
  std::deque<sample> samples; // released without the lock
  const std::lock_guard guard{mutex_};
  samples.swap(samples_);
  for (auto& candidate : samples)
    if (!candidate.content.unique())
      samples_.push_back(std::move(candidate));
  return !samples_.empty();
}

void release_read_messages() {
  std::unique_lock guard{receivers().mutex};
  const auto known = std::exchange(receivers().all, {});
  guard.unlock();
  for (const auto& [address, weak] : known)
    if (const auto receiver = weak.lock(); receiver && receiver->release_read())
      receivers().add(receiver);
}

} // namespace caf_gossip::compat
