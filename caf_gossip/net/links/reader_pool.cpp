#include "caf_gossip/net/links/reader_pool.hpp"

#include <boost/asio/post.hpp>

#include <algorithm>
#include <cassert>

namespace caf_gossip::net {

reader_pool::reader_pool(const letter_config& cfg)
    : runs_work_(cfg.runs_work_inline),
      wrap_thread_(cfg.wrap_thread),
      loops_(std::max<std::size_t>(cfg.reader_threads, 1)) {}

void reader_pool::start(loop& target) {
  std::call_once(target.started, [&] {
    if (!target.threads) // An earlier attempt may have started one of its threads.
      target.threads = std::make_unique<reading_threads>(*target.io, runs_work_);
    target.threads->start(wrap_thread_);
  });
}

void reader_pool::post(std::function<void()> task) {
  start(loops_.front());
  boost::asio::post(*loops_.front().io, std::move(task));
}

reader_pool::loop& reader_pool::loop_for(const node_id& peer) {
  assert(loops_.front().io->get_executor().running_in_this_thread());
  std::erase_if(assignments_, [](const auto& entry) { return entry.connection.expired(); });
  const auto known = std::find_if(assignments_.begin(), assignments_.end(),
                                  [&](const auto& entry) { return entry.peer == peer; });
  const auto cost = [&](const loop& candidate) -> std::ptrdiff_t {
    if (known != assignments_.end() && known->owner == &candidate)
      return -1;
    return std::count_if(assignments_.begin(), assignments_.end(),
                         [&](const auto& entry) { return entry.owner == &candidate; });
  };
  auto& best =
      *std::min_element(loops_.begin(), loops_.end(),
                        [&](const auto& lhs, const auto& rhs) { return cost(lhs) < cost(rhs); });
  start(best);
  return best;
}

void reader_pool::add(const node_id& peer, const loop& owner,
                      std::weak_ptr<letter_stream> connection) {
  assignments_.push_back({peer, &owner, std::move(connection)});
}

void reader_pool::close_all(const std::string& reason) {
  for (const auto& entry : assignments_)
    if (const auto open = entry.connection.lock())
      open->close(reason);
  for (auto& each : loops_)
    each.work.reset();
}

void reader_pool::join(std::function<void()> last) {
  auto& first = loops_.front();
  std::call_once(first.started, [] {});
  if (first.threads)
    boost::asio::post(*first.io, std::move(last));
  // Only loop 0 starts the others, and it ends first.
  for (auto& each : loops_)
    if (each.threads)
      each.threads->join();
}

} // namespace caf_gossip::net
