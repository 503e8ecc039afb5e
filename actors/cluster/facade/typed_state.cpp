#include "caf_gossip/typed_state.hpp"

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include <caf/actor_system_config.hpp>
#include <caf/sec.hpp>

#include "actors/cluster/memory/scratch_buffer.hpp"
#include "actors/cluster/serialization/content.hpp"
#include "actors/cluster/serialization/list_counts.hpp"
#include "actors/cluster/serialization/value_search.hpp"
#include "caf_gossip/base/text/thrown.hpp"
#include "caf_gossip/table_messages.hpp"
#include "seam/errors.hpp"

namespace caf_gossip {

namespace {

expected<void> save_checked(const value_writer& write, std::vector<char>& bytes, value_kind kind,
                            value_trace* trace) {
  caf::error why;
  if (const auto thrown = thrown_by([&] { why = save_value(write, bytes, kind, trace); }))
    return fail(errc::invalid_argument, "serializing the value threw an exception: " + *thrown);
  if (!why) // With CAF 0.17, each comparison below allocates.
    return {};
  if (why == caf::sec::no_context)
    return fail(errc::invalid_argument,
                "the value holds an actor handle, which other nodes cannot read; publish the actor "
                "with cluster.publish, and store its name");
  if (why == caf::sec::state_not_serializable)
    return fail(errc::invalid_argument, std::string{"the value"} + holds_message_text
                                            + "set its values or its text instead");
  return fail(errc::invalid_argument, "the value cannot be serialized: " + compat::render(why));
}

/// `fingerprint` is the writer's, if the value has one.
expected<void> load_checked(const std::function<caf::error(caf::deserializer&)>& read,
                            std::span<const char> bytes, const value_writer& write, value_kind kind,
                            std::optional<std::uint64_t> fingerprint) {
  const auto refuse = [&](const std::string& why) {
    return fail(errc::invalid_argument, "a value of " + std::to_string(bytes.size())
                                            + " bytes has a different type: " + why);
  };
  const auto load = [&]() -> expected<void> {
    value_trace trace;
    const auto left = load_value(read, bytes, kind, &trace);
    if (!left)
      return refuse(compat::render(left.error()));
    if (*left > 0)
      return refuse(std::to_string(*left) + " bytes are left over");
    if (fingerprint && *fingerprint != trace.fingerprint.value())
      return refuse("its parts have other types");
    if (write && has_refilled_bit_vector(trace.lists, write))
      return fail(errc::invalid_argument, refilled_bit_vector_text);
    return {};
  };
  expected<void> result;
  if (const auto thrown = thrown_by([&] { result = load(); }))
    return refuse(*thrown);
  return result;
}

} // namespace

expected<byte_buffer> written_by(const value_writer& write) {
  scratch_buffer<> scratch;
  auto& bytes = scratch.bytes();
  return save_checked(write, bytes, value_kind::gossiped, nullptr).map([&] {
    return byte_buffer(bytes.begin(), bytes.end());
  });
}

expected<void> read_by(const std::function<caf::error(caf::deserializer&)>& read,
                       const byte_buffer& bytes, const value_writer& write) {
  return load_checked(read, {reinterpret_cast<const char*>(bytes.data()), bytes.size()}, write,
                      value_kind::gossiped, std::nullopt);
}

// The values of tables are stored, so they have the exact format of entity states.

expected<table_value> table_value::encode(const value_writer& write) {
  scratch_buffer<> scratch;
  auto& written = scratch.bytes();
  value_trace trace;
  return save_checked(write, written, value_kind::entity_state, &trace).map([&] {
    return table_value{trace.fingerprint.value(), {written.begin(), written.end()}};
  });
}

expected<void> table_value::decode(const std::function<caf::error(caf::deserializer&)>& read,
                                   const value_writer& write) const {
  return load_checked(read, bytes, write, value_kind::entity_state, fingerprint);
}

} // namespace caf_gossip
