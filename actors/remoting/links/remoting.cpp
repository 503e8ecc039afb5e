#include "actors/remoting/links/remoting.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include <caf/actor_config.hpp>
#include <caf/exit_reason.hpp>
#include <caf/make_actor.hpp>
#include <caf/sec.hpp>

#include "actors/cluster/errors/error.hpp"
#include "actors/remoting/delivery/inline_dispatcher.hpp"
#include "actors/remoting/delivery/passed_message.hpp"
#include "actors/remoting/links/relay_router.hpp"
#include "actors/remoting/links/remote_proxy.hpp"
#include "actors/remoting/relay/relay_frame.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/caf_error.hpp"
#include "seam/errors.hpp"
#include "seam/links/counted_message.hpp"
#include "seam/mailbox.hpp"
#include "seam/runtime.hpp"

namespace caf_gossip {

namespace {

class link_reader final : public net::letter_reader {
public:
  link_reader(std::shared_ptr<remoting> wire, std::shared_ptr<peer_connection> link)
      : wire_(std::move(wire)), link_(std::move(link)), unit_(&wire_->system()) {}

  void on_letter(const wire::letter& what) override {
    const bool is_frame = is_relay_frame(what);
    (is_frame && relay_frame_of(what).circuit == 0 ? has_heartbeat_ : has_traffic_) = true;
    if (is_frame) {
      on_relay_frame(what);
    } else if (auto why = wire_->receive(what, link_, unit_, routes_)) {
      ++lost_;
      why_lost_ = std::move(why);
    }
  }
  std::unique_ptr<net::letter_work> on_turn_done() override {
    routes_ = {};
    link_->on_bytes_received(stream_);
    if (has_traffic_ || !has_heartbeat_) // A piece of a long message is neither.
      link_->on_use();
    has_traffic_ = has_heartbeat_ = false;
    if (lost_ > 0)
      link_->write_losses(std::exchange(lost_, 0), why_lost_);
    return unit_.take();
  }
  void on_end(const std::string&) override {
    routes_ = {};
    link_->on_connection_lost(stream_);
    wire_->relays().on_hop_closed(stream_);
  }

  /// Which stream it reads. Before the first letter.
  void reads(const net::letter_stream* stream) { stream_ = stream; }

private:
  /// Relayed messages bypass `on_letter`, so a circuit inside a circuit finds no target.
  void on_relay_frame(const wire::letter& frame) {
    std::shared_ptr<peer_connection> sender;
    std::uint64_t lost = 0;
    caf::error last_reason;
    wire_->relays().receive(frame, link_, stream_, [&](const auto& msg, const auto& peer) {
      if (auto reason = wire_->receive(msg, peer, unit_, routes_)) {
        ++lost;
        sender = peer;
        last_reason = std::move(reason);
      }
    });
    if (sender)
      sender->write_losses(lost, last_reason);
  }

