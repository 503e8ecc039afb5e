#include "caf_gossip/net/http_server.hpp"

#include <openssl/ssl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <chrono>
#include <cstring>
#include <deque>
#include <exception>
#include <functional>
#include <optional>
#include <string_view>
#include <thread>
#include <utility>
#include <vector>

#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/generic/stream_protocol.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/local/stream_protocol.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/ssl/context.hpp>
#include <boost/asio/ssl/stream.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/thread_pool.hpp>
#include <boost/asio/write.hpp>
#include <boost/beast/core/basic_stream.hpp>
#include <boost/beast/core/detect_ssl.hpp>
#include <boost/beast/core/flat_buffer.hpp>
#include <boost/beast/http/message.hpp>
#include <boost/beast/http/parser.hpp>
#include <boost/beast/http/read.hpp>
#include <boost/beast/http/string_body.hpp>
#include <boost/beast/http/write.hpp>

#include "caf_gossip/base/text/thrown.hpp"
#include "caf_gossip/net/asio/cloexec.hpp"
#include "caf_gossip/net/asio/listener.hpp"
#include "caf_gossip/net/asio/socket_owners.hpp"
#include "caf_gossip/net/asio/sockets.hpp"
#include "caf_gossip/net/tls/https_certificate.hpp"

namespace caf_gossip::net {

namespace {

namespace asio = boost::asio;
using boost::system::error_code;

constexpr std::string_view unix_prefix = "unix:";

constexpr std::chrono::seconds look_up_limit{2};

/// Tells whether the file is a socket that nobody listens at.
bool is_left_behind(asio::io_context& context, const std::string& path) {
  struct stat found {};
  if (::lstat(path.c_str(), &found) != 0 || !S_ISSOCK(found.st_mode))
    return false;
  asio::local::stream_protocol::socket probe{context};
  auto failure = open_cloexec(probe, asio::local::stream_protocol{});
  if (!failure)
    probe.connect(asio::local::stream_protocol::endpoint{path}, failure);
  return failure == asio::error::connection_refused;
}

asio::ip::tcp::endpoint as_tcp(const asio::generic::stream_protocol::endpoint& generic) {
  asio::ip::tcp::endpoint result;
  std::memcpy(result.data(), generic.data(), generic.size());
  result.resize(generic.size());
  return result;
}

http_peer identify_peer(const asio::generic::stream_protocol::socket& accepted,
                        socket_owners& owners) {
  error_code failure;
  const auto local = accepted.local_endpoint(failure);
  if (!failure && local.protocol().family() == AF_UNIX)
    return {.is_local = true, .is_trusted_user = true};
  const auto remote = accepted.remote_endpoint(failure);
  if (failure || !is_local_connection(as_tcp(local), as_tcp(remote)))
    return {};
  const auto owner = owners.of_connection(as_tcp(local), as_tcp(remote));
  return {.is_local = true, .is_trusted_user = owner == socket_owner::trusted};
}

// -- one connection -------------------------------------------------------------------------------

namespace beast = boost::beast;
namespace http = beast::http;

/// How often a response that goes on looks for something new.
constexpr std::chrono::milliseconds pause_between_parts{50};

/// Proxies may send a whole URL. Then its host counts (RFC 9112, 3.2.2).
void split_url(http_request& what) {
  for (const std::string_view scheme : {"http://", "https://"}) {
    if (!what.target.starts_with(scheme))
      continue;
    const auto end = std::min(what.target.find_first_of("/?", scheme.size()), what.target.size());
    what.host = what.target.substr(scheme.size(), end - scheme.size());
    what.target.erase(0, end);
    if (!what.target.starts_with('/'))
      what.target.insert(0, 1, '/');
    return;
  }
}

http_request request_of(http::request<http::string_body>&& what, const http_peer& peer) {
  const auto field = [&](auto name) {
    const auto value = what[name];
    return std::string{value.data(), value.size()};
  };
  http_request result{what.method() == http::verb::head ? "GET" : std::string{what.method_string()},
                      std::string{what.target()},
                      field(http::field::host),
                      field(http::field::origin),
                      field("Sec-Fetch-Site"),
                      field(http::field::authorization),
                      field("Last-Event-ID"),
                      std::move(what.body()),
                      peer};
  split_url(result);
  return result;
}

/// The text must not need to be escaped.
http_response problem(unsigned status, const std::string& detail) {
  return {status, "application/problem+json",
          R"({"type":"about:blank","status":)" + std::to_string(status) + R"(,"detail":")" + detail
              + "\"}\n"};
}

/// What the connections of a server share.
struct http_service {
  const http_server::handler& answer;
  const http_limits& limits;
  const http_server::condition& is_urgent;
  const http_server::condition& is_slow;
  const http_server::condition& is_scrape;
  std::atomic<std::uint64_t>& refused;
  /// Null = no TLS.
  std::shared_ptr<const https_certificate> certificate{};
  /// Responses that go on.
  std::size_t streams = 0;
  asio::io_context connections{1};
  /// Requests that wait here hold connections, so it ends first.
  asio::thread_pool answers{1};
  asio::thread_pool slow_answers{is_slow ? http_server::slow_threads : 0};
  asio::thread_pool scrapes{is_scrape ? 1U : 0U};

