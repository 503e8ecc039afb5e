/// The way from this node to the actors of one other member.
///
/// The first message opens the connection, which all handles share; until it is there, messages
/// wait in order. When the member is gone, all its handles end at once and every open request
/// fails.
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include <caf/actor_control_block.hpp>
#include <caf/actor_proxy.hpp>
#include <caf/fwd.hpp>
#include <caf/mailbox_element.hpp>
#include <caf/node_id.hpp>

#include "actors/links/byte_count.hpp"
#include "actors/links/open_requests.hpp"
#include "caf_gossip/actor_directory.hpp"
#include "caf_gossip/base/member_ref.hpp"
#include "caf_gossip/net/letter_stream.hpp"

namespace caf_gossip {

class actor_wire;
class remote_actor;

/// Thread-safe.
class member_link : public std::enable_shared_from_this<member_link> {
public:
  /// Handles of actors there that others may bring to this node.
  static constexpr std::size_t handles_max = std::size_t{1} << 18U;
  /// Calls of `part` that wait. Each of the two nodes needs one; more are let go at once.
  static constexpr std::size_t farewells_max = 16;
  /// So many messages that have waited for the connection leave before streams are read again.
  static constexpr std::size_t sent_at_once = 1024;

  member_link(std::shared_ptr<actor_wire> wire, caf::node_id node);

  /// CAF's id of the member.
  [[nodiscard]] const caf::node_id& node() const { return node_; }

  /// The member's id, for error messages. Empty until the first connection attempt.
  [[nodiscard]] node_id peer_id() const;
  void peer_id(const node_id& id);

  /// Returns the one handle of an actor there, which ends with the actor. It has ended already when
  /// the member is gone.
  caf::strong_actor_ptr handle_of(std::uint64_t who, const actor_interface& interface);

  /// Passes a message on, or lets it wait. `chooser` may be nullptr. It gets the message back if
  /// the member leaves or is gone before the message was sent, and must choose another actor then.
  void send(const remote_actor& to, caf::mailbox_element_ptr what, caf::execution_unit* ctx,
            caf::actor_control_block* chooser = nullptr);

  /// Somebody wants to know when actors there end, which needs a connection.
  void use();
  /// Links a local actor with one there, or no longer. Returns at once.
  void link_later(std::uint64_t there, caf::strong_actor_ptr here, bool on);

  /// Writes a letter if there is a connection. The end of an actor overtakes no message.
  void write(wire::letter what, std::vector<char> content = {});
  /// The same for a note (actors/clients/notes.hpp). It arrives, or the connection ends.
  void write_note(std::span<const std::uint8_t> what);
  /// Fails a request of an actor there.
  void write_failure(std::uint64_t asker, caf::message_id answer, const caf::error& why);
  /// Tells the member that so many of its messages without an answer have reached nobody here.
  void write_losses(std::uint64_t count, const caf::error& why);

  // -- what becomes of the connection -------------------------------------------------------------

  /// There is a stream. Both sides may open one at the same time; this node writes to the first.
  void connected(std::shared_ptr<net::letter_stream> stream);
  /// This stream has ended, or all if it is none: open requests fail. The next message connects
  /// again. A client is gone then, because nobody calls it.
  void lost(const net::letter_stream* which = nullptr);
  /// Removes a relayed stream that has handed its traffic over to `successor`. No request fails.
  /// Returns false, and changes nothing, while buffered messages are still being sent.
  [[nodiscard]] bool retire(const net::letter_stream& stream, const net::letter_stream& successor);
  /// Ends the connection if the other end has signed with a key that counts no longer.
  void drop_untrusted();
  /// No connection came about: waiting messages fail. The next message tries again.
  void not_connected(const caf::error& why);
  /// One of the two nodes leaves: sends no more requests, and keeps `open` until those that were
  /// sent are answered or have failed.
  void part(std::shared_ptr<void> open);
  /// An actor has ended.
  void ended(std::uint64_t who, const caf::error& reason);
  /// The state says so. A stream tells of it behind the last messages of the actor, so this counts
  /// when there is none.
  void said_to_have_ended(std::uint64_t who, const caf::error& reason);
  /// Others shall be chosen instead of an actor. Gives back what waits for it.
  void withdrawn(std::uint64_t who);
  /// No message can ever get there; all fail with this error.
  void bar(caf::error why);
  /// The member is gone.
  void close();

