/// The certificate of an HTTPS server, with the same rules and errors as that of a node.
#pragma once

#include <memory>
#include <mutex>
#include <string>
#include <utility>

#include "caf_gossip/base/errc.hpp"

struct ssl_ctx_st;

namespace caf_gossip::net {

/// Thread-safe. `mutex_` is a leaf lock.
class https_certificate {
public:
  https_certificate(std::string certificate_file, std::string key_file)
      : certificate_file_(std::move(certificate_file)), key_file_(std::move(key_file)) {}

  /// Reads the files, at first or again. Errors: invalid_config naming the file, after the first
  /// success also for the certificate's dates; the previous certificate stays in use.
  [[nodiscard]] expected<void> read();

  /// OpenSSL's context for a new connection; null until `read` has succeeded.
  [[nodiscard]] std::shared_ptr<ssl_ctx_st> context() const;

private:
  const std::string certificate_file_;
  const std::string key_file_;
  mutable std::mutex mutex_;
  std::shared_ptr<ssl_ctx_st> context_;
};

} // namespace caf_gossip::net