  asio::thread_pool& pool_for(const http_request& request) {
    if (is_scrape && is_scrape(request))
      return scrapes;
    return is_slow && is_slow(request) ? slow_answers : answers;
  }
};

/// Request, response, and the next request.
class http_session : public std::enable_shared_from_this<http_session> {
public:
  using socket = asio::generic::stream_protocol::socket;

  /// The service must outlive the session.
  http_session(socket connection, const http_peer& peer, http_service& service)
      : stream_(std::move(connection)),
        pause_(stream_.get_executor()),
        service_(service),
        peer_(peer) {}
  ~http_session() { service_.streams -= next_ ? 1 : 0; }

  http_session(const http_session&) = delete;
  http_session& operator=(const http_session&) = delete;

  /// The client's first byte tells TLS from HTTP.
  void start() {
    if (!service_.certificate)
      return read();
    is_waiting_ = true;
    stream_.expires_after(service_.limits.deadline);
    beast::async_detect_ssl(stream_, buffer_,
                            [self = shared_from_this()](beast::error_code failure, bool is_tls) {
                              if (failure)
                                self->close();
                              else if (is_tls)
                                self->begin_tls();
                              else
                                self->read();
                            });
  }
  /// Is it the client's turn, to send a request or to take a response?
  [[nodiscard]] bool is_waiting() const { return is_waiting_; }
  void close() {
    beast::error_code ignored;
    stream_.socket().shutdown(asio::socket_base::shutdown_both, ignored);
    stream_.close();
  }

private:
  using plain_stream = beast::basic_stream<asio::generic::stream_protocol>;
  /// One type for all handlers, because Beast's operations are slow to compile.
  using completion = std::function<void(beast::error_code, std::size_t)>;

  /// Continues with `next`, or closes the connection after a failure.
  completion on_success(void (http_session::*next)()) {
    return [self = shared_from_this(), next](beast::error_code failure, std::size_t) {
      if (failure)
        self->close();
      else
        std::invoke(next, *self);
    };
  }

  completion on_read(void (http_session::*next)(beast::error_code)) {
    return [self = shared_from_this(), next](beast::error_code failure, std::size_t) {
      std::invoke(next, *self, failure);
    };
  }

  template <class Operation>
  void with_stream(const Operation& operation) {
    if (tls_)
      operation(*tls_);
    else
      operation(stream_);
  }

  void begin_tls() {
    const auto context = service_.certificate->context();
    SSL_CTX_up_ref(context.get()); // Asio releases one reference.
    if (thrown_by([&] { tls_.emplace(stream_, tls_context_.emplace(context.get())); }))
      return close();
    peer_.is_encrypted = true;
    tls_->async_handshake(asio::ssl::stream_base::server, buffer_.data(),
                          [self = shared_from_this()](beast::error_code failure, std::size_t used) {
                            self->buffer_.consume(used);
                            if (failure)
                              self->close();
                            else
                              self->read();
                          });
  }

