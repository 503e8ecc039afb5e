#include "caf_gossip/net/http_client.hpp"

#include <algorithm>
#include <limits>
#include <optional>
#include <span>
#include <stdexcept>

#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/generic/stream_protocol.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/local/stream_protocol.hpp>
#include <boost/asio/ssl/error.hpp>
#include <boost/beast/http/parser.hpp>
#include <boost/beast/http/string_body.hpp>

#include "caf_gossip/net/asio/cloexec.hpp"
#include "caf_gossip/net/asio/host_names.hpp"
#include "caf_gossip/net/tls/certificates.hpp"

namespace caf_gossip::net {

/// Runs one asynchronous operation at a time. Its private functions throw `system_error` or
/// `call_error`. A handler owns its result, because it may run during a later request.
class http_client::session {
public:
  using result = tl::expected<http_reply, http_failure>;

  session(http_origin origin, std::chrono::milliseconds timeout, http_options options)
      : origin_(std::move(origin)), timeout_(timeout), options_(std::move(options)) {
    lookup_config_.lookup_timeout = timeout;
  }

  result send(const http_call& call) {
    deadline_ = std::chrono::steady_clock::now() + timeout_;
    route to{{origin_, call.target}};
    for (unsigned redirects = 0;; ++redirects) {
      auto reply = exchange(to, call);
      if (reply && redirects > 0)
        reply->redirected_to = to.url.origin;
      if (!reply && to.is_foreign)
        reply.error().text += " (after a redirect to " + origin_text(to.url.origin) + ")";
      if (!reply || !is_redirect(reply->status) || options_.redirects_max == 0)
        return reply;
      const auto next = resolve_location(to.url, reply->location);
      if (!next)
        return refused_redirect("a redirect has no valid Location; expected an http or https URL");
      if (to.url.origin.is_https && !next->origin.is_https)
        return refused_redirect("refusing a redirect from https to " + origin_text(next->origin));
      if (redirects == options_.redirects_max)
        return refused_redirect("more than " + std::to_string(redirects) + " redirects");
      to = {*next, to.is_foreign || next->origin != origin_};
    }
  }

  void cancel() { io_.stop(); }

private:
  using cause = http_failure::cause;
  using protocol = boost::asio::generic::stream_protocol;
  using status = boost::system::error_code;
  using response_parser = boost::beast::http::response_parser<boost::beast::http::string_body>;

  static constexpr std::string_view unix_prefix = "unix:";
  static constexpr std::size_t read_bytes_max = 64U << 10U;
  /// Below the time after which NAT gateways silently forget a connection.
  static constexpr std::chrono::seconds idle_time_max{30};

  struct call_error : std::runtime_error {
    call_error(cause kind, const std::string& text) : std::runtime_error(text), reason(kind) {}

    cause reason;
  };

  struct route {
    http_url url;
    /// Set once a redirect has left the client's origin.
    bool is_foreign = false;
  };

  struct connection {
    /// Does not block.
    protocol::socket socket;
    std::unique_ptr<tls_session> tls;
    route destination;
    time_point idle_since{};
  };

  struct completion {
    void operator()(status code) const { *outcome = code; }

    std::shared_ptr<std::optional<status>> outcome = std::make_shared<std::optional<status>>();
  };

  static bool is_redirect(unsigned code) {
    return code == 301 || code == 302 || code == 307 || code == 308;
  }

  static result refused_redirect(std::string text) {
    return tl::unexpected{http_failure{cause::redirect, std::move(text)}};
  }

  static void require(status code) {
    if (code)
      throw boost::system::system_error{code};
  }

  template <class Value>
  Value await(const std::optional<Value>& value) {
    while (!value)
      if (io_.run_one_until(deadline_) == 0)
        require(boost::asio::error::timed_out);
    return *value;
  }

  result exchange(const route& to, const http_call& call) {
    if (can_reuse_connection(to)) {
      auto reply = attempt(to, call);
      if (!reply && reply.error().reason == cause::timeout) // The server may have vanished.
        return tl::unexpected{http_failure{cause::disconnected, reply.error().text}};
      if (!was_closed_while_idle(reply))
        return reply;
    }
    connection_.reset();
    return attempt(to, call);
  }

  bool can_reuse_connection(const route& to) const {
    if (!connection_ || std::chrono::steady_clock::now() > connection_->idle_since + idle_time_max)
      return false;
    const auto& [url, is_foreign] = connection_->destination;
    return url.origin == to.url.origin && is_foreign == to.is_foreign;
  }

