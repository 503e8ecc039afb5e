#include "caf_gossip/net/http_client.hpp"

#include <limits>
#include <optional>
#include <stdexcept>

#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/generic/stream_protocol.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/local/stream_protocol.hpp>
#include <boost/beast/http/parser.hpp>
#include <boost/beast/http/string_body.hpp>

#include "caf_gossip/net/asio/cloexec.hpp"
#include "caf_gossip/net/asio/host_names.hpp"

namespace caf_gossip::net {

/// Runs one asynchronous operation at a time. Its private functions throw `system_error` or
/// `call_error`. A handler owns its result, because it may run during a later request.
class http_client::session {
public:
  session(std::string address, std::chrono::milliseconds timeout)
      : address_(std::move(address)), timeout_(timeout) {
    lookup_config_.lookup_timeout = timeout;
  }

  tl::expected<http_reply, http_failure> send(const http_call& call) {
    deadline_ = std::chrono::steady_clock::now() + timeout_;
    auto reason = cause::unreachable;
    try {
      auto socket = connect();
      reason = cause::disconnected;
      write(socket, call);
      return read(socket, call);
    } catch (const boost::system::system_error& failure) {
      if (failure.code() == boost::system::errc::permission_denied)
        reason = cause::permission_denied;
      else if (reason == cause::unreachable)
        names_.doubt(parse_authority(address_).value_or(authority{}).host);
      else if (failure.code() == boost::asio::error::timed_out)
        reason = cause::timeout;
      return tl::unexpected{http_failure{reason, failure.code().message()}};
    } catch (const call_error& failure) {
      return tl::unexpected{
          http_failure{reason == cause::unreachable ? reason : cause::malformed, failure.what()}};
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

  struct call_error : std::runtime_error {
    using std::runtime_error::runtime_error;
  };

  struct completion {
    using outcome = std::optional<std::pair<status, std::size_t>>;

    void operator()(status code, std::size_t bytes = 0) const { result->emplace(code, bytes); }

    std::shared_ptr<outcome> result = std::make_shared<outcome>();
  };

  static void require(status code) {
    if (code)
      throw boost::system::system_error{code};
  }

  template <class Result>
  Result await(const std::optional<Result>& result) {
    while (!result)
      if (io_.run_one_until(deadline_) == 0)
        require(boost::asio::error::timed_out);
    return *result;
  }

  std::vector<protocol::endpoint> resolve() {
    if (address_.starts_with(unix_prefix))
      return {boost::asio::local::stream_protocol::endpoint{address_.substr(unix_prefix.size())}};
    const auto server = parse_authority(address_);
    if (!server)
      throw call_error{server.error().text};
    const auto lookup = std::make_shared<std::optional<expected<addresses>>>();
    names_.find(server->host, [lookup](expected<addresses> found) { *lookup = std::move(found); });
    const auto found = await(*lookup);
    if (!found)
      throw call_error{found.error().text};
    std::vector<protocol::endpoint> endpoints;
    for (const auto& address : *found)
      endpoints.emplace_back(boost::asio::ip::tcp::endpoint{address, server->port});
    return endpoints;
  }

  protocol::socket connect() {
    status code = boost::asio::error::host_not_found;
    for (const auto& endpoint : resolve()) {
      protocol::socket socket{io_};
      code = open_cloexec(socket, endpoint.protocol());
      if (code)
        continue;
      const completion done;
      socket.async_connect(endpoint, done);
      code = await(*done.result).first;
      if (!code)
        return socket;
    }
    throw boost::system::system_error{code};
  }

  void write(protocol::socket& socket, const http_call& call) {
    auto request = call.method + " " + call.target + " HTTP/1.1\r\nHost: "
                   + (address_.starts_with(unix_prefix) ? "localhost" : address_)
                   + "\r\nConnection: close\r\nContent-Length: " + std::to_string(call.body.size());
    for (const auto& [name, value] : call.fields)
      request.append("\r\n").append(name).append(": ").append(value);
    request.append("\r\n\r\n").append(call.body);
    for (boost::asio::const_buffer unsent{request.data(), request.size()}; unsent.size() > 0;) {
      const completion done;
      socket.async_write_some(unsent, done);
      const auto [code, bytes] = await(*done.result);
      if (code) // The server may have responded early. Otherwise the read fails too.
        return;
      unsent += bytes;
    }
  }

  /// Removes what it has parsed from `input`.
  static void parse(response_parser& parser, std::string& input) {
    status code;
    while (!code && !input.empty() && !parser.is_done())
      input.erase(0, parser.put(boost::asio::const_buffer{input.data(), input.size()}, code));
    if (code && (code != boost::beast::http::error::need_more || input.size() > read_bytes_max))
      throw call_error{"invalid HTTP response: " + code.message()};
  }

  http_reply read(protocol::socket& socket, const http_call& call) {
    response_parser parser;
    parser.body_limit(call.on_part ? std::numeric_limits<std::uint64_t>::max()
                                   : call.response_bytes_max);
    auto& response = parser.get();
    std::string input;
    for (std::string part(read_bytes_max, '\0'); !parser.is_done();) {
      const completion done;
      socket.async_read_some(boost::asio::buffer(part), done);
      const auto [code, bytes] = await(*done.result);
      const bool is_closed =
          code == boost::asio::error::eof || code == boost::asio::error::connection_reset;
      if (is_closed && parser.is_header_done() && parser.need_eof())
        break;
      require(code);
      parse(parser, input.append(part, 0, bytes));
      if (call.on_part && parser.is_header_done() && response.result_int() == 200) {
        if (!call.on_part(std::exchange(response.body(), {})))
          break;
        deadline_ = std::chrono::steady_clock::now() + timeout_;
      }
    }
    return {response.result_int(), std::move(response.body()),
            std::string{response[boost::beast::http::field::retry_after]}};
  }

  const std::string address_;
  const std::chrono::milliseconds timeout_;
  time_point deadline_{};
  boost::asio::io_context io_;
  /// So only `cancel` stops `io_`.
  boost::asio::executor_work_guard<boost::asio::io_context::executor_type> work_{
      io_.get_executor()};
  transport_config lookup_config_;
  counters lookup_counters_;
  host_names names_{io_, lookup_config_, lookup_counters_};
};

http_client::http_client(std::string address, std::chrono::milliseconds timeout)
    : session_(std::make_unique<session>(std::move(address), timeout)) {}

http_client::~http_client() = default;

tl::expected<http_reply, http_failure> http_client::send(const http_call& call) {
  return session_->send(call);
}

void http_client::cancel() {
  session_->cancel();
}

} // namespace caf_gossip::net
