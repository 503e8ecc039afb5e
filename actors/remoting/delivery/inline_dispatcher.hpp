/// Runs the receivers of remote messages on the thread that has read the messages.
///
/// Most handlers take less time than waking one of CAF's workers. The actors that one read makes
/// ready form a batch. The reader thread runs the batch for a limited time, passes the rest to the
/// scheduler, and then flushes what the batch has sent.
#pragma once

#include <memory>

#include <caf/fwd.hpp>

#include "caf_gossip/net/letter_stream.hpp"
#include "seam/runtime.hpp"

namespace caf_gossip {

class actor_thread;
class inline_batch;

/// A base of actors that run inline like all others, but must not depend on a free worker.
class has_fallback_thread {
public:
  /// Runs the actor when a reader thread does not. nullptr = CAF's scheduler.
  [[nodiscard]] virtual actor_thread* fallback_thread() const = 0;

protected:
  ~has_fallback_thread() = default;
};

/// The execution unit with which a connection enqueues remote messages. It collects the actors that
/// become ready, until everything that has arrived is in their mailboxes.
///
/// Threads: the thread that reads the connection.
class inline_dispatcher final : public compat::custom_unit {
public:
  explicit inline_dispatcher(caf::actor_system* sys);
  ~inline_dispatcher() override;
  inline_dispatcher(const inline_dispatcher&) = delete;
  inline_dispatcher& operator=(const inline_dispatcher&) = delete;

  void exec_later(caf::resumable* job) override;

  /// Returns the collected actors as the result of `letter_reader::on_turn_done`.
  [[nodiscard]] std::unique_ptr<net::letter_work> take();

  /// Do the actors that `ctx` makes ready join a batch? `ctx` may be nullptr.
  [[nodiscard]] static bool is_inline(const detail::execution_unit* ctx);

  /// If this thread runs a batch, or `ctx` collects one, flushes `stream` after that batch and
  /// returns true. `ctx` may be nullptr.
  [[nodiscard]] static bool flush_after_batch(const std::shared_ptr<net::letter_stream>& stream,
                                              detail::execution_unit* ctx);

private:
  inline_batch& batch();

  const std::size_t workers_;
  const std::size_t max_throughput_;
  std::unique_ptr<inline_batch> batch_;
};

} // namespace caf_gossip
