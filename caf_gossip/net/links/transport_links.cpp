#include "caf_gossip/net/letter_stream.hpp"

#include <utility>

#include <boost/asio/dispatch.hpp>
#include <boost/asio/steady_timer.hpp>

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <variant>

#include "caf_gossip/base/outdated_peer.hpp"
#include "caf_gossip/base/text/thrown.hpp"
#include "caf_gossip/net/links/flush_timer.hpp"
#include "caf_gossip/net/links/hello_signer.hpp"
#include "caf_gossip/net/links/link.hpp"
#include "caf_gossip/net/links/reader_pool.hpp"
#include "caf_gossip/net/secret_numbers.hpp"
#include "caf_gossip/net/transport.hpp"
#include "caf_gossip/wire/compact_envelope.hpp"

namespace caf_gossip::net {

namespace asio = boost::asio;

/// Streams for actors over the port of a transport, and under its keys.
///
/// A stream begins as all others: a frame with a `link_hello` asks for it, and another one agrees.
/// So the same keys, certificates and limits decide who gets one. Where nodes sign, both sign
/// their hello, because they need not know each other yet. Then the transport gives the socket
/// away, with its TLS session.
class transport_links final : public letter_network {
public:
  /// Reads an inbox of the transport, which must not run yet.
  transport_links(std::shared_ptr<transport> network, letter_config how);
  ~transport_links() override;

  void accept(host how) override { host_ = std::move(how); }
  void connect(const member_ref& to, std::shared_ptr<letter_reader> reader, opened done) override;
  void probe(const member_ref& to, probed done) override;
  void stop() override;

private:
  /// A stream that is being opened, by either side.
  struct opening {
    caller other;
    link_secret secret;
    link_keys keys;
    std::shared_ptr<letter_reader> reader;
    opened done;
    std::function<bool()> trust;
    /// What both nodes use.
    std::uint8_t features = 0;
  };

  /// All streams that others begin and do not finish.
  static constexpr std::size_t accepted_max = 1024;

  void poll();
  void receive(wire::frame what);
  void answer(const wire::frame& what, const wire::link_hello& hello);
  void begin(const link_opened& what);
  void activate(const std::shared_ptr<link>& connection, const opening& setup, bool is_accepted);
  void fail_call(std::uint64_t correlation, const error& why);
  [[nodiscard]] wire::frame frame_for(const member_ref& to, std::uint64_t correlation,
                                      wire::payload body) const;
  [[nodiscard]] wire::frame hello_for(const member_ref& to, std::uint64_t correlation,
                                      const link_key& own, const link_key& answered,
                                      std::uint8_t features) const;