  /// Reads the next request.
  void read() {
    is_waiting_ = true;
    is_unread_ = true;
    parser_.emplace();
    parser_->header_limit(service_.limits.header_bytes_max);
    parser_->body_limit(service_.limits.body_bytes_max);
    stream_.expires_after(service_.limits.deadline);
    with_stream([this](auto& stream) {
      http::async_read_header(stream, buffer_, *parser_, on_read(&http_session::on_header));
    });
  }

  /// A client may wait with its body until it is asked for it (RFC 9110, 10.1.1).
  void on_header(beast::error_code failure) {
    if (failure || parser_->is_done())
      return respond(failure);
    if (!beast::iequals(parser_->get()[http::field::expect], "100-continue"))
      return read_body();
    write_text("HTTP/1.1 100 Continue\r\n\r\n", &http_session::read_body);
  }

  void read_body() {
    with_stream([this](auto& stream) {
      http::async_read(stream, buffer_, *parser_, on_read(&http_session::respond));
    });
  }

  void write_text(std::string text, void (http_session::*next)()) {
    part_ = std::move(text);
    with_stream(
        [&](auto& stream) { asio::async_write(stream, asio::buffer(part_), on_success(next)); });
  }

  void respond(beast::error_code failure) {
    is_waiting_ = false;
    if (failure == http::error::body_limit)
      return refuse(413, "the request body exceeds "
                             + std::to_string(service_.limits.body_bytes_max) + " bytes");
    if (failure == http::error::header_limit)
      return refuse(431, "the request header exceeds "
                             + std::to_string(service_.limits.header_bytes_max) + " bytes");
    if (failure.category() == http::make_error_code(http::error::body_limit).category()
        && failure != http::error::end_of_stream && failure != http::error::partial_message)
      return refuse(400, "invalid HTTP/1.1 request: " + failure.message());
    if (failure)
      return close();
    is_unread_ = false;
    const auto& request = parser_->get();
    is_head_ = request.method() == http::verb::head;
    const auto hosts = request.count(http::field::host);
    if (hosts > 1 || (hosts == 0 && request.version() >= 11))
      return refuse(400, "a request needs exactly one 'Host' header");
    const bool goes_on = parser_->keep_alive();
    answer(request_of(parser_->release(), peer_), goes_on);
  }

  void answer(http_request what, bool goes_on) {
    if (service_.is_urgent && service_.is_urgent(what))
      return send(answer_to(what), goes_on);
    auto& pool = service_.pool_for(what);
    asio::post(pool, [self = shared_from_this(), what = std::move(what), goes_on]() mutable {
      auto result = self->answer_to(what);
      // The session may only end where its connection is served.
      auto& connections = self->service_.connections;
      asio::post(connections, [self = std::move(self), result = std::move(result),
                               goes_on]() mutable { self->send(std::move(result), goes_on); });
    });
  }

  void send(http_response result, bool goes_on) {
    if (!result.next)
      return write(result, goes_on);
    if (service_.streams < service_.limits.streams_max)
      return begin_stream(std::move(result));
    ++service_.refused;
    result = problem(503, std::to_string(service_.limits.streams_max)
                              + " event streams are already open; retry later");
    result.fields = {{"Retry-After", std::to_string(service_.limits.deadline.count())}};
    write(result, goes_on);
  }

  void refuse(unsigned status, const std::string& why) { write(problem(status, why), false); }

  /// An exception here would end the process.
  [[nodiscard]] http_response answer_to(const http_request& what) const {
    http_response response;
    if (const auto thrown = thrown_by([&] { response = service_.answer(what); }))
      return {500, "text/plain", *thrown + "\n"};
    return response;
  }

  void write(const http_response& what, bool goes_on) {
    response_ = {};
    response_.result(what.status);
    response_.set(http::field::content_type, what.type);
    response_.set(http::field::cache_control, "no-store");
    response_.set("X-Content-Type-Options", "nosniff");
    // A page may load what this server has, and nothing else. Nobody may show it inside another
    // one.
    response_.set("Content-Security-Policy",
                  "default-src 'none'; connect-src 'self'; img-src data:; script-src 'self'; "
                  "style-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'");
    for (const auto& [name, value] : what.fields)
      response_.set(name, value);
    response_.body() = what.body;
    response_.keep_alive(goes_on);
    response_.prepare_payload();
    if (is_head_)
      response_.body().clear(); // Its length stays.
    is_waiting_ = true;
    stream_.expires_after(service_.limits.deadline);
    const auto last = is_unread_ ? &http_session::drain : &http_session::finish;
    with_stream([&](auto& stream) {
      http::async_write(stream, response_, on_success(goes_on ? &http_session::read : last));
    });
  }

