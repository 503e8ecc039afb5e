#include "actors/remoting/links/relay_router.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include <caf/message.hpp>

#include "actors/cluster/serialization/node_identity.hpp"
#include "actors/remoting/links/peer_connection.hpp"
#include "actors/remoting/links/remoting.hpp"

namespace caf_gossip {

namespace {

bool is_same_incarnation(const member_ref& left, const member_ref& right) {
  return left.id == right.id && left.incarnation == right.incarnation;
}

} // namespace

void relay_router::stop() {
  circuits_.clear();
  std::map<std::uint64_t, stream_ptr> streams; // destroyed without the lock
  const std::lock_guard guard{mutex_};
  streams.swap(streams_);
}

// -- the table ------------------------------------------------------------------------------------

relay_router::stream_ptr relay_router::add(const relay_frame& frame, const hop_ptr& hop,
                                           const link_ptr& relay, const link_ptr& peer) {
  const auto is_handshake_on_hop = [&hop](const stream_ptr& other) {
    return other->cfg().hop == hop && other->current_state() == relayed_stream::state::opening;
  };
  auto member = peer->relay_identity();
  if (!member
      || std::cmp_greater_equal(std::ranges::count_if(streams(), is_handshake_on_hop),
                                handshakes_per_hop_max))
    return nullptr;
  member->address = address_of_(member->id);
  const bool is_origin = frame.type == relay_frame_type::open;
  const auto stream = std::make_shared<relayed_stream>(
      relayed_stream::setup{frame.circuit, is_origin, hop, relay, peer, frame.value,
                            cfg_.message_bytes_max, wire_.waiting_bytes_max(), wire_.unsent(),
                            cfg_.on_change},
      net::make_end_to_end_session(credentials_, cfg_.self(), *member, is_origin));
  const std::lock_guard guard{mutex_};
  return streams_.size() < streams_max && streams_.emplace(frame.circuit, stream).second ? stream
                                                                                         : nullptr;
}

relay_router::stream_ptr relay_router::find(std::uint64_t circuit) const {
  const std::lock_guard guard{mutex_};
  const auto found = streams_.find(circuit);
  return found == streams_.end() ? nullptr : found->second;
}

std::vector<relay_router::stream_ptr> relay_router::streams() const {
  std::vector<stream_ptr> result;
  const std::lock_guard guard{mutex_};
  result.reserve(streams_.size());
  for (const auto& [circuit, stream] : streams_)
    result.push_back(stream);
  return result;
}

/// A window takes at most a quarter of the send queue of a hop.
std::size_t relay_router::payload_bytes(std::uint64_t proposed) const {
  const auto share = wire_.waiting_bytes_max() / 4 / relay_window_payloads;
  return std::clamp(std::min<std::size_t>({proposed, share, cfg_.message_bytes_max}),
                    relay_payload_bytes_min, relay_payload_bytes_max);
}

relay_router::link_ptr relay_router::link_to(const member_ref& member) const {
  const auto link = wire_.find_peer(caf_node_of(member.id));
  const auto known = link ? link->relay_identity() : std::nullopt;
  return known && is_same_incarnation(*known, member) ? link : nullptr;
}

// -- opening --------------------------------------------------------------------------------------

void relay_router::open(const link_ptr& relay, const link_ptr& target) {
  const auto hop = relay->direct_stream();
  const auto peer = target->relay_identity();
  const auto self = cfg_.self();
  std::vector<char> payload;
  if (!hop || !peer
      || wire_.encode(caf::make_message(self.id, self.incarnation, peer->id, peer->incarnation),
                      payload))
    return;
  const relay_frame frame{relay_frame_type::open, numbers_.at(++attempts_) | 1U,
                          payload_bytes(relay_payload_bytes_max)};
  const auto stream = add(frame, hop, relay, target);
  if (!stream)
    return;
  if (send_frame(*hop, frame, std::move(payload)))
    stream->start_handshake();
  else
    stream->close("the connection to the relay is full");
}

std::optional<relay_router::route> relay_router::route_in(const wire::letter& msg,
                                                          const peer_connection& from) {
  if (!cfg_.is_enabled || !from.relay_identity() || msg.content.size() > relay_payload_bytes_min)
    return std::nullopt;
  const auto fields =
      wire_.decode({reinterpret_cast<const char*>(msg.content.data()), msg.content.size()});
  if (!fields || !fields->match_elements<std::string, std::uint64_t, std::string, std::uint64_t>())
    return std::nullopt;
  return route{{fields->get_as<std::string>(0), fields->get_as<std::uint64_t>(1), {}},
               {fields->get_as<std::string>(2), fields->get_as<std::uint64_t>(3), {}}};
}

bool relay_router::relay(const wire::letter& msg, const link_ptr& from, const hop_ptr& hop) {
  const auto wanted = route_in(msg, *from);
  if (!wanted || link_to(wanted->origin) != from || !cfg_.admit({wanted->origin}))
    return false;
  const auto target = link_to(wanted->target);
  const auto next_hop = target ? target->direct_stream() : nullptr;
  if (next_hop)
    target->on_use();
  else if (target)
    cfg_.dial(target); // The origin asks again.
  const auto frame = relay_frame_of(msg);
  return next_hop
         && circuits_.open({relay_frame_type::offer, frame.circuit, payload_bytes(frame.value)},
                           msg.content, hop, next_hop);
}

bool relay_router::handle_offer(const wire::letter& msg, const link_ptr& from, const hop_ptr& hop) {
  const auto wanted = route_in(msg, *from);
  const auto peer = wanted ? link_to(wanted->origin) : nullptr;
  if (!peer || peer == from || !is_same_incarnation(wanted->target, cfg_.self()))
    return false;
  const auto offer = relay_frame_of(msg);
  if (!add({offer.type, offer.circuit, payload_bytes(offer.value)}, hop, from, peer)) {
    ++wire_.counters().messages_refused;
    return false;
  }
  cfg_.on_change(); // starts the timer of the handshake
  return true;
}

void relay_router::admit(relayed_stream& stream, peer_connection& origin) {
  if (const auto admitted = cfg_.admit({origin.relay_identity().value_or(member_ref{})}); !admitted)
    return stream.refuse(admitted.error().code);
  // If this node was only frozen, the origin now hears it on the old connection and keeps that.
  origin.send_heartbeats();
  stream.accept();
}

/// The origin has closed connections that this node may still take for open.
void relay_router::commit(const stream_ptr& stream, const relay_frame& frame) {
  const auto link = stream->cfg().peer.lock();
  const auto origin = link ? link->relay_identity() : std::nullopt;
  if (!origin || stream->cfg().is_origin
      || stream->current_state() != relayed_stream::state::standby || !cfg_.admit({*origin}))
    return stream->close("the connection is not admitted");
  if (const auto direct = link->direct_stream();
      direct && frame.type == relay_frame_type::fail_over)
    link->on_connection_lost(direct.get());
  if (const auto previous = find(frame.value))
    link->on_connection_lost(previous.get());
  attach(stream);
}

void relay_router::attach(const stream_ptr& stream, const relay_frame* commit) {
  const auto link = stream->cfg().peer.lock();
  if (!link || !stream->activate(commit))
    return stream->close("the member is gone");
  ++opened_;
  link->on_connected(stream);
  // Another thread may have closed and reaped the stream, or revoked the peer's key, before the
  // link had the stream.
  if (stream->current_state() == relayed_stream::state::closed || !stream->is_trusted())
    link->on_connection_lost(stream.get());
  cfg_.on_change();
}

// -- frames ---------------------------------------------------------------------------------------

void relay_router::receive(const wire::letter& msg, const link_ptr& from,
                           const net::letter_stream* hop, const receiver& deliver) {
  const auto frame = relay_frame_of(msg);
  const bool is_request =
      frame.type == relay_frame_type::open || frame.type == relay_frame_type::offer;
  if (!msg.is_whole()) { // A circuit would continue with a gap.
    ++wire_.counters().messages_refused;
    return from->on_connection_lost(hop);
  }
  if (frame.circuit == 0 || is_request) {
    const auto direct = from->direct_stream(hop);
    if (!direct)
      return;
    if (frame.circuit == 0) {
      if (frame.type != relay_frame_type::heartbeat || frame.value > 1)
        from->on_connection_frame(frame, *direct);
      else if (!cfg_.is_enabled && frame.value == 0)
        send_frame(*direct, {relay_frame_type::heartbeat, 0, 1});
    } else if (!(frame.type == relay_frame_type::open ? relay(msg, from, direct)
                                                      : handle_offer(msg, from, direct))) {
      send_frame(*direct, {relay_frame_type::close, frame.circuit});
    }
    return;
  }
  if (circuits_.forward(frame, msg.content, hop))
    return;
  // Without a stream, the frame was in flight when its circuit closed.
  if (const auto stream = find(frame.circuit); stream && stream->cfg().hop.get() == hop)
    receive_at_end(msg, stream, deliver);
}

void relay_router::receive_at_end(const wire::letter& msg, const stream_ptr& stream,
                                  const receiver& deliver) {
  const auto frame = relay_frame_of(msg);
  const auto peer = stream->cfg().peer.lock();
  if (!peer)
    return stream->close("the member is gone");
  bool has_message = false;
  bool has_connection_frame = false;
  const auto dispatch = [&](const wire::letter& inner) {
    if (is_relay_frame(inner) && relay_frame_of(inner).circuit == 0) {
      has_connection_frame = true;
      peer->on_connection_frame(relay_frame_of(inner), *stream);
    } else {
      has_message = true;
      deliver(inner, peer);
    }
  };
  switch (stream->receive(frame, msg.content, dispatch)) {
    case relayed_stream::outcome::handled:
      // A piece of a long message is neither.
      if (has_message || (frame.type == relay_frame_type::data && !has_connection_frame))
        peer->on_use();
      break;
    case relayed_stream::outcome::needs_admission:
      admit(*stream, *peer);
      break;
    case relayed_stream::outcome::committed:
      commit(stream, frame);
      break;
    case relayed_stream::outcome::rejected:
      ++wire_.counters().messages_refused;
  }
  if (stream->current_state() == relayed_stream::state::closed)
    peer->on_connection_lost(stream.get()); // before a later frame attaches another stream
}

// -- closing --------------------------------------------------------------------------------------

void relay_router::on_hop_closed(const net::letter_stream* hop) {
  circuits_.close_all(hop);
  for (const auto& stream : streams())
    if (stream->cfg().hop.get() == hop)
      stream->close("the connection to the relay has closed");
}

void relay_router::on_relay_leaving(const peer_connection& relay,
                                    const std::shared_ptr<void>& token) {
  for (const auto& stream : streams())
    if (stream->cfg().relay.lock().get() == &relay)
      stream->delay_leave_of_relay(token);
}

void relay_router::reap(const stream_ptr& stream) {
  stream->release_relay();
  const auto link = stream->cfg().peer.lock();
  if (link && stream->current_state() == relayed_stream::state::retired) {
    // The successor may have retired first.
    auto next = stream->successor();
    for (const auto* relayed = dynamic_cast<relayed_stream*>(next.get());
         relayed != nullptr && relayed->current_state() == relayed_stream::state::retired;
         relayed = dynamic_cast<relayed_stream*>(next.get()))
      next = relayed->successor();
    if (!link->retire(*stream, *next))
      return; // The next poll tries again.
  } else if (link) {
    link->on_connection_lost(stream.get());
  }
  const std::lock_guard guard{mutex_};
  streams_.erase(stream->cfg().circuit);
}

} // namespace caf_gossip
