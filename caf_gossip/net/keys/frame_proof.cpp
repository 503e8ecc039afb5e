#include "caf_gossip/net/keys/frame_proof.hpp"

#include <sodium.h>

#include <array>
#include <variant>

#include "caf_gossip/membership/message.hpp"

namespace caf_gossip::net {

namespace {

using proof = std::array<std::uint8_t, frame_proof_bytes>;

proof proof_of(std::span<const std::uint8_t> body, std::span<const std::uint8_t> nonce,
               const node_keys::shared_secret& secret) {
  proof result{};
  crypto_generichash_state hash;
  crypto_generichash_init(&hash, secret.data(), secret.size(), result.size());
  crypto_generichash_update(&hash, nonce.data(), nonce.size());
  crypto_generichash_update(&hash, body.data(), body.size());
  crypto_generichash_final(&hash, result.data(), result.size());
  return result;
}

bool needs_proof(const wire::frame& what) {
  if (const auto* membership = std::get_if<membership_payload>(&what.body))
    return !kind_of(*membership).is_for_joining
           && !is_leave_announcement(*membership, what.head.sender.id);
  return std::holds_alternative<state_payload>(what.body)
         || std::holds_alternative<wire::table_message>(what.body);
}

} // namespace

void add_frame_proof(wire::bytes& frame, std::span<const std::uint8_t> nonce,
                     const node_id& receiver, node_keys& keys) {
  if (const auto secret = keys.secret_with(receiver))
    wire::append_to_body(frame,
                         proof_of(std::span{frame}.subspan(wire::header_bytes), nonce, *secret));
}

sender_proof check_sender(const wire::frame& what, std::span<const std::uint8_t> data,
                          std::span<const std::uint8_t> nonce, node_keys& keys) {
  if (!keys.is_required())
    return sender_proof::none;
  const auto secret = keys.secret_with(what.head.sender.id);
  if (!secret)
    return sender_proof::none; // It is no member here, and the planes listen to members only.
  const auto body = data.subspan(wire::header_bytes);
  if (body.size() > frame_proof_bytes) {
    const auto expected = proof_of(body.first(body.size() - frame_proof_bytes), nonce, *secret);
    if (sodium_memcmp(expected.data(), body.last(frame_proof_bytes).data(), expected.size()) == 0)
      return sender_proof::right;
  }
  return needs_proof(what) ? sender_proof::wrong : sender_proof::none;
}

} // namespace caf_gossip::net
