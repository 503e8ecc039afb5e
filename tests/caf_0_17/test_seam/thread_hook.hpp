/// A thread hook with the same functions for each version of CAF.
#pragma once

#include <caf/thread_hook.hpp>

namespace caf_gossip::test {

class thread_hook : public caf::thread_hook {
public:
  void init(caf::actor_system&) final {}
  void thread_started() final { on_thread_start(); }

private:
  virtual void on_thread_start() = 0;
};

} // namespace caf_gossip::test