  /// An answer has come, or the request has failed.
  void answered(const open_requests::request& which);
  /// `asker` waits for no answer of that actor any more.
  void abandon(const caf::actor_control_block* asker, std::uint64_t target);

  /// Each handle counts itself.
  void add_handle();
  void remove_handle() { --handles_; }
  [[nodiscard]] bool has_room_for_handle() const { return handles_ < handles_max; }

  /// Is there a connection, or do messages wait for one?
  [[nodiscard]] bool is_in_use() const;
  /// Has any handle monitors or links?
  [[nodiscard]] bool is_monitored() const;
  /// Has an actor ever sent something over it?
  [[nodiscard]] bool has_sent() const;
  [[nodiscard]] bool is_connecting() const;
  [[nodiscard]] bool is_connected() const;
  [[nodiscard]] bool is_barred() const;
  [[nodiscard]] bool is_parting() const;
  /// Returns the stream that this node writes to, or nothing.
  [[nodiscard]] std::shared_ptr<net::letter_stream> first_stream() const;
  [[nodiscard]] std::vector<std::shared_ptr<net::letter_stream>> streams() const;
  /// Returns the first stream that is not relayed, or the direct stream `wanted`; else nothing.
  [[nodiscard]] std::shared_ptr<net::letter_stream>
  direct_stream(const net::letter_stream* wanted = nullptr) const;

  // -- for relaying (relay/) ----------------------------------------------------------------------

  /// Records that the member understands relay frames. That stays true while the member leaves.
  void enable_relaying(const member_ref& member);
  /// Returns the member if it understands relay frames. No other node may be sent any.
  [[nodiscard]] std::optional<member_ref> relay_identity() const;
  /// `silent_ticks` counts the calls of `tick` since bytes last arrived on a direct stream.
  void on_bytes_received() { silent_ticks_.store(0, std::memory_order_relaxed); }
  void tick() { ++silent_ticks_; }
  [[nodiscard]] unsigned silent_ticks() const { return silent_ticks_; }

private:
  enum class state : std::uint8_t { idle, connecting, connected, parting, closed };

  struct waiting_message {
    std::uint64_t target = 0;
    caf::mailbox_element_ptr what;
    caf::strong_actor_ptr chooser;
    counted_bytes size;
    /// Stands in place of a message, for something that must not overtake those before it.
    std::function<void()> instead = nullptr;
  };

  /// Links and their ends on the way to the other node.
  struct link_changes {
    struct change {
      std::uint64_t there = 0;
      caf::strong_actor_ptr here;
      bool on = false;
    };
    /// For a moment, under the lock of the link.
    std::vector<change> asked;
    /// Keeps their order, and guards what follows.
    std::mutex writing;
    /// Until there is a connection, by the numbers there and here. At most `handles_max`.
    std::map<std::pair<std::uint64_t, std::uint64_t>, bool> unsent;
  };

  /// Lets `what` wait while this catches up, and returns whether it does. The caller holds the
  /// lock.
  bool put_off(std::function<void()> what);
  /// Keeps `open` until no request is.
  void hold(std::shared_ptr<void> open);
  void give_back(std::deque<waiting_message> all);
  void refuse(const std::deque<waiting_message>& all, const caf::error& why);
  static void write(net::letter_stream& over, wire::letter what, std::vector<char> content);
  /// `again` are handles whose links an earlier connection may have lost.
  void write_links(const std::vector<caf::strong_actor_ptr>& again = {});
  [[nodiscard]] std::size_t size_of(const caf::mailbox_element& what);
  /// Tells whoever waits for an answer.
  void not_sent(std::uint64_t target, const caf::mailbox_element& what, const caf::error& why);
  void transmit(std::uint64_t target, const caf::mailbox_element& element,
                caf::execution_unit* ctx);
  expected<caf::message_id> note_request(std::uint64_t target, const caf::mailbox_element& what);
  void connect(std::unique_lock<std::mutex>& guard);
  void send_waiting(const std::shared_ptr<net::letter_stream>& over);
  void refuse(const caf::mailbox_element& what, const caf::error& why);
  void give_back(caf::mailbox_element_ptr what, const caf::strong_actor_ptr& chooser);
  void fail(const std::vector<open_requests::request>& which, const caf::error& why);
  void release_parted();

