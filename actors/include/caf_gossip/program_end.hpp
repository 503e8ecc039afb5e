/// How a program ends: for `main`.
#pragma once

#include "caf_gossip/member_access.hpp"

namespace caf_gossip {

/// Leaves the cluster at the end of its scope, and lets the program end. Construct it in `main`,
/// after the actor system:
///
///     caf::actor_system sys{cfg};
///     const caf_gossip::leave_on_return leaving{sys};
///
/// `~actor_system` waits for all actors that are not hidden, and for the threads of detached ones.
/// So this ends those that have to do with the cluster: whoever watches it gets a `shutdown`, if it
/// has subscribed to that, and then a `caf::exit_msg`, and so do every published actor and every
/// subscriber of a topic. A blocking actor has to end when it gets one of them. Requests that are
/// buffered for a name or an entity fail. Without this object, such actors go on working after
/// `main`, and the node stays in its cluster as long as one of them does.
///
/// It also releases the program's factories, stores and callbacks, and so the actors they hold.
///
/// If the node has failed, or its last leave has, the process exits with status 1, whatever `main`
/// returns. With `shutdown-timeout`, a stuck handler or store call ends the process with status
/// 70. Docs: operate/deployment.md.
class leave_on_return {
public:
  explicit leave_on_return(caf::actor_system& sys) : node_(member_access::of(sys)) {}
  ~leave_on_return();

  leave_on_return(const leave_on_return&) = delete;
  leave_on_return& operator=(const leave_on_return&) = delete;

  /// Does the work of the destructor now, and leaves the exit status to the caller. Later calls do
  /// nothing. Errors: those of `stop`, and invalid_state if the node has failed.
  [[nodiscard]] expected<void> leave();

private:
  member_access node_;
  bool has_left_ = false;
};

/// Waits until the process gets SIGTERM or SIGINT, and returns the number of the signal. The next
/// one ends the process at once. For one thread at a time. In process 1, as in a container, a
/// signal that has come before the first call makes that call return at once.
int wait_for_signal();

} // namespace caf_gossip
