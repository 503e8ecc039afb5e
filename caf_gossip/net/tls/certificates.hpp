/// The certificate of this node, and those of the authorities that it believes.
///
/// With them every stream is a connection of TLS 1.3 (RFC 8446) on which both sides show a
/// certificate.
#pragma once

#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <utility>

#include "caf_gossip/base/authority.hpp"
#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/net/tls/tls_session.hpp"
#include "caf_gossip/net/transport.hpp"

struct bio_st;
struct ssl_ctx_st;

namespace caf_gossip::net {

/// All functions can be called from any thread.
class certificates {
public:
  explicit certificates(certificate_files from) : from_(std::move(from)) {}

  [[nodiscard]] bool are_used() const { return from_.any(); }

  /// Reads the files, at first or again. Errors: invalid_config naming the file, the second time
  /// also for its dates; connections go on with the certificates of before. Without effect if there
  /// are no files.
  expected<void> read();

  /// From now on a certificate for `name` also counts for `address`.
  void add_name(const std::string& address, const std::string& name) { names_->add(address, name); }

  /// Begins TLS on a connected socket. `target` is who the other side has to be; nothing = it has
  /// called, and may be anybody with a certificate. Returns null if TLS is not used.
  [[nodiscard]] std::unique_ptr<tls_session> secure(int socket,
                                                    const std::optional<authority>& target) const;
  /// The same without a socket; see `tls_session::add_input`.
  [[nodiscard]] std::unique_ptr<tls_session>
  secure_in_memory(const std::optional<authority>& target) const;

private:
  /// The session owns `input` and `output`, which may be the same.
  [[nodiscard]] std::unique_ptr<tls_session>
  make_session(bio_st* input, bio_st* output, const std::optional<authority>& target) const;

  const certificate_files from_;
  const std::shared_ptr<known_names> names_ = std::make_shared<known_names>();
  mutable std::mutex mutex_;
  std::shared_ptr<ssl_ctx_st> context_;
};

} // namespace caf_gossip::net
