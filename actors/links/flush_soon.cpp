#include "actors/links/flush_soon.hpp"

#include <cstddef>
#include <utility>

#include <caf/execution_unit.hpp>
#include <caf/ref_counted.hpp>
#include <caf/resumable.hpp>

namespace caf_gossip {

namespace {

/// Writes what an actor has sent when its turn is over.
class flush_job final : public caf::resumable, public caf::ref_counted {
public:
  explicit flush_job(std::shared_ptr<net::letter_stream> which) : stream_(std::move(which)) {}

  resume_result resume(caf::execution_unit*, std::size_t) override {
    stream_->flush();
    return awaiting_message;
  }
  void intrusive_ptr_add_ref_impl() override { ref(); }
  void intrusive_ptr_release_impl() override { deref(); }

private:
  const std::shared_ptr<net::letter_stream> stream_;
};

} // namespace

void flush_soon(const std::shared_ptr<net::letter_stream>& stream, caf::execution_unit* ctx) {
  if (ctx == nullptr)
    stream->flush();
  else
    ctx->exec_later(new flush_job(stream)); // which owns it from now on
}

} // namespace caf_gossip
