#include "actors/entities/serialization/state_codec.hpp"

#include <cassert>
#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include <caf/actor_system_config.hpp>
#include <caf/sec.hpp>
#include <caf/serializer.hpp>

#include "actors/cluster/serialization/content.hpp"
#include "actors/cluster/serialization/value_search.hpp"
#include "actors/entities/serialization/state_schema.hpp"
#include "caf_gossip/base/text/thrown.hpp"
#include "caf_gossip/entities.hpp"
#include "caf_gossip/net/stack_end.hpp"
#include "seam/errors.hpp"

namespace caf_gossip {

namespace {

/// 64 times what the writer may use. Only the pages that are touched take memory.
constexpr std::size_t large_stack_bytes = 64 * state_writer_stack_bytes_max;

value_writer writer_of(entity_body& body, const entity_kind_type& type) {
  assert(type.schema);
  return [&](caf::serializer& sink) { return type.schema->write(sink, body.state_address()); };
}

auto refuse_message() {
  return fail(errc::invalid_argument, std::string{"the state"} + holds_message_text
                                          + "keep its values or its text instead");
}

bool is_written_with(const value_writer& write, std::uint64_t fingerprint) {
  value_trace trace;
  std::vector<char> bytes;
  bool is_saved = false;
  (void)thrown_by([&] { is_saved = !save_value(write, bytes, value_kind::entity_state, &trace); });
  return is_saved && !trace.contradicts(fingerprint);
}

expected<state_view> save_and_check(caf::actor_system& sys, const state_schema& schema, void* state,
                                    std::vector<char>& buffer) {
  auto saved = schema.save(state, empty_bytes::are_a_deletion, buffer);
  if (saved && holds_message(sys, [&](caf::serializer& sink) { return schema.write(sink, state); }))
    return refuse_message();
  return saved;
}

} // namespace

expected<saved_value> save_state(const value_writer& write) {
  state_buffer buffer;
  return save_state(write, buffer.bytes()).map(&saved_view::copy);
}

expected<saved_view> save_state(const value_writer& write, std::vector<char>& buffer) {
  value_trace trace;
  caf::error failure;
  if (const auto thrown =
          thrown_by([&] { failure = save_value(write, buffer, value_kind::entity_state, &trace); }))
    return fail(errc::invalid_argument, "the state's `inspect` has thrown: " + *thrown);
  if (!failure) // With CAF 0.17, each comparison below allocates.
    return saved_view{{buffer.data(), buffer.size()},
                      trace.fingerprint.value(),
                      trace.lists.may_have_empty_bit_vector()};
  if (failure == caf::sec::no_context)
    return fail(errc::invalid_argument,
                "the state cannot be serialized, because it holds an actor handle or a message; "
                "publish the actor, and keep its name instead");
  if (failure == caf::sec::state_not_serializable)
    return refuse_message();
  return fail(errc::invalid_argument, "the state cannot be serialized: " + compat::render(failure));
}

expected<void> load_state(const value_reader& read, std::string_view bytes, value_trace* trace) {
  std::string problem;
  bool is_too_deep = false;
  const auto attempt = [&] {
    caf::expected<std::size_t> left{std::size_t{0}};
    const auto thrown =
        thrown_by([&] { left = load_value(read, bytes, value_kind::entity_state, trace); });
    is_too_deep = !left && left.error() == caf::sec::invalid_argument;
    problem = thrown      ? "its `inspect` has thrown: " + *thrown
              : !left     ? compat::render(left.error())
              : *left > 0 ? std::to_string(*left) + " bytes are left over"
                          : "";
  };
  attempt();
  if (is_too_deep)
    net::call_with_stack(large_stack_bytes, attempt);
  if (problem.empty())
    return {};
  return fail(errc::invalid_argument, "a state of " + std::to_string(bytes.size())
                                          + " bytes has a different type: " + problem);
}

expected<void> load_exactly(const value_reader& read, const value_writer& write,
                            std::string_view bytes, std::uint64_t fingerprint) {
  value_trace trace;
  if (auto loaded = load_state(read, bytes, &trace); !loaded)
    return loaded;
  // An `inspect` may read a value as another type than it writes it.
  if (trace.contradicts(fingerprint) && !is_written_with(write, fingerprint))
    return fail(errc::invalid_argument, "its fingerprint shows that its fields had other types");
  bool is_refilled = false;
  // The next save reports an `inspect` that throws.
  (void)thrown_by([&] { is_refilled = has_refilled_bit_vector(trace.lists, write); });
  if (is_refilled)
    return fail(errc::invalid_argument, refilled_bit_vector_text);
  return {};
}

bool holds_handle_or_message(entity_body& body, const entity_kind_type& type) {
  const auto write = writer_of(body, type);
  return holds_handle(write) || holds_message(body.as_actor().system(), write);
}

expected<typed_bytes> save_checked_state(caf::actor_system& sys, const state_schema& schema,
                                         void* state) {
  state_buffer buffer;
  return save_and_check(sys, schema, state, buffer.bytes()).map(&state_view::copy);
}

expected<typed_bytes> save_entity_state(entity_body& body, const entity_kind_type& type) {
  assert(type.schema);
  return save_checked_state(body.as_actor().system(), *type.schema, body.state_address());
}

expected<state_view> save_entity_state(entity_body& body, const entity_kind_type& type,
                                       std::vector<char>& buffer) {
  assert(type.schema);
  return save_and_check(body.as_actor().system(), *type.schema, body.state_address(), buffer);
}

expected<void> load_entity_state(entity_body& body, const entity_kind_type& type,
                                 const entity_record& record) {
  assert(type.schema);
  return type.schema->load(body.state_address(), record.type, record.state);
}

std::string in_saved_version(const state_schema& schema, const std::string& record,
                             state_type current) {
  auto stored = decode_record(record);
  if (record.empty() || !stored || stored->type.version == current.version)
    return record;
  const auto state = schema.format().construct().value_or(nullptr);
  if (!state || !schema.load(state.get(), stored->type, stored->state))
    return record;
  return schema.save(state.get())
      .map([&](const typed_bytes& saved) {
        stored->type = saved.type;
        return encode_record(*stored, saved.bytes);
      })
      .value_or(record);
}

bool has_entity_state(entity_body& body, const entity_kind_type& type, const typed_bytes& state) {
  const auto present = save_entity_state(body, type);
  if (!present || present->type.version != state.type.version
      || present->bytes.size() != state.bytes.size())
    return false;
  detail::field_pass pass{state.type.version};
  return type.schema->format().are_equal(present->bytes, state.bytes, &pass);
}

bool reset_entity_state(entity_body& body, const entity_kind_type& type, const typed_bytes& state) {
  return has_entity_state(body, type, state)
         || (type.schema->load(body.state_address(), state.type, state.bytes)
             && has_entity_state(body, type, state));
}

} // namespace caf_gossip
