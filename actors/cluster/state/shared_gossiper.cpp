#include "actors/cluster/state/shared_gossiper.hpp"

#include "actors/cluster/time/clocks.hpp"
#include "caf_gossip/planes/node_core.hpp"

namespace caf_gossip {

shared_gossiper::shared_gossiper(const config& cfg, std::uint64_t seed, time_source now,
                                 const std::shared_ptr<node_signatures>& signatures)
    : now_(std::move(now)),
      clock_(wall_clock(now_())),
      node_(std::make_unique<node_core>(cfg, seed, clock_, signatures)),
      state_(node_->state()) {}

shared_gossiper::~shared_gossiper() = default;

void shared_gossiper::on_progress(std::shared_ptr<wake_up> waiter) {
  const lock guard{mutex_};
  on_progress_ = std::move(waiter);
}

node_outcome shared_gossiper::step(const std::function<void(node_core&, time_point)>& call) {
  if (on_outcome_)
    on_outcome_->reset();
  lock guard{mutex_};
  apply_pending_exclusion();
  const auto now = now_();
  call(*node_, now);
  auto result = node_->take_outcome(now, planes::state);
  leave(guard, true);
  return result;
}

void shared_gossiper::apply_pending_exclusion() {
  if (has_pending_exclusion_ && has_pending_exclusion_.exchange(false))
    state_.exclude("another process runs as '" + state_.self().id
                   + "', so other members ignore this node's writes");
}

void shared_gossiper::leave(lock& guard, bool is_step) {
  const auto& core = node_->state();
  ++calls_;
  is_whole_ = core.is_whole() && (!followed_ || core.self().incarnation == *followed_);
  is_stopping_.store(core.state() == gossiper_state::stopping, std::memory_order_release);
  has_refusals_.store(!core.refusals().empty(), std::memory_order_release);
  entries_.store(core.entries(), std::memory_order_release);
  entries_expected_.store(core.entries_expected(), std::memory_order_release);
  const auto deadline = node_->next_deadline(planes::state);
  const bool is_awaited = deadline < next_deadline_.exchange(deadline) || core.has_outcome();
  const std::pair stand{core.revision(), core.is_whole()};
  const bool has_changed = std::exchange(stand_, stand) != stand;
  const bool has_waiters = waiting_ > 0;
  auto* const requests = on_progress_.get();
  guard.unlock();
  if (has_waiters)
    called_.notify_all();
  if (requests != nullptr)
    requests->request();
  if (is_awaited && !is_step)
    wake();
  if (has_changed)
    for (const auto& whom : on_change_)
      whom->request();
}

gossiper_status shared_gossiper::status() const {
  return read([this](const gossiper& core) {
    return gossiper_status{core.state(),           core.self(), core.ticks(),
                           core.peers().size(),    is_whole_,   core.entries(),
                           core.entries_expected()};
  });
}

void shared_gossiper::run_without_follower() {
  const lock guard{mutex_};
  followed_.reset();
}

void shared_gossiper::followed(std::uint64_t incarnation) {
  with([&](gossiper&, time_point) { followed_ = incarnation; });
}

namespace {

/// Counts one more while it lives, even when code of the user throws.
class counted {
public:
  explicit counted(std::atomic<std::uint64_t>& what) : what_(what) { ++what_; }
  ~counted() { --what_; }
  counted(const counted&) = delete;
  counted& operator=(const counted&) = delete;

private:
  std::atomic<std::uint64_t>& what_;
};

} // namespace

bool shared_gossiper::wait_until(const std::function<bool()>& done, milliseconds limit) const {
  const auto deadline = deadline_after(limit);
  const counted me{waiting_};
  for (;;) {
    const auto seen = read([this](const gossiper&) { return calls_; });
    if (done())
      return true;
    lock guard{mutex_};
    if (!called_.wait_until(guard, deadline, [&] { return calls_ != seen; }))
      return false;
  }
}

std::vector<blocked_view> shared_gossiper::blocks() const {
  std::vector<blocked_view> result;
  for (const auto& who : read([](const gossiper& core) { return core.blocks(); }))
    result.push_back({who.id, who.incarnation, who.reason, clock_.at(who.since)});
  return result;
}

} // namespace caf_gossip
