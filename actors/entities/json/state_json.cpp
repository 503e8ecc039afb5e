#include "actors/entities/json/state_json.hpp"

#include <memory>
#include <mutex>

#include "actors/entities/serialization/added_fields.hpp"
#include "actors/entities/serialization/json_writer.hpp"
#include "actors/entities/serialization/state_schema.hpp"
#include "caf_gossip/base/text/thrown.hpp"
#include "caf_gossip/entities.hpp"
#include "caf_gossip/entities/entity_record.hpp"
#include "seam/sending.hpp"

namespace caf_gossip::detail {

namespace {

/// The home of an actor that exists only because its state's constructor needs an actor. If that
/// constructor causes a message, the actor waits for `in_use` and terminates.
class temporary_home final : public entity_home {
public:
  explicit temporary_home(const std::string& key) : key_(key.begin(), key.end()) {}

  [[nodiscard]] byte_buffer identity() const override { return key_; }
  expected<void> restore(entity_body&) override {
    const std::lock_guard guard{in_use};
    return fail(errc::invalid_state, "this actor only holds a state to print it");
  }
  caf::invoke_message_result consume(entity_body& body, caf::mailbox_element& element) override {
    return body.handle(element);
  }
  void ended(entity_body&, const caf::error&) override {}

  std::mutex in_use;

private:
  const byte_buffer key_;
};

expected<std::string> load_as_json(const entity_kind_type& type, void* state,
                                   const entity_record& record, json_reader reader,
                                   field_pass* pass) {
  return type.schema->load(state, record.type, record.state).and_then([&] {
    return state_to_json(type, state, reader, pass);
  });
}

expected<std::string> load_in_temporary_actor(caf::actor_system& sys, const entity_kind_type& type,
                                              const std::string& key, const entity_record& record,
                                              json_reader reader, field_pass* pass) {
  const auto home = std::make_shared<temporary_home>(key);
  caf::strong_actor_ptr actor;
  std::unique_lock guard{home->in_use};
  if (const auto thrown =
          thrown_by([&] { actor = type.is_key(key) ? type.make(sys, home) : nullptr; }))
    return fail(errc::invalid_argument, "the constructor of the state has thrown: " + *thrown);
  if (!actor)
    return fail(errc::invalid_argument, "its id has another key type");
  auto json = load_as_json(type, dynamic_cast<entity_body&>(*actor->get()).state_address(), record,
                           reader, pass);
  guard.unlock();
  if (actor->strong_refs > 1) // The constructor has kept or passed on a handle.
    compat::send_exit(actor);
  return json;
}

} // namespace

expected<std::string> state_to_json(const entity_kind_type& type, void* state, json_reader reader,
                                    field_pass* pass) {
  if (!type.schema)
    return fail(errc::invalid_argument, "the state is transient");
  expected<std::string> json;
  const auto write = [&](caf::serializer& sink) {
    const field_pass_scope scope{&sink, pass};
    return type.schema->write(sink, state);
  };
  if (const auto thrown = thrown_by([&] {
        json = reader == json_reader::person ? write_named_json(write) : write_json(write);
      }))
    return fail(errc::invalid_argument, "its `inspect` has thrown: " + *thrown);
  return json;
}

expected<std::string> record_to_json(caf::actor_system& sys, const entity_kind_type& type,
                                     const std::string& key, std::string_view record,
                                     json_reader reader, field_pass* pass) {
  if (!type.schema)
    return state_to_json(type, nullptr, reader);
  return decode_record(record).and_then([&](const entity_record& decoded) {
    if (type.state_needs_actor)
      return load_in_temporary_actor(sys, type, key, decoded, reader, pass);
    return type.schema->format().construct().and_then([&](const std::shared_ptr<void>& state) {
      return state ? load_as_json(type, state.get(), decoded, reader, pass)
                   : load_in_temporary_actor(sys, type, key, decoded, reader, pass);
    });
  });
}

} // namespace caf_gossip::detail
