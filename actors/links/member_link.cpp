#include "actors/links/member_link.hpp"

#include <algorithm>
#include <typeinfo>
#include <utility>

#include <caf/actor_cast.hpp>
#include <caf/actor_config.hpp>
#include <caf/actor_system.hpp>
#include <caf/event_based_actor.hpp>
#include <caf/exit_reason.hpp>
#include <caf/make_actor.hpp>
#include <caf/scoped_execution_unit.hpp>
#include <caf/sec.hpp>
#include <caf/system_messages.hpp>

#include "actors/ending.hpp"
#include "actors/error.hpp"
#include "actors/links/actor_wire.hpp"
#include "actors/links/flush_soon.hpp"
#include "actors/links/relay/relay_router.hpp"
#include "actors/links/relay/relayed_stream.hpp"
#include "actors/messages.hpp"
#include "actors/passed_message.hpp"

namespace caf_gossip {

namespace {

/// A thread that has sent a longer message gives its memory back.
constexpr std::size_t kept_bytes_max = std::size_t{4} << 20U;

caf::error connection_ended() {
  return caf::make_error(caf::sec::request_receiver_down,
                         "the connection has ended before there was an answer; the actor may have "
                         "received the request");
}

bool is_farewell(std::uint64_t target, const caf::mailbox_element& what) {
  return target == actor_wire::gate_number && what.content().match_elements<farewell>();
}

bool is_direct(const net::letter_stream& stream) {
  return dynamic_cast<const relayed_stream*>(&stream) == nullptr;
}

void end_handle(const caf::strong_actor_ptr& who, const caf::error& why) {
  static_cast<remote_actor*>(who->get())->kill_proxy(nullptr, why);
}

} // namespace

member_link::member_link(std::shared_ptr<actor_wire> wire, caf::node_id node)
    : wire_(std::move(wire)),
      node_(std::move(node)),
      waiting_bytes_(std::make_shared<byte_count>(wire_->unsent())) {}

node_id member_link::peer_id() const {
  const std::lock_guard guard{mutex_};
  return relay_identity_ ? relay_identity_->id : peer_id_;
}

void member_link::peer_id(const node_id& id) {
  const std::lock_guard guard{mutex_};
  peer_id_ = id;
}

caf::strong_actor_ptr member_link::handle_of(std::uint64_t who, const actor_interface& interface) {
  bool is_gone = false;
  {
    const std::lock_guard guard{mutex_};
    is_gone = state_ == state::closed;
  }
  // A closed link would give the successor of the member.
  auto result = is_gone || who == 0 ? nullptr : wire_->proxies().get_or_put(node_, who);
  if (!result) {
    (void)wire_->forget_refused_handles();
    caf::actor_config cfg;
    result = caf::make_actor<remote_actor, caf::strong_actor_ptr>(who, node_, &wire_->system(), cfg,
                                                                  shared_from_this());
    end_handle(result, caf::exit_reason::remote_link_unreachable);
  }
  if (!interface.empty())
    static_cast<remote_actor*>(result->get())->learn(interface);
  return result;
}

// -- messages -------------------------------------------------------------------------------------

void member_link::send(const remote_actor& to, caf::mailbox_element_ptr what,
                       caf::execution_unit* ctx, caf::actor_control_block* chooser) {
  std::unique_lock guard{mutex_};
  has_sent_ = true;
  const bool is_last = is_farewell(to.id(), *what);
  const auto has_to_wait = [this] {
    return state_ == state::idle || state_ == state::connecting || is_catching_up_;
  };
  std::size_t bytes = 0;
  if (has_to_wait() && !barred_ && !has_ended(to)) {
    guard.unlock();
    bytes = size_of(*what);
    guard.lock();
  }
  const bool is_parting = state_ == state::parting;
  const bool goes_home = is_parting && what->sender && what->sender->node() == node_;
  const bool is_gone =
      state_ == state::closed
      || (is_parting && !is_last && (chooser != nullptr || (what->mid.is_request() && !goes_home)));
  caf::error refusal;
  if (barred_)
    refusal = *barred_;
  else if (!is_gone && has_ended(to))
    refusal = caf::sec::request_receiver_down;
  else if (!is_gone && !is_last && has_to_wait()
           && !waiting_bytes_->has_room(wire_->waiting_bytes_max(), bytes))
    refusal = to_caf({errc::limit_reached,
                      "as many bytes as allowed wait for the connection to this member already: "
                          + std::to_string(waiting_bytes_->bytes())});
  if (!refusal && !is_gone && has_to_wait()) {
    waiting_.push_back({to.id(), std::move(what), chooser, {waiting_bytes_, bytes}});
    return connect(guard);
  }
  // Whoever learns of it may send something over this link.
  guard.unlock();
  if (refusal)
    not_sent(to.id(), *what, refusal);
  else if (is_gone)
    give_back(std::move(what), chooser);
  else
    transmit(to.id(), *what, ctx);
}

void member_link::use() {
  std::unique_lock guard{mutex_};
  connect(guard);
}

void member_link::connect(std::unique_lock<std::mutex>& guard) {
  if (state_ != state::idle || barred_)
    return;
  state_ = state::connecting;
  guard.unlock();
  wire_->connect(shared_from_this());
}

std::size_t member_link::size_of(const caf::mailbox_element& what) {
  std::vector<char> content;
  (void)wire_->encode(what.content(), content);
  return content.size();
}

void member_link::transmit(std::uint64_t target, const caf::mailbox_element& element,
                           caf::execution_unit* ctx) {
  auto& sys = wire_->system();
  const bool is_own_unit = ctx != nullptr && &ctx->system() == &sys;
  // Memory is kept for the next message. Saving a value may send another one.
  thread_local std::vector<char> kept;
  auto content = std::exchange(kept, {});
  wire::letter envelope{wire::letter_kind::message, target};
  if (const auto failed = wire_->encode(element.content(), content, &envelope.category))
    return not_sent(target, element, failed);
  const auto number = note_request(target, element);
  if (!number)
    return refuse(element, to_caf(number.error()));
  envelope.message_id = number->integer_value();
  envelope.is_notice = is_farewell(target, element);
  envelope.is_last = envelope.is_notice || typeid(element) == typeid(trailing_message);
  const bool passes_through = *number != element.mid;
  const auto& sender = element.sender;
  node_bytes other_node{};
  if (sender && sender->node() == sys.node()) {
    envelope.sender = wire_->exposed().give(sender);
  } else if (passes_through) {
    envelope.sender = actor_wire::gate_number; // The answer comes to this node first.
  } else if (sender) {
    other_node = bytes_of(sender->node());
    envelope.sender = sender->id();
    envelope.sender_node = other_node;
  }
  const auto stream = first_stream();
  expected<bool> sent = tl::unexpected<error>{error{errc::send_failed, "the connection has ended"}};
  if (stream)
    sent = stream->send(envelope, content);
  if (sent && *sent)
    flush_soon(stream, is_own_unit ? ctx : nullptr);
  // The end of the connection may have failed the request before.
  const auto open = !sent && passes_through ? wire_->requests().take(*number) : std::nullopt;
  if (open)
    answered(*open);
  if (!sent && (open || !passes_through))
    not_sent(target, element, to_caf(sent.error()));
  if (content.capacity() <= kept_bytes_max)
    kept = std::move(content);
}

void member_link::not_sent(std::uint64_t target, const caf::mailbox_element& what,
                           const caf::error& why) {
  refuse(what, why);
  if (!what.mid.is_response())
    return;
  auto cause = from_caf(why);
  cause.text = "the actor has answered, but that cannot be sent: " + cause.text;
  write_failure(target, what.mid, to_caf(cause));
}

void member_link::write_failure(std::uint64_t asker, caf::message_id answer,
                                const caf::error& why) {
  std::vector<char> content;
  (void)wire_->encode(caf::make_message(why), content);
  wire::letter letter{wire::letter_kind::message, asker};
  letter.message_id = answer.integer_value();
  write(letter, std::move(content));
}

/// Nobody waits for it, so a stream that is full goes on without it.
void member_link::write_losses(std::uint64_t count, const caf::error& why) {
  std::vector<char> content;
  (void)wire_->encode(caf::make_message(count, from_caf(why).text), content);
  if (const auto stream = first_stream())
    if (stream->send(wire::letter{wire::letter_kind::message, actor_wire::losses_number}, content)
            .value_or(false))
      stream->flush();
}

/// Returns the number that the message travels with. Only the answers to requests of this node, and
/// those that other actors here have to see first, need one of their own.
expected<caf::message_id> member_link::note_request(std::uint64_t target,
                                                    const caf::mailbox_element& what) {
  const bool is_awaited =
      what.sender && what.mid.is_request()
      && (what.sender->node() == wire_->system().node() || !what.stages.empty());
  if (!is_awaited)
    return what.mid;
  const bool holds_up = !is_farewell(target, what);
  const auto now = wire_->system().clock().now();
  const auto add = [&] {
    return wire_->requests().add({what.sender, what.mid, what.stages, shared_from_this(), target,
                                  may_be_seen(what), holds_up, now});
  };
  open_ += holds_up ? 1 : 0;
  auto number = add();
  if (!number) {
    fail(wire_->requests().take_stale(now),
         to_caf({errc::limit_reached, "there was no answer for a minute, and newer requests need "
                                      "the place; the actor may have received the request"}));
    number = add();
  }
  if (number)
    return *number;
  open_ -= holds_up ? 1 : 0;
  release_parted();
  return tl::unexpected<error>{
      error{errc::limit_reached, std::to_string(open_requests::size_max)
                                     + " requests to other nodes wait for their answers"}};
}

std::shared_ptr<net::letter_stream> member_link::first_stream() const {
  const std::lock_guard guard{mutex_};
  return streams_.empty() ? nullptr : streams_.front();
}

std::vector<std::shared_ptr<net::letter_stream>> member_link::streams() const {
  const std::lock_guard guard{mutex_};
  return streams_;
}

std::shared_ptr<net::letter_stream>
member_link::direct_stream(const net::letter_stream* wanted) const {
  const std::lock_guard guard{mutex_};
  for (const auto& stream : streams_)
    if ((wanted == nullptr || stream.get() == wanted) && is_direct(*stream))
      return stream;
  return nullptr;
}

void member_link::write(wire::letter what, std::vector<char> content) {
  std::unique_lock guard{mutex_};
  if (streams_.empty())
    return;
  const auto over = streams_.front();
  if (what.kind == wire::letter_kind::ended
      && put_off([over, what, content] { write(*over, what, content); }))
    return;
  guard.unlock();
  write(*over, what, std::move(content));
}

bool member_link::put_off(std::function<void()> what) {
  if (!is_catching_up_ || !waiting_bytes_->has_room(2 * wire_->waiting_bytes_max()))
    return false;
  waiting_.push_back({0, nullptr, nullptr, {waiting_bytes_, 0}, std::move(what)});
  return true;
}

void member_link::write(net::letter_stream& over, wire::letter what, std::vector<char> content) {
  what.is_notice = true;
  if (const auto sent = over.send(what, content); sent && *sent)
    over.flush();
}

void member_link::write_note(std::span<const std::uint8_t> what) {
  const auto stream = first_stream();
  if (!stream)
    return;
  std::vector<char> content(what.begin(), what.end());
  const auto sent =
      stream->send(wire::letter{wire::letter_kind::message, actor_wire::note_number}, content);
  if (!sent)
    lost(stream.get());
  else if (*sent)
    stream->flush();
}

/// The caller has locked both actors.
void member_link::link_later(std::uint64_t there, caf::strong_actor_ptr here, bool on) {
  std::unique_lock guard{mutex_};
  links_.asked.push_back({there, std::move(here), on});
  guard.unlock();
  const auto later = [](caf::event_based_actor*, const std::shared_ptr<member_link>& link) {
    link->use();
    link->write_links();
  };
  wire_->system().spawn<caf::hidden>(later, shared_from_this());
}

void member_link::write_links(const std::vector<caf::strong_actor_ptr>& again) {
  std::vector<link_changes::change> all; // let go of without the locks
  const std::lock_guard order{links_.writing};
  std::unique_lock guard{mutex_};
  all.swap(links_.asked);
  const bool has_stream = !streams_.empty();
  guard.unlock();
  for (const auto& handle : again)
    for (auto& who : static_cast<remote_actor*>(handle->get())->linked())
      all.push_back({handle->id(), std::move(who), true});
  for (const auto& [there, here, on] : all) {
    if (has_stream || links_.unsent.size() < handles_max)
      links_.unsent[{there, wire_->exposed().give_linked(here)}] = on;
    else
      ++wire_->counters().messages_failed;
  }
  if (!has_stream)
    return;
  for (const auto& [between, on] : std::exchange(links_.unsent, {})) {
    wire::letter letter{on ? wire::letter_kind::link : wire::letter_kind::unlink, between.first};
    letter.sender = between.second;
    write(letter);
  }
}

void member_link::answered(const open_requests::request& which) {
  if (which.holds_up && --open_ == 0)
    release_parted();
}

void member_link::abandon(const caf::actor_control_block* asker, std::uint64_t target) {
  for (const auto& one : wire_->requests().take_all(this, target, asker))
    answered(one);
}

void member_link::release_parted() {
  std::vector<std::shared_ptr<void>> parted; // let go of without the lock
  const std::lock_guard guard{mutex_};
  if (open_ == 0)
    parted.swap(parted_);
}

void member_link::refuse(const caf::mailbox_element& what, const caf::error& why) {
  wire_->give_up(what, why);
}

void member_link::give_back(caf::mailbox_element_ptr what, const caf::strong_actor_ptr& chooser) {
  if (chooser)
    chooser->enqueue(std::move(what), nullptr);
  else
    refuse(*what, caf::sec::request_receiver_down);
}

void member_link::refuse(const std::deque<waiting_message>& all, const caf::error& why) {
  for (const auto& one : all)
    if (one.what)
      refuse(*one.what, why);
}

void member_link::give_back(std::deque<waiting_message> all) {
  for (auto& one : all)
    if (one.what)
      give_back(std::move(one.what), one.chooser);
}

void member_link::fail(const std::vector<open_requests::request>& which, const caf::error& why) {
  wire_->counters().requests_failed += which.size();
  for (const auto& one : which) {
    fail_request(one.asker, one.id, why);
    one.over->answered(one);
  }
}

// -- the connection -------------------------------------------------------------------------------

void member_link::connected(std::shared_ptr<net::letter_stream> stream) {
  std::unique_lock guard{mutex_};
  if (state_ == state::closed) {
    guard.unlock();
    return stream->close("the member is gone");
  }
  if (is_direct(*stream))
    on_bytes_received();
  streams_.push_back(std::move(stream));
  if (streams_.size() > 1 || state_ == state::parting)
    return;
  ++wire_->counters().opened;
  state_ = state::connected;
  is_catching_up_ = true;
  const auto first = streams_.front();
  guard.unlock();
  send_waiting(first);
  wire_->changed();
  const auto handles = wire_->handles_of(node_);
  for (const auto& handle : handles)
    write(wire::letter{wire::letter_kind::watch, handle->id()});
  write_links(handles);
}

/// Later messages wait meanwhile, and may come as fast as these leave.
void member_link::send_waiting(const std::shared_ptr<net::letter_stream>& over) {
  std::unique_lock guard{mutex_};
  const auto is_due = [&] { return is_catching_up_ && streams_.front() == over; };
  if (is_due()) {
    std::vector<waiting_message> some;
    for (; some.size() < sent_at_once && !waiting_.empty(); waiting_.pop_front())
      some.push_back(std::move(waiting_.front()));
    guard.unlock();
    caf::scoped_execution_unit unit{&wire_->system()}; // so that they are written together
    for (const auto& one : std::exchange(some, {})) {
      if (one.what)
        transmit(one.target, *one.what, &unit);
      else
        one.instead();
    }
    guard.lock();
  }
  if (is_due() && waiting_.empty())
    is_catching_up_ = false;
  const bool goes_on = is_due();
  guard.unlock();
  if (goes_on)
    over->later([self = shared_from_this(), over] { self->send_waiting(over); });
}

void member_link::lost(const net::letter_stream* which) {
  std::unique_lock guard{mutex_};
  const auto is_meant = [which](const auto& each) {
    return which == nullptr || each.get() == which;
  };
  if (std::none_of(streams_.begin(), streams_.end(), is_meant))
    return;
  const auto streams = std::exchange(streams_, {});
  is_catching_up_ = false;
  auto unsent = std::exchange(waiting_, {});
  if (state_ != state::parting && state_ != state::closed) {
    state_ = state::idle;
    waiting_.swap(unsent); // for the next connection
  }
  bool is_needed = !waiting_.empty();
  guard.unlock();
  for (const auto& each : streams)
    each->close("the connection to this member has ended");
  give_back(std::move(unsent));
  if (wire_->is_client(*this))
    return close();
  ++wire_->counters().lost;
  wire_->changed();
  fail(wire_->requests().take_all(this), connection_ended());
  for (const auto& handle : wire_->handles_of(node_)) {
    constexpr std::size_t unused = 2; // here and there
    auto& who = *static_cast<remote_actor*>(handle->get());
    who.cut_off();
    if (const auto reason = who.said_end())
      ended(handle->id(), *reason);
    else if (handle->strong_refs == unused && !who.is_monitored())
      wire_->proxies().erase(node_, handle->id());
    else
      is_needed = true;
  }
  if (is_needed)
    use();
}

bool member_link::retire(const net::letter_stream& stream, const net::letter_stream& successor) {
  const std::lock_guard guard{mutex_};
  const auto position = [this](const net::letter_stream& wanted) {
    return std::ranges::find_if(streams_, [&](const auto& each) { return each.get() == &wanted; });
  };
  auto retired = position(stream);
  if (retired == streams_.end())
    return true;
  if (retired == streams_.begin()) {
    // `send_waiting` continues only while its stream is the first one.
    const auto next = position(successor);
    if (is_catching_up_ || next == streams_.end())
      return false;
    std::iter_swap(retired, next);
    retired = next;
  }
  streams_.erase(retired);
  return true;
}

void member_link::enable_relaying(const member_ref& member) {
  std::unique_lock guard{mutex_};
  relay_identity_ = member;
  const bool is_used = state_ != state::idle;
  guard.unlock();
  if (is_used)
    wire_->changed();
}

std::optional<member_ref> member_link::relay_identity() const {
  const std::lock_guard guard{mutex_};
  return relay_identity_;
}

void member_link::drop_untrusted() {
  std::unique_lock guard{mutex_};
  const auto streams = streams_;
  guard.unlock();
  for (const auto& each : streams)
    if (!each->is_trusted())
      lost(each.get());
}

void member_link::not_connected(const caf::error& why) {
  std::unique_lock guard{mutex_};
  if (state_ != state::connecting || !streams_.empty())
    return;
  state_ = state::idle;
  const auto all = std::exchange(waiting_, {});
  guard.unlock();
  wire_->changed();
  refuse(all, why);
}

void member_link::part(std::shared_ptr<void> open) {
  std::unique_lock guard{mutex_};
  if (state_ == state::closed)
    return;
  state_ = state::parting;
  // What has waited for a stream that is there now may be requests.
  const bool is_put_off = put_off([this, open] { hold(open); });
  auto waiting = is_catching_up_ ? std::deque<waiting_message>{} : std::exchange(waiting_, {});
  guard.unlock();
  wire_->relays().on_relay_leaving(*this, open);
  wire_->changed();
  if (!is_put_off)
    hold(std::move(open));
  give_back(std::move(waiting));
}

void member_link::hold(std::shared_ptr<void> open) {
  for (const auto& one : wire_->requests().take_of_ended(this))
    answered(one);
  std::unique_lock guard{mutex_};
  if (parted_.size() >= farewells_max)
    ++wire_->counters().messages_refused;
  else if (open_ > 0)
    parted_.push_back(std::move(open));
  guard.unlock();
  release_parted();
}

/// An actor that has ended normally may have passed the request on.
void member_link::ended(std::uint64_t who, const caf::error& reason) {
  const auto handle = wire_->proxies().get(node_, who);
  // An answer in its name brings a new handle, for which its node knows no reason any more.
  const bool is_echo = reason == caf::exit_reason::unknown && handle
                       && !static_cast<remote_actor*>(handle->get())->was_used();
  if (reason && !is_echo && open_ > 0)
    fail(wire_->requests().take_all(this, who),
         caf::make_error(caf::sec::request_receiver_down,
                         "the actor has ended before it has answered; it may have received the "
                         "request"));
  if (!handle)
    return;
  end_handle(handle, reason); // not under the lock of CAF's registry
  wire_->proxies().erase(node_, who);
}

void member_link::said_to_have_ended(std::uint64_t who, const caf::error& reason) {
  if (const auto handle = wire_->proxies().get(node_, who))
    static_cast<remote_actor*>(handle->get())->said_end(reason);
  if (!is_connected())
    ended(who, reason);
}

void member_link::withdrawn(std::uint64_t who) {
  std::deque<waiting_message> given_back;
  {
    const std::lock_guard guard{mutex_};
    std::erase_if(waiting_, [&](auto& one) {
      const bool is_meant = one.target == who && one.chooser;
      if (is_meant)
        given_back.push_back(std::move(one));
      return is_meant;
    });
  }
  give_back(std::move(given_back));
}

void member_link::bar(caf::error why) {
  std::unique_lock guard{mutex_};
  barred_ = std::move(why);
  const auto all = std::exchange(waiting_, {});
  guard.unlock();
  refuse(all, *barred_);
}

void member_link::close() {
  std::unique_lock guard{mutex_};
  if (std::exchange(state_, state::closed) == state::closed)
    return;
  is_catching_up_ = false;
  auto waiting = std::exchange(waiting_, {});
  const auto streams = std::exchange(streams_, {});
  guard.unlock();
  wire_->exposed().unwatch(node_);
  wire_->forget(*this);
  wire_->changed();
  for (const auto& each : streams)
    each->close("the member is gone");
  give_back(std::move(waiting));
  fail(wire_->requests().take_all(this), connection_ended());
  for (const auto& handle : wire_->handles_of(node_))
    end_handle(handle, caf::exit_reason::remote_link_unreachable);
  wire_->proxies().erase(node_);
}

bool member_link::is_in_use() const {
  const std::lock_guard guard{mutex_};
  return !streams_.empty() || !waiting_.empty();
}

bool member_link::is_monitored() const {
  return std::ranges::any_of(wire_->handles_of(node_), [](const auto& handle) {
    return static_cast<remote_actor*>(handle->get())->is_monitored();
  });
}

bool member_link::has_sent() const {
  const std::lock_guard guard{mutex_};
  return has_sent_;
}

bool member_link::is_connecting() const {
  const std::lock_guard guard{mutex_};
  return state_ == state::connecting;
}

bool member_link::is_parting() const {
  const std::lock_guard guard{mutex_};
  return state_ == state::parting;
}

bool member_link::is_barred() const {
  const std::lock_guard guard{mutex_};
  return barred_.has_value();
}

bool member_link::is_connected() const {
  const std::lock_guard guard{mutex_};
  return !streams_.empty();
}

// -- handles --------------------------------------------------------------------------------------

/// Handles that a third node has brought go only when a connection tells of their ends.
void member_link::add_handle() {
  constexpr std::size_t without_connection = 1024;
  if (++handles_ % without_connection == 0)
    use();
}

remote_actor::remote_actor(caf::actor_config& cfg, std::shared_ptr<member_link> link)
    : caf::actor_proxy(cfg), link_(std::move(link)) {
  link_->add_handle();
}

void remote_actor::enqueue(caf::mailbox_element_ptr what, caf::execution_unit* ctx) {
  if (!is_told_anyway(*what))
    enqueue_for(nullptr, std::move(what), ctx);
}

bool remote_actor::is_told_anyway(const caf::mailbox_element& what) {
  if (!what.content().match_elements<caf::exit_msg>())
    return false;
  const auto& source = what.content().get_as<caf::exit_msg>(0).source;
  if (const auto who = caf::actor_cast<caf::strong_actor_ptr>(source);
      !source || (who && !has_ended(*who->get())))
    return false;
  const std::lock_guard guard{own_mutex_};
  return linked_.erase(source.id()) > 0 && what.sender;
}

void remote_actor::attach(caf::attachable_ptr what) {
  caf::actor_proxy::attach(std::move(what));
  link_->use();
}

// CAF holds the locks of both actors during these two.

bool remote_actor::add_backlink(caf::abstract_actor* who) {
  const bool is_new = caf::actor_proxy::add_backlink(who);
  if (is_new) {
    const std::lock_guard guard{own_mutex_};
    linked_.emplace(who->id(), caf::weak_actor_ptr{who->ctrl()});
    link_->link_later(id(), caf::strong_actor_ptr{who->ctrl()}, true);
  }
  return is_new;
}

bool remote_actor::remove_backlink(caf::abstract_actor* who) {
  const bool is_gone = caf::actor_proxy::remove_backlink(who);
  if (is_gone) {
    const std::lock_guard guard{own_mutex_};
    linked_.erase(who->id());
    link_->link_later(id(), caf::strong_actor_ptr{who->ctrl()}, false);
  }
  return is_gone;
}

void remote_actor::kill_proxy(caf::execution_unit* ctx, caf::error reason) {
  if (was_cut_off_ && reason == caf::exit_reason::unknown)
    reason = said_end().value_or(caf::exit_reason::remote_link_unreachable);
  cleanup(std::move(reason), ctx);
}

void remote_actor::said_end(caf::error reason) {
  const std::lock_guard guard{own_mutex_};
  said_end_ = std::move(reason);
}

std::optional<caf::error> remote_actor::said_end() const {
  const std::lock_guard guard{own_mutex_};
  return said_end_;
}

bool remote_actor::is_monitored() {
  return exclusive_critical_section([this] { return attachables_head_ != nullptr; });
}

std::vector<caf::strong_actor_ptr> remote_actor::linked() const {
  std::vector<caf::strong_actor_ptr> result;
  const std::lock_guard guard{own_mutex_};
  for (const auto& [id, held] : linked_)
    if (auto who = held.lock())
      result.push_back(std::move(who));
  return result;
}

void remote_actor::learn(const actor_interface& interface) {
  const std::lock_guard guard{own_mutex_};
  interface_ = interface;
}

std::set<std::string> remote_actor::message_types() const {
  const std::lock_guard guard{own_mutex_};
  return interface_;
}

} // namespace caf_gossip
