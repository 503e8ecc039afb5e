#include "actors/remoting/links/message_receiver.hpp"

#include <cstdint>
#include <string>
#include <utility>

#include <caf/mailbox_element.hpp>
#include <caf/sec.hpp>

#include "actors/cluster/errors/error.hpp"
#include "actors/cluster/errors/response_origin.hpp"
#include "actors/cluster/serialization/node_identity.hpp"
#include "actors/cluster/threads/ending.hpp"
#include "actors/remoting/delivery/passed_message.hpp"
#include "actors/remoting/flow/byte_count.hpp"
#include "actors/remoting/links/message_codec.hpp"
#include "actors/remoting/links/peer_connection.hpp"
#include "actors/remoting/links/peer_table.hpp"
#include "actors/remoting/links/proxy_table.hpp"
#include "actors/remoting/links/remoting_counters.hpp"
#include "caf_gossip/caf_error.hpp"
#include "seam/clock.hpp"
#include "seam/mailbox.hpp"
#include "seam/type_tests.hpp"

namespace caf_gossip {

namespace {

/// CAF counts the requests of an actor from 1, so a response to this id completes none of them.
caf::message_id unanswerable(caf::message_id request) {
  return caf::message_id{caf::message_id::request_id_mask}.with_category(request.category());
}

} // namespace

caf::error message_receiver::deliver(const wire::letter& envelope, peer_connection& peer,
                                     detail::execution_unit& unit, route_cache& cache) const {
  ++node_.counters.messages_received;
  ++peer.counters().messages_received;
  peer.counters().bytes_received += envelope.bytes;
  const auto count_refusal = [&] {
    ++node_.counters.messages_refused;
    ++peer.counters().messages_refused;
  };
  route path;
  if (!find_route(envelope, peer.node(), cache, path)) {
    count_refusal();
    return {};
  }
  auto& [id, sender, target, request, node_without_proxy] = path;
  const bool was_delegated = !envelope.sender_node.empty();
  auto message = read(envelope, path, peer);
  if (!message)
    count_refusal();
  if (!message && !id.is_request() && !id.is_response()) {
    node_.losses.add(from_caf(message.error()).text);
    return message.error();
  }
  if (!message && id.is_request()) {
    const auto failure = was_delegated ? message.error() : as_not_delivered(message.error());
    if (const auto origin = node_without_proxy ? node_.peers.find(*node_without_proxy) : nullptr)
      origin->write_failure(envelope.sender, id.response_id(), failure);
    fail_request(sender, id, failure, &unit);
    return {};
  }
  // The requester has to learn that the response is unreadable.
  const bool is_error = !message || compat::holds_only<caf::error>(*message);
  if (is_error)
    message = caf::make_message(message ? from_external(message->get_as<caf::error>(0))
                                        : message.error());
  auto& content = *message;
  // An actor that responds has seen the request, even if it passes on the error of another one.
  if (is_error && request && id.is_response() && (envelope.sender != 0 || request->may_be_seen))
    content = as_delivered(std::move(content));
  const response_origin source{content, envelope.sender != 0};
  // The result for a one-way message is a response only on the wire.
  if (request && caf::message_id{envelope.message_id}.is_response() && !request->stages.empty()) {
    answer_request(request->asker, request->id, std::move(request->stages), std::move(sender),
                   std::move(content), &unit);
  } else if (!id.is_response() && compat::remote_streams::is_subscription(content)) {
    node_.streams.accept(target.who,
                         *compat::make_element(std::move(sender), id, std::move(content)));
  } else if (target.waiting) {
    auto counted = target.waiting->add(std::move(sender), id, std::move(content), was_delegated,
                                       envelope.bytes);
    if (request)
      compat::set_stages(*counted, std::move(request->stages));
    target.who->enqueue(std::move(counted), &unit);
  } else if (target.who) {
    target.who->enqueue(compat::make_element(std::move(sender), id, std::move(content)), &unit);
    if (id.is_response())
      compat::cancel_request_timeout(*target.who, id);
  }
  return {};
}

bool message_receiver::find_route(const wire::letter& envelope, const caf::node_id& peer,
                                  route_cache& cache, route& path) const {
  path.id = caf::message_id{envelope.message_id};
  // The other categories would make CAF take the content for that of a stream.
  path.id = path.id.with_category(path.id.category() & 1U);
  const auto origin =
      envelope.sender_node.empty() ? std::nullopt : std::optional{node_from(envelope.sender_node)};
  const auto& sender_node = origin ? *origin : peer;
  const bool is_sender_local = sender_node == node_.exposed.wire_node();
  if (is_sender_local) {
    path.sender = node_.exposed.find(envelope.sender).who;
  } else if (sender_node && envelope.sender != 0) {
    if (!cache.sender || cache.sender->id() != envelope.sender
        || cache.sender->node() != sender_node || has_ended(*cache.sender->get()))
      cache.sender = node_.proxies.find_or_create(sender_node, envelope.sender);
    path.sender = cache.sender;
    if (!path.sender && !path.id.is_response())
      path.node_without_proxy = sender_node;
  }
  if (path.id.is_response()) {
    path.request = claim_request(path.id);
    if (!path.request)
      return false;
    path.target.who = path.request->asker.get();
    path.id = path.request->id.response_id();
    return true;
  }
  if (std::exchange(cache.target_number, envelope.target) != envelope.target || !cache.target.who
      || has_ended(*cache.target.who->get()))
    cache.target = node_.exposed.find(envelope.target);
  path.target = {cache.target.who.get(), cache.target.waiting.get()};
  if (is_sender_local && path.id.is_request()) {
    // A broadcast may bring a request back several times, and after its response.
    path.request = claim_request(path.id);
    path.id = path.request ? path.request->id : unanswerable(path.id);
    if (path.request)
      path.sender = path.request->asker;
  }
  return true;
}

std::optional<inflight_requests::request>
message_receiver::claim_request(caf::message_id number) const {
  auto request = node_.requests.take(number);
  if (!request)
    return node_.requests.find_returned(number);
  if (number.is_request())
    node_.requests.add_returned(number, *request);
  request->over->on_request_completed(*request);
  return request;
}

caf::expected<caf::message> message_receiver::read(const wire::letter& envelope, const route& path,
                                                   const peer_connection& peer) const {
  const auto& target = path.target;
  if (!envelope.is_whole())
    return to_caf({errc::limit_reached, "a message of " + std::to_string(envelope.bytes)
                                            + " bytes exceeds this node's size limit"});
  if (!target.who)
    return caf::error{caf::sec::request_receiver_down};
  if (target.waiting && !target.waiting->has_room(mailbox_bytes_max_))
    return to_caf({errc::limit_reached,
                   "the actor's mailbox is full: " + std::to_string(target.waiting->bytes())
                       + " bytes of remote messages are queued"});
  if (path.node_without_proxy)
    return to_caf({errc::limit_reached, "this node has reached its limit of "
                                            + std::to_string(peer_connection::proxies_max)
                                            + " actor proxies for the sending node"});
  return node_.codec.decode_checked(
      {reinterpret_cast<const char*>(envelope.content.data()), envelope.content.size()},
      envelope.category, [&] { return peer.peer_id(); });
}

} // namespace caf_gossip
