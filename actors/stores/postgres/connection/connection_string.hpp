/// Parses a libpq connection string, and keeps its passwords out of messages.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "caf_gossip/base/errc.hpp"

namespace caf_gossip::postgres {

/// One entry of the host list. Empty fields take libpq's defaults.
struct server {
  std::string host;
  std::string address;
  std::string port;
};

struct connection_string {
  /// Never empty.
  std::vector<server> servers;
  /// All keywords except `host`, `hostaddr` and `port`.
  std::map<std::string, std::string> parameters;

  /// Errors quote at most a keyword, because a malformed string can have its password anywhere.
  [[nodiscard]] static expected<connection_string> parse(const std::string& text);

  /// For example "PostgreSQL database shop at db1:5432,db2".
  [[nodiscard]] std::string description() const;

  /// Replaces the passwords in `message`.
  [[nodiscard]] std::string redact(std::string message) const;
};

/// Would libpq connect beyond loopback with its own default for `sslmode`, which accepts plain text
/// and any certificate? `parameters` are those of one attempt. Reads the environment and the
/// service file, but does not connect.
[[nodiscard]] bool needs_default_sslmode(std::map<std::string, std::string> parameters);

} // namespace caf_gossip::postgres
