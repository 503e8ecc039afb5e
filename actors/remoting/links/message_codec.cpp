#include "actors/remoting/links/message_codec.hpp"

#include <utility>

#include "actors/cluster/serialization/content.hpp"
#include "actors/remoting/links/proxy_table.hpp"
#include "caf_gossip/caf_error.hpp"
#include "caf_gossip/caf_version.hpp"

namespace caf_gossip {

message_codec::message_codec(caf::actor_system& sys, exposed_actors& exposed, proxy_table& proxies,
                             node_id self, std::size_t bytes_max)
    : system_(sys),
      exposed_(exposed),
      proxies_(proxies),
      types_(sys, std::move(self)),
      bytes_max_(bytes_max) {}

caf::error message_codec::encode(const detail::message_content& content,
                                 std::vector<char>& bytes) const {
  return save(content, bytes, nullptr, SIZE_MAX);
}

caf::error message_codec::encode_checked(const detail::message_content& content,
                                         std::vector<char>& bytes,
                                         std::uint64_t& fingerprint) const {
  message_types::trace types{types_};
  auto failure = save(content, bytes, &types, bytes_max_);
  fingerprint = types.fingerprint();
  return failure;
}

caf::error message_codec::save(const detail::message_content& content, std::vector<char>& bytes,
                               message_types::trace* types, std::size_t bytes_max) const {
  auto failure = save_content(system_, exposed_, content, bytes, types, bytes_max);
  if (failure) {
    bytes.clear();
    failure = types_.explain_unsent(failure);
  }
  return failure;
}

caf::expected<caf::message> message_codec::decode(std::span<const char> bytes,
                                                  message_types::trace* types) const {
  return proxies_.resolve_handles(
      [&](caf::proxy_registry& registry) {
        return load_content(system_, &registry, exposed_, bytes, types);
      },
      [](caf::expected<caf::message>& content) {
        if (content)
          content = to_caf({errc::limit_reached,
                            "the message contains more actor handles than this node can hold"});
      });
}

bool message_codec::matches(const caf::message& content, std::uint64_t fingerprint,
                            message_types::trace& types) const {
  if (!types.contradicts(fingerprint))
    return true;
  // An `inspect` may read a value as another type than it writes it.
  types.set_fingerprint(fingerprint_of(system_, content));
  return !types.contradicts(fingerprint);
}

} // namespace caf_gossip
