/// What the actors of this node and those of other members send each other.
///
/// Messages travel as letters (letter.hpp) over streams of the cluster's own port. An actor can be
/// reached from another node if this one has given it away (exposed_actors.hpp).
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include <caf/actor_control_block.hpp>
#include <caf/actor_system.hpp>
#include <caf/node_id.hpp>
#include <caf/proxy_registry.hpp>

#include "actors/links/byte_count.hpp"
#include "actors/links/exposed_actors.hpp"
#include "actors/links/member_link.hpp"
#include "actors/links/message_types.hpp"
#include "actors/links/open_requests.hpp"
#include "caf_gossip/net/letter_stream.hpp"

namespace caf_gossip {

class relay_router;

/// All links of a node count together, because links end with their members.
struct link_counters {
  std::atomic<std::uint64_t> opened{0};
  std::atomic<std::uint64_t> lost{0};
  std::atomic<std::uint64_t> messages_failed{0};
  std::atomic<std::uint64_t> requests_failed{0};
  /// Letters that could not be delivered here.
  std::atomic<std::uint64_t> messages_refused{0};
  std::atomic<std::uint64_t> clients_refused{0};
};

/// Adds up the messages without an answer that nobody got, until they are told. Thread-safe.
class lost_messages {
public:
  /// Before the first message. After a call of `wake`, somebody has to call `take` until that
  /// returns nothing.
  void on_first(std::function<void()> wake) { wake_ = std::move(wake); }

  void add(std::string why, std::uint64_t count = 1) {
    std::unique_lock guard{mutex_};
    untold_ += count;
    last_why_ = std::move(why);
    const bool is_first = !std::exchange(is_watched_, true);
    guard.unlock();
    if (is_first)
      wake_();
  }