  /// Tells a TLS client that the response is complete. The deadline of the response goes on.
  void finish() {
    if (!tls_)
      return close();
    is_waiting_ = true;
    tls_->async_shutdown([self = shared_from_this()](beast::error_code) { self->close(); });
  }

  /// Lets the client read the response to a request that was not read to its end.
  /// A close with unread bytes is a reset, which takes the response away from the client (RFC 9112,
  /// 9.6). The deadline of the response goes on.
  void drain() {
    beast::error_code ignored;
    stream_.socket().shutdown(asio::socket_base::shutdown_send, ignored);
    buffer_.clear();
    constexpr std::size_t bytes_at_once = 64U << 10U;
    stream_.async_read_some(buffer_.prepare(bytes_at_once), on_success(&http_session::drain));
  }

  /// Sends a response that goes on, part by part.
  void begin_stream(http_response what) {
    auto head = "HTTP/1.1 200 OK\r\nContent-Type: " + what.type
                + "\r\nCache-Control: no-store\r\nConnection: close\r\n\r\n";
    next_ = std::move(what.next);
    ++service_.streams;
    if (is_head_)
      next_ = [] { return std::optional<std::string>{}; };
    send_part(std::move(head));
  }

  void send_part(std::string text) {
    stream_.expires_after(service_.limits.deadline);
    write_text(std::move(text), &http_session::send_next);
  }

  void send_next() {
    std::optional<std::string> next;
    if (thrown_by([&] { next = next_(); }) || !next)
      return finish();
    if (!next->empty())
      return send_part(std::move(*next));
    pause_.expires_after(pause_between_parts);
    pause_.async_wait([self = shared_from_this()](beast::error_code stopped) {
      if (!stopped)
        self->send_next();
    });
  }

  plain_stream stream_;
  /// The certificate as it was when the client connected.
  std::optional<asio::ssl::context> tls_context_;
  std::optional<asio::ssl::stream<plain_stream&>> tls_;
  asio::steady_timer pause_;
  http_service& service_;
  http_peer peer_;
  beast::flat_buffer buffer_;
  std::optional<http::request_parser<http::string_body>> parser_;
  http::response<http::string_body> response_;
  std::function<std::optional<std::string>()> next_;
  std::string part_;
  bool is_waiting_ = false;
  /// The client wants no body (HEAD).
  bool is_head_ = false;
  /// A part of the request is still on its way.
  bool is_unread_ = false;
};

} // namespace

// -- the server -----------------------------------------------------------------------------------

class http_server::implementation {
public:
  explicit implementation(http_server& owner)
      : service_{owner.answer_,  owner.limits_,    owner.is_urgent_,
                 owner.is_slow_, owner.is_scrape_, owner.refused_} {}

  ~implementation() {
    // While it listens, no other process takes the name.
    if (!file_.empty())
      ::unlink(file_.c_str());
    // The request that is being answered may be the one that ends this program.
    service_.answers.stop();
    service_.slow_answers.stop();
    service_.scrapes.stop();
    const auto running = asio::make_work_guard(service_.connections);
    asio::post(service_.connections, [this] {
      for (auto& one : listeners_)
        one.close();
    });
    service_.answers.join();
    service_.slow_answers.join();
    service_.scrapes.join();
    asio::post(service_.connections, [this] { service_.connections.stop(); });
    if (thread_.joinable())
      thread_.join();
  }

  implementation(const implementation&) = delete;
  implementation& operator=(const implementation&) = delete;

  expected<std::string> start(const std::string& where,
                              std::shared_ptr<const https_certificate> certificate) {
    service_.certificate = std::move(certificate);
    auto bound = listen(where);
    if (bound) {
      for (auto& one : listeners_)
        one.start([this](auto socket) { take(std::move(socket)); }, [] {});
      thread_ = std::thread{[this] { service_.connections.run(); }};
    }
    return bound;
  }

private:
  using protocol = asio::generic::stream_protocol;

