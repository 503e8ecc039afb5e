/// Requests to the admin endpoint of a node.
#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <stdexcept>
#include <string>
#include <vector>

#include <nlohmann/json.hpp>

#include "actors/http/http_client.hpp"
#include "caf_gossip/base/text/percent_encoding.hpp"

namespace caf_gossip::tools {

struct reply {
  unsigned status = 0;
  std::string body;
};

/// Nobody listens at the address, or the node has just ended. That may change.
struct no_answer : std::runtime_error {
  using std::runtime_error::runtime_error;
};

/// The arguments of a command are wrong, which gives the exit code 2.
struct usage_error : std::runtime_error {
  using std::runtime_error::runtime_error;
};

/// How to reach the endpoint.
struct connection_options {
  /// "HOST:PORT", "unix:PATH", or an http or https URL. HOST:PORT means https beyond loopback.
  std::string address = "127.0.0.1:8558";
  /// The CAs for https; empty = those of the system.
  std::string ca_file{};
  /// Allows the token in plain text beyond loopback, and makes HOST:PORT mean http.
  bool is_insecure = false;
  /// A node answers at once, and while nothing happens it says so every ten seconds.
  std::chrono::seconds patience{15};
};

class client {
public:
  /// `token` may be empty. Throws std::runtime_error if it would cross a network unencrypted.
  client(const connection_options& connection, std::string token);

  /// Throws `no_answer`, or std::runtime_error when there is no answer within the patience.
  [[nodiscard]] reply ask(const std::string& method, const std::string& path,
                          const std::string& body = {}) const;

  /// Calls `on_lines` with the lines that arrive of a response that goes on, until it returns false
  /// or the node ends. Returns what the node says if it refuses, and else the status 200. Throws
  /// like `ask`.
  [[nodiscard]] reply follow(const std::string& path,
                             const std::function<bool(const std::string&)>& on_lines) const;

  /// From now on, the GET requests of this client and its copies share a connection, which saves
  /// the TLS handshakes. Other methods do not, because such a request can arrive twice.
  void keep_connection();

private:
  [[nodiscard]] reply send(detail::http_call call) const;

  /// For messages.
  std::string address_;
  std::chrono::seconds patience_;
  detail::http_origin origin_;
  detail::http_options options_;
  std::string token_;
  std::shared_ptr<detail::http_client> kept_;
};

/// Returns the addresses that "HOST:PORT" stands for, in the same form; nothing if it is unknown
/// here.
[[nodiscard]] std::vector<std::string> addresses_of(const std::string& where);

using caf_gossip::detail::encode_url;

/// The node that the options on the command line name.
struct node : connection_options {
  std::string token_file;
  bool as_json = false;
  /// If set, `connect` returns it.
  std::optional<client> kept_client{};

  [[nodiscard]] client connect() const;
  /// Returns a copy for the pages of a listing; see `client::keep_connection`.
  [[nodiscard]] node with_kept_connection() const;
  /// Returns the answer. Throws std::runtime_error with what a refusal says.
  std::string ask(const std::string& method, const std::string& path,
                  const std::string& body = {}) const;
  /// Throws what a refusal says.
  void require(const reply& answer) const;
  [[nodiscard]] nlohmann::json get(const std::string& path) const {
    return nlohmann::json::parse(ask("GET", path));
  }
  /// Returns the entries of all pages of a route of the shared state. With `may_be_missing`, the
  /// status 404 means no entries.
  [[nodiscard]] nlohmann::json get_entries(const std::string& path,
                                           bool may_be_missing = false) const;
};

} // namespace caf_gossip::tools
