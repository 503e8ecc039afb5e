#include "actors/cluster/module/exit_watchdog.hpp"

#include <algorithm>
#include <cstddef>
#include <cstdio>
#include <cstdlib>
#include <future>
#include <iostream>
#include <utility>

#include <caf/actor_system.hpp>
#include <caf/message_id.hpp>
#include <caf/scheduled_actor.hpp>

#include "actors/cluster/admin/log/event_writer.hpp"
#include "actors/cluster/admin/log/line_output.hpp"
#include "actors/cluster/messages/type_ids.hpp"
#include "caf_gossip/base/text/thrown.hpp"
#include "seam/mailbox.hpp"
#include "seam/runtime.hpp"

namespace caf_gossip {

namespace {

constexpr std::chrono::milliseconds watchdog_poll{50};
/// A longer interval between two polls means that the process was frozen, which does not count.
constexpr std::chrono::milliseconds watchdog_poll_max{500};
/// A full pipe or a hung disk must not prevent the exit.
constexpr std::chrono::milliseconds last_output_limit{500};
constexpr std::size_t reported_actors_max = 8;

class worker_probe_job final : public compat::job {
public:
  explicit worker_probe_job(std::shared_ptr<void> token) : token_(std::move(token)) {}

  resume_result resume(detail::execution_unit*, std::size_t) override {
    token_.reset();
    return awaiting_message;
  }

private:
  std::shared_ptr<void> token_;
};

void write_last_output(const std::string& report, const std::string& log_file, bool is_log_json) {
  // The log writer may have terminated already.
  auto log = line_output::open(log_file, is_log_json);
  if (!log || !log->is_standard_error())
    line_output::open("stderr")->write("caf_gossip: " + report);
  if (log)
    write_log_line(*log, "shutdown_stuck", report);
  std::cout.flush();
  std::clog.flush();
  (void)std::fflush(nullptr);
}

/// Runs no destructors and no `atexit` functions, because other threads still use their objects.
[[noreturn]] void exit_with_report(const std::string& report, const std::string& log_file,
                                   bool is_log_json) {
  std::future<void> written;
  if (!thrown_by([&] {
        written = std::async(std::launch::async, write_last_output, report, log_file, is_log_json);
      }))
    (void)written.wait_for(last_output_limit);
  std::_Exit(exit_watchdog::exit_status);
}

} // namespace

exit_watchdog::exit_watchdog(const config& cfg)
    : timeout_(cfg.shutdown_timeout),
      log_file_(cfg.log_file),
      is_log_json_(cfg.log_format == "json"),
      remaining_(timeout_ + grace) {}

exit_watchdog::~exit_watchdog() {
  {
    const std::lock_guard guard{mutex_};
    is_destroyed_ = true;
    changed_.notify_all();
  }
  if (thread_.joinable())
    thread_.join();
}

void exit_watchdog::begin(bool has_to_leave) {
  if (timeout_.count() == 0)
    return;
  const std::lock_guard guard{mutex_};
  // A program that has continued for long is not charged for its earlier leave.
  if (state_ == state::paused)
    remaining_ += std::chrono::steady_clock::now() - paused_at_;
  const duration whole = timeout_ + grace;
  remaining_ = has_to_leave ? whole : std::clamp<duration>(remaining_, grace, whole);
  state_ = state::armed;
  changed_.notify_all();
  if (!thread_.joinable()) // Without a thread the shutdown continues unguarded.
    (void)thrown_by([this] { thread_ = std::thread{[this] { run(); }}; });
}

void exit_watchdog::enter(const char* step) {
  const std::lock_guard guard{mutex_};
  step_ = step;
}

void exit_watchdog::release() {
  const std::lock_guard guard{mutex_};
  if (state_ == state::armed)
    state_ = state::probing;
}

void exit_watchdog::probe(const caf::strong_actor_ptr& actor, actor_owner owner) {
  const auto* const scheduled = dynamic_cast<const caf::scheduled_actor*>(actor->get());
  std::unique_lock guard{mutex_};
  if (state_ != state::armed || scheduled == nullptr)
    return;
  const auto token = std::make_shared<bool>();
  const bool is_detached = scheduled->getf(caf::abstract_actor::is_detached_flag);
  probes_.push_back({token, actor->id(), owner == actor_owner::library && is_detached});
  guard.unlock();
  // CAF drops a response to a request that was never sent, without calling any handler.
  compat::enqueue(actor, nullptr, caf::message_id{caf::message_id::request_id_mask}.response_id(),
                  caf::make_message(directory_call{[token] {}}), nullptr);
}

void exit_watchdog::probe_workers(caf::actor_system& sys) {
  std::unique_lock guard{mutex_};
  if (state_ != state::armed)
    return;
  auto token = std::make_shared<bool>();
  worker_probe_ = token;
  guard.unlock();
  compat::schedule(sys, new worker_probe_job(std::move(token)));
}

void exit_watchdog::run() {
  std::unique_lock guard{mutex_};
  while (!is_destroyed_) {
    if (state_ == state::paused) {
      changed_.wait(guard);
      continue;
    }
    if (remaining_ <= duration::zero())
      exit_with_report(report(), log_file_, is_log_json_);
    const auto before = std::chrono::steady_clock::now();
    changed_.wait_for(guard, watchdog_poll);
    const auto now = std::chrono::steady_clock::now();
    remaining_ -= std::min<duration>(now - before, watchdog_poll_max);
    std::erase_if(probes_, [](const auto& entry) { return entry.token.expired(); });
    if (state_ == state::probing && probes_.empty() && worker_probe_.expired()) {
      state_ = state::paused;
      paused_at_ = now;
    }
  }
}

std::string exit_watchdog::report() const {
  auto text = "gossip.shutdown-timeout (" + std::to_string(timeout_.count())
              + " ms) has expired while " + step_;
  if (!worker_probe_.expired())
    text += "; all workers are stuck in handlers";
  if (std::ranges::any_of(probes_, &actor_probe::does_io))
    text += "; a call to a store or to the disk has not returned";
  for (std::size_t i = 0; i < std::min(probes_.size(), reported_actors_max); ++i)
    text += (i == 0 ? "; not terminated: actor " : ", actor ") + std::to_string(probes_[i].id);
  if (probes_.size() > reported_actors_max)
    text += " and " + std::to_string(probes_.size() - reported_actors_max) + " more";
  return text + "; exiting with status " + std::to_string(exit_status);
}

} // namespace caf_gossip