  /// A server may announce the close by status 408 (RFC 9110, 15.5.9).
  static bool was_closed_while_idle(const result& reply) {
    if (reply)
      return reply->status == 408;
    return reply.error().reason == cause::disconnected || reply.error().reason == cause::tls;
  }

  /// Uses `connection_` if there is one, and keeps it only after a success.
  result attempt(const route& to, const http_call& call) {
    auto reason = cause::unreachable;
    try {
      auto peer = connection_ ? std::move(connection_) : connect(to);
      reason = cause::disconnected;
      const bool is_sent = write(*peer, request_text(to, call));
      auto [reply, stays_open] = read(*peer, call);
      peer->idle_since = std::chrono::steady_clock::now();
      if (const bool is_reusable = is_sent && stays_open && reply.status / 100 == 2;
          is_reusable && options_.keeps_alive)
        connection_ = std::move(peer);
      return std::move(reply);
    } catch (const boost::system::system_error& failure) {
      if (failure.code() == boost::system::errc::permission_denied)
        reason = cause::permission_denied;
      else if (reason == cause::unreachable)
        names_.doubt(host_of(to));
      else if (failure.code() == boost::asio::error::timed_out)
        reason = cause::timeout;
      return tl::unexpected{http_failure{reason, failure.code().message()}};
    } catch (const call_error& failure) {
      return tl::unexpected{http_failure{failure.reason, failure.what()}};
    }
  }

  static std::string host_of(const route& to) {
    return parse_authority(to.url.origin.address).value_or(authority{}).host;
  }

  std::vector<protocol::endpoint> resolve(const std::string& server_address) {
    if (server_address.starts_with(unix_prefix))
      return {
          boost::asio::local::stream_protocol::endpoint{server_address.substr(unix_prefix.size())}};
    const auto server = parse_authority(server_address);
    if (!server)
      throw call_error{cause::unreachable, server.error().text};
    const auto lookup = std::make_shared<std::optional<expected<addresses>>>();
    names_.find(server->host, [lookup](expected<addresses> found) { *lookup = std::move(found); });
    const auto found = await(*lookup);
    if (!found)
      throw call_error{cause::unreachable, found.error().text};
    std::vector<protocol::endpoint> endpoints;
    for (const auto& address : *found)
      endpoints.emplace_back(boost::asio::ip::tcp::endpoint{address, server->port});
    return endpoints;
  }

  std::unique_ptr<connection> connect(const route& to) {
    status code = boost::asio::error::host_not_found;
    for (const auto& endpoint : resolve(to.url.origin.address)) {
      protocol::socket socket{io_};
      code = open_cloexec(socket, endpoint.protocol());
      if (code)
        continue;
      const completion done;
      socket.async_connect(endpoint, done);
      code = await(*done.outcome);
      if (code)
        continue;
      socket.non_blocking(true);
      socket.set_option(boost::asio::ip::tcp::no_delay{true}, code); // A Unix socket refuses.
      auto tls = to.url.origin.is_https ? begin_tls(to, socket.native_handle()) : nullptr;
      return std::make_unique<connection>(connection{std::move(socket), std::move(tls), to});
    }
    throw boost::system::system_error{code};
  }

  std::unique_ptr<tls_session> begin_tls(const route& to, int socket) const {
    auto files = options_.certificates;
    if (to.is_foreign)
      files.own.clear();
    auto tls = begin_https(files, socket, host_of(to));
    if (!tls) // The files may be in the middle of a renewal.
      throw call_error{cause::unreachable, tls.error().text};
    return std::move(*tls);
  }

  std::string request_text(const route& to, const http_call& call) const {
    const bool is_unix = to.url.origin.address.starts_with(unix_prefix);
    auto fields = call.fields;
    fields.emplace(fields.begin(), "Host", is_unix ? "localhost" : host_field(to.url.origin));
    fields.emplace_back("Content-Length", std::to_string(call.body.size()));
    if (!options_.keeps_alive)
      fields.emplace_back("Connection", "close");
    if (!to.is_foreign)
      for (const auto& field : options_.origin_fields) {
        std::erase_if(fields, [&](const auto& other) {
          return boost::beast::iequals(other.first, field.first);
        });
        fields.push_back(field);
      }
    auto request = call.method + " " + to.url.target + " HTTP/1.1";
    for (const auto& [name, value] : fields)
      request.append("\r\n").append(name).append(": ").append(value);
    return request.append("\r\n\r\n").append(call.body);
  }

