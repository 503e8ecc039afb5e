/// What a client decides: it keeps a connection to each member, asks one of them for news, and
/// gives them to both planes. Clients and simulations run it.
///
/// Members never call a client. It needs all connections because any member may have the answer to
/// a request that another one has passed on.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "caf_gossip/base/config/config.hpp"
#include "caf_gossip/base/member_ref.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/membership/members/record.hpp"
#include "caf_gossip/membership/snapshot.hpp"
#include "caf_gossip/planes/client_notes.hpp"
#include "caf_gossip/planes/follow_upstream.hpp"
#include "caf_gossip/state/gossiper.hpp"

namespace caf_gossip {

/// How the connection to a member is now.
struct connection_view {
  /// Tells one stream from the next; null = there is none.
  std::shared_ptr<const void> stream;
  bool is_connecting = false;
  /// The member has said that it leaves.
  bool is_parting = false;
};

struct client_sync_outcome {
  /// The shell connects to these members.
  std::vector<node_id> calls;
  std::optional<follow_upstream> members;
  /// The shell sends this question to this member.
  std::optional<std::pair<node_id, client_question>> question;
  time_point next_deadline = never;
};

/// `tick` follows each of the other calls, and each change of a connection or of the roster.
class client_sync {
public:
  using connections = std::function<connection_view(const node_id&)>;

  explicit client_sync(config cfg) : cfg_(std::move(cfg)) {}

  /// A member, or another run of it, has come into the roster.
  void add(const node_id& who, time_point now) { contacts_[who] = {now + cfg_.probe_timeout}; }
  void remove(const node_id& who) { contacts_.erase(who); }
  /// `news` is nothing if the note could not be read.
  void receive(const node_id& from, std::optional<client_news> news, time_point now);
  void followed(std::uint64_t number);

  /// `link_to` is asked for those only that were added.
  [[nodiscard]] client_sync_outcome tick(const connections& link_to,
                                         const std::shared_ptr<const membership_snapshot>& roster,
                                         gossiper& state, time_point now);

private:
  struct contact {
    /// Its first connection is worth waiting for until then.
    time_point awaited_until{};
    /// It is neither called nor asked before.
    time_point rests_until{};
    duration pause{};
    bool is_called = false;
  };

  struct upstream {
    node_id id;
    /// The question has ended with it.
    std::shared_ptr<const void> stream;
    std::uint64_t roster = 0;
    /// `never` while it has nothing to say.
    time_point answers_until = never;
    /// Its page waits until the membership has its members.
    std::optional<client_news> answer{};
    bool is_followed = false;
    /// It is to be asked again, and has this time if it has something to say for certain.
    std::optional<duration> ask_within{};
  };

  void keep_connected(const node_id& who, contact& whom, const connection_view& link,
                      time_point now);
  void rest(contact& who, time_point now) const;
  [[nodiscard]] bool is_upstream_gone(const connections& link_to, time_point now) const;
  void choose_upstream(const connections& link_to, time_point now);
  void drop_upstream(time_point now);
  void feed(state_mirror& mirror, const std::shared_ptr<const membership_snapshot>& roster);
  void ask(const gossiper& state, time_point now);

  const config cfg_;
  std::map<node_id, contact> contacts_;
  std::optional<upstream> upstream_;
  /// The mirror has not heard yet that the upstream has come or gone.
  bool is_upstream_new_ = false;
  /// The number of the last question.
  std::uint64_t asked_ = 0;
  /// The roster whose members the mirror has.
  std::shared_ptr<const membership_snapshot> mirrored_;
  client_sync_outcome out_;
};

} // namespace caf_gossip
