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

#include "actors/http/http_client.hpp"
#include "caf_gossip/base/authority.hpp"
#include "caf_gossip/base/text/lines.hpp"
#include "caf_gossip/net/asio/addresses.hpp"

namespace caf_gossip::tools {

namespace {

/// A node answers at once, and while nothing happens it says so every ten seconds.
constexpr std::chrono::seconds patience{15};

reply call_node(const std::string& address, const std::string& token, detail::http_call call) {
  constexpr std::string_view unix_prefix = "unix:";
  detail::http_options options;
  if (address.starts_with(unix_prefix))
    options.unix_socket = address.substr(unix_prefix.size());
  else if (const auto parsed = parse_authority(address); !parsed)
    throw std::runtime_error{parsed.error().text};
  if (!token.empty())
    call.fields.emplace_back("Authorization", "Bearer " + token);
  call.response_bytes_max = std::uint64_t{1} << 30U;
  auto response =
      detail::http_client{{options.unix_socket ? "localhost" : address}, patience, options}.send(
          call);
  if (response)
    return {response->status, std::move(response->body)};
  using cause = detail::http_failure::cause;
  const auto& [reason, text] = response.error();
  if (reason == cause::permission_denied)
    throw std::runtime_error{"permission denied for the node at " + address
                             + ": only the user that runs the node and root have access"};
  if (reason == cause::unreachable)
    throw no_answer{"cannot connect to a node at " + address + ": " + text
                    + "; check --address, and that the node sets gossip.admin-address"};
  if (reason == cause::refused)
    throw std::runtime_error{"cannot send the request: " + text};
  if (reason == cause::timeout)
    throw std::runtime_error{"the node accepts connections, but did not respond within "
                             + std::to_string(patience.count()) + " s"};
  throw no_answer{"the node closed the connection and may be shutting down: " + text};
}

} // namespace

client::client(std::string where, std::string token)
    : where_(std::move(where)), token_(std::move(token)) {
  constexpr std::string_view scheme = "http://";
  if (where_.starts_with(scheme))
    where_ = where_.substr(scheme.size(), where_.find('/', scheme.size()) - scheme.size());
}

reply client::ask(const std::string& method, const std::string& path,
                  const std::string& body) const {
  return call_node(where_, token_, {method, path, body});
}

reply client::follow(const std::string& path,
                     const std::function<bool(const std::string&)>& on_lines) const {
  std::string text;
  const auto on_part = [&](std::string_view part) {
    const auto end = text.append(part).rfind('\n');
    return end == std::string::npos
           || on_lines(std::exchange(text, text.substr(end + 1)).substr(0, end));
  };
  return call_node(where_, token_, {.method = "GET", .target = path, .on_part = on_part});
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

client node::connect() const {
  if (token_file.empty())
    return {address, {}};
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
  return {address, first_line(*text)};
}

std::string node::ask(const std::string& method, const std::string& path,
                      const std::string& body) const {
  auto answer = connect().ask(method, path, body);
  require(answer);
  return std::move(answer.body);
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