  /// Says how many were lost since the last call, and why the last one was.
  [[nodiscard]] std::optional<std::string> take() {
    const std::lock_guard guard{mutex_};
    const auto count = std::exchange(untold_, 0);
    is_watched_ = count > 0;
    if (count == 0)
      return std::nullopt;
    return (count == 1 ? "a message was" : std::to_string(count) + " messages were")
           + " lost: " + last_why_;
  }

private:
  std::function<void()> wake_ = [] {};
  std::mutex mutex_;
  std::uint64_t untold_ = 0;
  std::string last_why_;
  bool is_watched_ = false;
};

/// Thread-safe.
class actor_wire final : public std::enable_shared_from_this<actor_wire>,
                         caf::proxy_registry::backend {
public:
  /// The number of the actor that answers for a node (`gate_name`), on every node.
  static constexpr std::uint64_t gate_number = 1;
  /// Messages for this number, which no actor gets, are notes (actors/clients/notes.hpp).
  static constexpr std::uint64_t note_number = 4;
  /// Those for this one say how many messages of this node another one has lost, and why.
  static constexpr std::uint64_t losses_number = 5;

  /// Begins to connect a link, later.
  using connector = std::function<void(const std::shared_ptr<member_link>&)>;

  /// Messages for one actor that it has not looked at, and those that wait for one connection, take
  /// at most `waiting_bytes_max`; see `byte_count::has_room`.
  actor_wire(caf::actor_system& sys, std::shared_ptr<net::letter_network> network,
             std::size_t waiting_bytes_max, std::size_t clients_max = 0, node_id self = {});
  ~actor_wire() override;

  /// Those that somebody still holds take at most `waiting_bytes_max`.
  using note = std::shared_ptr<const std::vector<std::uint8_t>>;
  using note_reader = std::function<void(const std::shared_ptr<member_link>&, const note&)>;

  /// Before `start`: who gets the notes, and who learns that some link has another state. Any
  /// thread calls them.
  void observe(note_reader read, std::function<void()> changed);

  /// Lets others call. `may_come` says why they may not.
  void start(connector connect, std::function<expected<void>(const net::caller&)> may_come);
  /// Ends all connections, which come back if somebody needs them.
  void connect_again();
  /// Ends all connections, handles and threads.
  void stop();

  /// Returns the link to a member; a new one if there is none.
  std::shared_ptr<member_link> link_to(const caf::node_id& node);
  /// Nothing if there is none.
  [[nodiscard]] std::shared_ptr<member_link> find_link(const caf::node_id& node) const;
  void forget(const member_link& which);
  /// Returns whether `make_proxy` has refused any.
  bool forget_refused_handles();
  /// Opens a stream for a link, unless another one is faster. `failed` gets the reason if none
  /// comes about.
  void call(const member_ref& whom, const std::shared_ptr<member_link>& link,
            std::function<void(const error&)> failed);

  [[nodiscard]] std::vector<std::shared_ptr<member_link>> links() const;
  void changed() const { changed_(); }

  /// Returns the links to the clients that are connected to this node.
  [[nodiscard]] std::vector<std::shared_ptr<member_link>> clients() const;
  [[nodiscard]] bool is_client(const member_link& which) const;
  /// Ends the connections of the clients that fulfil this.
  void dismiss_clients(const std::function<bool(const net::caller&)>& is_meant);

  [[nodiscard]] caf::actor_system& system() { return system_; }
  [[nodiscard]] std::size_t waiting_bytes_max() const { return waiting_bytes_max_; }
  /// What waits for the connections to all members.
  [[nodiscard]] const std::shared_ptr<byte_count>& unsent() const { return unsent_; }
  [[nodiscard]] exposed_actors& exposed() { return *exposed_; }
  [[nodiscard]] open_requests& requests() { return requests_; }
  [[nodiscard]] caf::proxy_registry& proxies() { return proxies_; }
  /// Returns the handles of all actors of a node that somebody here may hold.
  [[nodiscard]] std::vector<caf::strong_actor_ptr> handles_of(const caf::node_id& node) const;
  [[nodiscard]] relay_router& relays() { return *relays_; }
  [[nodiscard]] link_counters& counters() { return counters_; }
  [[nodiscard]] lost_messages& losses() { return lost_; }
  /// A message goes no further: counts it, and tells whoever has to know.
  void give_up(const caf::mailbox_element& what, const caf::error& why);
  void connect(const std::shared_ptr<member_link>& link) const;

  /// Writes a content for other nodes, and reads theirs (content.hpp). `fingerprint` gets that of
  /// the content's types (message_types.hpp).
  caf::error encode(const caf::type_erased_tuple& content, std::vector<char>& to,
                    std::uint64_t* fingerprint = nullptr);
  caf::expected<caf::message> decode(std::span<const char> from,
                                     message_types::trace* types = nullptr);

  /// Does what a letter says. Returns the reason if it is a message without an answer that is lost.
  caf::error receive(const wire::letter& what, const std::shared_ptr<member_link>& from,
                     caf::execution_unit& unit);

private:
  // Called with the lock of CAF's registry.
  caf::strong_actor_ptr make_proxy(caf::node_id node, caf::actor_id who) override;
  void set_last_hop(caf::node_id*) override {}

  /// Errors: authority_conflict, limit_reached. The caller holds the lock.
  [[nodiscard]] expected<void> check_place(const member_ref& client) const;
  [[nodiscard]] expected<void> check_caller(const net::caller& guest) const;
  std::shared_ptr<net::letter_reader> come(const net::caller& guest,
                                           std::shared_ptr<net::letter_stream> stream);
  void take_note(const wire::letter& what, const std::shared_ptr<member_link>& from);
  void take_losses(const wire::letter& what);

  /// Who gets a message, and from whom.
  struct delivery {
    caf::message_id id;
    caf::strong_actor_ptr sender;
    exposed_actors::found target;
    /// The request of this node that the message belongs to.
    std::optional<open_requests::request> open;
    /// The node of the sender, if there is no room for one more handle of it.
    caf::node_id without_handle;
  };

  caf::error deliver(const wire::letter& what, const std::shared_ptr<member_link>& from,
                     caf::execution_unit& unit);
  /// Returns nothing if the message answers nothing.
  std::optional<delivery> address(const wire::letter& what, const caf::node_id& from);
  caf::expected<caf::message> read(const wire::letter& envelope, const delivery& to,
                                   const member_link& from);
  caf::error reason_in(const wire::letter& end);
  void watch(std::uint64_t whom, const std::shared_ptr<member_link>& from);
  void change_link(const wire::letter& what, const caf::node_id& from);

  caf::actor_system& system_;
  const std::shared_ptr<net::letter_network> network_;
  const std::size_t waiting_bytes_max_;
  const std::size_t clients_max_;
  const std::shared_ptr<exposed_actors> exposed_;
  const std::unique_ptr<relay_router> relays_;
  message_types types_;
  open_requests requests_;
  caf::proxy_registry proxies_;
  link_counters counters_;
  lost_messages lost_;
  connector connect_;
  note_reader read_note_ = [](const auto&, const auto&) {};
  std::function<void()> changed_ = [] {};
  const std::shared_ptr<byte_count> note_bytes_ = std::make_shared<byte_count>();
  const std::shared_ptr<byte_count> unsent_ = std::make_shared<byte_count>();
  mutable std::mutex mutex_;
  std::map<caf::node_id, std::shared_ptr<member_link>> links_;
  /// Each of them has a link.
  std::map<caf::node_id, net::caller> clients_;
  /// Handles that are none, or for which there was no room.
  std::vector<std::pair<caf::node_id, caf::actor_id>> refused_;
};

} // namespace caf_gossip
