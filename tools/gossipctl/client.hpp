/// Requests to the admin endpoint of a node.
#pragma once

#include <functional>
#include <stdexcept>
#include <string>
#include <vector>

#include <nlohmann/json.hpp>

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

class client {
public:
  /// `where` is "HOST:PORT" or "unix:PATH", or the URL that gossipd prints. `token` may be empty.
  client(std::string where, std::string token);

  /// Throws `no_answer`, or std::runtime_error when there is no answer within 15 s.
  [[nodiscard]] reply ask(const std::string& method, const std::string& path,
                          const std::string& body = {}) const;

  /// Calls `on_lines` with the lines that arrive of a response that goes on, until it returns false
  /// or the node ends. Returns what the node says if it refuses, and else the status 200. Throws
  /// like `ask`.
  [[nodiscard]] reply follow(const std::string& path,
                             const std::function<bool(const std::string&)>& on_lines) const;

private:
  std::string where_;
  std::string token_;
};

/// Returns the addresses that "HOST:PORT" stands for, in the same form; nothing if it is unknown
/// here.
[[nodiscard]] std::vector<std::string> addresses_of(const std::string& where);

using caf_gossip::detail::encode_url;

/// The node that the options on the command line name.
struct node {
  std::string address = "127.0.0.1:8558";
  std::string token_file;
  bool as_json = false;

  [[nodiscard]] client connect() const;
  /// Returns the answer. Throws std::runtime_error with what a refusal says.
  std::string ask(const std::string& method, const std::string& path,
                  const std::string& body = {}) const;
  /// Throws what a refusal says.
  void require(const reply& answer) const;
  [[nodiscard]] nlohmann::json get(const std::string& path) const {
    return nlohmann::json::parse(ask("GET", path));
  }
};

} // namespace caf_gossip::tools