  const std::shared_ptr<remoting> wire_;
  const std::shared_ptr<peer_connection> link_;
  const net::letter_stream* stream_ = nullptr;
  inline_dispatcher unit_;
  message_receiver::route_cache routes_;
  /// Messages of this turn.
  bool has_heartbeat_ = false;
  bool has_traffic_ = false;
  std::uint64_t lost_ = 0;
  caf::error why_lost_;
};

/// Of the reason why an actor has ended. Every node may send so much.
constexpr std::size_t context_bytes_max = 1024;

std::span<const char> content_of(const wire::letter& what) {
  return {reinterpret_cast<const char*>(what.content.data()), what.content.size()};
}

void write_end(remoting& own, peer_connection& to, std::uint64_t who, const caf::error& why) {
  wire::letter end{wire::letter_kind::ended, who};
  std::vector<char> context;
  if (why) {
    const auto number = compat::number_of(why);
    end.reason = number.code;
    end.category = number.category;
    if (!why.context().empty()
        && (own.encode(why.context(), context) || context.size() > context_bytes_max))
      context.clear();
  }
  to.write(end, std::move(context));
}

} // namespace

remoting::remoting(caf::actor_system& sys, std::shared_ptr<net::letter_network> network,
                   message_rules rules, std::size_t waiting_bytes_max, std::size_t clients_max,
                   node_id self, std::size_t message_bytes_max)
    : system_(sys),
      network_(std::move(network)),
      rules_(rules),
      waiting_bytes_max_(waiting_bytes_max),
      exposed_(std::make_shared<exposed_actors>(sys)),
      relays_(std::make_unique<relay_router>(*this)),
      peers_(clients_max,
             [this](const caf::node_id& node) {
               return std::make_shared<peer_connection>(shared_from_this(), node);
             }),
      proxies_(sys, [this](const caf::node_id& node,
                           std::uint64_t number) { return make_proxy(node, number); }),
      codec_(sys, *exposed_, proxies_, std::move(self), message_bytes_max),
      receiver_({*exposed_, requests_, proxies_, peers_, codec_, counters_, lost_, streams_},
                waiting_bytes_max) {}

remoting::~remoting() = default;

void remoting::observe(note_reader read, std::function<void()> changed) {
  read_note_ = std::move(read);
  changed_ = std::move(changed);
}

void remoting::start(connector connect,
                     std::function<expected<void>(const net::caller&)> may_come) {
  connect_ = std::move(connect);
  exposed_->on_end([weak = weak_from_this()](const caf::node_id& whom, std::uint64_t who,
                                             const caf::error& why) {
    const auto self = weak.lock();
    if (const auto link = self ? self->find_peer(whom) : nullptr)
      write_end(*self, *link, who, why);
  });
  // `stop` ends the threads that call these.
  const auto check = [this, may_come = std::move(may_come)](const net::caller& guest) {
    auto allowed = may_come(guest).and_then([&] { return check_caller(guest); });
    counters_.clients_refused += guest.is_client && !allowed ? 1 : 0;
    counters_.messages_refused += !guest.is_client && !guest.is_trusted ? 1 : 0;
    return allowed;
  };
  network_->accept({check, [this](const net::caller& guest, const auto& stream) {
                      return come(guest, stream);
                    }});
}

std::shared_ptr<net::letter_reader>
remoting::come(const net::caller& guest, const std::shared_ptr<net::letter_stream>& stream) {
  // A client that calls again has lost its stream, which this node may not have noticed.
  dismiss_clients([&](const net::caller& known) {
    return known.who.id == guest.who.id
           && (!guest.is_client || known.who.incarnation <= guest.who.incarnation);
  });
  // Another client may have been faster since this one was checked.
  auto link = peers_.admit(guest);
  const bool has_place = link != nullptr;
  if (!has_place)
    link = std::make_shared<peer_connection>(shared_from_this(), caf_node_of(guest.who.id));
  auto reader = std::make_shared<link_reader>(shared_from_this(), link);
  reader->reads(stream.get());
  if (has_place) {
    link->peer_id(guest.who.id);
    link->on_connected(stream);
  } else {
    ++counters_.clients_refused;
    stream->close("no capacity for this client");
  }
  return reader;
}

void remoting::connect_again() {
  for (const auto& link : peers())
    link->on_connection_lost();
}

void remoting::stop() {
  streams_.stop();
  for (const auto& link : peers())
    link->close();
  network_->stop();
  relays_->stop();
  exposed_->forget_all();
  proxies_.clear();
}

void remoting::call(const member_ref& whom, const std::shared_ptr<peer_connection>& link,
                    std::function<void(const error&)> failed) {
  link->peer_id(whom.id);
  const auto reader = std::make_shared<link_reader>(shared_from_this(), link);
  network_->connect(whom, reader, [link, reader, failed = std::move(failed)](auto opened) {
    if (!opened)
      return failed(opened.error());
    reader->reads(opened->get());
    link->on_connected(*opened);
  });
}

void remoting::connect(const std::shared_ptr<peer_connection>& link) const {
  if (connect_)
    connect_(link);
}

time_point remoting::sweep_observers(time_point now) {
  // A visit takes about 0.1 us, so sweeps take about a thousandth of this thread's time.
  constexpr std::chrono::microseconds pause_per_visit{100};
  if (now < next_sweep_)
    return next_sweep_;
  std::size_t visits = 0;
  for (const auto& peer : peers())
    if (peer->is_connected() || peer->is_connecting()) // An observer causes a connection.
      for (const auto& proxy : proxies_.all_of(peer->node()))
        visits += 1 + remote_proxy::of(proxy).release_ended_observers();
  next_sweep_ = now + poll_interval + pause_per_visit * static_cast<std::int64_t>(visits);
  return visits == 0 ? never : next_sweep_;
}

time_point remoting::poll(time_point now) {
  const auto next_sweep = sweep_observers(now);
  if (!compat::needs_polling)
    return next_sweep;
  if (now < next_poll_)
    return next_poll_;
  for (const auto& peer : peers())
    if (!peer->is_in_use() && peer->is_monitored())
      peer->demand_connection();
  compat::release_read_messages();
  compat::poll_stages(system_);
  return next_poll_ = now + poll_interval;
}

caf::strong_actor_ptr remoting::make_proxy(const caf::node_id& node, std::uint64_t number) {
  if (!node || node == exposed_->wire_node() || number == 0)
    return nullptr;
  const auto peer = peer_of(node);
  if (!peer->has_room_for_proxy()) {
    peer->demand_connection(); // The connection shows which of its actors have terminated.
    return nullptr;
  }
  caf::actor_config cfg;
  auto proxy =
      caf::make_actor<remote_proxy, caf::strong_actor_ptr>(number, node, &system_, cfg, peer);
  peer->write(wire::letter{wire::letter_kind::watch, number});
  return proxy;
}

void remoting::give_up(const caf::mailbox_element& what, const caf::error& why) {
  ++counters_.messages_failed;
  if (!what.mid.is_request() && !rules_.is_expendable(what.content()))
    lost_.add(from_caf(why).text);
  turn_back(what, why);
}

// -- clients --------------------------------------------------------------------------------------

expected<void> remoting::check_caller(const net::caller& guest) const {
  if (!guest.is_trusted)
    return fail(
        errc::not_authentic,
        "the caller did not sign with a trusted key; it needs the same gossip.security-trust as "
        "the members and, for listed, an entry in their gossip.security-nodes-file");
  return guest.is_client ? peers_.check_client(guest.who) : expected<void>{};
}

std::vector<std::shared_ptr<peer_connection>> remoting::clients() const {
  return peers_.clients([](const net::caller&) { return true; });
}

void remoting::dismiss_clients(const std::function<bool(const net::caller&)>& is_meant) {
  for (const auto& client : peers_.clients(is_meant))
    client->close();
}

/// Its sender would wait for ever if a note was only dropped.
void remoting::take_note(const wire::letter& what, const std::shared_ptr<peer_connection>& from) {
  if (!what.is_whole() || !note_bytes_->has_room(waiting_bytes_max_)) {
    ++counters_.messages_refused;
    return from->on_connection_lost();
  }
  using counted_note = std::pair<std::vector<std::uint8_t>, counted_bytes>;
  const auto held =
      std::make_shared<counted_note>(std::vector(what.content.begin(), what.content.end()),
                                     counted_bytes{note_bytes_, what.content.size()});
  read_note_(from, note{held, &held->first});
}

// -- letters --------------------------------------------------------------------------------------

void remoting::take_losses(const wire::letter& what, peer_connection& peer) {
  const auto said =
      what.content.size() <= context_bytes_max ? decode(content_of(what)) : caf::message{};
  if (!said || !said->match_elements<std::uint64_t, std::string>()) {
    ++counters_.messages_refused;
    return;
  }
  counters_.messages_failed += said->get_as<std::uint64_t>(0);
  peer.counters().messages_failed += said->get_as<std::uint64_t>(0);
  lost_.add("the receiving node reports: " + printable(said->get_as<std::string>(1)),
            said->get_as<std::uint64_t>(0));
}

caf::error remoting::receive(const wire::letter& what, const std::shared_ptr<peer_connection>& from,
                             detail::execution_unit& unit, message_receiver::route_cache& routes) {
  switch (what.kind) {
    case wire::letter_kind::message:
      if (what.target == note_number)
        take_note(what, from);
      else if (what.target == losses_number)
        take_losses(what, *from);
      else
        return receiver_.deliver(what, *from, unit, routes);
      break;
    case wire::letter_kind::watch:
      watch(what.target, from);
      break;
    case wire::letter_kind::ended:
      from->on_exit(what.target, reason_in(what));
      break;
    case wire::letter_kind::link:
    case wire::letter_kind::unlink:
      change_link(what, from->node());
  }
  return {};
}

caf::error remoting::reason_in(const wire::letter& end) {
  if (end.reason == 0)
    return {};
  const bool has_context = !end.content.empty() && end.content.size() <= context_bytes_max;
  auto context = has_context ? decode(content_of(end)) : caf::message{};
  return compat::error_of({end.reason, end.category},
                          context ? std::move(*context) : caf::message{});
}

void remoting::watch(std::uint64_t whom, const std::shared_ptr<peer_connection>& from) {
  if (!exposed_->watch(whom, from->node()))
    write_end(*this, *from, whom, exposed_->reason_of(whom));
}

void remoting::change_link(const wire::letter& what, const caf::node_id& from) {
  const auto target = exposed_->find(what.target).who;
  const auto other = proxies_.find_or_create(from, what.sender);
  if (!target || !other)
    return;
  if (what.kind == wire::letter_kind::link)
    remote_proxy::of(other).on_remote_link(*target->get());
  else
    remote_proxy::of(other).on_remote_unlink(*target->get());
}

} // namespace caf_gossip
