/// Authenticates and encrypts a connection whose bytes an untrusted third node carries.
///
/// It runs the handshake of a direct connection in memory: mutual TLS if certificates are used, and
/// inside it one `link_hello` in each direction, signed if the nodes sign. The keys of the hellos
/// then protect all records with AES-256-GCM, and rotate.
///
/// States: handshaking -> established. After an error the session must be dropped.
/// Threads: `handshake` runs alone. Once established, one thread may encrypt while another one
/// decrypts, and any thread may call `is_trusted`.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/base/member_ref.hpp"
#include "caf_gossip/base/signatures/node_signatures.hpp"
#include "caf_gossip/net/key_rotation.hpp"
#include "caf_gossip/wire/codec.hpp"

namespace caf_gossip::net {

class certificates;

/// How a node proves its identity, and checks that of a peer.
struct node_credentials {
  std::string cluster_name;
  /// Null if the node does not sign.
  std::shared_ptr<const node_signatures> signatures;
  /// Null or unused if the node has no certificate.
  std::shared_ptr<const certificates> tls;
  /// Both ends must have the same value.
  std::uint64_t bytes_per_key = default_bytes_per_key;
};

class end_to_end_session {
public:
  /// What the peer may send during the handshake. That is enough for a long certificate chain.
  static constexpr std::size_t handshake_bytes_max = std::size_t{32} << 10U;
  static constexpr std::size_t tag_bytes = 16;

  virtual ~end_to_end_session() = default;

  /// Takes the next bytes of the peer, split anywhere, and returns the bytes to send. The initiator
  /// starts with no bytes. Errors: not_authentic.
  [[nodiscard]] virtual expected<wire::bytes> handshake(std::span<const std::uint8_t> received) = 0;
  [[nodiscard]] virtual bool is_established() const = 0;
  /// Is the key that the peer has signed with still allowed?
  [[nodiscard]] virtual bool is_trusted() const = 0;

  /// Encrypts the next record in place, and appends a tag that also covers `header`. After false,
  /// the record must not be sent.
  [[nodiscard]] virtual bool encrypt(std::span<const std::uint8_t> header,
                                     std::vector<char>& record) = 0;
  /// Returns false unless this is the peer's next record, unchanged and with the same header.
  [[nodiscard]] virtual bool decrypt(std::span<const std::uint8_t> header,
                                     std::span<const std::uint8_t> record,
                                     wire::bytes& plaintext) = 0;
};

/// With certificates, that of the peer must be valid for the host in `peer.address`.
[[nodiscard]] std::unique_ptr<end_to_end_session>
make_end_to_end_session(const node_credentials& credentials, member_ref self, member_ref peer,
                        bool is_initiator);

} // namespace caf_gossip::net
