/// Streams between the actor systems of one test, without sockets.
#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <utility>
#include <vector>

#include <caf/node_id.hpp>

#include "actors/remoting/links/letters.hpp"
#include "caf_gossip/net/letter_stream.hpp"

namespace caf_gossip::detail {

class virtual_letters;
class virtual_stream;

/// What the systems have in common.
struct virtual_wires {
  std::map<caf::node_id, virtual_letters*> systems;
  /// Pairs of systems that are connected, in both directions.
  std::set<std::pair<caf::node_id, caf::node_id>> connected;
  /// Systems that nobody reaches.
  std::set<caf::node_id> unreachable;
  /// Systems whose letters vanish, while their connections stay for the others.
  std::set<caf::node_id> silent;
  /// Unless a test sets this, requests for a relay vanish, so a fault applies to every route.
  bool allows_relaying = false;
  /// Directions, from and to, in which everything is dropped. No connection opens across one.
  std::set<std::pair<caf::node_id, caf::node_id>> black_holes;
  /// Systems that read nothing before `go_on`.
  std::set<caf::node_id> stalled;
  /// Stalled systems that still respond to probes, because only their readers are held up.
  std::set<caf::node_id> busy;
  /// How many were sent.
  std::size_t letters = 0;
  /// What is given to `letter_stream::later` waits for `go_on`.
  bool holds_later = false;
  /// So do long letters, and those that may not overtake them on a socket.
  bool holds_long = false;
  std::vector<std::function<void()>> held;

  void go_on() {
    holds_later = holds_long = false;
    stalled.clear();
    for (const auto& what : std::exchange(held, {}))
      what();
  }

  /// Ends a connection as if it had broken.
  void cut(const caf::node_id& one, const caf::node_id& other);
  /// The open connections drop everything in this direction from now on. New connections work.
  void jam(const caf::node_id& from, const caf::node_id& to);

  struct pair_of_streams {
    std::pair<caf::node_id, caf::node_id> between;
    std::weak_ptr<virtual_stream> calling;
    std::weak_ptr<virtual_stream> called;
  };
  std::vector<pair_of_streams> streams;
};

class virtual_letters final : public net::letter_network {
public:
  virtual_letters(std::shared_ptr<virtual_wires> wires, const letters_context& with);
  ~virtual_letters() override;

  void connect(const member_ref& to, std::shared_ptr<net::letter_reader> reader,
               opened done) override;
  void probe(const member_ref& to, probed done) override;
  void accept(host how) override { host_ = std::move(how); }
  void stop() override;

private:
  [[nodiscard]] bool reaches(const caf::node_id& node) const;

  const std::shared_ptr<virtual_wires> wires_;
  caf::actor_system& system_;
  const caf::node_id node_;
  const std::function<member_ref()> self_;
  const bool is_client_;
  host host_;
};

[[nodiscard]] letters_factory virtual_letters_on(std::shared_ptr<virtual_wires> wires);

} // namespace caf_gossip::detail
