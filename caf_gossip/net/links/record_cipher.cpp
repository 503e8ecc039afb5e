#include "caf_gossip/net/links/record_cipher.hpp"

#include <openssl/evp.h>
#include <sodium.h>

#include <algorithm>
#include <array>
#include <new>
#include <stdexcept>
#include <string_view>

namespace caf_gossip::net {

namespace {

int length_of(std::span<const std::uint8_t> what) {
  return static_cast<int>(what.size());
}

} // namespace

static_assert(std::tuple_size_v<link_key> == crypto_kx_PUBLICKEYBYTES);
static_assert(std::tuple_size_v<link_key> == crypto_kx_SECRETKEYBYTES);
static_assert(std::tuple_size_v<link_key> == crypto_kx_SESSIONKEYBYTES);

link_secret make_link_secret() {
  if (sodium_init() < 0)
    throw std::runtime_error{"cannot initialize libsodium"};
  link_secret result;
  crypto_kx_keypair(result.shown.data(), result.secret.data());
  return result;
}

std::optional<link_keys> agree(const link_secret& own, const link_key& shown_by_other,
                               bool has_called) {
  const auto derive = has_called ? crypto_kx_client_session_keys : crypto_kx_server_session_keys;
  link_keys result;
  if (derive(result.receiving.data(), result.sending.data(), own.shown.data(), own.secret.data(),
             shown_by_other.data())
      != 0)
    return std::nullopt;
  return result;
}

void record_cipher::deleter::operator()(evp_cipher_ctx_st* what) const {
  EVP_CIPHER_CTX_free(what);
}

record_cipher::record_cipher(const link_key& key, bool encrypts, std::uint64_t bytes_per_key)
    : context_(EVP_CIPHER_CTX_new()),
      encrypts_(encrypts ? 1 : 0),
      bytes_per_key_(bytes_per_key),
      key_(key) {
  if (!context_
      || EVP_CipherInit_ex(context_.get(), EVP_aes_256_gcm(), nullptr, key.data(), nullptr,
                           encrypts_)
             != 1)
    throw std::bad_alloc{};
}

record_cipher::~record_cipher() {
  sodium_memzero(key_.data(), key_.size());
}

bool record_cipher::rotate_key() {
  constexpr std::string_view label = "caf_gossip rekey";
  auto previous = key_;
  const bool is_derived = crypto_generichash(key_.data(), key_.size(),
                                             reinterpret_cast<const std::uint8_t*>(label.data()),
                                             label.size(), previous.data(), previous.size())
                          == 0;
  sodium_memzero(previous.data(), previous.size());
  bytes_under_key_ = 0;
  return is_derived
         && EVP_CipherInit_ex(context_.get(), nullptr, nullptr, key_.data(), nullptr, encrypts_)
                == 1;
}

bool record_cipher::begin(std::span<const std::uint8_t> head, std::size_t content_bytes) {
  if (!is_usable_ || (bytes_under_key_ >= bytes_per_key_ && !rotate_key()))
    return false;
  bytes_under_key_ += content_bytes + record_overhead_bytes;
  std::array<std::uint8_t, 12> nonce{};
  auto number = next_++;
  for (std::size_t i = 4; i < nonce.size(); ++i, number >>= 8U)
    nonce[i] = static_cast<std::uint8_t>(number & 0xffU);
  int ignored = 0;
  return EVP_CipherInit_ex(context_.get(), nullptr, nullptr, nullptr, nonce.data(), encrypts_) == 1
         && (head.empty()
             || EVP_CipherUpdate(context_.get(), nullptr, &ignored, head.data(), length_of(head))
                    == 1);
}

bool record_cipher::seal(std::span<const std::uint8_t> head, std::span<const std::uint8_t> from,
                         std::span<std::uint8_t> to) {
  auto* const context = context_.get();
  int written = 0;
  is_usable_ =
      begin(head, from.size())
      && EVP_CipherUpdate(context, to.data(), &written, from.data(), length_of(from)) == 1
      && EVP_CipherFinal_ex(context, to.data() + written, &written) == 1
      && EVP_CIPHER_CTX_ctrl(context, EVP_CTRL_AEAD_GET_TAG, tag_bytes, to.data() + from.size())
             == 1;
  return is_usable_;
}

bool record_cipher::open(std::span<const std::uint8_t> head, std::span<const std::uint8_t> from,
                         std::uint8_t* to, std::span<const std::uint8_t> tag) {
  auto* const context = context_.get();
  std::array<std::uint8_t, tag_bytes> wanted{};
  std::copy(tag.begin(), tag.end(), wanted.begin());
  int written = 0;
  is_usable_ = begin(head, from.size())
               && EVP_CIPHER_CTX_ctrl(context, EVP_CTRL_AEAD_SET_TAG, tag_bytes, wanted.data()) == 1
               && EVP_CipherUpdate(context, to, &written, from.data(), length_of(from)) == 1
               && EVP_CipherFinal_ex(context, to + written, &written) == 1;
  return is_usable_;
}

} // namespace caf_gossip::net
