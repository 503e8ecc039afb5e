#include "actors/links/flush_soon.hpp"

#include <cstddef>
#include <utility>

#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/atom.hpp>
#include <caf/execution_unit.hpp>
#include <caf/ref_counted.hpp>
#include <caf/resumable.hpp>

#include "actors/links/inline_dispatcher.hpp"

namespace caf_gossip {

namespace {

class flush_job final : public caf::resumable, public caf::ref_counted {
public:
  flush_job(std::shared_ptr<net::letter_stream> stream, caf::execution_unit* sender)
      : stream_(std::move(stream)), sender_(sender) {}

  resume_result resume(caf::execution_unit* ctx, std::size_t) override {
    // A work-stealing worker puts a new job first in its queue, and a job that yields last.
    if (std::exchange(sender_, nullptr) == ctx && is_work_stealing(ctx->system()))
      return resume_later;
    stream_->flush();
    return awaiting_message;
  }
  void intrusive_ptr_add_ref_impl() override { ref(); }
  void intrusive_ptr_release_impl() override { deref(); }

private:
  static bool is_work_stealing(const caf::actor_system& sys) {
    constexpr auto stealing = caf::atom("stealing");
    return get_or(sys.config(), "scheduler.policy", stealing) == stealing;
  }

  const std::shared_ptr<net::letter_stream> stream_;
  /// Until the first turn.
  const caf::execution_unit* sender_;
};

} // namespace

void flush_soon(const std::shared_ptr<net::letter_stream>& stream, caf::execution_unit* ctx) {
  if (inline_dispatcher::flush_after_batch(stream, ctx))
    return;
  if (ctx == nullptr)
    stream->flush();
  else
    ctx->exec_later(new flush_job(stream, ctx)); // which owns it from now on
}

} // namespace caf_gossip
