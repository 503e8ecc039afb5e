#include "actors/cluster/threads/actor_thread.hpp"

#include <algorithm>
#include <string>

#include <caf/exit_reason.hpp>
#include <caf/local_actor.hpp>
#include <caf/logger.hpp>

#include "caf_gossip/base/text/thrown.hpp"
#include "seam/actors.hpp"
#include "seam/errors.hpp"
#include "seam/runtime.hpp"

namespace caf_gossip {

namespace {

thread_local detail::execution_unit* working_entrance = nullptr;

void terminate_after_exception(caf::resumable& job, detail::execution_unit& unit,
                               const std::string& text) {
  auto* const actor = dynamic_cast<caf::local_actor*>(&job);
  if (actor != nullptr && !compat::is_terminated(*actor))
    (void)thrown_by([&] {
      actor->cleanup(compat::error_of(unhandled_exception, caf::make_message(text)), &unit);
    });
}

} // namespace

bool run_for_a_while(caf::resumable& job, detail::execution_unit& unit, std::size_t messages_max) {
  auto result = caf::resumable::done;
  if (const auto thrown = thrown_by([&] { result = job.resume(&unit, messages_max); }))
    terminate_after_exception(job, unit, *thrown);
  if (result == caf::resumable::resume_later)
    return true;
  caf::intrusive_ptr_release(&job);
  return false;
}

void run_as_caf_thread(caf::actor_system& sys, const std::function<void()>& body) {
  compat::thread_started(sys);
  body();
  sys.thread_terminates();
}

actor_thread::actor_thread(caf::actor_system& sys, start_time when)
    : system_(sys), entrance_(&sys, *this), inside_(&sys) {
  const std::lock_guard guard{mutex_};
  if (when == start_time::now)
    start();
}

void actor_thread::start() {
  has_started_ = true;
  thread_ = std::thread{[this] { run_as_caf_thread(system_, [this] { run(); }); }};
}

actor_thread::~actor_thread() {
  stop();
}

detail::execution_unit* actor_thread::current_entrance() {
  return working_entrance;
}

void actor_thread::stop() {
  {
    const std::lock_guard guard{mutex_};
    is_stopped_ = true;
    has_ended_ |= !has_started_;
    wake();
  }
  if (thread_.joinable())
    thread_.join();
}

void actor_thread::add(caf::resumable* job) {
  {
    const std::lock_guard guard{mutex_};
    if (!has_ended_) {
      jobs_.push_back(job);
      return has_started_ ? wake() : start();
    }
  }
  compat::schedule(system_, job);
}

void actor_thread::set_alarm(caf::actor_id whose, time_point when, std::function<void()> what) {
  const std::lock_guard guard{mutex_};
  if (when == never)
    alarms_.erase(whose);
  else
    alarms_[whose] = {when, std::move(what)};
  wake();
}

void actor_thread::wake() {
  if (std::this_thread::get_id() == thread_.get_id())
    return;
  if (is_in_network_)
    network_->wake();
  else
    changed_.notify_all();
}

void actor_thread::begin(net::event_loop& what) {
  const std::lock_guard guard{mutex_};
  network_ = &what;
  changed_.notify_all();
}

void actor_thread::await_end() {
  std::unique_lock guard{mutex_};
  if (std::this_thread::get_id() != thread_.get_id())
    changed_.wait(guard, [this] { return network_ == nullptr || has_ended_; });
  while (network_ != nullptr)
    run_network(guard, never);
}

time_point actor_thread::next_alarm() const {
  auto result = never;
  for (const auto& [whose, one] : alarms_)
    result = std::min(result, one.when);
  return result;
}

std::vector<std::function<void()>> actor_thread::take_due() {
  std::vector<std::function<void()>> result;
  const auto now = system_.clock().now();
  std::erase_if(alarms_, [&](auto& item) {
    const bool is_due = item.second.when <= now;
    if (is_due)
      result.push_back(std::move(item.second.what));
    return is_due;
  });
  return result;
}

void actor_thread::run() {
  std::unique_lock guard{mutex_};
  while (!is_stopped_ || !jobs_.empty()) {
    const auto due = take_due();
    const auto jobs = std::exchange(jobs_, {});
    if (!due.empty() || !jobs.empty()) {
      guard.unlock();
      for (const auto& call : due)
        call();
      work(jobs);
      guard.lock();
    }
    const bool has_time = jobs_.empty() && !is_stopped_;
    if (network_ != nullptr)
      run_network(guard, has_time ? next_alarm() : time_point{});
    else if (has_time)
      wait_until(guard, next_alarm());
  }
  has_ended_ = true;
  changed_.notify_all();
}

void actor_thread::wait_until(std::unique_lock<std::mutex>& guard, time_point when) {
  if (when == never)
    changed_.wait(guard);
  else
    changed_.wait_until(guard, when);
}

void actor_thread::run_network(std::unique_lock<std::mutex>& guard, time_point when) {
  is_in_network_ = true;
  guard.unlock();
  const bool goes_on = network_->run_until(when);
  guard.lock();
  is_in_network_ = false;
  if (goes_on)
    return;
  network_ = nullptr;
  changed_.notify_all();
}

void actor_thread::work(const std::vector<caf::resumable*>& jobs) {
  working_entrance = &entrance_;
  for (auto* job : jobs)
    if (run_for_a_while(*job, inside_))
      add(job);
  working_entrance = nullptr;
}

} // namespace caf_gossip
