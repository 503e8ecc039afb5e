/// Signs and verifies the `link_hello` that starts a connection between actors.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <utility>

#include "caf_gossip/base/member_ref.hpp"
#include "caf_gossip/base/signatures/node_signatures.hpp"
#include "caf_gossip/net/links/record_cipher.hpp"
#include "caf_gossip/wire/frame.hpp"

namespace caf_gossip::net {

/// The `answered` key of the caller's hello, which answers nothing. No connection can have it.
inline constexpr link_key no_link_key{};

/// A signature is valid for one purpose and one receiver, that of a response for one call only, and
/// it is useless without the secret of the hello's key. Thread-safe.
class hello_signer {
public:
  /// Without `signatures`, hellos are not signed and every hello is trusted.
  hello_signer(std::string purpose, std::shared_ptr<const node_signatures> signatures)
      : purpose_(std::move(purpose)), signatures_(std::move(signatures)) {}

  [[nodiscard]] wire::link_hello sign(wire::link_hello hello, const member_ref& sender,
                                      const node_id& receiver, const link_key& answered) const {
    if (signatures_)
      hello.introduction = signatures_->introduce(claim_of(hello, sender, receiver, answered));
    return hello;
  }

  /// Returns a check of the signature against the keys and the node list at the time of its call.
  [[nodiscard]] std::function<bool()> verifier(const wire::link_hello& hello,
                                               const member_ref& sender, const node_id& receiver,
                                               const link_key& answered) const {
    return [known = signatures_, id = sender.id, proof = hello.introduction,
            claim = claim_of(hello, sender, receiver, answered)] {
      return !known || known->is_introduced(id, claim, proof);
    };
  }

private:
  [[nodiscard]] statement claim_of(const wire::link_hello& hello, const member_ref& sender,
                                   const node_id& receiver, const link_key& answered) const {
    statement result{purpose_};
    result.add(sender.id).add(sender.incarnation).add(std::uint64_t{hello.is_client}).add(receiver);
    for (const auto& key : {hello.key, answered})
      result.add(std::string{key.begin(), key.end()});
    return result;
  }

  std::string purpose_;
  std::shared_ptr<const node_signatures> signatures_;
};

} // namespace caf_gossip::net
