/// What the two actors of a stream between nodes have in common.
#pragma once

#include <chrono>
#include <memory>
#include <utility>
#include <vector>

#include <caf/actor_addr.hpp>
#include <caf/event_based_actor.hpp>

#include "actors/remoting/links/remoting.hpp"
#include "seam/mailbox.hpp"
#include "seam/messages.hpp"
#include "seam/sending.hpp"

namespace caf_gossip {

class stream_endpoint : public caf::event_based_actor {
public:
  /// The longest time for which a pull waits, so that an idle stream does not delay a drain.
  static constexpr std::chrono::seconds tick_interval{1};
  /// Ticks are counted instead of time, so that a pause of this process aborts no stream.
  static constexpr int silent_ticks_max = 30;

  stream_endpoint(caf::actor_config& cfg, std::shared_ptr<remoting> wire)
      : caf::event_based_actor(cfg), wire_(std::move(wire)) {}

  /// CAF would consume a stream message itself, so a `caf::forward_atom` is put in front.
  bool enqueue(caf::mailbox_element_ptr element, caf::scheduler* ctx) final {
    if (compat::is_stream_message(*element))
      element->payload = compat::concat(caf::make_message(caf::forward_atom_v), element->payload);
    return caf::event_based_actor::enqueue(std::move(element), ctx);
  }

  void on_exit() override {
    timer_.dispose();
    for (const auto& actor : std::exchange(monitored_, {}))
      compat::demonitor(*this, actor->address());
    wire_ = nullptr;
  }

protected:
  /// `is_peer_lost`: the other end has been silent for `silent_ticks_max`.
  virtual void on_tick(bool is_peer_lost) = 0;

  void start_ticks() {
    timer_ = run_delayed_weak(tick_interval, [this] {
      start_ticks();
      on_tick(++silent_ticks_ > silent_ticks_max);
    });
  }

  void note_contact() { silent_ticks_ = 0; }

  void monitor_until_exit(const caf::strong_actor_ptr& actor) {
    compat::monitor(*this, monitored_.emplace_back(actor));
  }

  [[nodiscard]] remoting& remote() const { return *wire_; }

private:
  std::shared_ptr<remoting> wire_;
  std::vector<caf::strong_actor_ptr> monitored_;
  caf::disposable timer_;
  int silent_ticks_ = 0;
};

} // namespace caf_gossip
