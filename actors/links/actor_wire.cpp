#include "actors/links/actor_wire.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include <caf/actor_config.hpp>
#include <caf/default_attachable.hpp>
#include <caf/exit_reason.hpp>
#include <caf/make_actor.hpp>
#include <caf/scoped_execution_unit.hpp>
#include <caf/sec.hpp>

#include "actors/error.hpp"
#include "actors/links/content.hpp"
#include "actors/links/inline_dispatcher.hpp"
#include "actors/links/relay/relay_frame.hpp"
#include "actors/links/relay/relay_router.hpp"
#include "actors/passed_message.hpp"
#include "caf_gossip/base/text/printable.hpp"
#include "caf_gossip/caf_error.hpp"

namespace caf_gossip {

namespace {

class link_reader final : public net::letter_reader {
public:
  link_reader(std::shared_ptr<actor_wire> wire, std::shared_ptr<member_link> link)
      : wire_(std::move(wire)), link_(std::move(link)), unit_(&wire_->system()) {}

  void on_letter(const wire::letter& what) override {
    if (what.target == relay_target && what.kind == wire::letter_kind::message) {
      on_relay_frame(what);
    } else if (auto why = wire_->receive(what, link_, unit_)) {
      ++lost_;
      why_lost_ = std::move(why);
    }
  }
  std::unique_ptr<net::letter_work> on_turn_done() override {
    link_->on_bytes_received();
    if (lost_ > 0)
      link_->write_losses(std::exchange(lost_, 0), why_lost_);
    return unit_.take();
  }
  void on_end(const std::string&) override {
    link_->lost(stream_);
    wire_->relays().on_hop_closed(stream_);
  }

  /// Which stream it reads. Before the first letter.
  void reads(const net::letter_stream* stream) { stream_ = stream; }

private:
  /// Relayed messages bypass `on_letter`, so a frame inside a frame finds no target.
  void on_relay_frame(const wire::letter& frame) {
    std::shared_ptr<member_link> sender;
    std::uint64_t lost = 0;
    caf::error last_reason;
    wire_->relays().receive(frame, link_, stream_, [&](const auto& msg, const auto& peer) {
      if (auto reason = wire_->receive(msg, peer, unit_)) {
        ++lost;
        sender = peer;
        last_reason = std::move(reason);
      }
    });
    if (sender)
      sender->write_losses(lost, last_reason);
  }

