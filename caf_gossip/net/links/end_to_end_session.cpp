#include "caf_gossip/net/end_to_end_session.hpp"

#include <array>
#include <cassert>
#include <functional>
#include <optional>
#include <utility>
#include <variant>

#include <boost/asio/error.hpp>

#include "caf_gossip/net/links/hello_signer.hpp"
#include "caf_gossip/net/links/record_cipher.hpp"
#include "caf_gossip/net/tls/certificates.hpp"
#include "caf_gossip/net/tls/tls_session.hpp"
#include "caf_gossip/wire/frame.hpp"

namespace caf_gossip::net {

namespace {

/// A hello fits into one TLS record, so one write takes it whole.
constexpr std::size_t hello_bytes_max = 4096;

auto handshake_failure(const std::string& reason) {
  return fail(errc::not_authentic, "the end-to-end handshake has failed: " + reason);
}

static_assert(end_to_end_session::tag_bytes == record_cipher::tag_bytes);

class hello_session final : public end_to_end_session {
public:
  hello_session(const node_credentials& credentials, member_ref self, member_ref peer,
                bool is_initiator);

  expected<wire::bytes> handshake(std::span<const std::uint8_t> received) override;
  [[nodiscard]] bool is_established() const override { return decryptor_.has_value(); }
  [[nodiscard]] bool is_trusted() const override { return verify_peer_ && verify_peer_(); }
  bool encrypt(std::span<const std::uint8_t> header, std::vector<char>& record) override;
  bool decrypt(std::span<const std::uint8_t> header, std::span<const std::uint8_t> record,
               wire::bytes& plaintext) override;

private:
  [[nodiscard]] expected<void> read(std::span<const std::uint8_t> received);
  [[nodiscard]] expected<void> receive_hello();
  [[nodiscard]] expected<void> send_hello(const link_key& answered);

  const std::string cluster_name_;
  /// Its purpose differs from that of direct connections, so a relay cannot replay a hello there.
  const hello_signer signer_;
  const member_ref self_;
  const member_ref peer_;
  const bool is_initiator_;
  const std::uint64_t bytes_per_key_;

  // Until the session is established.
  link_secret secret_ = make_link_secret();
  std::unique_ptr<tls_session> tls_;
  std::size_t received_bytes_ = 0;
  bool has_sent_hello_ = false;
  /// Plaintext.
  wire::bytes input_;
  /// Only without TLS, which has a buffer of its own.
  wire::bytes output_;

