/// A thread for some actors of this library, and for the network that they use.
///
/// The application may keep all threads of CAF busy, and a message to an actor that another thread
/// runs wakes that one, which takes longer than most messages do.
#pragma once

#include <condition_variable>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <thread>
#include <utility>
#include <vector>

#include <caf/actor_control_block.hpp>
#include <caf/actor_system.hpp>
#include <caf/mailbox_element.hpp>
#include <caf/resumable.hpp>

#include "actors/cluster/threads/ending.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/net/transport.hpp"
#include "seam/actors.hpp"
#include "seam/mailbox.hpp"
#include "seam/runtime.hpp"
#include "seam/sending.hpp"
#include "seam/type_tests.hpp"

namespace caf_gossip {

/// An actor takes at most so many messages in a row on a thread of this library.
inline constexpr std::size_t messages_per_turn_max = 64;

/// Lets an actor take some messages. Returns whether it has more to do; if not, it is released.
/// An exception that CAF lets escape, as from `on_exit`, terminates only the actor.
[[nodiscard]] bool run_for_a_while(caf::resumable& job, detail::execution_unit& unit,
                                   std::size_t messages_max = messages_per_turn_max);

/// Calls `body` between the system's thread hooks and with its logger, as CAF's own threads do.
/// The thread must end before the system is destroyed.
void run_as_caf_thread(caf::actor_system& sys, const std::function<void()>& body);

/// Thread-safe.
class actor_thread final : public net::loop_runner {
public:
  /// A thread that starts with its first job runs no network.
  enum class start_time : std::uint8_t { now, first_job };

  explicit actor_thread(caf::actor_system& sys, start_time when = start_time::now);
  ~actor_thread() override;
  actor_thread(const actor_thread&) = delete;
  actor_thread& operator=(const actor_thread&) = delete;

  /// Does what waits, and ends. What comes later runs in the threads of CAF.
  void stop();

  /// An actor that gets its messages with this unit runs here.
  [[nodiscard]] detail::execution_unit* entrance() { return &entrance_; }

  /// Returns the entrance of the thread on which the calling actor runs; nullptr on other threads.
  [[nodiscard]] static detail::execution_unit* current_entrance();

  /// Calls `what` at that time, in place of the last alarm of the same actor. `never` = not at all.
  void set_alarm(caf::actor_id whose, time_point when, std::function<void()> what);

  void begin(net::event_loop& what) override;
  void await_end() override;

private:
  class outer_unit final : public compat::custom_unit {
  public:
    outer_unit(caf::actor_system* sys, actor_thread& to) : compat::custom_unit(sys), to_(to) {}
    void exec_later(caf::resumable* job) override { to_.add(job); }

  private:
    actor_thread& to_;
  };

  struct alarm {
    time_point when = never;
    std::function<void()> what;
  };

  void start();
  void add(caf::resumable* job);
  void run();
  /// Waits for a change, or lets the network work, until then.
  void wait_until(std::unique_lock<std::mutex>& guard, time_point when);
  void run_network(std::unique_lock<std::mutex>& guard, time_point when);
  /// Something has changed for the thread.
  void wake();
  void work(const std::vector<caf::resumable*>& jobs);
  std::vector<std::function<void()>> take_due();
  [[nodiscard]] time_point next_alarm() const;

  caf::actor_system& system_;
  outer_unit entrance_;
  /// What these actors wake themselves may be an actor of the application.
  compat::scheduler_unit inside_;
  std::mutex mutex_;
  std::condition_variable changed_;
  std::vector<caf::resumable*> jobs_;
  std::map<caf::actor_id, alarm> alarms_;
  net::event_loop* network_ = nullptr;
  bool is_in_network_ = false;
  bool has_started_ = false;
  bool is_stopped_ = false;
  bool has_ended_ = false;
  std::thread thread_;
};

/// Makes an actor run on an `actor_thread`, which may be null: then it runs as all others, so that
/// tests can let time pass. `Base` is the base class of an event-based actor.
///
/// Unless it `follows_links`, the actor outlives the actors that are linked to it. Their signals
/// stay out of its mailbox, because no exit handler could ignore the reason `kill`.
template <class Base>
class apart : public compat::intercepting<Base> {
public:
  apart(caf::actor_config& cfg, std::shared_ptr<actor_thread> thread, bool follows_links = false)
      : compat::intercepting<Base>(cfg),
        thread_(std::move(thread)),
        follows_links_(follows_links) {}

  void launch(detail::execution_unit* ctx, bool lazy, bool hide) override {
    Base::launch(thread_ ? thread_->entrance() : ctx, lazy, hide);
  }

protected:
  [[nodiscard]] actor_thread* own_thread() const { return thread_.get(); }

  void on_enqueue(caf::mailbox_element_ptr element, detail::execution_unit* ctx) override {
    if (const auto& content = element->content();
        !follows_links_ && compat::holds_only<caf::exit_msg>(content))
      if (const auto& signal = content.template get_as<caf::exit_msg>(0);
          is_from_link(signal, this->node()))
        return this->unlink_from(signal.source);
    // NOLINTNEXTLINE(bugprone-parent-virtual-call): `intercepting` has called this function
    Base::enqueue(std::move(element), thread_ ? thread_->entrance() : ctx);
  }

  /// Sends this actor a message at that time. An earlier call may bring one before.
  template <class Message>
  void wake_at(time_point when, const Message& what) {
    if (thread_)
      return thread_->set_alarm(this->id(), when, [weak = caf::weak_actor_ptr{this->ctrl()}, what] {
        if (const auto self = weak.lock())
          compat::enqueue(self, nullptr, caf::make_message_id(), caf::make_message(what), nullptr);
      });
    if (this->clock().now() >= armed_)
      armed_ = never;
    if (when >= armed_)
      return;
    armed_ = when;
    compat::send_at(this, static_cast<Base*>(this), when, what);
  }

private:
  const std::shared_ptr<actor_thread> thread_;
  const bool follows_links_;
  /// The message that CAF's clock will bring.
  time_point armed_ = never;
};

} // namespace caf_gossip