  // -- where it listens -------------------------------------------------------------------------

  expected<std::string> listen(const std::string& where) {
    if (where.starts_with(unix_prefix)) {
      if (const auto failure = listen_at_file(where.substr(unix_prefix.size())))
        return fail(errc::network_error, "cannot listen on " + where + ": " + failure.message());
      return where;
    }
    return parse_authority(where).and_then([&](const authority& at) {
      return listen_at_port(at).map([&](auto port) { return to_string(authority{at.host, port}); });
    });
  }

  expected<std::uint16_t> listen_at_port(const authority& where) {
    const auto open = [this](const auto& at, auto& port) {
      const auto failure = bind(asio::ip::tcp::endpoint{at, port});
      if (!failure)
        port = as_tcp(listeners_.back().bound()).port();
      return failure;
    };
    return resolve_within(where.host, look_up_limit).and_then([&](const addresses& found) {
      return open_everywhere(where, found, {open, [this] { listeners_.clear(); }});
    });
  }

  /// Only the owner of the process can use it. The file of a process that has ended is replaced.
  error_code listen_at_file(const std::string& path) {
    if (is_left_behind(service_.connections, path))
      ::unlink(path.c_str());
    const auto mask = ::umask(S_IRWXG | S_IRWXO);
    const auto failure = bind(asio::local::stream_protocol::endpoint{path});
    ::umask(mask);
    if (!failure)
      file_ = path;
    return failure;
  }

  error_code bind(const protocol::endpoint& at) {
    const auto failure = listeners_.emplace_back(service_.connections).open(at);
    if (failure)
      listeners_.pop_back();
    return failure;
  }

  // -- connections ------------------------------------------------------------------------------

  void take(http_session::socket socket) {
    std::erase_if(sessions_, [](const auto& one) { return one.expired(); });
    if (sessions_.size() >= service_.limits.connections_max && !make_room())
      return;
    end_when_host_is_lost(socket.native_handle());
    // TLS writes a response record by record, and the last record would wait for the client's
    // delayed acknowledgment. A Unix socket has no such option.
    error_code ignored;
    socket.set_option(asio::ip::tcp::no_delay{true}, ignored);
    const auto peer = identify_peer(socket, owners_);
    const auto session = std::make_shared<http_session>(std::move(socket), peer, service_);
    sessions_.push_back(session);
    session->start();
  }

  /// Closes the connection that has kept this server waiting for the longest time. Returns false
  /// when all of them are being answered.
  bool make_room() {
    ++service_.refused;
    const auto slowest = std::find_if(sessions_.begin(), sessions_.end(), [](const auto& one) {
      const auto session = one.lock();
      return session && session->is_waiting();
    });
    if (slowest == sessions_.end())
      return false;
    if (const auto session = slowest->lock())
      session->close();
    sessions_.erase(slowest);
    return true;
  }

  http_service service_;
  socket_owners owners_;
  /// One for each address.
  std::deque<listener<protocol>> listeners_;
  /// The Unix socket, if it listens at one.
  std::string file_;
  /// The oldest first.
  std::vector<std::weak_ptr<http_session>> sessions_;
  std::thread thread_;
};

http_server::http_server(handler answer, const http_limits& limits, condition is_urgent,
                         condition is_slow, condition is_scrape)
    : answer_(std::move(answer)),
      limits_(limits),
      is_urgent_(std::move(is_urgent)),
      is_slow_(std::move(is_slow)),
      is_scrape_(std::move(is_scrape)) {}

http_server::~http_server() = default;

expected<std::string> http_server::start(const std::string& where,
                                         std::shared_ptr<const https_certificate> certificate) {
  // A thread, or the descriptors that Asio needs, may not be had.
  try {
    implementation_ = std::make_unique<implementation>(*this);
    return implementation_->start(where, std::move(certificate));
  } catch (const std::exception& failure) {
    return fail(errc::network_error, "cannot listen on " + where + ": " + failure.what());
  }
}

} // namespace caf_gossip::net
