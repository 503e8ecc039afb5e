/// The keys of one stream for actors, and what encrypts its records.
///
/// Both sides make a pair of X25519 keys for it, and show the public ones in frames that are sealed
/// and signed as all others (link_hello). So nobody else can know the keys that follow from these,
/// not even later, with all secrets of the cluster.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>

#include "caf_gossip/net/key_rotation.hpp"

// The type of OpenSSL, whose header only the source needs.
struct evp_cipher_ctx_st;

namespace caf_gossip::net {

using link_key = std::array<std::uint8_t, 32>;

struct link_secret {
  link_key shown{};
  link_key secret{};
};

/// One key for each direction.
struct link_keys {
  link_key sending{};
  link_key receiving{};
  std::uint64_t bytes_per_key = default_bytes_per_key;
};

[[nodiscard]] link_secret make_link_secret();

/// Returns nothing if the other side has shown no key.
[[nodiscard]] std::optional<link_keys> agree(const link_secret& own, const link_key& shown_by_other,
                                             bool has_called);

/// Encrypts the records of one direction of a stream: AES-256-GCM with a key that no other stream
/// has. The nonce is the number of the record, so none can be left out, repeated or come in another
/// order. Both ends count the same bytes, so they rotate the key at the same record without a
/// message. The next key is a hash of the last one, which is erased.
///
/// After a failure every call fails. Threads: one at a time.
class record_cipher {
public:
  static constexpr std::size_t tag_bytes = 16;
  /// For `bytes_per_key`, each record counts with its content and this overhead.
  static constexpr std::uint64_t record_overhead_bytes = 64;

  record_cipher(const link_key& key, bool encrypts, std::uint64_t bytes_per_key);
  ~record_cipher();
  record_cipher(const record_cipher&) = delete;
  record_cipher& operator=(const record_cipher&) = delete;

  /// Encrypts `from` to the beginning of `to`, which may be the same place, and writes the tag
  /// behind it. `head` travels as it is, and is authenticated. Returns false if OpenSSL has
  /// failed; `to` may hold plaintext then, and must not be sent.
  [[nodiscard]] bool seal(std::span<const std::uint8_t> head, std::span<const std::uint8_t> from,
                          std::span<std::uint8_t> to);
  /// Decrypts `from` to `to`, which may be the same place. Returns false if anything has changed.
  [[nodiscard]] bool open(std::span<const std::uint8_t> head, std::span<const std::uint8_t> from,
                          std::uint8_t* to, std::span<const std::uint8_t> tag);

private:
  struct deleter {
    void operator()(evp_cipher_ctx_st* what) const;
  };

  [[nodiscard]] bool begin(std::span<const std::uint8_t> head, std::size_t content_bytes);
  [[nodiscard]] bool rotate_key();

  std::unique_ptr<evp_cipher_ctx_st, deleter> context_;
  const int encrypts_;
  const std::uint64_t bytes_per_key_;
  link_key key_;
  std::uint64_t bytes_under_key_ = 0;
  std::uint64_t next_ = 0;
  bool is_usable_ = true;
};

} // namespace caf_gossip::net
