#include "caf_gossip/typed_state.hpp"

#include <exception>
#include <string>

#include <caf/actor_system_config.hpp>
#include <caf/binary_deserializer.hpp>
#include <caf/sec.hpp>
#include <caf/serializer_impl.hpp>

namespace caf_gossip {

namespace {

/// CAF writes and reads the handles of actors, and whole messages, with the help of an execution
/// unit only. Without one it refuses them, here and at each other node.
constexpr caf::execution_unit* no_actors = nullptr;

} // namespace

expected<byte_buffer> written_by(const std::function<caf::error(caf::serializer&)>& write) {
  byte_buffer bytes;
  caf::serializer_impl<byte_buffer> sink{no_actors, bytes};
  const auto why = write(sink);
  if (why && why == caf::sec::no_context)
    return fail(errc::invalid_argument,
                "the value holds the handle of an actor, which other nodes cannot read; publish "
                "the actor by cluster.publish, and store its name");
  if (why)
    return fail(errc::invalid_argument,
                "the value cannot be serialized: " + caf::actor_system_config::render(why));
  bytes.shrink_to_fit();
  return bytes;
}

expected<void> read_by(const std::function<caf::error(caf::deserializer&)>& read,
                       const byte_buffer& bytes) {
  const auto refuse = [&](const std::string& why) {
    return fail(errc::invalid_argument,
                "a value of " + std::to_string(bytes.size()) + " bytes is of another type: " + why);
  };
  try {
    caf::binary_deserializer source{no_actors, bytes};
    if (auto why = read(source))
      return refuse(caf::actor_system_config::render(why));
    if (source.remaining() > 0)
      return refuse(std::to_string(source.remaining()) + " bytes are left over");
    return {};
  } catch (const std::exception& what) { // a length that no memory has room for
    return refuse(what.what());
  }
}

} // namespace caf_gossip
