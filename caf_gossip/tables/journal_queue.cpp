#include "caf_gossip/tables/journal_queue.hpp"

#include <chrono>
#include <utility>

namespace caf_gossip::data {

namespace {

/// Each attempt copies the whole table.
constexpr std::chrono::seconds snapshot_retry_pause{10};

/// About the bytes of a record without changes.
constexpr std::size_t record_overhead_bytes = 128;

} // namespace

void journal_queue::flush() {
  auto& state = context_.state;
  if (!context_.options.is_durable || !context_.is_loaded)
    return;
  if (needs_snapshot_) {
    if (pending_.empty() && context_.at.now >= retry_at_)
      emit(true, state.take_snapshot());
    return;
  }
  if (!state.has_changes() && recorded_replicas_ == context_.replicas
      && recorded_lineage_ == context_.lineage)
    return;
  if (pending_bytes_ >= state.limits().queue_bytes_max) {
    failure_ = "the disk lags by " + std::to_string(pending_bytes_) + " bytes";
    restart();
  } else if (appended_bytes_ > 2 * state.bytes() + 4 * state.limits().batch_bytes) {
    emit(true, state.take_snapshot());
  } else {
    emit(false, state.take_changes());
  }
}

void journal_queue::emit(bool is_snapshot, delta content) {
  const auto bytes = is_snapshot ? 0 : content.bytes() + record_overhead_bytes;
  pending_.push_back({++sequence_, is_snapshot, content.vector, bytes});
  pending_bytes_ += bytes;
  appended_bytes_ = is_snapshot ? 0 : appended_bytes_ + bytes;
  needs_snapshot_ = false;
  recorded_replicas_ = context_.replicas;
  recorded_lineage_ = context_.lineage;
  context_.counted.snapshots += is_snapshot ? 1 : 0;
  context_.effects.records.push_back({sequence_,
                                      {context_.options.kind, is_snapshot, context_.replicas,
                                       std::move(content), context_.lineage}});
}

void journal_queue::restart() {
  needs_snapshot_ = true;
  context_.state.stop_recording();
}

void journal_queue::on_stored(std::uint64_t sequence) {
  for (; !pending_.empty() && pending_.front().sequence <= sequence; pending_.pop_front()) {
    const auto& record = pending_.front();
    if (record.is_snapshot)
      stored_ = {};
    if (record.is_snapshot && !needs_snapshot_)
      failure_.reset();
    stored_.advance(record.vector);
    pending_bytes_ -= record.bytes;
  }
}

void journal_queue::on_failed(std::string reason) {
  failure_ = std::move(reason);
  pending_.clear();
  pending_bytes_ = 0;
  retry_at_ = context_.at.now + snapshot_retry_pause;
  restart();
}

bool journal_queue::has_stored(std::uint64_t sequence) const {
  const bool is_pending = !pending_.empty() && pending_.front().sequence <= sequence;
  return !context_.options.is_durable || (!needs_snapshot_ && !failure_ && !is_pending);
}

std::uint64_t journal_queue::stored_number(writer_id writer) const {
  return (context_.options.is_durable ? stored_ : context_.state.vector()).at(writer);
}

} // namespace caf_gossip::data
