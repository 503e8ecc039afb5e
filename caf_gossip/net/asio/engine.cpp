#include "caf_gossip/net/asio/engine.hpp"

#include <boost/asio/error.hpp>
#include <boost/asio/post.hpp>

#include <algorithm>
#include <chrono>
#include <optional>
#include <random>
#include <system_error>

#include "caf_gossip/net/asio/addresses.hpp"
#include "caf_gossip/net/asio/sockets.hpp"
#include "caf_gossip/net/keys/frame_proof.hpp"
#include "caf_gossip/wire/codec.hpp"

namespace caf_gossip::net {

namespace {

namespace asio = boost::asio;

using failure_code = boost::system::error_code;

/// Requests over streams whose answers are still to be sent.
constexpr std::size_t routes_max = 16384;

/// Longest wait for look-ups when stopping; afterwards their threads are left behind.
constexpr std::chrono::milliseconds resolver_patience{50};

/// Tells frames of the transport itself, which have no target, from those that were sent.
bool is_own(const queued_frame& what) {
  return what.target.host.empty();
}

} // namespace

engine::engine(lasting_parts& parts)
    : parts_(parts),
      random_(std::random_device{}()),
      accounting_(parts.outgoing, parts.incoming, parts.numbers, parts.cfg.request_timeout),
      routes_(routes_max, parts.cfg.request_timeout),
      strangers_(parts.seals.is_on() || parts.proofs.are_used()
                     ? parts.cfg.stranger_bytes_per_second_max
                     : 0),
      guard_(parts.cfg, parts.numbers),
      connections_(parts.cfg, parts.proofs, strangers_, parts.numbers, *this),
      port_(io_, *this),
      names_(io_, parts.cfg, parts.numbers),
      peers_(*this, parts.outgoing),
      request_timer_(io_) {}

engine::~engine() {
  stop();
}

// -- start and stop -----------------------------------------------------------------------------

expected<authority> engine::start(const authority& where, loop_runner* thread) {
  const auto port = bind(where);
  if (!port)
    return tl::unexpected{port.error()};
  authority bound{where.host, *port};
  if (is_unspecified(where.host))
    bound.host = address_towards(where.host, parts_.cfg.others, parts_.cfg.connect_timeout,
                                 parts_.cfg.look_up)
                     .value_or(where.host);
  names_.use_link_of(bound.host);
  parts_.name.reset(bound);
  if (auto begun = begin(thread); !begun)
    return fail(errc::network_error,
                "cannot start a thread for " + to_string(bound) + ": " + begun.error().text);
  parts_.outgoing.open([this] { asio::post(io_, [this] { drain_outbox(); }); });
  return bound;
}

expected<std::uint16_t> engine::bind(const authority& where) {
  const auto found = resolve_within(where.host, parts_.cfg.connect_timeout, parts_.cfg.look_up);
  if (!found)
    return tl::unexpected{found.error()};
  for (const auto& address : *found)
    if (!address.is_loopback() && !parts_.seals.is_on() && !parts_.proofs.are_used()
        && !parts_.cfg.insecure)
      return fail(errc::invalid_config,
                  "refusing to listen without keys: anyone who can reach " + to_string(where)
                      + " could join and modify the cluster. Give all nodes the same "
                        "security-keyring-file or certificates, set security-insecure = true, or "
                        "use a loopback address as gossip.bind-address");
  return port_.open(where, *found).and_then([this](std::uint16_t port) {
    return guard_.check_support(port_.bound()).map([port] { return port; });
  });
}

expected<void> engine::begin(loop_runner* thread) {
  asio::post(io_, [this] {
    const auto accept = [this](auto socket) {
      const bool is_allowed = guard_.may_accept(socket);
      connections_.accept(std::move(socket), is_allowed);
    };
    port_.start(accept, [this] { connections_.make_room(); });
    peers_.sweep();
  });
  thread_ = thread;
  try {
    if (thread_ != nullptr)
      thread_->begin(*this);
    else
      own_thread_ = std::thread{[this] { io_.run(); }};
  } catch (const std::system_error& failure) {
    return fail(errc::network_error, failure.what());
  }
  return {};
}

/// Nobody else has a turn before it returns.
bool engine::run_until(time_point when) {
  constexpr int handlers_in_a_row = 64;
  io_.run_one_until(when);
  for (int i = 1; i < handlers_in_a_row && io_.poll_one() > 0; ++i) {
  }
  return !io_.stopped();
}

void engine::wake() {
  asio::post(io_, [] {});
}

void engine::stop() {
  if (thread_ == nullptr && !own_thread_.joinable())
    return;
  parts_.numbers[&transport_stats::discarded_at_stop] += parts_.outgoing.close();
  asio::post(io_, [this] {
    close_all();
    io_.stop();
  });
  if (auto* host = std::exchange(thread_, nullptr))
    host->await_end();
  else
    own_thread_.join();
  names_.stop(resolver_patience);
}

void engine::close_all() {
  stopping_ = true;
  accounting_.discard();
  port_.close();
  peers_.close_all("the transport is stopping");
  connections_.close_all("the transport is stopping");
  request_timer_.cancel();
}

// -- outgoing -----------------------------------------------------------------------------------

void engine::drain_outbox() {
  const auto when = now();
  auto work = parts_.outgoing.take();
  for (auto& item : work.frames) {
    accounting_.accept(item, when);
    dispatch(std::move(item), when);
  }
  if (work.watched)
    peers_.watch(std::move(*work.watched));
  if (work.is_crowded)
    peers_.evict(when);
  on_turn_done();
}

void engine::dispatch(queued_frame what, time_point when) {
  if (what.via == channel::new_stream) {
    peers_.probe(std::move(what), when);
    return;
  }
  if (what.correlation != 0 && !what.expects_reply) {
    if (const auto route = routes_.take(what.correlation, what.target, when)) {
      if (const auto connection = connections_.find(*route)) {
        connection->send(std::move(what));
        return;
      }
    }
  }
  if (what.via == channel::same_stream) {
    accounting_.dropped(what);
    return;
  }
  auto& target = peers_.at(what.target, when);
  target.send(std::move(what), when);
}

void engine::arm_request_timer() {
  const auto when = accounting_.next_deadline();
  if (when >= request_timer_armed_)
    return;
  request_timer_armed_ = when;
  request_timer_.expires_at(when);
  request_timer_.async_wait([this](const failure_code& cancelled) {
    if (cancelled)
      return;
    request_timer_armed_ = never;
    accounting_.expire(now());
    on_turn_done();
  });
}

// -- incoming -----------------------------------------------------------------------------------

void engine::receive(std::span<const std::uint8_t> data, stream_connection* from,
                     const asio::ip::address& source) {
  const auto opened = parts_.seals.open(data);
  if (!opened) {
    on_not_opened(opened.error(), from);
    return;
  }
  auto decoded = wire::decode(opened->frame, parts_.cfg.frame_bytes_max);
  if (!is_genuine(*opened, decoded ? &*decoded : nullptr, from))
    return;
  if (!decoded) {
    parts_.numbers.count(decoded.error());
    if (decoded.error() == wire::decode_error::wrong_version)
      refuse_version(from);
    return;
  }
  if (from != nullptr && from->is_denied())
    return refuse_user(*decoded, *from);
  const auto* stream_to = from != nullptr && from->target() ? &*from->target() : nullptr;
  const auto found = accounting_.classify(*decoded, parts_.cfg.cluster_name, stream_to);
  if (found.what == reception::action::refuse)
    refuse(parts_.name.refusal_of(decoded->head), from);
  if (!found.is_delivered())
    return;
  // A frame that names another run may be a recording. One that names none may be, too.
  const auto run = decoded->head.receiver_incarnation;
  if (from != nullptr && (run == 0 || run == parts_.name.incarnation()))
    connections_.prove(*from);
  if (run == parts_.name.incarnation())
    strangers_.prove(source);
  if (from != nullptr && from->accepted() && found.what == reception::action::deliver)
    remember_route(*decoded, *from);
  const bool is_link = std::holds_alternative<wire::link_hello>(decoded->body);
  if (is_link && (from == nullptr || !parts_.incoming.is_read(inbox::links)))
    return refuse(parts_.name.refusal(errc::disabled, "remote actors are disabled on this node",
                                      decoded->head),
                  from);
  const auto correlation = decoded->head.correlation;
  const auto bytes = std::max(data.size(), wire::memory_of(*decoded));
  accounting_.deliver(std::move(*decoded), bytes, found);
  if (is_link && found.what == reception::action::deliver_answer)
    give_to_actors(*from, correlation);
}

// A stranger gets no answer. It learns no more than that somebody listens for connections.
void engine::on_not_opened(sealer::refusal why, stream_connection* from) {
  if (why == sealer::refusal::not_sealed)
    parts_.numbers.count(wire::decode_error::wrong_magic);
  else
    ++parts_.numbers[&transport_stats::wrong_key];
  if (from != nullptr)
    from->close("received a frame that no cluster key can decrypt");
}

/// Has the node sent it that it names, to this one, and does it come for the first time? `what` is
/// null if the frame cannot be read.
bool engine::is_genuine(const sealer::opened& data, wire::frame* what, stream_connection* from) {
  auto proof = sender_proof::none;
  if (what != nullptr) {
    const bool is_refusal = std::holds_alternative<wire::reject>(what->body);
    const auto& host = what->head.sender.address.host;
    if (from != nullptr && !is_refusal && !from->speaks_for(host)) {
      refuse_host(*what, *from);
      return false;
    }
    if (parts_.members != nullptr) {
      proof = check_sender(*what, data.frame, data.unique, *parts_.members);
      what->head.is_proven = proof == sender_proof::right || !parts_.members->is_required();
    }
  }
  if (proof == sender_proof::wrong) {
    ++parts_.numbers[&transport_stats::wrong_key];
    return false;
  }
  if (parts_.seals.is_new(data.unique,
                          proof == sender_proof::right ? what->head.sender.id : node_id{}))
    return true;
  ++parts_.numbers[&transport_stats::repeated];
  if (from != nullptr)
    from->close("received a replayed frame");
  return false;
}

/// The other side has a certificate of this cluster, so it may know what is wrong.
void engine::refuse_host(const wire::frame& what, stream_connection& from) {
  on_untrusted(from);
  const auto why = from.mismatch(what.head.sender.address.host);
  if (!from.accepted())
    return from.close(why);
  refuse(parts_.name.refusal(errc::not_authentic,
                             why + "; gossip.advertise must be a host named in the certificate",
                             what.head),
         &from);
  from.close_gently(why);
}

void engine::refuse_user(const wire::frame& request, stream_connection& from) {
  refuse(parts_.name.refusal(errc::not_authentic, port_guard::refusal_text, request.head), &from);
  from.close_gently("the peer belongs to another user");
}

void engine::refuse_version(stream_connection* from) {
  refuse(parts_.name.refusal(errc::wrong_protocol, "this node supports only major version "
                                                       + std::to_string(wire::protocol_major)
                                                       + " of the protocol"),
         from);
}

/// Datagrams get none: their senders may be made up, and a stranger would learn who listens.
void engine::refuse(const wire::frame& what, stream_connection* from) {
  if (from == nullptr || !from->rejects().allow(now()))
    return;
  auto data = wire::encode(what, parts_.cfg.frame_bytes_max).and_then([this](wire::bytes&& plain) {
    return parts_.seals.seal(std::move(plain));
  });
  if (!data)
    return;
  ++parts_.numbers[&transport_stats::rejects_sent];
  from->send(std::move(*data));
}

void engine::give_to_actors(stream_connection& which, std::uint64_t correlation) {
  which.release([=, this, is_accepted = which.accepted()](auto socket) {
    accounting_.released({correlation, is_accepted, std::move(socket)});
  });
}

void engine::remember_route(const wire::frame& what, const stream_connection& from) {
  if (what.head.correlation != 0 && !std::holds_alternative<wire::reject>(what.body))
    routes_.remember(what.head.correlation, what.head.sender.address, from.number(), now());
}

// -- stream_listener ----------------------------------------------------------------------------

void engine::on_frame(stream_connection& from, std::span<const std::uint8_t> data) {
  parts_.numbers[&transport_stats::bytes_received] += data.size();
  receive(data, &from, from.source());
}

void engine::on_broken(stream_connection& from, wire::decode_error why) {
  parts_.numbers.count(why);
  if (why == wire::decode_error::truncated)
    return;
  const auto reason = "invalid stream: " + std::string{wire::to_string(why)};
  if (why != wire::decode_error::wrong_version) {
    from.close(reason);
    return;
  }
  refuse_version(&from);
  from.close_gently(reason);
}

void engine::on_written(stream_connection& to, const queued_frame& what) {
  if (is_own(what))
    return;
  accounting_.written(what, to.number());
  if (what.opens_link)
    return give_to_actors(to, what.correlation);
  if (what.via == channel::new_stream && !what.expects_reply)
    to.close_gently("frame sent");
}

void engine::on_closed(stream_connection& which, const std::string& reason, bool timed_out,
                       std::deque<queued_frame> unsent) {
  parts_.numbers[&transport_stats::connections_timed_out] += timed_out ? 1 : 0;
  connections_.remove(which);
  const bool again = !timed_out && !stopping_ && (which.accepted() || which.has_carried());
  bool begun = which.has_begun();
  for (auto& item : unsent) {
    if (is_own(item))
      continue;
    // A connection that worked and was closed by the peer while idle says nothing against a new
    // one. One that never carried a frame does, so nobody is called again and again.
    if (again && !std::exchange(begun, false))
      dispatch(std::move(item), now());
    else
      accounting_.failed(item, reason);
  }
  if (which.is_kept() && !stopping_)
    accounting_.ended(*which.target());
  // Requests only travel on connections that we opened.
  if (!which.accepted())
    accounting_.lost(which.number(), reason);
}

// -- datagram_listener --------------------------------------------------------------------------

void engine::on_datagram(std::span<const std::uint8_t> data, const asio::ip::udp::endpoint& from) {
  ++parts_.numbers[&transport_stats::datagrams_received];
  parts_.numbers[&transport_stats::bytes_received] += data.size();
  if (!trusts_datagrams()) {
    ++parts_.numbers[&transport_stats::wrong_key];
    return;
  }
  if (!strangers_.allow(stranger_limit::way::datagram, from.address(), data.size(), now())) {
    ++parts_.numbers[&transport_stats::strangers_refused];
    return;
  }
  receive(data, nullptr, from.address());
}

void engine::on_datagram_written(const queued_frame& what) {
  ++parts_.numbers[&transport_stats::datagrams_sent];
  accounting_.written(what, 0);
}

void engine::on_failed(const queued_frame& what, const error& why) {
  accounting_.failed(what, why.text, why.code);
}

void engine::on_turn_done() {
  peers_.end_probes(accounting_.take_ended_probes());
  accounting_.publish();
  arm_request_timer();
}

} // namespace caf_gossip::net
