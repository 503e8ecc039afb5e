/// Carries the records of an actor connection inside the TLS session that has carried its hellos.
///
/// The session works on memory buffers, and the caller does the socket I/O. So a full socket never
/// stops the reader, and one system call moves many TLS records.
///
/// Threads: one thread may encrypt while another one decrypts. The lock guards the session, and no
/// other lock is taken under it. After an error the connection must close.
#pragma once

#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <memory>
#include <mutex>
#include <span>
#include <vector>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/net/tls/tls_session.hpp"

namespace caf_gossip::net {

class tls_channel {
public:
  /// The handshake of `session` is complete.
  explicit tls_channel(std::unique_ptr<tls_session> session);

  /// Returns the bytes to send for the concatenation of `parts`. Errors: network_error.
  [[nodiscard]] expected<std::vector<std::uint8_t>>
  encrypt(std::initializer_list<std::span<const std::uint8_t>> parts);

  void add_input(std::span<const std::uint8_t> received);
  /// Returns the number of bytes written to `plaintext`. It is less than the size of `plaintext`
  /// only if the input holds no further complete TLS record. Errors: network_error.
  [[nodiscard]] expected<std::size_t> decrypt(std::span<std::uint8_t> plaintext);

private:
  std::mutex mutex_;
  const std::unique_ptr<tls_session> session_;
};

} // namespace caf_gossip::net
