#include "caf_gossip/typed_state.hpp"

#include <string>
#include <vector>

#include <caf/actor_system_config.hpp>
#include <caf/sec.hpp>

#include "actors/cluster/common/scratch_buffer.hpp"
#include "actors/cluster/common/serialization/content.hpp"
#include "actors/cluster/common/serialization/list_counts.hpp"
#include "actors/cluster/common/value_search.hpp"
#include "caf_gossip/base/text/thrown.hpp"
#include "seam/errors.hpp"

namespace caf_gossip {

expected<byte_buffer> written_by(const std::function<caf::error(caf::serializer&)>& write) {
  scratch_buffer<> scratch;
  auto& bytes = scratch.bytes();
  caf::error why;
  if (const auto thrown = thrown_by([&] { why = save_value(write, bytes); }))
    return fail(errc::invalid_argument, "serializing the value threw an exception: " + *thrown);
  if (!why) // With CAF 0.17, each comparison below allocates.
    return byte_buffer(bytes.begin(), bytes.end());
  if (why == caf::sec::no_context)
    return fail(errc::invalid_argument,
                "the value holds an actor handle, which other nodes cannot read; publish the actor "
                "with cluster.publish, and store its name");
  if (why == caf::sec::state_not_serializable)
    return fail(errc::invalid_argument, std::string{"the value"} + holds_message_text
                                            + "set its values or its text instead");
  return fail(errc::invalid_argument, "the value cannot be serialized: " + compat::render(why));
}

expected<void> read_by(const std::function<caf::error(caf::deserializer&)>& read,
                       const byte_buffer& bytes,
                       const std::function<caf::error(caf::serializer&)>& write) {
  const auto refuse = [&](const std::string& why) {
    return fail(errc::invalid_argument, "a value of " + std::to_string(bytes.size())
                                            + " bytes has a different type: " + why);
  };
  const auto load = [&]() -> expected<void> {
    value_trace trace;
    const auto left = load_value(read, {reinterpret_cast<const char*>(bytes.data()), bytes.size()},
                                 value_kind::gossiped, &trace);
    if (!left)
      return refuse(compat::render(left.error()));
    if (*left > 0)
      return refuse(std::to_string(*left) + " bytes are left over");
    if (write && has_refilled_bit_vector(trace.lists, write))
      return fail(errc::invalid_argument, refilled_bit_vector_text);
    return {};
  };
  expected<void> result;
  if (const auto thrown = thrown_by([&] { result = load(); }))
    return refuse(*thrown);
  return result;
}

} // namespace caf_gossip
