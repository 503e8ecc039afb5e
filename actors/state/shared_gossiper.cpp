#include "actors/state/shared_gossiper.hpp"

#include "actors/clocks.hpp"

namespace caf_gossip {

shared_gossiper::shared_gossiper(const config& cfg, std::uint64_t seed, time_source now,
                                 const std::shared_ptr<node_signatures>& signatures)
    : now_(std::move(now)), clock_(wall_clock(now_())), node_(cfg, seed, clock_, signatures) {}

gossiper_status shared_gossiper::status() const {
  return read([this](const gossiper& core) {
    return gossiper_status{core.state(),           core.self(), core.ticks(),
                           core.peers().size(),    is_whole_,   core.entries(),
                           core.entries_expected()};
  });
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
