/// Connects the core of a node with a transport. It only carries out what the core decides.
#pragma once

#include <functional>
#include <utility>
#include <vector>

#include "caf_gossip/base/time.hpp"
#include "caf_gossip/net/transport.hpp"
#include "caf_gossip/planes/node_core.hpp"

namespace caf_gossip::net {

/// Gives a node what has arrived in the inbox of one of its planes. May move from `what`.
void feed(node_core& node, planes whose, inbound& what, time_point now);

/// Takes the messages out of an outcome and sends them. Returns the refusals of the transport,
/// which are for `feed`.
[[nodiscard]] std::vector<inbound> send_all(transport& network, node_outcome& from);

/// The steps of the membership, for loops, tests and the membership actor.
class driver {
public:
  /// Both must outlive the driver.
  driver(node_core& node, transport& network) : node_(node), network_(network) {}

  /// Receives each outcome when its messages were sent. Set before the first step.
  std::function<void(node_outcome)> on_outcome;

  /// Does one step, in this order:
  /// 1. hands everything that has arrived to the core,
  /// 2. lets `input` call the core,
  /// 3. lets the timers of the core run,
  /// 4. sends the messages,
  /// 5. publishes the events.
  ///
  /// Returns the first send error. Everything else was sent and published all the same, and the
  /// core knows of each failure.
  template <class Input>
  expected<void> step(time_point now, Input&& input) {
    for (auto& item : network_.poll())
      feed(node_, planes::membership, item, now);
    std::forward<Input>(input)(node_.membership());
    node_.tick(now, planes::membership);
    return flush(now);
  }

  expected<void> step(time_point now) {
    return step(now, [](membership_coordinator&) {});
  }

private:
  expected<void> flush(time_point now);

  node_core& node_;
  transport& network_;
};

} // namespace caf_gossip::net
