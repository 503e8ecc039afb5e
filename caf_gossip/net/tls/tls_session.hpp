/// TLS on one connection, over a socket that never blocks.
///
/// The first read or write begins the handshake, and later ones go on with it. So it takes no
/// thread and no function of its own.
#pragma once

#include <boost/system/error_code.hpp>

#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <mutex>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "caf_gossip/net/key_rotation.hpp"

// The types of OpenSSL, whose headers only the source needs.
struct ssl_st;
struct x509_st;
struct x509_store_ctx_st;

namespace caf_gossip::net {

/// By which names the addresses of hosts were looked up.
///
/// Members are known by their addresses, and their certificates may have nothing but names. All
/// functions can be called from any thread.
class known_names {
public:
  /// The oldest ones make room for new ones. Whoever looks names up does so again and again.
  static constexpr std::size_t most = 1024;

  void add(const std::string& address, const std::string& name) {
    const std::lock_guard guard{mutex_};
    std::pair added{address, name};
    std::erase(all_, added);
    all_.push_back(std::move(added));
    if (all_.size() > most)
      all_.pop_front();
  }

  [[nodiscard]] std::vector<std::string> of(const std::string& address) const {
    const std::lock_guard guard{mutex_};
    std::vector<std::string> result;
    for (const auto& [known, name] : all_)
      if (known == address)
        result.push_back(name);
    return result;
  }

private:
  mutable std::mutex mutex_;
  std::deque<std::pair<std::string, std::string>> all_;
};

class tls_session {
public:
  using failure_code = boost::system::error_code;

  /// The certificate of the other side has to be for `called`, or for a name of that address. Empty
  /// = it has called, and may be anybody.
  tls_session(ssl_st* session, std::string called, std::shared_ptr<const known_names> names);

  /// Reads and writes like a socket that does not block. `would_block` = nothing was done; the call
  /// has to be repeated when the socket is ready, a write with the same data in front.
  std::size_t read(std::span<std::uint8_t> into, failure_code& failure);
  std::size_t write(std::span<const std::uint8_t> from, failure_code& failure);

  /// From now on the session does not use its socket. No write may be pending.
  void detach_from_socket();
  /// For a session without a socket: takes the bytes of the peer, and returns those for the peer.
  void add_input(std::span<const std::uint8_t> received);
  [[nodiscard]] std::vector<std::uint8_t> take_output();

  /// After so many written bytes the session sends a KeyUpdate, which OpenSSL does not do itself.
  void bytes_per_key(std::uint64_t limit) { bytes_per_key_ = limit; }

  /// Did the last write stop because the handshake needs an answer?
  [[nodiscard]] bool waits_for_peer() const { return waits_for_peer_; }

  /// Tells whether the certificate of the other side is for this host name or address, or for a
  /// name of that address. False before the handshake has ended.
  [[nodiscard]] bool certifies(const std::string& host);

  /// Says for people that the certificate of the other side is for other hosts than this one.
  [[nodiscard]] std::string mismatch(const std::string& host) const;

  /// Says for people why reading or writing has failed.
  [[nodiscard]] std::string explain(const failure_code& failure) const;

  /// Tells whether the handshake has ended well.
  [[nodiscard]] bool is_open() const;

private:
  struct deleter {
    void operator()(ssl_st* session) const;
  };

  static int on_certificate(int is_valid, x509_store_ctx_st* chain);
  [[nodiscard]] bool is_for_host(const x509_st& shown, const std::string& host) const;
  [[nodiscard]] std::string mismatch(const x509_st& shown, const std::string& host) const;
  failure_code failure_of(int result);

  std::unique_ptr<ssl_st, deleter> session_;
  const std::string called_;
  const std::shared_ptr<const known_names> names_;
  /// Why this side does not accept the certificate of the other one.
  std::string refusal_;
  bool waits_for_peer_ = false;
  std::uint64_t bytes_per_key_ = default_bytes_per_key;
  std::uint64_t bytes_under_key_ = 0;
  /// The host that was asked for last, if the certificate is for it.
  std::string certified_;
};

} // namespace caf_gossip::net
