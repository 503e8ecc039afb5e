/// What a client does: it keeps a connection to each member, and asks one of them for news.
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

#include "actors/clients/notes.hpp"
#include "actors/links/member_link.hpp"
#include "actors/membership/shared_view.hpp"
#include "actors/messages.hpp"
#include "actors/state/shared_gossiper.hpp"
#include "caf_gossip/base/config/config.hpp"
#include "caf_gossip/base/member_ref.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/net/letter_stream.hpp"

namespace caf_gossip {

/// For one thread at a time. `look` follows each of the other calls.
class follower {
public:
  /// Tells the membership, and calls the function when the view shows it.
  using informer = std::function<void(follow_guide, std::function<void()>)>;

  follower(config cfg, std::shared_ptr<const shared_view> view,
           std::shared_ptr<shared_gossiper> state, informer inform)
      : cfg_(std::move(cfg)),
        view_(std::move(view)),
        state_(std::move(state)),
        inform_(std::move(inform)) {}

  void add(const node_id& who, const std::shared_ptr<member_link>& link);
  void remove(const node_id& who) { contacts_.erase(who); }
  void receive(const std::shared_ptr<member_link>& from, const byte_buffer& note);
  /// Connects, and finds a guide. Returns when it wants to look again.
  time_point look();

private:
  struct contact {
    std::shared_ptr<member_link> link;
    /// Its first connection is worth waiting for until then.
    time_point awaited_until{};
    /// It is neither called nor asked before.
    time_point rests_until{};
    duration pause{};
    bool is_called = false;
  };

  struct guide {
    node_id id;
    std::shared_ptr<member_link> link;
    /// The question has ended with it.
    std::shared_ptr<net::letter_stream> stream;
    std::uint64_t roster = 0;
    /// `never` while it has nothing to say.
    time_point answers_until = never;
  };

  void keep_connected(contact& whom, time_point now) const;
  void rest(contact& who, time_point now) const;
  void choose_guide(time_point now);
  void drop_guide(time_point now);
  void ask(duration limit);
  void take(const client_news& what);
  /// Calls `call(mirror, now)` with the members of the view, if this node runs.
  void with_mirror(const std::function<void(state_mirror&)>& call);

  config cfg_;
  std::shared_ptr<const shared_view> view_;
  std::shared_ptr<shared_gossiper> state_;
  informer inform_;
  std::map<node_id, contact> contacts_;
  std::optional<guide> guide_;
  /// The number of the last question.
  std::uint64_t asked_ = 0;
  /// The view whose members the mirror has.
  shared_view::snapshot_ptr mirrored_;
};

} // namespace caf_gossip
