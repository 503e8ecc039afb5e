#include "actors/http/http_client.hpp"

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstddef>
#include <new>
#include <system_error>

#include <sys/socket.h>

#include <curl/curl.h>

#include "caf_gossip/base/authority.hpp"
#include "caf_gossip/base/text/lines.hpp"
#include "caf_gossip/base/time.hpp"
#include "caf_gossip/net/tls/https_files.hpp"

namespace caf_gossip::detail {

namespace {

using http_result = tl::expected<http_reply, http_failure>;

template <class Handle>
Handle* allocated(Handle* handle) {
  if (handle == nullptr)
    throw std::bad_alloc{};
  return handle;
}

CURLM* make_curl_multi() {
  // There is no cleanup, because the program may use libcurl too, until its very end.
  [[maybe_unused]] static const auto initialized = curl_global_init(CURL_GLOBAL_DEFAULT);
  auto* const multi = allocated(curl_multi_init());
  curl_multi_setopt(multi, CURLMOPT_MAXCONNECTS, 1L);
  return multi;
}

http_result http_refusal(std::string text) {
  return tl::unexpected{http_failure{http_failure::cause::refused, std::move(text)}};
}

bool is_followed_redirect(unsigned status) {
  return status == 301 || status == 302 || status == 307 || status == 308;
}

} // namespace

/// One request and its response, without redirects. libcurl's callbacks point to this object.
class http_client::transfer {
public:
  /// A transfer `is_foreign` once a redirect has left the client's origin.
  transfer(http_client& client, const http_call& call, bool is_foreign)
      : client_(client),
        call_(call),
        is_foreign_(is_foreign),
        certificates_(client.options_.certificates) {
    if (is_foreign)
      certificates_.own.clear();
  }
  ~transfer() { curl_multi_remove_handle(client_.multi_.get(), easy_.get()); }
  transfer(const transfer&) = delete;
  transfer& operator=(const transfer&) = delete;

  http_result run(const http_url& url, time_point deadline) {
    // Another TLS library would pass another type to `on_tls_context`.
    if (url.origin.is_https
        && curl_global_sslset(CURLSSLBACKEND_OPENSSL, nullptr, nullptr) != CURLSSLSET_OK)
      return http_refusal("https requires a libcurl that is built with OpenSSL");
    if (!set_fields())
      return http_refusal("a header has a line break or NUL");
    host_ = parse_authority(url.origin.address).value_or(authority{}).host;
    set_request(url);
    set_connection(deadline);
    const auto code = perform(deadline);
    if (code != CURLE_OK)
      return tl::unexpected{http_failure{cause_of(code), text_of(code)}};
    // A server may announce by this status that it closes an idle connection (RFC 9110, 15.5.9).
    if (status() == 408 && !has_opened_socket_)
      return tl::unexpected{http_failure{cause::disconnected, "status 408"}};
    const auto* const location = info<const char*>(CURLINFO_REDIRECT_URL);
    return http_reply{status(),      std::move(body_),      field("Retry-After"),
                      field("Date"), field("Content-Type"), location != nullptr ? location : ""};
  }

private:
  using cause = http_failure::cause;

  /// Below the time after which NAT gateways silently forget a connection.
  static constexpr long idle_seconds_max = 30;
  /// libcurl 7.88 sets no timer when it moves on to the next address of a host.
  static constexpr long connect_poll_milliseconds = 50;

  static long milliseconds_until(time_point deadline) {
    const auto rest = deadline - std::chrono::steady_clock::now();
    return std::max<long>(std::chrono::ceil<std::chrono::milliseconds>(rest).count(), 1);
  }

  template <class Value>
  void set(CURLoption option, Value value) {
    curl_easy_setopt(easy_.get(), option, value);
  }

  template <class Value>
  [[nodiscard]] Value info(CURLINFO name) const {
    Value value{};
    curl_easy_getinfo(easy_.get(), name, &value);
    return value;
  }

  [[nodiscard]] unsigned status() const {
    return static_cast<unsigned>(info<long>(CURLINFO_RESPONSE_CODE));
  }

  [[nodiscard]] std::string field(const char* name) const {
    curl_header* found = nullptr;
    const auto code = curl_easy_header(easy_.get(), name, 0, CURLH_HEADER, -1, &found);
    return code == CURLHE_OK ? found->value : "";
  }

  // -- the request ------------------------------------------------------------------------------

  /// Returns false if a field would inject another, which libcurl does not check.
  [[nodiscard]] bool set_fields() {
    auto fields = call_.fields;
    if (!is_foreign_)
      for (const auto& added : client_.options_.origin_fields) {
        std::erase_if(fields, [&](const auto& other) {
          return curl_strequal(other.first.c_str(), added.first.c_str()) != 0;
        });
        fields.push_back(added);
      }
    // For libcurl, "Name:" removes its default, and "Name;" is a field without a value.
    std::vector<std::string> lines{"Expect:", "Content-Type:"};
    for (const auto& [name, value] : fields)
      lines.emplace_back(name).append(trimmed(value).empty() ? ";" : ": " + value);
    for (const auto& line : lines) {
      if (line.find_first_of(std::string_view{"\r\n\0", 3}) != std::string::npos)
        return false;
      fields_.reset(allocated(curl_slist_append(fields_.release(), line.c_str())));
    }
    set(CURLOPT_HTTPHEADER, fields_.get());
    return true;
  }