  const std::shared_ptr<actor_wire> wire_;
  const std::shared_ptr<member_link> link_;
  const net::letter_stream* stream_ = nullptr;
  inline_dispatcher unit_;
  /// Messages of this turn.
  std::uint64_t lost_ = 0;
  caf::error why_lost_;
};

/// Of the reason why an actor has ended. Every node may send so much.
constexpr std::size_t context_bytes_max = 1024;

std::span<const char> content_of(const wire::letter& what) {
  return {reinterpret_cast<const char*>(what.content.data()), what.content.size()};
}

void write_end(actor_wire& own, member_link& to, std::uint64_t who, const caf::error& why) {
  wire::letter end{wire::letter_kind::ended, who};
  std::vector<char> context;
  if (why) {
    end.reason = why.code();
    end.category = static_cast<std::uint64_t>(why.category());
    if (!why.context().empty()
        && (own.encode(why.context(), context) || context.size() > context_bytes_max))
      context.clear();
  }
  to.write(end, std::move(context));
}

} // namespace

actor_wire::actor_wire(caf::actor_system& sys, std::shared_ptr<net::letter_network> network,
                       std::size_t waiting_bytes_max, std::size_t clients_max, node_id self)
    : system_(sys),
      network_(std::move(network)),
      waiting_bytes_max_(waiting_bytes_max),
      clients_max_(clients_max),
      exposed_(std::make_shared<exposed_actors>(sys)),
      relays_(std::make_unique<relay_router>(*this)),
      types_(sys, std::move(self)),
      proxies_(sys, *this) {}

actor_wire::~actor_wire() = default;

void actor_wire::observe(note_reader read, std::function<void()> changed) {
  read_note_ = std::move(read);
  changed_ = std::move(changed);
}

void actor_wire::start(connector connect,
                       std::function<expected<void>(const net::caller&)> may_come) {
  connect_ = std::move(connect);
  exposed_->on_end([weak = weak_from_this()](const caf::node_id& whom, std::uint64_t who,
                                             const caf::error& why) {
    const auto self = weak.lock();
    if (const auto link = self ? self->find_link(whom) : nullptr)
      write_end(*self, *link, who, why);
  });
  // `stop` ends the threads that call these.
  const auto check = [this, may_come = std::move(may_come)](const net::caller& guest) {
    auto allowed = may_come(guest).and_then([&] { return check_caller(guest); });
    counters_.clients_refused += guest.is_client && !allowed ? 1 : 0;
    counters_.messages_refused += !guest.is_client && !guest.is_trusted ? 1 : 0;
    return allowed;
  };
  network_->accept({check, [this](const net::caller& guest, auto stream) {
                      return come(guest, std::move(stream));
                    }});
}

std::shared_ptr<net::letter_reader> actor_wire::come(const net::caller& guest,
                                                     std::shared_ptr<net::letter_stream> stream) {
  // A client that calls again has lost its stream, which this node may not have noticed.
  dismiss_clients([&](const net::caller& known) {
    return known.who.id == guest.who.id
           && (!guest.is_client || known.who.incarnation <= guest.who.incarnation);
  });
  const auto node = caf_node_of(guest.who.id);
  auto link = std::make_shared<member_link>(shared_from_this(), node);
  std::unique_lock guard{mutex_};
  // Another client may have been faster since this one was checked.
  const bool has_place = !guest.is_client || check_place(guest.who);
  if (has_place)
    link = links_.try_emplace(node, link).first->second;
  if (has_place && guest.is_client)
    clients_.insert_or_assign(node, guest);
  guard.unlock();
  auto reader = std::make_shared<link_reader>(shared_from_this(), link);
  reader->reads(stream.get());
  if (has_place) {
    link->peer_id(guest.who.id);
    link->connected(std::move(stream));
  } else {
    ++counters_.clients_refused;
    stream->close("there is no place for this client");
  }
  return reader;
}

std::vector<std::shared_ptr<member_link>> actor_wire::links() const {
  std::vector<std::shared_ptr<member_link>> result;
  const std::lock_guard guard{mutex_};
  result.reserve(links_.size());
  for (const auto& [node, link] : links_)
    result.push_back(link);
  return result;
}

void actor_wire::connect_again() {
  for (const auto& link : links())
    link->lost();
}

void actor_wire::stop() {
  for (const auto& link : links())
    link->close();
  network_->stop();
  relays_->stop();
  exposed_->forget_all();
  proxies_.clear();
}

std::shared_ptr<member_link> actor_wire::link_to(const caf::node_id& node) {
  const std::lock_guard guard{mutex_};
  auto& link = links_[node];
  if (!link)
    link = std::make_shared<member_link>(shared_from_this(), node);
  return link;
}

std::shared_ptr<member_link> actor_wire::find_link(const caf::node_id& node) const {
  const std::lock_guard guard{mutex_};
  const auto found = links_.find(node);
  return found == links_.end() ? nullptr : found->second;
}

void actor_wire::forget(const member_link& which) {
  std::shared_ptr<member_link> gone;
  const std::lock_guard guard{mutex_};
  if (const auto found = links_.find(which.node());
      found != links_.end() && found->second.get() == &which) {
    gone = std::move(found->second);
    links_.erase(found);
    clients_.erase(which.node());
  }
}

void actor_wire::call(const member_ref& whom, const std::shared_ptr<member_link>& link,
                      std::function<void(const error&)> failed) {
  link->peer_id(whom.id);
  const auto reader = std::make_shared<link_reader>(shared_from_this(), link);
  network_->connect(whom, reader, [link, reader, failed = std::move(failed)](auto opened) {
    if (!opened)
      return failed(opened.error());
    reader->reads(opened->get());
    link->connected(std::move(*opened));
  });
}

std::vector<caf::strong_actor_ptr> actor_wire::handles_of(const caf::node_id& node) const {
  return proxies_.get_all(node);
}

void actor_wire::connect(const std::shared_ptr<member_link>& link) const {
  if (connect_)
    connect_(link);
}

caf::strong_actor_ptr actor_wire::make_proxy(caf::node_id node, caf::actor_id who) {
  if (!node && who == 0) // an empty handle
    return nullptr;
  const bool is_remote = node && node != system_.node() && who != 0;
  const auto link = is_remote ? link_to(node) : nullptr;
  if (!link || !link->has_room_for_handle()) {
    if (link)
      link->use(); // which shows whose actors have ended
    const std::lock_guard guard{mutex_};
    refused_.emplace_back(std::move(node), who);
    return nullptr;
  }
  caf::actor_config cfg;
  auto result =
      caf::make_actor<remote_actor, caf::strong_actor_ptr>(who, node, &system_, cfg, link);
  link->write(wire::letter{wire::letter_kind::watch, who});
  return result;
}

/// CAF keeps a place for each of them.
bool actor_wire::forget_refused_handles() {
  std::vector<std::pair<caf::node_id, caf::actor_id>> refused;
  {
    const std::lock_guard guard{mutex_};
    refused.swap(refused_);
  }
  for (const auto& [node, who] : refused)
    proxies_.erase(node, who);
  return !refused.empty();
}

void actor_wire::give_up(const caf::mailbox_element& what, const caf::error& why) {
  ++counters_.messages_failed;
  if (!what.mid.is_request())
    lost_.add(from_caf(why).text);
  turn_back(what, why);
}

// -- clients --------------------------------------------------------------------------------------

expected<void> actor_wire::check_caller(const net::caller& guest) const {
  if (!guest.is_trusted)
    return fail(
        errc::not_authentic,
        "the caller has not signed with a key that may come; it needs gossip.security-trust as the "
        "members have it, and with listed a line in their gossip.security-nodes-file");
  if (!guest.is_client)
    return {};
  const std::lock_guard guard{mutex_};
  return check_place(guest.who);
}

expected<void> actor_wire::check_place(const member_ref& client) const {
  const auto known = clients_.find(caf_node_of(client.id));
  if (known == clients_.end() && clients_.size() >= clients_max_)
    return fail(errc::limit_reached, "the member has as many clients as its gossip.clients-max = "
                                         + std::to_string(clients_max_) + " allows");
  if (known != clients_.end() && known->second.who.incarnation > client.incarnation)
    return fail(errc::authority_conflict, "a newer client has the same gossip.node-id");
  return {};
}

std::vector<std::shared_ptr<member_link>> actor_wire::clients() const {
  std::vector<std::shared_ptr<member_link>> result;
  const std::lock_guard guard{mutex_};
  result.reserve(clients_.size());
  for (const auto& [node, guest] : clients_)
    result.push_back(links_.at(node));
  return result;
}

bool actor_wire::is_client(const member_link& which) const {
  const std::lock_guard guard{mutex_};
  return clients_.contains(which.node()) && links_.at(which.node()).get() == &which;
}

void actor_wire::dismiss_clients(const std::function<bool(const net::caller&)>& is_meant) {
  std::vector<std::shared_ptr<member_link>> meant;
  {
    const std::lock_guard guard{mutex_};
    for (const auto& [node, guest] : clients_)
      if (is_meant(guest))
        meant.push_back(links_.at(node));
  }
  for (const auto& link : meant)
    link->close();
}

/// Its sender would wait for ever if a note was only dropped.
void actor_wire::take_note(const wire::letter& what, const std::shared_ptr<member_link>& from) {
  if (!what.is_whole() || !note_bytes_->has_room(waiting_bytes_max_)) {
    ++counters_.messages_refused;
    return from->lost();
  }
  using counted_note = std::pair<std::vector<std::uint8_t>, counted_bytes>;
  const auto held =
      std::make_shared<counted_note>(std::vector(what.content.begin(), what.content.end()),
                                     counted_bytes{note_bytes_, what.content.size()});
  read_note_(from, note{held, &held->first});
}

// -- letters --------------------------------------------------------------------------------------

void actor_wire::take_losses(const wire::letter& what) {
  const auto said =
      what.content.size() <= context_bytes_max ? decode(content_of(what)) : caf::message{};
  if (!said || !said->match_elements<std::uint64_t, std::string>()) {
    ++counters_.messages_refused;
    return;
  }
  counters_.messages_failed += said->get_as<std::uint64_t>(0);
  lost_.add("the node of the receiver says: " + printable(said->get_as<std::string>(1)),
            said->get_as<std::uint64_t>(0));
}

caf::error actor_wire::receive(const wire::letter& what, const std::shared_ptr<member_link>& from,
                               caf::execution_unit& unit) {
  switch (what.kind) {
    case wire::letter_kind::message:
      if (what.target == note_number)
        take_note(what, from);
      else if (what.target == losses_number)
        take_losses(what);
      else
        return deliver(what, from, unit);
      break;
    case wire::letter_kind::watch:
      watch(what.target, from);
      break;
    case wire::letter_kind::ended:
      from->ended(what.target, reason_in(what));
      break;
    case wire::letter_kind::link:
    case wire::letter_kind::unlink:
      change_link(what, from->node());
  }
  return {};
}

caf::error actor_wire::reason_in(const wire::letter& end) {
  if (end.reason == 0)
    return {};
  const bool has_context = !end.content.empty() && end.content.size() <= context_bytes_max;
  auto context = has_context ? decode(content_of(end)) : caf::message{};
  return {end.reason, static_cast<caf::atom_value>(end.category),
          context ? std::move(*context) : caf::message{}};
}

void actor_wire::watch(std::uint64_t whom, const std::shared_ptr<member_link>& from) {
  if (!exposed_->watch(whom, from->node()))
    write_end(*this, *from, whom, exposed_->reason_of(whom));
}

void actor_wire::change_link(const wire::letter& what, const caf::node_id& from) {
  const auto target = exposed_->find(what.target).who;
  const auto other = proxies_.get_or_put(from, what.sender);
  if (!target || !other)
    return;
  const auto linked = target->get()->address();
  if (what.kind == wire::letter_kind::link)
    other->get()->attach(caf::default_attachable::make_link(other->get()->address(), linked));
  else
    other->get()->detach(
        caf::default_attachable::observe_token{linked, caf::default_attachable::link});
}

caf::error actor_wire::deliver(const wire::letter& what, const std::shared_ptr<member_link>& from,
                               caf::execution_unit& unit) {
  auto to = address(what, from->node());
  (void)forget_refused_handles();
  if (!to) {
    ++counters_.messages_refused;
    return {};
  }
  auto& [id, sender, target, open, without_handle] = *to;
  const bool is_passed_on = !what.sender_node.empty();
  auto message = read(what, *to, *from);
  if (!message)
    ++counters_.messages_refused;
  if (!message && !id.is_request() && !id.is_response()) {
    lost_.add(from_caf(message.error()).text);
    return message.error();
  }
  if (!message && id.is_request()) {
    const auto why = is_passed_on ? message.error() : as_not_delivered(message.error());
    if (const auto back = without_handle ? find_link(without_handle) : nullptr)
      back->write_failure(what.sender, id.response_id(), why);
    fail_request(sender, id, why, &unit);
    return {};
  }
  // Whoever waits has to learn that the answer was no good.
  auto content = message ? std::move(*message) : caf::make_message(message.error());
  // An actor that answers has seen the request, even if it hands on the error of one of its own.
  if (open && id.is_response() && (what.sender != 0 || open->may_be_seen))
    content = as_delivered(std::move(content));
  if (open && id.is_response() && !open->stages.empty()) {
    answer_request(open->asker, open->id, std::move(open->stages), nullptr, std::move(content),
                   &unit);
  } else if (target.waiting) {
    caf::mailbox_element_ptr counted{new counted_message(
        std::move(sender), id, std::move(content), is_passed_on, {target.waiting, what.bytes})};
    if (open)
      counted->stages = std::move(open->stages);
    target.who->enqueue(std::move(counted), &unit);
  } else {
    target.who->enqueue(caf::make_mailbox_element(std::move(sender), id, {}, std::move(content)),
                        &unit);
  }
  return {};
}

std::optional<actor_wire::delivery> actor_wire::address(const wire::letter& what,
                                                        const caf::node_id& from) {
  delivery result{caf::message_id{what.message_id}, nullptr, {}, std::nullopt, {}};
  // The others would make CAF take the content for that of a stream.
  result.id = result.id.with_category(result.id.category() & 1U);
  const auto node = what.sender_node.empty() ? from : node_from(what.sender_node);
  const bool is_ours = node == system_.node();
  if (is_ours)
    result.sender = exposed_->find(what.sender).who;
  else if (node && what.sender != 0) {
    result.sender = proxies_.get_or_put(node, what.sender);
    if (!result.sender && !result.id.is_response())
      result.without_handle = node;
  }
  // An answer, or a request that has come back to this node.
  if (result.id.is_response() || (is_ours && result.id.is_request())) {
    result.open = requests_.take(result.id);
    if (!result.open)
      return std::nullopt;
    result.open->over->answered(*result.open);
  }
  if (result.id.is_response()) {
    result.target.who = result.open->asker;
    result.id = result.open->id.response_id();
  } else {
    result.target = exposed_->find(what.target);
    if (result.open) {
      result.id = result.open->id;
      result.sender = result.open->asker;
    }
  }
  return result;
}

caf::expected<caf::message> actor_wire::read(const wire::letter& envelope, const delivery& to,
                                             const member_link& from) {
  const auto& target = to.target;
  if (!envelope.is_whole())
    return to_caf({errc::limit_reached, "a message of " + std::to_string(envelope.bytes)
                                            + " bytes is too long for this node"});
  if (!target.who)
    return caf::error{caf::sec::request_receiver_down};
  if (target.waiting && !target.waiting->has_room(waiting_bytes_max_))
    return to_caf({errc::limit_reached,
                   "the actor does not keep up: " + std::to_string(target.waiting->bytes())
                       + " bytes of messages wait for it"});
  if (to.without_handle)
    return to_caf({errc::limit_reached, "this node has " + std::to_string(member_link::handles_max)
                                            + " handles of actors of the sender's node already"});
  message_types::trace types{types_};
  auto content = decode(content_of(envelope), &types);
  if (content && types.contradicts(envelope.category)) {
    // An `inspect` may read a value as another type than it writes it.
    caf::scoped_execution_unit unit{&system_};
    types.set_fingerprint(fingerprint_of(unit, *content));
  }
  if (content && !types.contradicts(envelope.category))
    return content;
  return types.explain(content ? caf::error{} : content.error(), envelope.category, from.peer_id());
}

caf::error actor_wire::encode(const caf::type_erased_tuple& content, std::vector<char>& to,
                              std::uint64_t* fingerprint) {
  caf::scoped_execution_unit unit{&system_};
  message_types::trace types{types_};
  if (const auto failure =
          save_content(unit, *exposed_, content, to, fingerprint != nullptr ? &types : nullptr))
    return types_.explain_unsent(failure);
  if (fingerprint != nullptr)
    *fingerprint = types.fingerprint();
  return {};
}

caf::expected<caf::message> actor_wire::decode(std::span<const char> from,
                                               message_types::trace* types) {
  caf::scoped_execution_unit unit{&system_};
  unit.proxy_registry_ptr(&proxies_);
  auto result = load_content(unit, *exposed_, from, types);
  if (forget_refused_handles() && result)
    return to_caf({errc::limit_reached, "the message brings more handles than this node can hold"});
  return result;
}

} // namespace caf_gossip
