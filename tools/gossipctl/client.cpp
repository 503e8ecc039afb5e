#include "tools/gossipctl/client.hpp"

#include <cerrno>
#include <chrono>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <stdexcept>
#include <string_view>
#include <system_error>
#include <utility>

#include "caf_gossip/base/authority.hpp"
#include "caf_gossip/base/text/lines.hpp"
#include "caf_gossip/net/asio/addresses.hpp"
#include "caf_gossip/net/tls/https_files.hpp"

namespace caf_gossip::tools {

namespace {

/// Judges by the text, because a name can resolve to another address the next time. A connection
/// to the unspecified address, which gossipd may print, goes to loopback.
bool stays_on_this_host(const std::string& host) {
  return is_loopback(host) || is_unspecified(host);
}

} // namespace

client::client(const connection_options& connection, std::string token)
    : address_(connection.address), patience_(connection.patience), token_(std::move(token)) {
  if (constexpr std::string_view prefix = "unix:"; address_.starts_with(prefix)) {
    options_.unix_socket = address_.substr(prefix.size());
    origin_.address = "localhost";
    return;
  }
  const bool is_https_url = address_.starts_with("https://");
  const bool is_url = is_https_url || address_.starts_with("http://");
  if (is_url) {
    address_.erase(0, address_.find("://") + 3);
    address_ = address_.substr(0, address_.find('/'));
    if (is_https_url && !parse_authority(address_))
      address_ += ":443";
  }
  const auto server = parse_authority(address_);
  if (!server)
    throw std::runtime_error{server.error().text};
  const bool needs_tls = !stays_on_this_host(server->host) && !connection.is_insecure;
  origin_ = {address_, is_url ? is_https_url : needs_tls};
  if (needs_tls && !origin_.is_https && !token_.empty())
    throw std::runtime_error{"refusing to send the admin token to " + address_
                             + " without TLS; use https://, or pass --insecure"};
  options_.certificates.authorities = connection.ca_file;
  if (origin_.is_https && !connection.ca_file.empty())
    if (const auto usable = net::check_https_files(options_.certificates); !usable)
      throw std::runtime_error{"the CA file " + usable.error().text};
}

void client::keep_connection() {
  kept_ = std::make_shared<detail::http_client>(origin_, patience_, options_);
}

reply client::send(detail::http_call call) const {
  if (!token_.empty())
    call.fields.emplace_back("Authorization", "Bearer " + token_);
  call.response_bytes_max = std::uint64_t{1} << 30U;
  auto response = kept_ && call.method == "GET"
                      ? kept_->send(call)
                      : detail::http_client{origin_, patience_, options_}.send(call);
  if (response)
    return {response->status, std::move(response->body)};
  using cause = detail::http_failure::cause;
  const auto& [reason, text] = response.error();
  if (reason == cause::permission_denied)
    throw std::runtime_error{"permission denied for the node at " + address_
                             + ": only the user that runs the node and root have access"};
  if (reason == cause::unreachable)
    throw no_answer{"cannot connect to a node at " + address_ + ": " + text
                    + "; check --address, and that the node sets gossip.admin-address"
                    + (origin_.is_https ? " and gossip.admin-certificate-file; a node without TLS "
                                          "needs a tunnel, or gossip.admin-insecure and --insecure"
                                        : "")};
  if (reason == cause::refused)
    throw std::runtime_error{
        "cannot send the request: " + text
        + (origin_.is_https ? "; check --ca-file, and that the certificate names the host" : "")};
  if (reason == cause::timeout)
    throw std::runtime_error{"the node accepts connections, but did not respond within "
                             + std::to_string(patience_.count()) + " s"};
  throw no_answer{"the node closed the connection and may be shutting down: " + text};
}

reply client::ask(const std::string& method, const std::string& path,
                  const std::string& body) const {
  return send({method, path, body});
}

reply client::follow(const std::string& path,
                     const std::function<bool(const std::string&)>& on_lines) const {
  std::string text;
  const auto on_part = [&](std::string_view part) {
    const auto end = text.append(part).rfind('\n');
    return end == std::string::npos
           || on_lines(std::exchange(text, text.substr(end + 1)).substr(0, end));
  };
  return send({.method = "GET", .target = path, .on_part = on_part});
}

std::vector<std::string> addresses_of(const std::string& where) {
  const auto at = parse_authority(where);
  if (!at)
    return {};
  std::vector<std::string> result;
  for (const auto& address : net::ask_system(at->host).value_or(net::addresses{}))
    result.push_back(to_string(authority{address.to_string(), at->port}));
  return result;
}

// -- node -----------------------------------------------------------------------------------------

node node::with_kept_connection() const {
  auto result = *this;
  result.kept_client.emplace(connect()).keep_connection();
  return result;
}

client node::connect() const {
  if (kept_client)
    return *kept_client;
  if (token_file.empty())
    return {*this, {}};
  const auto unusable = [this](const std::string& reason) {
    return std::runtime_error{"the token file '" + token_file + "' " + reason};
  };
  if (std::error_code ignored; std::filesystem::is_directory(token_file, ignored))
    throw unusable("is a directory; expected a file");
  std::ifstream in{token_file};
  if (!in)
    throw unusable("cannot be read: " + std::generic_category().message(errno));
  const auto text = text_of_file({std::istreambuf_iterator{in}, {}});
  if (!text || text->empty())
    throw unusable(text ? "is empty" : text.error().text);
  return {*this, first_line(*text)};
}

std::string node::ask(const std::string& method, const std::string& path,
                      const std::string& body) const {
  auto answer = connect().ask(method, path, body);
  require(answer);
  return std::move(answer.body);
}

nlohmann::json node::get_entries(const std::string& path, bool may_be_missing) const {
  constexpr unsigned not_found = 404;
  const auto prefix = path + "?after=";
  const auto connection = with_kept_connection().connect();
  auto entries = nlohmann::json::array();
  for (nlohmann::json cursor = ""; !cursor.is_null();) {
    const auto response = connection.ask("GET", prefix + encode_url(cursor.get<std::string>()));
    if (may_be_missing && response.status == not_found)
      break;
    require(response);
    auto page = nlohmann::json::parse(response.body);
    for (auto& entry : page.at("entries"))
      entries.push_back(std::move(entry));
    cursor = page.at("next");
  }
  return entries;
}

void node::require(const reply& answer) const {
  if (answer.status < 300)
    return;
  if (answer.status == 401)
    throw std::runtime_error{token_file.empty()
                                 ? "the node requires an admin token; pass --token-file"
                                 : "the node rejected the admin token in '" + token_file + "'"};
  const auto problem = nlohmann::json::parse(answer.body, nullptr, false);
  throw std::runtime_error{problem.is_object() ? problem.value("detail", answer.body)
                                               : answer.body};
}

} // namespace caf_gossip::tools
