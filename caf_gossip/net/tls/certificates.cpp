#include "caf_gossip/net/tls/certificates.hpp"

#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/ssl.h>
#include <openssl/x509_vfy.h>
#include <openssl/x509v3.h>

#include <cerrno>
#include <cstddef>
#include <memory>
#include <new>
#include <string>
#include <utility>
#include <vector>

#include <sys/socket.h>

#include "caf_gossip/base/text/lines.hpp"
#include "caf_gossip/net/text_file.hpp"
#include "caf_gossip/net/tls/https_certificate.hpp"
#include "caf_gossip/net/tls/https_files.hpp"

namespace caf_gossip::net {

namespace {

// -- the socket ---------------------------------------------------------------------------------

// OpenSSL's own access to sockets lets SIGPIPE end the process when the other side has gone.

int socket_of(BIO* bio) {
  return static_cast<int>(reinterpret_cast<std::intptr_t>(BIO_get_data(bio)));
}

bool is_passing(ssize_t result) {
  return result < 0 && (errno == EAGAIN || errno == EWOULDBLOCK || errno == EINTR);
}

int read_socket(BIO* bio, char* into, int size) {
  BIO_clear_retry_flags(bio);
  const auto result = ::recv(socket_of(bio), into, static_cast<std::size_t>(size), 0);
  if (is_passing(result))
    BIO_set_retry_read(bio);
  if (result == 0)
    BIO_set_flags(bio, BIO_FLAGS_IN_EOF);
  return static_cast<int>(result);
}

int write_socket(BIO* bio, const char* from, int size) {
  BIO_clear_retry_flags(bio);
  const auto result = ::send(socket_of(bio), from, static_cast<std::size_t>(size), MSG_NOSIGNAL);
  if (is_passing(result))
    BIO_set_retry_write(bio);
  return static_cast<int>(result);
}

long control_socket(BIO* bio, int command, long, void*) {
  if (command == BIO_CTRL_EOF)
    return BIO_test_flags(bio, BIO_FLAGS_IN_EOF) == 0 ? 0 : 1;
  return command == BIO_CTRL_FLUSH ? 1 : 0;
}

BIO_METHOD* make_socket_method() {
  auto* method = BIO_meth_new(BIO_get_new_index() | BIO_TYPE_SOURCE_SINK, "socket");
  BIO_meth_set_read(method, read_socket);
  BIO_meth_set_write(method, write_socket);
  BIO_meth_set_ctrl(method, control_socket);
  return method;
}

BIO* open_socket(int socket) {
  static const std::unique_ptr<BIO_METHOD, decltype(&BIO_meth_free)> method{make_socket_method(),
                                                                            BIO_meth_free};
  auto* bio = BIO_new(method.get());
  if (bio == nullptr)
    throw std::bad_alloc{};
  BIO_set_data(bio, reinterpret_cast<void*>(static_cast<std::intptr_t>(socket))); // NOLINT
  BIO_set_init(bio, 1);
  return bio;
}

// -- the context --------------------------------------------------------------------------------

/// OpenSSL would ask for the password of a key on the terminal.
int no_password(char*, int, int, void*) {
  return -1;
}

void set_rules(SSL_CTX* context) {
  SSL_CTX_set_min_proto_version(context, TLS1_3_VERSION);
  // Whoever believes one authority only need not believe the one above it.
  X509_VERIFY_PARAM_set_flags(SSL_CTX_get0_param(context), X509_V_FLAG_PARTIAL_CHAIN);
  SSL_CTX_set_mode(context, SSL_MODE_ENABLE_PARTIAL_WRITE | SSL_MODE_ACCEPT_MOVING_WRITE_BUFFER
                                | SSL_MODE_RELEASE_BUFFERS);
  // Frames tell their own length, so nobody gains by cutting a connection.
  SSL_CTX_set_options(context, SSL_OP_IGNORE_UNEXPECTED_EOF);
  // Streams live long, and a session that can be taken up again is one more thing to steal.
  SSL_CTX_set_num_tickets(context, 0);
  SSL_CTX_set_session_cache_mode(context, SSL_SESS_CACHE_OFF);
}

// -- the files ----------------------------------------------------------------------------------

/// All public authorities together take about a twentieth of this.
constexpr std::size_t certificates_bytes_max = 4U << 20U;

using pem_text = std::unique_ptr<BIO, decltype(&BIO_free)>;
using certificate_list = std::vector<std::shared_ptr<X509>>;

auto unusable(const std::string& file, const std::string& why) {
  ERR_clear_error();
  return fail(errc::invalid_config, "'" + file + "' " + why);
}

std::string reason_of_openssl() {
  const auto* const reason = ERR_reason_error_string(ERR_peek_error());
  return reason == nullptr ? "unknown error" : reason;
}

/// OpenSSL takes no indented lines.
pem_text as_pem(const std::string& text) {
  pem_text result{BIO_new(BIO_s_mem()), BIO_free};
  if (!result)
    throw std::bad_alloc{};
  BIO_set_mem_eof_return(result.get(), 0);
  for (const auto& line : lines_of(text))
    if (BIO_puts(result.get(), (line.text + "\n").c_str()) <= 0)
      throw std::bad_alloc{};
  return result;
}

/// Returns at least one.
expected<certificate_list> read_certificates(const std::string& file) {
  const std::string allowed =
      "; expected PEM with a line -----BEGIN CERTIFICATE----- (openssl converts DER and PKCS #12)";
  const auto text = read_text_file(file, certificates_bytes_max);
  if (!text)
    return unusable(file, text.error().text + allowed);
  const auto pem = as_pem(*text);
  certificate_list result;
  ERR_clear_error();
  while (auto* one = PEM_read_bio_X509_AUX(pem.get(), nullptr, no_password, nullptr))
    result.emplace_back(one, X509_free);
  if (ERR_GET_REASON(ERR_peek_last_error()) != PEM_R_NO_START_LINE)
    return unusable(file, "is corrupt at certificate " + std::to_string(result.size() + 1) + ": "
                              + reason_of_openssl());
  if (result.empty())
    return unusable(file, "has no certificate" + allowed);
  ERR_clear_error();
  return result;
}

expected<void> use_own(SSL_CTX* context, const std::string& file) {
  return read_certificates(file).and_then([&](const certificate_list& chain) -> expected<void> {
    for (const auto& one : chain)
      if ((one == chain.front() ? SSL_CTX_use_certificate(context, one.get())
                                : SSL_CTX_add1_chain_cert(context, one.get()))
          != 1)
        return unusable(file, "has no usable certificate: " + reason_of_openssl());
    return {};
  });
}

expected<void> use_key(SSL_CTX* context, const certificate_files& from) {
  const auto text = read_secret(from.key);
  if (!text)
    return unusable(from.key, text.error().text);
  const std::unique_ptr<EVP_PKEY, decltype(&EVP_PKEY_free)> key{
      PEM_read_bio_PrivateKey(as_pem(*text).get(), nullptr, no_password, nullptr), EVP_PKEY_free};
  if (!key)
    return unusable(from.key, "has no private key; expected unencrypted PEM");
  if (SSL_CTX_use_PrivateKey(context, key.get()) != 1 || SSL_CTX_check_private_key(context) != 1)
    return unusable(from.key, "is not the key of the first certificate in '" + from.own
                                  + "'; the node's certificate must precede the CA certificates");
  return {};
}

expected<void> use_authorities(X509_STORE* store, const std::string& file) {
  return read_certificates(file).and_then([&](const certificate_list& all) -> expected<void> {
    for (const auto& one : all)
      if (X509_STORE_add_cert(store, one.get()) != 1)
        return unusable(file, "has no usable CA certificate: " + reason_of_openssl());
    return {};
  });
}

expected<void> check_dates(SSL_CTX* context, const std::string& file) {
  const auto* const own = SSL_CTX_get0_certificate(context);
  if (X509_cmp_current_time(X509_get0_notBefore(own)) > 0)
    return unusable(file, "has a certificate that is not yet valid according to this host's clock");
  if (X509_cmp_current_time(X509_get0_notAfter(own)) < 0)
    return unusable(file, "has an expired certificate, which other nodes will reject");
  return {};
}

expected<void> read_files(SSL_CTX* context, const certificate_files& from) {
  return use_own(context, from.own).and_then([&] { return use_key(context, from); }).and_then([&] {
    return use_authorities(SSL_CTX_get_cert_store(context), from.authorities);
  });
}

// -- HTTPS --------------------------------------------------------------------------------------

/// Read once, because parsing all public CAs takes far longer than a handshake.
X509_STORE* system_trust_store() {
  static auto* const store = [] {
    auto* created = X509_STORE_new();
    if (created == nullptr)
      throw std::bad_alloc{};
    X509_STORE_set_default_paths(created);
    return created;
  }();
  return store;
}

} // namespace

expected<void> use_https_files(SSL_CTX* context, const certificate_files& from) {
  X509_VERIFY_PARAM_set_flags(SSL_CTX_get0_param(context), X509_V_FLAG_PARTIAL_CHAIN);
  // Many servers end a response by closing the connection without an alert.
  SSL_CTX_set_options(context, SSL_OP_IGNORE_UNEXPECTED_EOF);
  // libcurl would write the secrets to the file that SSLKEYLOGFILE names.
  SSL_CTX_set_keylog_callback(context, nullptr);
  const std::unique_ptr<X509_STORE, decltype(&X509_STORE_free)> named{X509_STORE_new(),
                                                                      X509_STORE_free};
  if (!named)
    throw std::bad_alloc{};
  if (!from.authorities.empty())
    if (auto trusted = use_authorities(named.get(), from.authorities); !trusted)
      return trusted;
  // This store takes precedence over the context's own, to which an HTTP library may add CAs.
  SSL_CTX_set1_verify_cert_store(context,
                                 (from.authorities.empty() ? system_trust_store() : named.get()));
  if (from.own.empty())
    return {};
  return use_own(context, from.own).and_then([&] { return use_key(context, from); });
}

/// Unlike a node, a web server may have a wildcard certificate (RFC 9525).
bool expect_https_host(SSL_CTX* context, std::string host) {
  auto* const rules = SSL_CTX_get0_param(context);
  if (X509_VERIFY_PARAM_set1_ip_asc(rules, host.substr(0, host.find('%')).c_str()) == 1)
    return true;
  if (host.ends_with('.'))
    host.pop_back();
  X509_VERIFY_PARAM_set_hostflags(rules, X509_CHECK_FLAG_NO_PARTIAL_WILDCARDS
                                             | X509_CHECK_FLAG_NEVER_CHECK_SUBJECT);
  // OpenSSL would take an empty name for any host, and ".name" for any subdomain.
  return !host.empty() && !host.starts_with('.')
         && X509_VERIFY_PARAM_set1_host(rules, host.data(), host.size()) == 1;
}

expected<void> check_https_files(const certificate_files& from) {
  const std::shared_ptr<SSL_CTX> context{SSL_CTX_new(TLS_client_method()), SSL_CTX_free};
  if (!context)
    throw std::bad_alloc{};
  return use_https_files(context.get(), from);
}

expected<void> https_certificate::read() {
  std::shared_ptr<SSL_CTX> fresh{SSL_CTX_new(TLS_server_method()), SSL_CTX_free};
  if (!fresh)
    throw std::bad_alloc{};
  set_rules(fresh.get());
  auto loaded = use_own(fresh.get(), certificate_file_).and_then([&] {
    return use_key(fresh.get(), {certificate_file_, key_file_, {}});
  });
  const std::lock_guard guard{mutex_};
  if (loaded && context_)
    loaded = check_dates(fresh.get(), certificate_file_);
  if (loaded)
    context_ = std::move(fresh);
  return loaded;
}

std::shared_ptr<SSL_CTX> https_certificate::context() const {
  const std::lock_guard guard{mutex_};
  return context_;
}

expected<void> certificates::read() {
  if (!are_used())
    return {};
  if (from_.own.empty() || from_.key.empty() || from_.authorities.empty())
    return fail(errc::invalid_config,
                "TLS needs three files: security-certificate-file, security-certificate-key-file "
                "and security-authorities-file");
  std::shared_ptr<SSL_CTX> fresh{SSL_CTX_new(TLS_method()), SSL_CTX_free};
  if (!fresh)
    throw std::bad_alloc{};
  set_rules(fresh.get());
  if (auto loaded = read_files(fresh.get(), from_); !loaded)
    return loaded;
  const std::lock_guard guard{mutex_};
  // A node may start before its clock is set.
  if (context_)
    if (auto valid = check_dates(fresh.get(), from_.own); !valid)
      return valid;
  context_ = std::move(fresh);
  return {};
}

std::unique_ptr<tls_session> certificates::secure(int socket,
                                                  const std::optional<authority>& target) const {
  if (!are_used())
    return nullptr;
  auto* bio = open_socket(socket);
  return make_session(bio, bio, target);
}

std::unique_ptr<tls_session>
certificates::secure_in_memory(const std::optional<authority>& target) const {
  return are_used() ? make_session(BIO_new(BIO_s_mem()), BIO_new(BIO_s_mem()), target) : nullptr;
}

std::unique_ptr<tls_session>
certificates::make_session(BIO* input, BIO* output, const std::optional<authority>& target) const {
  const std::lock_guard guard{mutex_};
  auto* session = input != nullptr && output != nullptr ? SSL_new(context_.get()) : nullptr;
  if (session == nullptr) {
    BIO_free(output == input ? nullptr : output);
    BIO_free(input);
    throw std::bad_alloc{};
  }
  SSL_set_bio(session, input, output);
  auto result = std::make_unique<tls_session>(session, target ? target->host : "", names_);
  if (target)
    SSL_set_connect_state(session);
  else
    SSL_set_accept_state(session);
  return result;
}

} // namespace caf_gossip::net
