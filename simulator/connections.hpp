/// The connections between the actors of simulated nodes. They are a model: what two nodes send
/// each other stays in order, and a connection that is cut ends.
#pragma once

#include <functional>
#include <list>
#include <map>
#include <utility>

#include "simulator/simulator.hpp"

namespace caf_gossip::test {

class connections {
public:
  using action = std::function<void()>;

  explicit connections(simulator& nodes) : world_(nodes) {}

  /// Follows each action of a node.
  std::function<void(host)> on_called = [](host) {};
  /// What was on the way between these two is lost.
  std::function<void(host, host)> on_end = [](host, host) {};

  /// Calls a node then, or when its pause ends, unless its process has ended.
  void later(host number, duration after, action call);
  void transmit(host from, host to, action call);
  /// Also within one node.
  void send(host from, host to, action call);
  void end(host one, host other);
  [[nodiscard]] bool reaches(host from, host to) const;
  /// A lost packet delays its connection until then, also if the loss has ended.
  [[nodiscard]] time_point last_retransmission() const { return last_retransmission_; }

private:
  simulator& world_;
  std::map<std::pair<host, host>, std::list<action>> on_the_way_;
  time_point last_retransmission_{};
};

} // namespace caf_gossip::test
