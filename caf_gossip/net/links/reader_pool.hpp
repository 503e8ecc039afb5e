/// The event loops that read the actor connections of a node, and which peer has which loop.
///
/// Loop 0 also opens the connections. A loop starts its threads when it is first needed.
///
/// Invariant: all connections of one peer have the same loop, so their events keep their order.
/// Threads: `post` from any thread; `loop_for`, `add` and `close_all` on loop 0; `join` on no loop.
#pragma once

#include <utility>

#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/io_context.hpp>

#include <cstddef>
#include <deque>
#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "caf_gossip/base/member_ref.hpp"
#include "caf_gossip/net/letter_stream.hpp"
#include "caf_gossip/net/links/reading_threads.hpp"

namespace caf_gossip::net {

class reader_pool {
public:
  struct loop {
    using work_guard = boost::asio::executor_work_guard<boost::asio::io_context::executor_type>;

    const std::shared_ptr<boost::asio::io_context> io =
        std::make_shared<boost::asio::io_context>(2);
    work_guard work{io->get_executor()};
    std::once_flag started;
    std::unique_ptr<reading_threads> threads;
  };

  explicit reader_pool(const letter_config& cfg);

  /// Runs `task` on loop 0.
  void post(std::function<void()> task);

  /// Returns the running loop for a new connection: that of the peer, or the least loaded one.
  [[nodiscard]] loop& loop_for(const node_id& peer);
  void add(const node_id& peer, const loop& owner, std::weak_ptr<letter_stream> connection);
  /// Closes all connections. Each loop ends when its connections have reported that.
  void close_all(const std::string& reason);

  /// Runs `last` on loop 0 if that has started, and waits for all loops. No loop starts afterwards.
  void join(std::function<void()> last);

private:
  struct assignment {
    node_id peer;
    const loop* owner = nullptr;
    std::weak_ptr<letter_stream> connection;
  };

  void start(loop& target);

  const bool runs_work_;
  const thread_wrapper wrap_thread_;
  std::deque<loop> loops_;
  std::vector<assignment> assignments_;
};

} // namespace caf_gossip::net
