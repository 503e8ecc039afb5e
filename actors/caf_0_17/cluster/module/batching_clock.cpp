#include "actors/caf_0_17/cluster/module/batching_clock.hpp"

#include <array>
#include <atomic>
#include <chrono>
#include <cstdint>
#include <thread>
#include <typeinfo>
#include <utility>
#include <vector>

#include <caf/actor_system_config.hpp>
#include <caf/detail/set_thread_name.hpp>
#include <caf/detail/thread_safe_actor_clock.hpp>
#include <caf/policy/work_sharing.hpp>
#include <caf/policy/work_stealing.hpp>
#include <caf/scheduler/coordinator.hpp>
#include <caf/sec.hpp>

#include "actors/caf_0_17/cluster/module/quiet_work_stealing.hpp"
#include "actors/cluster/time/request_timeouts.hpp"
#include "actors/cluster/time/timer_loop.hpp"
#include "seam/clock.hpp"
#include "seam/runtime.hpp"

namespace caf_gossip {

namespace {

/// Handles request timeouts, and passes all other timers to CAF's clock. The scheduler's interface
/// dictates the base class, whose queue stays unused. Thread-safe, except for `start` and `stop`.
class batching_clock final : public caf::detail::thread_safe_actor_clock {
public:
  explicit batching_clock(caf::actor_clock& original) : original_(original) {}

  void start(caf::actor_system& sys) {
    thread_ = std::thread{[this, &sys] {
      caf::detail::set_thread_name("caf.timeouts");
      compat::thread_started(sys);
      run();
      sys.thread_terminates();
    }};
  }

  /// After CAF's clock has stopped.
  void stop() {
    is_stopped_ = true;
    loop_.stop();
    thread_.join();
  }

  void set_request_timeout(time_point due, caf::abstract_actor* self, caf::message_id id) override {
    may_have_timeouts(self).store(true, std::memory_order_relaxed);
    loop_.push({operation::add, nullptr, id.integer_value(), due, self->ctrl()}, due);
  }
  void cancel_request_timeout(caf::abstract_actor* self, caf::message_id id) override {
    if (may_have_timeouts(self).load(std::memory_order_relaxed))
      loop_.push({operation::cancel, self->ctrl(), id.integer_value()}, never);
  }
  void cancel_timeouts(caf::abstract_actor* self) override {
    if (is_stopped_) // The actors that `stop` releases would fill the queue of CAF's clock.
      return;
    loop_.push({operation::remove, self->ctrl()}, now() + release_delay);
    original_.cancel_timeouts(self);
  }
  void cancel_all() override {
    loop_.push({operation::clear}, now());
    original_.cancel_all();
  }

  void set_ordinary_timeout(time_point due, caf::abstract_actor* self, caf::atom_value type,
                            std::uint64_t id) override {
    original_.set_ordinary_timeout(due, self, type, id);
  }
  void set_multi_timeout(time_point due, caf::abstract_actor* self, caf::atom_value type,
                         std::uint64_t id) override {
    original_.set_multi_timeout(due, self, type, id);
  }
  void cancel_ordinary_timeout(caf::abstract_actor* self, caf::atom_value type) override {
    original_.cancel_ordinary_timeout(self, type);
  }
  void schedule_message(time_point due, caf::strong_actor_ptr receiver,
                        caf::mailbox_element_ptr content) override {
    original_.schedule_message(due, std::move(receiver), std::move(content));
  }
  void schedule_message(time_point due, caf::group target, caf::strong_actor_ptr sender,
                        caf::message content) override {
    original_.schedule_message(due, std::move(target), std::move(sender), std::move(content));
  }

private:
  /// Actors that terminate within this time share one wakeup of the thread.
  static constexpr std::chrono::milliseconds release_delay{2};

  enum class operation : std::uint8_t { add, cancel, remove, clear };

  struct change {
    operation kind = operation::add;
    const caf::actor_control_block* actor = nullptr;
    std::uint64_t id = 0;
    time_point due{};
    caf::strong_actor_ptr handle{};
  };

  /// A filter with false positives. It saves the cancellations for actors that set no timeouts.
  std::atomic<bool>& may_have_timeouts(const caf::abstract_actor* self) {
    return with_timeouts_[self->id() % with_timeouts_.size()];
  }

  void run() {
    request_timeouts<caf::strong_actor_ptr> timeouts;
    loop_.run([&](std::vector<change>& changes, time_point current) {
      for (auto& [kind, actor, id, due, handle] : changes)
        switch (kind) {
          case operation::add:
            timeouts.add(std::move(handle), id, due);
            break;
          case operation::cancel:
            timeouts.cancel(actor, id);
            break;
          case operation::remove:
            timeouts.remove(actor);
            break;
          case operation::clear:
            timeouts = {};
        }
      return timeouts.advance(current, [](const caf::strong_actor_ptr& self, std::uint64_t id) {
        self->get()->eq_impl(caf::message_id{id}, self, nullptr,
                             caf::error{caf::sec::request_timeout});
      });
    });
  }

  caf::actor_clock& original_;
  timer_loop<change> loop_;
  std::array<std::atomic<bool>, 4096> with_timeouts_{};
  std::thread thread_;
  std::atomic<bool> is_stopped_ = false;
};

template <class Policy>
class scheduler_with_clock final : public caf::scheduler::coordinator<Policy> {
public:
  using base = caf::scheduler::coordinator<Policy>;

  explicit scheduler_with_clock(caf::actor_system& sys) : base(sys), batching_(base::clock()) {}

private:
  void start() override {
    batching_.start(this->system());
    base::start();
  }
  void stop() override {
    base::stop();
    batching_.stop();
  }
  caf::detail::thread_safe_actor_clock& clock() noexcept override { return batching_; }

  batching_clock batching_;
};

bool sets_polling(const caf::actor_system_config& cfg) {
  const auto group = caf::get_if<caf::settings>(&cfg.content, "work-stealing");
  return group && !group->empty();
}

class placeholder_module final : public caf::actor_system::module {
public:
  void start() override {}
  void stop() override {}
  void init(caf::actor_system_config&) override {}
  [[nodiscard]] id_t id() const override { return network_manager; }
  void* subtype_ptr() override { return this; }
};

} // namespace

caf::actor_system::module* make_scheduler_with_batching_clock(caf::actor_system& sys) {
  if (get_or(sys.config(), "scheduler.enable-profiling", false))
    return new placeholder_module;
  if (compat::has_policy(sys, "stealing") && sets_polling(sys.config()))
    return new scheduler_with_clock<caf::policy::work_stealing>(sys);
  if (compat::has_policy(sys, "stealing"))
    return new scheduler_with_clock<quiet_work_stealing>(sys);
  if (compat::has_policy(sys, "sharing"))
    return new scheduler_with_clock<caf::policy::work_sharing>(sys);
  return new placeholder_module;
}

bool compat::has_batching_clock(caf::actor_system& sys) {
  const auto& clock = sys.clock();
  return typeid(clock) == typeid(batching_clock);
}

/// CAF's own clock would search all timeouts of the requester.
void compat::cancel_request_timeout(caf::actor_control_block& requester, caf::message_id response) {
  if (auto& sys = *requester.home_system; has_batching_clock(sys))
    sys.clock().cancel_request_timeout(requester.get(), response);
}

} // namespace caf_gossip
