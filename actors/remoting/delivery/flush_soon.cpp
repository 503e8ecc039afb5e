#include "actors/remoting/delivery/flush_soon.hpp"

#include <cstddef>
#include <utility>

#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/ref_counted.hpp>
#include <caf/resumable.hpp>

#include "actors/cluster/threads/actor_thread.hpp"
#include "actors/remoting/delivery/inline_dispatcher.hpp"
#include "seam/runtime.hpp"

namespace caf_gossip {

namespace {

class flush_job final : public compat::job {
public:
  flush_job(std::shared_ptr<net::letter_stream> stream, const detail::execution_unit* yields_to)
      : stream_(std::move(stream)), yields_to_(yields_to) {}

  resume_result resume(detail::execution_unit* ctx, std::size_t) override {
    if (std::exchange(yields_to_, nullptr) == ctx)
      return resume_later;
    stream_->flush();
    return awaiting_message;
  }

private:
  const std::shared_ptr<net::letter_stream> stream_;
  /// Until the first turn.
  const detail::execution_unit* yields_to_;
};

} // namespace

void flush_soon(const std::shared_ptr<net::letter_stream>& stream, caf::actor_system& sys,
                detail::execution_unit* ctx) {
  if (inline_dispatcher::flush_after_batch(stream, ctx))
    return;
  if (ctx == nullptr)
    return stream->flush();
  if (auto* const own = actor_thread::current_entrance())
    return compat::run_later(*own, new flush_job(stream, nullptr));
  // A work-stealing worker puts a new job first in its queue, and a job that yields last.
  compat::run_later(*ctx,
                    new flush_job(stream, compat::has_policy(sys, "stealing") ? ctx : nullptr));
}

} // namespace caf_gossip