  void set_request(const http_url& url) {
    set(CURLOPT_URL, (origin_text(url.origin) + url.target).c_str());
    set(CURLOPT_PROTOCOLS_STR, "http,https");
    set(CURLOPT_PATH_AS_IS, 1L); // A key in a path may be "..".
    set(CURLOPT_HTTP_VERSION, static_cast<long>(CURL_HTTP_VERSION_1_1));
    set(CURLOPT_CUSTOMREQUEST, call_.method.c_str());
    set(CURLOPT_POSTFIELDSIZE_LARGE, static_cast<curl_off_t>(call_.body.size()));
    set(CURLOPT_POSTFIELDS, call_.body.data());
    if (!call_.on_part)
      set(CURLOPT_MAXFILESIZE_LARGE, static_cast<curl_off_t>(call_.response_bytes_max));
    set(CURLOPT_WRITEFUNCTION, &on_body);
    set(CURLOPT_ERRORBUFFER, error_text_.data());
    for (const auto option :
         {CURLOPT_WRITEDATA, CURLOPT_OPENSOCKETDATA, CURLOPT_PREREQDATA, CURLOPT_SSL_CTX_DATA})
      set(option, this);
  }

  void set_connection(time_point deadline) {
    set(CURLOPT_PROXY, ""); // A proxy of the environment would get the tokens.
    if (const auto& path = client_.options_.unix_socket)
      set(CURLOPT_UNIX_SOCKET_PATH, path->c_str());
    set(CURLOPT_NOSIGNAL, 1L);
    set(CURLOPT_QUICK_EXIT, 1L); // The end of a transfer does not wait for its name lookup.
    // libcurl divides this time among the addresses of a host.
    set(CURLOPT_CONNECTTIMEOUT_MS, milliseconds_until(deadline));
    set(CURLOPT_OPENSOCKETFUNCTION, &on_open_socket);
    set(CURLOPT_PREREQFUNCTION, &on_connected);
    // Neither a connection nor a TLS session may carry the client certificate past a redirect.
    set(CURLOPT_FRESH_CONNECT, is_foreign_ || !client_.may_reuse_connection_ ? 1L : 0L);
    set(CURLOPT_FORBID_REUSE, is_foreign_ ? 1L : 0L);
    set(CURLOPT_SSL_SESSIONID_CACHE, 0L);
    set(CURLOPT_MAXAGE_CONN, idle_seconds_max);
    set(CURLOPT_SSLVERSION, static_cast<long>(CURL_SSLVERSION_TLSv1_2));
    set(CURLOPT_SSL_CTX_FUNCTION, &on_tls_context);
    for (const auto option : {CURLOPT_CAINFO, CURLOPT_CAPATH}) // `on_tls_context` has the CAs.
      set(option, nullptr);
  }

  // -- callbacks --------------------------------------------------------------------------------

  /// libcurl's own sockets would stay open in child processes.
  static curl_socket_t on_open_socket(void* self, curlsocktype, curl_sockaddr* address) noexcept {
    static_cast<transfer*>(self)->has_opened_socket_ = true;
    static_cast<transfer*>(self)->is_connected_ = false;
    return ::socket(address->family, address->socktype | SOCK_CLOEXEC, address->protocol);
  }

  static CURLcode on_tls_context(CURL*, void* context, void* self) noexcept {
    auto& running = *static_cast<transfer*>(self);
    auto* const tls = static_cast<ssl_ctx_st*>(context);
    if (!net::expect_https_host(tls, running.host_))
      return CURLE_PEER_FAILED_VERIFICATION;
    auto used = net::use_https_files(tls, running.certificates_);
    if (!used) // The files may be in the middle of a renewal, so this counts as unreachable.
      running.file_error_ = std::move(used.error().text);
    return used ? CURLE_OK : CURLE_SSL_CERTPROBLEM;
  }

  static int on_connected(void* self, char*, char*, int, int) noexcept {
    static_cast<transfer*>(self)->is_connected_ = true;
    return CURL_PREREQFUNC_OK;
  }

  static std::size_t on_body(char* bytes, std::size_t, std::size_t count, void* self) noexcept {
    auto& running = *static_cast<transfer*>(self);
    running.body_.append(bytes, count);
    return running.body_.size() <= running.call_.response_bytes_max ? count : CURL_WRITEFUNC_ERROR;
  }

  // -- the response -----------------------------------------------------------------------------