  /// Follows each read and write. Waits for the socket if that call must be repeated.
  void settle(connection& peer, status& code, bool needs_input) {
    if (peer.tls && code.category() == boost::asio::error::get_ssl_category())
      throw call_error{cause::tls, "TLS: " + peer.tls->explain(code)};
    // A server that never pauses must not escape the deadline.
    if (io_.stopped() || std::chrono::steady_clock::now() > deadline_)
      require(boost::asio::error::timed_out);
    if (code != boost::asio::error::would_block)
      return;
    const completion done;
    peer.socket.async_wait(needs_input ? protocol::socket::wait_read : protocol::socket::wait_write,
                           done);
    code = await(*done.outcome);
  }

  /// Returns whether all was sent. If not, the server has responded early, or the read fails too.
  bool write(connection& peer, const std::string& request) {
    std::span unsent{reinterpret_cast<const std::uint8_t*>(request.data()), request.size()};
    for (status code; !code && !unsent.empty();) {
      unsent = unsent.subspan(
          peer.tls
              ? peer.tls->write(unsent, code)
              : peer.socket.write_some(boost::asio::buffer(unsent.data(), unsent.size()), code));
      settle(peer, code, peer.tls && peer.tls->waits_for_peer());
    }
    return unsent.empty();
  }

  /// Removes what it has parsed from `input`.
  static void parse(response_parser& parser, std::string& input) {
    status code;
    while (!code && !input.empty() && !parser.is_done())
      input.erase(0, parser.put(boost::asio::const_buffer{input.data(), input.size()}, code));
    if (code && (code != boost::beast::http::error::need_more || input.size() > read_bytes_max))
      throw call_error{cause::malformed, "invalid HTTP response: " + code.message()};
  }

  /// Parses one response. `input` has what was received and not yet parsed.
  void read_response(connection& peer, const http_call& call, response_parser& parser,
                     std::string& input) {
    parser.header_limit(read_bytes_max);
    parser.body_limit(call.on_part ? std::numeric_limits<std::uint64_t>::max()
                                   : call.response_bytes_max);
    for (std::vector<std::uint8_t> part(read_bytes_max);;) {
      parse(parser, input);
      if (call.on_part && parser.is_header_done() && parser.get().result_int() == 200) {
        if (!call.on_part(std::exchange(parser.get().body(), {})))
          return;
        deadline_ = std::chrono::steady_clock::now() + timeout_;
      }
      if (parser.is_done())
        return;
      status code;
      std::size_t bytes = 0;
      while (!code && bytes == 0) {
        bytes = peer.tls ? peer.tls->read(part, code)
                         : peer.socket.read_some(boost::asio::buffer(part), code);
        settle(peer, code, true);
      }
      const bool is_closed =
          code == boost::asio::error::eof || code == boost::asio::error::connection_reset;
      if (is_closed && parser.is_header_done() && parser.need_eof())
        return;
      require(code);
      input.append(reinterpret_cast<const char*>(part.data()), bytes);
    }
  }

  /// Skips interim responses. Also returns whether the connection can take another request.
  std::pair<http_reply, bool> read(connection& peer, const http_call& call) {
    using boost::beast::http::field;
    for (std::string input;;) {
      response_parser parser;
      read_response(peer, call, parser, input);
      if (auto& response = parser.get(); response.result_int() / 100 != 1)
        return {{response.result_int(), std::move(response.body()),
                 std::string{response[field::retry_after]}, std::string{response[field::date]},
                 std::string{response[field::content_type]},
                 std::string{response[field::location]}},
                parser.is_done() && parser.keep_alive() && input.empty()};
    }
  }

  const http_origin origin_;
  const std::chrono::milliseconds timeout_;
  const http_options options_;
  time_point deadline_{};
  boost::asio::io_context io_;
  /// So only `cancel` stops `io_`.
  boost::asio::executor_work_guard<boost::asio::io_context::executor_type> work_{
      io_.get_executor()};
  transport_config lookup_config_;
  counters lookup_counters_;
  host_names names_{io_, lookup_config_, lookup_counters_};
  /// Idle, between two requests.
  std::unique_ptr<connection> connection_;
};

expected<void> check_https_files(const certificate_files& files) {
  return begin_https(files, -1, "localhost").map([](const auto&) {});
}

http_client::http_client(http_origin origin, std::chrono::milliseconds timeout,
                         http_options options)
    : session_(std::make_unique<session>(std::move(origin), timeout, std::move(options))) {}

http_client::~http_client() = default;

tl::expected<http_reply, http_failure> http_client::send(const http_call& call) {
  return session_->send(call);
}

void http_client::cancel() {
  session_->cancel();
}

} // namespace caf_gossip::net