  const std::shared_ptr<transport> network_;
  const letter_config how_;
  const hello_signer signer_{"link", how_.signatures};
  const std::shared_ptr<link_budget> budget_;
  host host_;
  reader_pool readers_;
  // Of the first reader thread.
  secret_numbers numbers_;
  std::map<std::uint64_t, opening> called_;
  std::map<std::uint64_t, opening> accepted_;
  /// The transport limits their number.
  std::map<std::uint64_t, std::pair<node_id, probed>> probes_;
  std::shared_ptr<flush_timer> timer_;
};

std::shared_ptr<letter_network> make_letter_network(std::shared_ptr<transport> network,
                                                    letter_config how) {
  return std::make_shared<transport_links>(std::move(network), std::move(how));
}

transport_links::transport_links(std::shared_ptr<transport> network, letter_config how)
    : network_(std::move(network)),
      how_(std::move(how)),
      budget_(std::make_shared<link_budget>(how_)),
      readers_(how_) {
  network_->on_arrival(inbox::links, [this] { readers_.post([this] { poll(); }); });
}

transport_links::~transport_links() {
  stop();
}

void transport_links::stop() {
  readers_.join([this] {
    called_.clear();
    accepted_.clear();
    probes_.clear();
    readers_.close_all("this node is terminating");
  });
  if (timer_)
    timer_->stop();
}

wire::frame transport_links::frame_for(const member_ref& to, std::uint64_t correlation,
                                       wire::payload body) const {
  wire::frame result;
  result.head.cluster = how_.cluster_name;
  result.head.sender = how_.self();
  result.head.receiver_incarnation = to.incarnation;
  result.head.correlation = correlation;
  result.body = std::move(body);
  return result;
}

wire::frame transport_links::hello_for(const member_ref& to, std::uint64_t correlation,
                                       const link_key& own, const link_key& answered,
                                       std::uint8_t features) const {
  auto result = frame_for(to, correlation, {});
  result.body =
      signer_.sign({own, how_.is_client, {}, features}, result.head.sender, to.id, answered);
  return result;
}

// -- this node calls ------------------------------------------------------------------------------

void transport_links::connect(const member_ref& to, std::shared_ptr<letter_reader> reader,
                              opened done) {
  readers_.post([=, this] {
    const auto correlation = numbers_.next() | 1U; // not 0
    const auto secret = make_link_secret();
    called_[correlation] = {{to}, secret, {}, reader, done, nullptr};
    auto sent = network_->send(
        {to.address, hello_for(to, correlation, secret.shown, no_link_key, how_.features),
         channel::new_stream, true, inbox::links, to.id});
    if (!sent)
      fail_call(correlation, sent.error());
  });
}

/// Members of all releases respond to this request, also to clients.
void transport_links::probe(const member_ref& to, probed done) {
  readers_.post([this, to, done = std::move(done)] {
    const auto correlation = numbers_.next() | 1U; // not 0
    probes_[correlation] = {to.id, done};
    const membership_payload request = roster_request::for_no_record();
    const auto sent = network_->send({to.address, frame_for(to, correlation, request),
                                      channel::new_stream, true, inbox::links, to.id});
    if (!sent)
      fail_call(correlation, sent.error());
  });
}

void transport_links::fail_call(std::uint64_t correlation, const error& why) {
  if (const auto pending = probes_.extract(correlation))
    pending.mapped().second(tl::unexpected<error>{why});
  if (const auto call = called_.extract(correlation))
    call.mapped().done(tl::unexpected<error>{why});
}

// -- what the transport has for it ----------------------------------------------------------------

void transport_links::poll() {
  for (auto& item : network_->poll(inbox::links)) {
    if (auto* frame = std::get_if<wire::frame>(&item))
      receive(std::move(*frame));
    else if (const auto* failed = std::get_if<delivery_failed>(&item))
      fail_call(failed->correlation, failed->reason);
    else if (const auto* released = std::get_if<link_opened>(&item))
      begin(*released);
  }
}

void transport_links::receive(wire::frame what) {
  const auto correlation = what.head.correlation;
  const auto call = called_.find(correlation);
  const auto& sender = what.head.sender;
  const auto pending = probes_.find(correlation);
  const auto is_other = [&](const node_id& id) { return !sender.id.empty() && sender.id != id; };
  if ((call != called_.end() && is_other(call->second.other.who.id))
      || (pending != probes_.end() && is_other(pending->second.first)))
    return fail_call(correlation, {errc::unknown_authority,
                                   "a different member responded at that address: " + sender.id});
  if (const auto* no = std::get_if<wire::reject>(&what.body))
    return fail_call(correlation, {no->reason, no->text});
  if (pending != probes_.end())
    return probes_.extract(pending).mapped().second({});
  const auto* hello = std::get_if<wire::link_hello>(&what.body);
  if (hello == nullptr)
    return;
  if (call == called_.end())
    return answer(what, *hello);
  if (what.head.is_outdated)
    return fail_call(correlation, caf_gossip::detail::outdated_peer(sender.id));
  auto& with = call->second;
  const auto keys = agree(with.secret, hello->key, true);
  if (!keys)
    return fail_call(correlation, {errc::not_authentic, "the handshake response has no key"});
  with.keys = *keys;
  with.features = hello->features & how_.features;
  with.trust = signer_.verifier(*hello, sender, how_.self().id, with.secret.shown);
  if (!with.trust())
    fail_call(correlation,
              {errc::not_authentic, "the handshake response is not signed with a key that "
                                    "gossip.security-trust allows for this member"});
}

void transport_links::answer(const wire::frame& what, const wire::link_hello& hello) {
  const auto& sender = what.head.sender;
  const auto correlation = what.head.correlation;
  const auto secret = make_link_secret();
  const auto keys = agree(secret, hello.key, false);
  if (!keys || !host_.come)
    return;
  auto trust = signer_.verifier(hello, sender, how_.self().id, no_link_key);
  caller guest{sender, hello.is_client, trust()};
  const std::uint8_t features = hello.features & how_.features;
  const expected<void> allowed = what.head.is_outdated
                                     ? tl::unexpected{caf_gossip::detail::outdated_peer(sender.id)}
                                     : host_.may_come(guest);
  if (allowed && accepted_.size() >= accepted_max)
    accepted_.erase(accepted_.begin());
  if (allowed)
    accepted_[correlation] = {std::move(guest), {},      *keys, nullptr, nullptr,
                              std::move(trust), features};
  auto said = allowed ? hello_for(sender, correlation, secret.shown, hello.key, features)
                      : frame_for(sender, correlation,
                                  wire::reject{allowed.error().code, allowed.error().text});
  // The caller learns of a failure by its request.
  (void)network_->send(
      {sender.address, std::move(said), channel::same_stream, false, inbox::links, sender.id});
}

void transport_links::begin(const link_opened& what) {
  auto& openings = what.is_accepted ? accepted_ : called_;
  const auto found = openings.extract(what.correlation);
  if (!found)
    return;
  auto& with = found.mapped();
  if (!with.trust) // The answer was no hello.
    return with.done(fail(errc::send_failed, "invalid handshake response"));
  const auto uses = [&](std::uint8_t feature) { return (with.features & feature) != 0; };
  auto tls = what.socket->take_tls();
  with.keys.bytes_per_key = how_.bytes_per_key;
  const bool is_sealed = how_.is_encrypted && !(tls && uses(wire::link_hello::tls_only));
  reader_pool::loop* loop = nullptr;
  std::shared_ptr<link> connection;
  // The process may be at its limit of threads or descriptors.
  const auto thrown = thrown_by([&] {
    if (!timer_)
      timer_ = std::make_shared<flush_timer>();
    loop = &readers_.loop_for(with.other.who.id);
    const asio::steady_timer creates_reactor{*loop->io}; // while the socket still has its owner
    connection = std::make_shared<link>(
        loop->io, what.socket->take(), is_sealed ? std::optional{with.keys} : std::nullopt,
        !what.is_accepted, budget_,
        link_options{loop->threads.get(), timer_, std::move(with.trust), std::move(tls),
                     uses(wire::detail::compact_feature)});
  });
  if (thrown && with.done)
    with.done(fail(errc::limit_reached, "cannot start the connection: " + *thrown));
  if (thrown)
    return;
  readers_.add(with.other.who.id, *loop, connection);
  asio::dispatch(*loop->io,
                 [this, connection, with = std::move(with), is_accepted = what.is_accepted] {
                   activate(connection, with, is_accepted);
                 });
}

/// Runs on the thread that reads the connection, so no message arrives before it returns.
void transport_links::activate(const std::shared_ptr<link>& connection, const opening& setup,
                               bool is_accepted) {
  // The callbacks send buffered messages, which runs code of the application.
  const auto thrown = thrown_by([&] {
    connection->start(is_accepted ? host_.come(setup.other, connection) : setup.reader);
    if (setup.done)
      setup.done(std::shared_ptr<letter_stream>{connection});
  });
  if (thrown)
    connection->close("sending a message has thrown: " + *thrown);
  // Whoever has changed the list since the hello did not find this stream.
  if (!connection->is_trusted())
    connection->close("the peer's key is no longer trusted");
}

} // namespace caf_gossip::net
