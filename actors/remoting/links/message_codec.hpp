/// The content of a remote message as bytes and back, with its handles and its type check.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include <caf/error.hpp>
#include <caf/expected.hpp>
#include <caf/fwd.hpp>
#include <caf/message.hpp>

#include "actors/cluster/serialization/message_types.hpp"
#include "caf_gossip/base/member_ref.hpp"
#include "caf_gossip/caf_version.hpp"

namespace caf_gossip {

class exposed_actors;
class proxy_table;

/// Immutable, so any thread may use it. It runs the program's `inspect`, so the caller must hold no
/// lock that sending a message takes.
class message_codec {
public:
  /// `self` names this node in errors.
  message_codec(caf::actor_system& sys, exposed_actors& exposed, proxy_table& proxies, node_id self,
                std::size_t bytes_max);

  [[nodiscard]] std::size_t bytes_max() const { return bytes_max_; }

  /// Replaces `bytes`. Errors: unknown_type.
  caf::error encode(const detail::message_content& content, std::vector<char>& bytes) const;
  /// The same for a remote message. Errors: also limit_reached, as soon as `bytes_max` is exceeded.
  caf::error encode_checked(const detail::message_content& content, std::vector<char>& bytes,
                            std::uint64_t& fingerprint) const;

  /// Errors: those of `load_content`; limit_reached if a handle gets no proxy.
  [[nodiscard]] caf::expected<caf::message> decode(std::span<const char> bytes,
                                                   message_types::trace* types = nullptr) const;

  /// Also compares the fingerprint. `sender_id` is only called for an error text.
  template <class SenderId>
  [[nodiscard]] caf::expected<caf::message> decode_checked(std::span<const char> bytes,
                                                           std::uint64_t fingerprint,
                                                           const SenderId& sender_id) const {
    message_types::trace types{types_};
    auto content = decode(bytes, &types);
    if (!content || !matches(*content, fingerprint, types))
      content = types.explain(content ? caf::error{} : content.error(), fingerprint, sender_id());
    return content;
  }

private:
  caf::error save(const detail::message_content& content, std::vector<char>& bytes,
                  message_types::trace* types, std::size_t bytes_max) const;
  [[nodiscard]] bool matches(const caf::message& content, std::uint64_t fingerprint,
                             message_types::trace& types) const;

  caf::actor_system& system_;
  exposed_actors& exposed_;
  proxy_table& proxies_;
  const message_types types_;
  const std::size_t bytes_max_;
};

} // namespace caf_gossip
