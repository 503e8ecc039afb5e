/// Gives the certificate files of an HTTPS client the same rules and errors as those of a node.
#pragma once

#include <string>

#include "caf_gossip/base/errc.hpp"
#include "caf_gossip/net/transport.hpp"

struct ssl_ctx_st;

namespace caf_gossip::net {

/// Reads the files into OpenSSL's `context`. Without `from.authorities` it trusts the system's CAs,
/// and without `from.own` it has no certificate. Errors: invalid_config naming the file.
[[nodiscard]] expected<void> use_https_files(ssl_ctx_st* context, const certificate_files& from);

/// Accepts only a certificate with `host`, a name or an IP address, among its alternative names.
/// libcurl alone would also accept the common name. Returns false for an invalid host.
[[nodiscard]] bool expect_https_host(ssl_ctx_st* context, std::string host);

/// Returns what `use_https_files` would.
[[nodiscard]] expected<void> check_https_files(const certificate_files& from);

} // namespace caf_gossip::net
