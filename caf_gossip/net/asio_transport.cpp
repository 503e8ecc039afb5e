#include "caf_gossip/net/asio_transport.hpp"

#include <future>
#include <mutex>
#include <optional>
#include <system_error>
#include <utility>

#include "caf_gossip/net/asio/engine.hpp"
#include "caf_gossip/net/keys/frame_proof.hpp"

namespace caf_gossip::net {

namespace {

/// Frames that fit into a datagram still do so when they are sealed: an Ethernet frame has room for
/// both with IPv6, whose headers take 48 of 1500 bytes. Without keys nothing protects datagrams, so
/// with certificates alone all frames travel over streams.
transport_config with_room_for_seals(transport_config cfg) {
  if (!cfg.keyring_file.empty())
    cfg.datagram_bytes_max += seal_bytes;
  else if (cfg.certificates.any())
    cfg.datagram_bytes_max = 0;
  return cfg;
}

} // namespace

class asio_transport::implementation : public lasting_parts {
public:
  explicit implementation(transport_config settings)
      : lasting_parts(with_room_for_seals(std::move(settings))) {}

  expected<void> send(const outbound& what, std::shared_ptr<send_receipt> receipt = nullptr);

  /// Carries out a call that blocks, away from the caller and after all earlier ones. When the
  /// system has no thread left, the caller carries it out itself.
  void run_in_background(std::function<void()> call);

  std::shared_ptr<loop_runner> thread;
  std::mutex lifecycle;
  std::mutex background_mutex;
  std::unique_ptr<engine> run;
  /// The last call in the background. It ends before everything that it uses.
  std::shared_future<void> background;
};

expected<void> asio_transport::implementation::send(const outbound& what,
                                                    std::shared_ptr<send_receipt> receipt) {
  auto frame = to_frame(what, cfg, incoming.failures());
  if (!frame)
    return tl::unexpected{frame.error()};
  const auto nonce = seals.next_nonce();
  if (members && !what.receiver.empty())
    add_frame_proof(frame->data, nonce, what.receiver, *members);
  if (frame->data.size() > cfg.frame_bytes_max)
    return fail(errc::send_failed, "a signed frame exceeds the size limit: it would have "
                                       + std::to_string(frame->data.size()) + " of at most "
                                       + std::to_string(cfg.frame_bytes_max) + " bytes");
  auto sealed = seals.seal(std::move(frame->data), nonce);
  if (!sealed)
    return tl::unexpected{sealed.error()};
  frame->data = std::move(*sealed);
  frame->receipt = std::move(receipt);
  name.learn(what.message.head.sender);
  return outgoing.push(std::move(*frame));
}

void asio_transport::implementation::run_in_background(std::function<void()> call) {
  std::unique_lock guard{background_mutex};
  try {
    background = std::async(std::launch::async, [before = background, call]() mutable {
      // The future of this call lives long, so it must not keep what has ended.
      if (before.valid())
        std::exchange(before, {}).wait();
      std::exchange(call, {})();
    });
  } catch (const std::system_error&) {
    // There is no thread to be had.
    const auto before = std::exchange(background, {});
    guard.unlock();
    if (before.valid())
      before.wait();
    call();
  }
}

asio_transport::asio_transport(transport_config cfg)
    : implementation_(std::make_unique<implementation>(std::move(cfg))) {}

asio_transport::~asio_transport() {
  implementation_->background = {}; // waits for all calls
  stop();
}

expected<authority> asio_transport::start(const authority& where) {
  auto& self = *implementation_;
  const std::lock_guard guard{self.lifecycle};
  if (self.run)
    return fail(errc::already_started, "the transport is already listening");
  if (auto read = self.seals.read_keys(); !read)
    return tl::unexpected{read.error()};
  if (auto read = self.proofs.read(); !read)
    return tl::unexpected{read.error()};
  auto run = std::make_unique<engine>(self);
  auto bound = run->start(where, self.thread.get());
  if (bound)
    self.run = std::move(run);
  return bound;
}

void asio_transport::send_confirmed(outbound frame, const send_callback& done) {
  const auto receipt = std::make_shared<send_receipt>(done);
  if (const auto queued = implementation_->send(frame, receipt); !queued) {
    ++implementation_->numbers[&transport_stats::sends_refused];
    receipt->complete(queued);
  }
}

expected<void> asio_transport::send(outbound what) {
  auto result = implementation_->send(what);
  if (!result)
    ++implementation_->numbers[&transport_stats::sends_refused];
  return result;
}

void asio_transport::watch(std::set<authority> peers) {
  implementation_->outgoing.watch(std::move(peers));
}

std::vector<inbound> asio_transport::poll(inbox whose) {
  return behind_left_over(whose, implementation_->incoming.take(whose));
}

void asio_transport::use_node_keys(std::shared_ptr<node_keys> keys) {
  implementation_->members = std::move(keys);
}

void asio_transport::run_in(std::shared_ptr<loop_runner> thread) {
  implementation_->thread = std::move(thread);
}

expected<void> asio_transport::reload_keys() {
  const auto keys = implementation_->seals.read_keys();
  const auto proofs = implementation_->proofs.read();
  return keys ? proofs : keys;
}

std::uint64_t asio_transport::keys_removed() const {
  return implementation_->seals.keys_removed();
}

void asio_transport::add_name(const std::string& address, const std::string& name) {
  implementation_->proofs.add_name(address, name);
}

bool asio_transport::flush(std::chrono::milliseconds limit) {
  return implementation_->outgoing.wait_until_empty(limit);
}

void asio_transport::stop() {
  auto& self = *implementation_;
  const std::lock_guard guard{self.lifecycle};
  if (!self.run)
    return;
  self.run->stop();
  self.run.reset();
  self.numbers[&transport_stats::discarded_at_stop] += self.incoming.discard();
}

void asio_transport::start_in_background(const authority& where,
                                         std::function<void(expected<authority>)> done) {
  implementation_->run_in_background([this, where, done = std::move(done)] { done(start(where)); });
}

void asio_transport::stop_in_background(std::chrono::milliseconds flush_for,
                                        std::function<void()> done) {
  implementation_->run_in_background([this, flush_for, done = std::move(done)] {
    static_cast<void>(flush(flush_for));
    stop();
    done();
  });
}

transport_stats asio_transport::stats() const {
  return implementation_->numbers.snapshot();
}

const certificates& asio_transport::tls() const {
  return implementation_->proofs;
}

void asio_transport::on_arrival(inbox whose, std::function<void()> wake) {
  implementation_->incoming.on_arrival(whose, std::move(wake));
}

} // namespace caf_gossip::net