  std::function<bool()> verify_peer_;
  std::optional<record_cipher> encryptor_;
  std::optional<record_cipher> decryptor_;
};

hello_session::hello_session(const node_credentials& credentials, member_ref self, member_ref peer,
                             bool is_initiator)
    : cluster_name_(credentials.cluster_name),
      signer_("relayed link", credentials.signatures),
      self_(std::move(self)),
      peer_(std::move(peer)),
      is_initiator_(is_initiator),
      bytes_per_key_{credentials.bytes_per_key} {
  if (credentials.tls)
    tls_ = credentials.tls->secure_in_memory(is_initiator ? std::optional{peer_.address}
                                                          : std::nullopt);
}

expected<wire::bytes> hello_session::handshake(std::span<const std::uint8_t> received) {
  received_bytes_ += received.size();
  if (is_established())
    return handshake_failure("the peer continues after its hello");
  if (received_bytes_ > handshake_bytes_max)
    return handshake_failure("the peer has sent more than " + std::to_string(handshake_bytes_max)
                             + " bytes");
  auto step = read(received);
  if (step && (!tls_ || tls_->is_open())) {
    if (is_initiator_ && !std::exchange(has_sent_hello_, true))
      step = send_hello(no_link_key);
    step = step.and_then([this] { return receive_hello(); });
  }
  if (!step)
    return tl::unexpected{step.error()};
  auto output = tls_ ? tls_->take_output() : std::exchange(output_, {});
  if (is_established()) {
    tls_.reset();
    secret_ = {};
    input_.clear();
    input_.shrink_to_fit();
  }
  return output;
}

/// Reading also advances the TLS handshake.
expected<void> hello_session::read(std::span<const std::uint8_t> received) {
  if (!tls_) {
    input_.insert(input_.end(), received.begin(), received.end());
    return {};
  }
  tls_->add_input(received);
  std::array<std::uint8_t, hello_bytes_max> buffer{};
  tls_session::failure_code failure;
  while (!failure) {
    const auto part = std::span{buffer}.first(tls_->read(buffer, failure));
    input_.insert(input_.end(), part.begin(), part.end());
  }
  if (failure != boost::asio::error::would_block)
    return handshake_failure(tls_->explain(failure));
  if (tls_->is_open() && !tls_->certifies(peer_.address.host))
    return handshake_failure(tls_->mismatch(peer_.address.host));
  return {};
}

expected<void> hello_session::send_hello(const link_key& answered) {
  wire::frame frame;
  frame.head.cluster = cluster_name_;
  frame.head.sender = self_;
  frame.head.receiver_incarnation = peer_.incarnation;
  frame.body = signer_.sign({secret_.shown}, self_, peer_.id, answered);
  auto encoded = wire::encode(frame, hello_bytes_max);
  if (!encoded)
    return handshake_failure(encoded.error().text);
  tls_session::failure_code failure;
  if (!tls_)
    output_ = std::move(*encoded);
  else if (tls_->write(*encoded, failure) != encoded->size())
    return handshake_failure(tls_->explain(failure));
  return {};
}

/// Does nothing while the hello is incomplete.
expected<void> hello_session::receive_hello() {
  const auto frame = wire::decode(input_, hello_bytes_max);
  if (!frame && frame.error() == wire::decode_error::truncated)
    return {};
  const auto* hello = frame ? std::get_if<wire::link_hello>(&frame->body) : nullptr;
  if (hello == nullptr || hello->is_client)
    return handshake_failure("expected the hello of a member");
  const auto& head = frame->head;
  if (head.cluster != cluster_name_ || head.sender.id != peer_.id
      || head.sender.incarnation != peer_.incarnation
      || head.receiver_incarnation != self_.incarnation)
    return handshake_failure("the hello belongs to another pair of nodes");
  const auto keys = agree(secret_, hello->key, is_initiator_);
  auto verify =
      signer_.verifier(*hello, peer_, self_.id, is_initiator_ ? secret_.shown : no_link_key);
  if (!keys || !verify())
    return handshake_failure(
        "the hello is not signed with a key that gossip.security-trust allows");
  if (!is_initiator_)
    if (auto sent = send_hello(hello->key); !sent)
      return sent;
  verify_peer_ = std::move(verify);
  encryptor_.emplace(keys->sending, true, bytes_per_key_);
  decryptor_.emplace(keys->receiving, false, bytes_per_key_);
  return {};
}

bool hello_session::encrypt(std::span<const std::uint8_t> header, std::vector<char>& record) {
  assert(encryptor_);
  const auto size = record.size();
  record.resize(size + record_cipher::tag_bytes);
  const std::span bytes{reinterpret_cast<std::uint8_t*>(record.data()), record.size()};
  return encryptor_.value().seal(header, bytes.first(size), bytes);
}

bool hello_session::decrypt(std::span<const std::uint8_t> header,
                            std::span<const std::uint8_t> record, wire::bytes& plaintext) {
  if (!decryptor_ || record.size() < record_cipher::tag_bytes)
    return false;
  const auto ciphertext = record.first(record.size() - record_cipher::tag_bytes);
  plaintext.resize(record.size()); // never empty: OpenSSL takes a null output for a header
  const bool is_authentic =
      decryptor_->open(header, ciphertext, plaintext.data(), record.subspan(ciphertext.size()));
  plaintext.resize(is_authentic ? ciphertext.size() : 0);
  return is_authentic;
}

} // namespace

std::unique_ptr<end_to_end_session> make_end_to_end_session(const node_credentials& credentials,
                                                            member_ref self, member_ref peer,
                                                            bool is_initiator) {
  return std::make_unique<hello_session>(credentials, std::move(self), std::move(peer),
                                         is_initiator);
}

} // namespace caf_gossip::net
