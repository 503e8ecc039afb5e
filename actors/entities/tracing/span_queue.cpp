#include "actors/entities/tracing/span_queue.hpp"

#include <algorithm>
#include <cassert>
#include <random>

#include "actors/entities/tracing/export_pause.hpp"
#include "actors/entities/tracing/trace_data.hpp"
#include "caf_gossip/base/text/thrown.hpp"

namespace caf_gossip::detail {

namespace {

constexpr std::chrono::minutes drop_warning_interval{1};

std::size_t estimated_bytes(const span_record& span) {
  auto bytes = sizeof(span_record) + sizeof(trace_data) + span.name.size()
               + (span.error ? span.error->size() : 0);
  const auto& context = trace_data::of(span.context);
  for (const auto* header : {context.tracestate.get(), context.baggage.get()})
    bytes += header != nullptr ? header->size() : 0;
  for (const auto& [key, value] : span.attributes) {
    const auto* text = std::get_if<std::string>(&value);
    bytes +=
        sizeof(span_attributes::value_type) + key.size() + (text != nullptr ? text->size() : 0);
  }
  return bytes;
}

} // namespace

void span_queue::push(span_record span) {
  const auto bytes = estimated_bytes(span);
  const lock guard{mutex_};
  if (is_stopping_)
    return drop(1, "the export has stopped");
  if (spans_.size() >= limits_.queue_spans_max || bytes_ + bytes > queue_bytes_max)
    return drop(1, "the queue is full; sample fewer traces with OTEL_TRACES_SAMPLER");
  if (!is_running_ && thrown_by([this] {
        thread_ = std::thread{&span_queue::run, shared_from_this()};
      }))
    return drop(1, "cannot start a thread");
  is_running_ = true;
  const bool had_full_batch = has_full_batch();
  bytes_ += bytes;
  spans_.push_back(std::move(span));
  if (spans_.size() == 1 || has_full_batch() != had_full_batch)
    changed_.notify_all();
}

void span_queue::stop(duration limit) {
  lock guard{mutex_};
  assert(!is_stopping_);
  is_stopping_ = true;
  changed_.notify_all();
  // A sink may remove itself.
  const bool is_own_thread = thread_.get_id() == std::this_thread::get_id();
  changed_.wait_for(guard, limit, [&] { return !is_running_ || is_own_thread; });
  drop(spans_.size(), "they were still queued when the export stopped");
  spans_.clear();
  bytes_ = 0;
  guard.unlock();
  exporter_.cancel();
  if (is_own_thread)
    thread_.detach();
  else if (thread_.joinable())
    thread_.join();
  guard.lock();
  warn_of_drops(guard);
}

void span_queue::run() {
  lock guard{mutex_};
  for (;;) {
    changed_.wait(guard, [this] { return is_stopping_ || !spans_.empty(); });
    changed_.wait_for(guard, limits_.delay, [this] { return is_stopping_ || has_full_batch(); });
    if (spans_.empty())
      break;
    const auto retry_after = export_batch(guard, take_batch());
    if (!is_stopping_ && std::chrono::steady_clock::now() >= next_warning_)
      warn_of_drops(guard);
    if (retry_after > duration::zero()) // It also holds for the next batch.
      pause(guard, 1, retry_after);
  }
  assert(is_stopping_ && bytes_ == 0);
  is_running_ = false;
  changed_.notify_all();
}

bool span_queue::has_full_batch() const {
  return spans_.size() >= limits_.batch_spans_max || bytes_ >= batch_bytes_max;
}

std::vector<span_record> span_queue::take_batch() {
  std::vector<span_record> batch;
  std::size_t bytes = 0;
  while (!spans_.empty() && batch.size() < limits_.batch_spans_max && bytes < batch_bytes_max) {
    bytes += estimated_bytes(batch.emplace_back(std::move(spans_.front())));
    spans_.pop_front();
  }
  bytes_ -= bytes;
  return batch;
}

duration span_queue::export_batch(lock& guard, std::vector<span_record> batch) {
  export_result result;
  for (std::uint32_t attempt = 1;; ++attempt) {
    guard.unlock();
    if (const auto thrown = thrown_by([&] { result = exporter_.send(batch); }))
      result = {batch.size(), "the span sink threw: " + printable(*thrown)};
    guard.lock();
    if (!result.retry_after || attempt == attempts_max || is_stopping_)
      break;
    pause(guard, attempt, *result.retry_after);
  }
  assert(result.rejected <= batch.size());
  reports_->exported += batch.size() - result.rejected;
  drop(result.rejected, result.reason);
  // Handlers must not wait in `push` while the batch is freed.
  guard.unlock();
  batch.clear();
  if (const auto now = std::chrono::steady_clock::now();
      !result.warning.empty() && now >= next_collector_warning_) {
    next_collector_warning_ = now + drop_warning_interval;
    reports_->warn(result.warning);
  }
  guard.lock();
  return result.retry_after.value_or(duration::zero());
}

void span_queue::pause(lock& guard, std::uint32_t attempt, duration retry_after) {
  // The queue may overflow for minutes before the batch ends.
  if (retry_after > duration::zero() && std::chrono::steady_clock::now() >= next_warning_)
    warn_of_drops(guard);
  std::random_device device;
  const auto time = export_pause(attempt, retry_after, std::uniform_real_distribution{}(device));
  changed_.wait_for(guard, time, [this] { return is_stopping_; });
}

void span_queue::drop(std::size_t count, std::string_view reason) {
  if (count == 0)
    return;
  reports_->dropped += count;
  unreported_drops_ += count;
  drop_reason_ = reason;
}

void span_queue::warn_of_drops(lock& guard) {
  if (unreported_drops_ == 0)
    return;
  next_warning_ = std::chrono::steady_clock::now() + drop_warning_interval;
  const auto text =
      "dropped " + std::to_string(std::exchange(unreported_drops_, 0)) + " spans: " + drop_reason_;
  guard.unlock();
  reports_->warn(text);
  guard.lock();
}

} // namespace caf_gossip::detail
