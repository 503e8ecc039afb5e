/// Clients of the nodes of a simulation.
///
/// Each is a node in the mode `client` with the production `client_sync`, and the members answer it
/// by `answer_client`. Only their connections are models.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "caf_gossip/planes/client_notes.hpp"
#include "caf_gossip/planes/client_sync.hpp"
#include "simulator/connections.hpp"
#include "simulator/simulator.hpp"

namespace caf_gossip::test {

class client_world {
public:
  /// Takes the hooks of `nodes`, which need their state.
  explicit client_world(simulator& nodes);
  ~client_world();
  client_world(const client_world&) = delete;
  client_world& operator=(const client_world&) = delete;

  /// Starts a client, and returns its number.
  host add(const std::vector<host>& seeds);
  void break_connection(host client, host member) { wires_.end(client, member); }

  /// Returns which client has other members or another state than the first member; empty = none.
  [[nodiscard]] std::string divergence() const;

private:
  struct link {
    std::uint64_t incarnation = 0;
    connection_view is{};
    /// At the member.
    std::optional<client_question> question{};
  };

  struct client {
    client_sync core;
    std::map<host, link> links{};
    std::shared_ptr<const membership_snapshot> roster{};
    time_point armed = never;
  };

  void notice(host number, const member_status_changed& what);
  void look(host number);
  void connect(host number, host member);
  void disconnect(host number, host member);
  void answer(host member);
  void tell(host member, host number, const client_news& what);
  /// A lost host takes everything, and says nothing.
  void send(host from, host to, connections::action call);

  simulator& world_;
  connections wires_;
  std::map<host, client> clients_;
  /// Members that will look at their questions in a moment.
  std::set<host> woken_;
};

} // namespace caf_gossip::test