  /// `curl_easy_perform` could neither be woken by `cancel` nor restart its timeout.
  CURLcode perform(time_point deadline) {
    auto* const multi = client_.multi_.get();
    if (curl_multi_add_handle(multi, easy_.get()) != CURLM_OK)
      return CURLE_FAILED_INIT;
    while (!client_.is_cancelled_) {
      int count = 0;
      if (curl_multi_perform(multi, &count) != CURLM_OK)
        return CURLE_FAILED_INIT;
      if (call_.on_part && status() == 200 && !body_.empty()) {
        if (!call_.on_part(std::exchange(body_, {})))
          return CURLE_OK;
        deadline = std::chrono::steady_clock::now() + client_.timeout_;
      }
      if (const auto* const done = curl_multi_info_read(multi, &count))
        return done->data.result;
      if (std::chrono::steady_clock::now() >= deadline)
        break;
      const auto wait = is_connected_ ? milliseconds_until(deadline) : connect_poll_milliseconds;
      curl_multi_poll(multi, nullptr, 0, static_cast<int>(wait), nullptr);
    }
    return CURLE_OPERATION_TIMEDOUT;
  }

  [[nodiscard]] cause cause_of(CURLcode code) const {
    if (code == CURLE_PEER_FAILED_VERIFICATION)
      return cause::refused;
    if (!is_connected_)
      return info<long>(CURLINFO_OS_ERRNO) == EACCES ? cause::permission_denied
                                                     : cause::unreachable;
    if (code == CURLE_OPERATION_TIMEDOUT) // The server of an idle connection may have vanished.
      return has_opened_socket_ ? cause::timeout : cause::disconnected;
    const bool is_closed = code == CURLE_GOT_NOTHING || code == CURLE_PARTIAL_FILE
                           || code == CURLE_SEND_ERROR || code == CURLE_RECV_ERROR;
    return is_closed ? cause::disconnected : cause::malformed;
  }

  [[nodiscard]] std::string text_of(CURLcode code) const {
    if (!file_error_.empty())
      return file_error_;
    if (code == CURLE_OPERATION_TIMEDOUT)
      return is_connected_ ? "the request timed out" : "connecting timed out";
    if (code == CURLE_WRITE_ERROR || code == CURLE_FILESIZE_EXCEEDED)
      return "the response has more than " + std::to_string(call_.response_bytes_max) + " bytes";
    if (const auto number = info<long>(CURLINFO_OS_ERRNO);
        code == CURLE_COULDNT_CONNECT && number != 0)
      return std::generic_category().message(static_cast<int>(number));
    return error_text_.front() != '\0' ? error_text_.data() : curl_easy_strerror(code);
  }

  http_client& client_;
  const http_call& call_;
  const bool is_foreign_;
  net::certificate_files certificates_;
  std::string host_;
  std::string file_error_;
  std::array<char, CURL_ERROR_SIZE> error_text_{};
  std::string body_;
  /// Otherwise the transfer reuses a connection.
  bool has_opened_socket_ = false;
  /// The latest connection is ready for the request.
  bool is_connected_ = false;
  std::unique_ptr<curl_slist, decltype(&curl_slist_free_all)> fields_{nullptr, curl_slist_free_all};
  /// Last, because it refers to the other members.
  const std::unique_ptr<CURL, decltype(&curl_easy_cleanup)> easy_{allocated(curl_easy_init()),
                                                                  curl_easy_cleanup};
};

http_client::http_client(http_origin origin, std::chrono::milliseconds timeout,
                         http_options options)
    : origin_(std::move(origin)),
      timeout_(timeout),
      options_(std::move(options)),
      multi_(make_curl_multi(), curl_multi_cleanup) {}

/// With CURLOPT_FOLLOWLOCATION, another origin would get the fields and the client certificate.
http_result http_client::send(const http_call& call) {
  const time_point deadline = std::chrono::steady_clock::now() + timeout_;
  http_url url{origin_, call.target};
  bool is_foreign = false;
  for (unsigned redirects = 0;; ++redirects) {
    auto reply = transfer{*this, call, is_foreign}.run(url, deadline);
    may_reuse_connection_ = reply && reply->status / 100 == 2;
    if (reply && redirects > 0)
      reply->redirected_to = url.origin;
    if (!reply && is_foreign)
      reply.error().text += " (after a redirect to " + origin_text(url.origin) + ")";
    if (!reply || !is_followed_redirect(reply->status) || options_.redirects_max == 0)
      return reply;
    const auto next = parse_http_url(reply->location.substr(0, reply->location.find('#')));
    if (!next)
      return http_refusal("a redirect has no valid Location; expected an http or https URL");
    if (url.origin.is_https && !next->origin.is_https)
      return http_refusal("refusing a redirect from https to " + origin_text(next->origin));
    if (redirects == options_.redirects_max)
      return http_refusal("more than " + std::to_string(redirects) + " redirects");
    url = *next;
    is_foreign |= url.origin != origin_;
  }
}

void http_client::cancel() {
  is_cancelled_ = true;
  curl_multi_wakeup(multi_.get());
}

} // namespace caf_gossip::detail