  const std::shared_ptr<actor_wire> wire_;
  const caf::node_id node_;
  mutable std::mutex mutex_;
  node_id peer_id_;
  state state_ = state::idle;
  bool has_sent_ = false;
  std::optional<caf::error> barred_;
  std::deque<waiting_message> waiting_;
  const std::shared_ptr<byte_count> waiting_bytes_;
  /// There is a stream, but what has waited for it has not left yet.
  bool is_catching_up_ = false;
  std::vector<std::shared_ptr<net::letter_stream>> streams_;
  std::optional<member_ref> relay_identity_;
  std::atomic<unsigned> silent_ticks_{0};
  std::atomic<std::size_t> open_{0};
  std::atomic<std::size_t> handles_{0};
  /// Both nodes may leave at once.
  std::vector<std::shared_ptr<void>> parted_;
  link_changes links_;
};

/// The handle of an actor there.
///
/// It needs no connection before it is used, and requests to it do not wait for an answer that
/// cannot come any more. It has no mailbox: who sends to it passes the message on itself.
class remote_actor final : public caf::actor_proxy {
public:
  remote_actor(caf::actor_config& cfg, std::shared_ptr<member_link> link);
  ~remote_actor() override { link_->remove_handle(); }

  void enqueue(caf::mailbox_element_ptr what, caf::execution_unit* ctx) override;
  /// The same for a message that `chooser` has sent here, see `member_link::send`.
  void enqueue_for(caf::actor_control_block* chooser, caf::mailbox_element_ptr what,
                   caf::execution_unit* ctx) {
    was_used_.store(true, std::memory_order_relaxed);
    link_->send(*this, std::move(what), ctx, chooser);
  }

  /// Somebody wants to know when it ends, so this node has to ask for that.
  void attach(caf::attachable_ptr what) override;
  /// `who` ends with the remote actor, and the other way round.
  bool add_backlink(caf::abstract_actor* who) override;
  bool remove_backlink(caf::abstract_actor* who) override;
  void kill_proxy(caf::execution_unit* ctx, caf::error reason) override;
  /// Its connection has broken, and the reason of its end may be lost with that.
  void cut_off() { was_cut_off_ = true; }
  /// The reason of its end that the state has named; nothing if it has named none.
  void said_end(caf::error reason);
  [[nodiscard]] std::optional<caf::error> said_end() const;

  [[nodiscard]] bool was_used() const { return was_used_; }
  /// Has it monitors or links? These do not hold it.
  [[nodiscard]] bool is_monitored();
  /// The actors of this node that are linked to it.
  [[nodiscard]] std::vector<caf::strong_actor_ptr> linked() const;

  /// What is known of it when somebody has published it.
  void learn(const actor_interface& interface);
  [[nodiscard]] std::set<std::string> message_types() const override;
  [[nodiscard]] const char* name() const override { return "caf_gossip.remote_actor"; }

private:
  /// The other node learns by itself that a linked actor has ended, which is forgotten here.
  [[nodiscard]] bool is_told_anyway(const caf::mailbox_element& what);

  const std::shared_ptr<member_link> link_;
  std::atomic<bool> was_used_{false};
  std::atomic<bool> was_cut_off_{false};
  mutable std::mutex own_mutex_;
  actor_interface interface_;
  std::optional<caf::error> said_end_;
  std::map<caf::actor_id, caf::weak_actor_ptr> linked_;
};

} // namespace caf_gossip
